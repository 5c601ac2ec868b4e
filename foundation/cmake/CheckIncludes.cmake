# Fails unless a library includes headers of exactly the libraries that it names in USES. The build runs it as a script.
#
#   OWN    the library's directory, relative to the repository root
#   USED   the directories of its USES
#   FILES  its headers and sources
cmake_minimum_required(VERSION 3.25)

set(unused ${USED})
foreach(file IN LISTS FILES)
  file(STRINGS "${file}" includes REGEX "^#include \"")
  foreach(line IN LISTS includes)
    string(REGEX REPLACE "^#include \"([^\"]+)\".*" "\\1" header "${line}")
    cmake_path(GET header PARENT_PATH directory)
    string(REGEX REPLACE "/(rules|generated)$" "" directory "${directory}")  # subdirectories of one library
    if(directory STREQUAL "backup/legacy")  # compiled into the libraries that call it
      continue()
    endif()
    if(directory STREQUAL "proto")  # protoc's output
      set(directory foundation/proto)
    endif()
    if(NOT directory STREQUAL OWN AND NOT directory IN_LIST USED)
      message(SEND_ERROR "${file} includes \"${header}\", but ${OWN}/CMakeLists.txt does not name that library in USES")
    endif()
    list(REMOVE_ITEM unused "${directory}")
  endforeach()
endforeach()
foreach(directory IN LISTS unused)
  message(SEND_ERROR "${OWN} includes nothing of ${directory}; remove it from USES in ${OWN}/CMakeLists.txt")
endforeach()
