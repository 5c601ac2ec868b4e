# Joined sources: with QUORATE_JOINED, the compiler reads all sources of a target as one file. Most of its time goes into the
# templates of libraries, which it then generates once for the target and not once for each source.
#
# So names in anonymous namespaces must be unique within a target, and a property of a single source has no effect: give it to
# the target. CMake's own UNITY_BUILD is not used, because it includes the sources by absolute paths: two checkouts could not
# share ccache's results, and failed CHECKs would print the folder of the build.
option(QUORATE_JOINED "Compile the sources of a target as one" ON)

# quorate_join(<name> <variable>): the variable lists sources. A generated file that includes them takes their place.
function(quorate_join name variable)
  list(LENGTH ${variable} count)
  if(NOT QUORATE_JOINED OR count LESS 2)
    return()
  endif()
  set(folder "${PROJECT_BINARY_DIR}/joined")
  set(content "")
  set(made)
  foreach(source IN LISTS ${variable})
    cmake_path(ABSOLUTE_PATH source NORMALIZE)
    cmake_path(IS_PREFIX PROJECT_BINARY_DIR "${source}" is_made)
    if(is_made)
      list(APPEND made "${source}")
      cmake_path(RELATIVE_PATH source BASE_DIRECTORY "${folder}")
      string(APPEND content "#include \"${source}\"\n")
    else()
      cmake_path(RELATIVE_PATH source BASE_DIRECTORY "${PROJECT_SOURCE_DIR}")
      string(APPEND content "#include \"${source}\"  // ${source}\n")  # tests/tidy reads the comment
    endif()
  endforeach()
  file(CONFIGURE OUTPUT "${folder}/${name}.cc" CONTENT "${content}")
  set_source_files_properties(${made} PROPERTIES HEADER_FILE_ONLY ON)  # still made before the target is compiled
  set(${variable} "${folder}/${name}.cc" ${made} PARENT_SCOPE)
endfunction()
