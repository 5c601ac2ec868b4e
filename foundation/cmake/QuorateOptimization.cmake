# Optimization: a release build compiles with -O2, except for the code that is listed here. That code waits for the network,
# runs once, or spends its time in zstd and OpenSSL. It gets -O1, which takes a third less time to compile.
set(QUORATE_COLD_DIRECTORIES operator ctl backup/archive backup/contract backup/objectstore backup/restore backup/retention
  backup/snapshot server/api/admin server/api/monitoring server/boot server/config server/discovery server/duties server/etcd2
  server/listeners server/process)

# It saves the server a few percent of CPU time, but generates its code a second time. The objects contain ordinary machine code
# as well, which all other programs link.
option(QUORATE_LTO "Optimize the server at link time (g++ only)" OFF)

if(QUORATE_LTO AND NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  set(QUORATE_LTO OFF)
endif()
if(QUORATE_LTO)
  # Per target, because a later -flto=auto would not override -fno-lto.
  add_link_options("$<IF:$<BOOL:$<TARGET_PROPERTY:QUORATE_LINKS_WITH_LTO>>,-flto=auto,-fno-lto>")
endif()

function(quorate_make_cold target)
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O1>)
  set_target_properties(${target} PROPERTIES QUORATE_COLD ON)
endfunction()

# quorate_optimize(TARGET): for a library of the current directory.
function(quorate_optimize target)
  cmake_path(RELATIVE_PATH CMAKE_CURRENT_SOURCE_DIR BASE_DIRECTORY "${PROJECT_SOURCE_DIR}" OUTPUT_VARIABLE directory)
  list(JOIN QUORATE_COLD_DIRECTORIES "|" cold)
  if(directory MATCHES "^(${cold})(/|$)")
    quorate_make_cold(${target})
  else()
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-fno-plt> "$<$<BOOL:${QUORATE_LTO}>:-flto;-ffat-lto-objects>")
  endif()
endfunction()

# quorate_link_with_lto(PROGRAM). Each source has been checked for warnings when it was compiled.
function(quorate_link_with_lto program)
  if(QUORATE_LTO)
    set_target_properties(${program} PROPERTIES QUORATE_LINKS_WITH_LTO ON)
    target_link_options(${program} PRIVATE -w)
  endif()
endfunction()
