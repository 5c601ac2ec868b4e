# Test programs, and the libraries that several of them share. Both may use any library.
#
# The compiler needs three times as long for the macros of GoogleTest when it optimises. So the sources of a test
# program are not optimised. Code that computes for long belongs into a library, which is.
find_package(GTest REQUIRED)
include(GoogleTest)

set(headers <gmock/gmock.h> <gtest/gtest.h> <filesystem> <fstream> <future> <random> <thread> <proto/rpc.pb.h>)
quorate_precompile(test ${headers})
quorate_precompile(test_json ${headers} <nlohmann/json.hpp>)
set(QUORATE_UNOPTIMISED -O0 $<$<CXX_COMPILER_ID:GNU>:-ffold-simple-inlines>)
foreach(family test test_json)
  target_link_libraries(quorate_precompiled_${family} PRIVATE GTest::gmock)
  target_compile_options(quorate_precompiled_${family} PRIVATE ${QUORATE_UNOPTIMISED})
endforeach()

# Of the copies of a template's function, the linker keeps the first. If a test's own objects came first, the libraries would call
# its slow copies instead of those that ship. Only mold finds a symbol in a library that stands before its user.
if(QUORATE_LINKS_WITH_MOLD)
  string(REPLACE "<OBJECTS> -o <TARGET> <LINK_LIBRARIES>" "-o <TARGET> <LINK_LIBRARIES> <OBJECTS>"
    CMAKE_CXX_LINK_EXECUTABLE "${CMAKE_CXX_LINK_EXECUTABLE}")
endif()

# quorate_test_library(<name> SOURCES ... [USES library...] [LINKS ...]): defines quorate::<name>.
function(quorate_test_library name)
  cmake_parse_arguments(L "" "" "SOURCES;USES;LINKS" ${ARGN})
  quorate_join(${name} L_SOURCES)
  add_library(quorate_${name} STATIC EXCLUDE_FROM_ALL ${L_SOURCES})
  add_library(quorate::${name} ALIAS quorate_${name})
  quorate_use_precompiled(quorate_${name} "${L_USES}" "${L_LINKS}")
  list(TRANSFORM L_USES PREPEND "quorate::")
  target_link_libraries(quorate_${name} PRIVATE quorate::options ${L_LINKS} PUBLIC ${L_USES})
endfunction()

# quorate_test(<name> [APART] SOURCES ... USES ... [LINKS ...] LABELS ... [TIMEOUT seconds] [COST number]): one
# test binary for a folder of tests. It runs as one ctest test, because a process for each TEST would cost more than most of
# them, and a server that they share would be started for each. Long ones are APART: each TEST is a ctest test, and several run
# at a time. The costliest begin first.
function(quorate_test name)
  cmake_parse_arguments(T "APART" "TIMEOUT;COST" "SOURCES;USES;LINKS;LABELS" ${ARGN})
  if(NOT T_TIMEOUT)
    set(T_TIMEOUT 60)
  endif()
  if(NOT T_COST)
    set(T_COST 0)
  endif()
  list(TRANSFORM T_USES PREPEND "quorate::")
  quorate_join(${name}_test T_SOURCES)
  add_executable(${name}_test ${T_SOURCES})
  set_target_properties(${name}_test PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")
  target_link_libraries(${name}_test PRIVATE ${T_USES} quorate::test_support quorate::options ${T_LINKS} GTest::gmock_main
    quorate::proto)
  target_compile_options(${name}_test PRIVATE ${QUORATE_UNOPTIMISED})
  if("vendor::json" IN_LIST T_LINKS)
    target_precompile_headers(${name}_test REUSE_FROM quorate_precompiled_test_json)
  else()
    target_precompile_headers(${name}_test REUSE_FROM quorate_precompiled_test)
  endif()
  if(T_APART)
    gtest_discover_tests(${name}_test TEST_PREFIX "${name}." DISCOVERY_MODE PRE_TEST
      NO_PRETTY_VALUES PROPERTIES LABELS "${T_LABELS}" TIMEOUT ${T_TIMEOUT} COST ${T_COST})
  else()
    add_test(NAME ${name} COMMAND ${name}_test --gtest_brief=1)
    set_tests_properties(${name} PROPERTIES LABELS "${T_LABELS}" TIMEOUT 600 COST ${T_COST})
  endif()
endfunction()
