# Test programs, and the libraries that several of them share. Both may use any library.
#
# The compiler needs three times as long for the macros of GoogleTest when it optimises. So the sources of a test
# program are not optimised. Code that computes for long belongs into a library, which is.
find_package(GTest QUIET)
quorate_require(GoogleTest "${GTest_FOUND}" "${GTest_VERSION}")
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

# These targets build what plain ctest, the default tier of tests/run.sh, and the other tiers need. tests/tiers/catalog.py has
# the rules for the tiers.
add_custom_target(quick_tests ALL)
add_custom_target(default_tier)
add_custom_target(all_tests)
add_dependencies(all_tests default_tier)
add_dependencies(default_tier quorate-server quoratectl quorate-operator)

set(QUORATE_NO_TEST_RAN "PASSED +. 0 tests")  # GoogleTest succeeds if its filter matches nothing
set(QUORATE_WITH_PRIVILEGES ${PROJECT_SOURCE_DIR}/tests/support/with-privileges.sh)  # a prefix for a test's command

# quorate_test(<name> [APART [EXCEPT filter]] SOURCES ... USES ... [LINKS ...] LABELS ... [TIMEOUT seconds]
#              [COST seconds] [ENVIRONMENT VARIABLE=value]):
# defines the test program <name>_test. It runs as one ctest test, because a process for each TEST would cost more than most of
# them, and a server that they share would be started for each. With APART, each TEST is a ctest test, so that long ones run in
# parallel; those that match the GoogleTest filter EXCEPT are left to a slow test. The tests with the highest COST start first.
#
# A unit test of the default tier that starts no other program (test_peers) is also a quick test.
function(quorate_test name)
  cmake_parse_arguments(T "APART" "TIMEOUT;COST;EXCEPT;ENVIRONMENT" "SOURCES;USES;LINKS;LABELS" ${ARGN})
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
  if(QUORATE_NDEBUG_VENDOR IN_LIST T_LINKS)
    set_target_properties(${name}_test PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
  elseif("vendor::json" IN_LIST T_LINKS)
    target_precompile_headers(${name}_test REUSE_FROM quorate_precompiled_test_json)
  else()
    target_precompile_headers(${name}_test REUSE_FROM quorate_precompiled_test)
  endif()
  if("default" IN_LIST T_LABELS OR ("unit" IN_LIST T_LABELS AND NOT T_LABELS MATCHES "extended|slow"))
    add_dependencies(default_tier ${name}_test)
    list(APPEND T_LABELS default)
    if("unit" IN_LIST T_LABELS AND NOT "quorate::test_peers" IN_LIST T_USES)
      add_dependencies(quick_tests ${name}_test)
    endif()
  endif()
  if(T_APART)
    quorate_discover_tests(${name} "*-${T_EXCEPT}" ${T_LABELS})
  else()
    add_test(NAME ${name} COMMAND ${name}_test)
    set_tests_properties(${name} PROPERTIES LABELS "${T_LABELS}" TIMEOUT 1800 COST ${T_COST} ENVIRONMENT "${T_ENVIRONMENT}")
  endif()
endfunction()

# quorate_discover_tests(<name> <filter> <label>...): part of quorate_test(), whose arguments it reads.
function(quorate_discover_tests name filter)
  list(TRANSFORM ARGN PREPEND "LABELS;" OUTPUT_VARIABLE labels)  # the module would take a second label for a property
  list(TRANSFORM T_ENVIRONMENT PREPEND "ENVIRONMENT;" OUTPUT_VARIABLE environment)
  gtest_discover_tests(${name}_test TEST_PREFIX "${name}." TEST_FILTER "${filter}" DISCOVERY_MODE PRE_TEST NO_PRETTY_VALUES
    DISCOVERY_TIMEOUT 120 PROPERTIES ${labels} ${environment} TIMEOUT ${T_TIMEOUT} COST ${T_COST})
endfunction()

# quorate_collect(<variable> <directory> <property>): the values of a property in all subdirectories of a directory.
function(quorate_collect variable directory property)
  set(values "")
  get_directory_property(children DIRECTORY "${directory}" SUBDIRECTORIES)
  foreach(child IN LISTS children)
    get_directory_property(own DIRECTORY "${child}" ${property})
    quorate_collect(below "${child}" ${property})
    list(APPEND values ${own} ${below})
  endforeach()
  set(${variable} "${values}" PARENT_SCOPE)
endfunction()
