# One INTERFACE target carries every flag. Libraries link it PRIVATE, so nothing leaks.

# Other compilers than GCC 16 and those of Debian 12 and 13 have other warnings, which must not stop a user's build.
set(is_tested_compiler OFF)
if("${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^GNU 1[246]\\.2\\.")
  set(is_tested_compiler ON)
endif()
option(QUORATE_WERROR "Treat warnings as errors" ${is_tested_compiler})
set(QUORATE_SANITIZE "" CACHE STRING "Sanitizer list, e.g. address,undefined or thread")

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Release or Debug" FORCE)
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
# CHECKs stay on in every build. Line tables would take a twelfth of the compile time, and no package or image has them. To read
# a core dump, build the same commit with CXXFLAGS=-g: g++ makes the same code.
set(CMAKE_CXX_FLAGS_RELEASE "-O2")
set(CMAKE_C_FLAGS_RELEASE "-O2")
set(CMAKE_CXX_FLAGS_FUZZ "-O1 -g1 -fno-sanitize-recover=all")
set(CMAKE_C_FLAGS_FUZZ "-O1 -g1 -fno-sanitize-recover=all")

# g++ collects garbage in its own memory all the time, which takes an eighth of the compile time. With this it waits until it has
# 1.5 GB, which few files reach.
add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:--param=ggc-min-expand=25>
  $<$<COMPILE_LANG_AND_ID:CXX,GNU>:--param=ggc-min-heapsize=1200000>)

add_library(quorate_options INTERFACE)
add_library(quorate::options ALIAS quorate_options)
target_compile_options(quorate_options INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor
  -Wold-style-cast -Woverloaded-virtual -Wimplicit-fallthrough
  -Wno-missing-field-initializers  # designated initializers name what they set; the rest is the default
  $<$<CXX_COMPILER_ID:GNU>:-Wduplicated-cond -Wlogical-op -Wsuggest-override>
  # g++ 12 raises these falsely on std::string at -O2 (GCC bugs 105329, 105651).
  $<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds -Wno-restrict -Wno-stringop-overflow -Wno-stringop-overread
    -Wno-maybe-uninitialized -Wno-free-nonheap-object>
  # g++ takes a joined source for a header, and then warns of its anonymous namespace.
  $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>
  $<$<CXX_COMPILER_ID:Clang>:-Wthread-safety>
  $<$<BOOL:${QUORATE_WERROR}>:-Werror>)
if(QUORATE_SANITIZE)
  add_compile_options(-fsanitize=${QUORATE_SANITIZE} -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${QUORATE_SANITIZE})
endif()

# Use ccache if it is installed. It hashes paths relative to the checkout, so that two checkouts share results. With
# CCACHE_DEPEND it takes the list of headers from the compiler; running the preprocessor first, as it does otherwise, takes a
# fifth of the time for a new file. With CCACHE_INODECACHE it remembers the digests of headers: a hit takes 0.05 s instead of 0.5.
# It also hashes a precompiled header that is already there: after a change of flags, only a new build folder fills the cache
# for other checkouts.
find_program(QUORATE_CCACHE ccache)
if(QUORATE_CCACHE)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1
    CCACHE_INODECACHE=1 CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime ${QUORATE_CCACHE})
endif()

# Use the linker mold if it is installed. A hundred test programs are linked, each in a third of the time that GNU ld takes.
find_program(QUORATE_MOLD mold)
if(QUORATE_MOLD AND NOT QUORATE_SANITIZE)
  add_link_options(-fuse-ld=mold)
  set(QUORATE_LINKS_WITH_MOLD ON)
endif()
