# Libraries. One library is one directory, one static archive and one namespace. Includes start at the repository root.
#
#   directory                     target                               namespace
#   foundation/net                quorate::net                         quorate::net
#   server/raft                   quorate::raft                        quorate::server::raft
#   backup/archive                quorate::backup_archive              quorate::backup::archive
#   operator/cluster/plan         quorate::operator_plan               quorate::op::plan
#   operator/controllers/task     quorate::operator_controllers_task   quorate::op::controllers::task
#
# quorate_library(<name> SOURCES ... [USES library...] [LINKS vendor::...] [SIM_SOURCES ...] [SIM_USES ...])
#   USES   exactly the libraries whose headers it includes. They must be defined already, so dependencies cannot form a
#          cycle. The build fails if the includes differ (CheckIncludes.cmake).
#   LINKS  third-party targets, always PRIVATE: a library does not expose a vendor's types.
#   SIM_SOURCES, SIM_USES  what the simulated variant compiles and links, where that is less than the whole library.
#
# The libraries of QUORATE_SIMULATED_LIBRARIES are compiled a second time as quorate::<name>_sim, with QUORATE_SIMULATED
# defined. That turns on the fault injection points of foundation/base/site.h and the mutants of tests/mutants/README.md.
# A program links either a library or its variant, never both. A variant is built only when a test links it.
#
# The libraries of QUORATE_PLANTED_LIBRARIES have mutants, but no fault injection points. Their second compilation is the object
# library quorate::<name>_planted. A program that links it takes nothing from the ordinary archive, so the libraries that use
# this one need no variant.

set(QUORATE_SIMULATED_LIBRARIES raft wire wal snapshot storage mvcc lease auth membership watch apply peer node reads guard
  statemachine api_coordination)
set(QUORATE_PLANTED_LIBRARIES backup_contract backup_retention backup_archive operator_plan)

# The other top-level directories whose libraries each one may use.
set(QUORATE_BELOW_foundation)
set(QUORATE_BELOW_server foundation)
set(QUORATE_BELOW_backup foundation server)
set(QUORATE_BELOW_operator foundation backup)
set(QUORATE_BELOW_ctl foundation server backup)

include_directories("${PROJECT_SOURCE_DIR}")

# quorate_directory_of(<library> <variable>): the library's directory, relative to the repository root.
function(quorate_directory_of library variable)
  get_target_property(directory quorate_${library} SOURCE_DIR)
  cmake_path(RELATIVE_PATH directory BASE_DIRECTORY "${PROJECT_SOURCE_DIR}")
  set(${variable} "${directory}" PARENT_SCOPE)
endfunction()

# quorate_enforce_dependencies(<name> <uses>): checks the direction of the dependencies now, and the includes in every build.
function(quorate_enforce_dependencies name uses)
  quorate_directory_of(${name} own)
  string(REGEX MATCH "^[a-z]+" top "${own}")
  set(used)
  foreach(library IN LISTS uses)
    if(NOT TARGET quorate_${library})
      message(FATAL_ERROR "${own} uses '${library}', which is not defined before it; see the order in ${top}/CMakeLists.txt")
    endif()
    quorate_directory_of(${library} directory)
    string(REGEX MATCH "^[a-z]+" other "${directory}")
    if(NOT other STREQUAL top AND NOT other IN_LIST QUORATE_BELOW_${top})
      message(FATAL_ERROR "${own} uses ${directory}, but ${top}/ may not depend on ${other}/")
    endif()
    list(APPEND used "${directory}")
  endforeach()

  file(GLOB files CONFIGURE_DEPENDS *.h *.cc rules/*.h rules/*.cc)
  list(FILTER files EXCLUDE REGEX "/main\\.cc$")  # it belongs to a program
  set(script "${PROJECT_SOURCE_DIR}/foundation/cmake/CheckIncludes.cmake")
  add_custom_command(OUTPUT includes.checked
    COMMAND ${CMAKE_COMMAND} -D "OWN=${own}" -D "USED=${used}" -D "FILES=${files}" -P "${script}"
    COMMAND ${CMAKE_COMMAND} -E touch includes.checked
    DEPENDS ${files} "${script}" COMMENT "Checking the includes of ${own}" VERBATIM)
  target_sources(quorate_${name} PRIVATE includes.checked)
endfunction()

function(quorate_library name)
  cmake_parse_arguments(L "" "" "SOURCES;SIM_SOURCES;SIM_USES;USES;LINKS" ${ARGN})
  if(name IN_LIST QUORATE_SIMULATED_LIBRARIES)
    if(NOT L_SIM_SOURCES)
      set(L_SIM_SOURCES ${L_SOURCES})
    endif()
    if(NOT L_SIM_USES)
      set(L_SIM_USES ${L_USES})
    endif()
    quorate_simulated_library(${name} "${L_SIM_SOURCES}" "${L_SIM_USES}" "${L_LINKS}")
  elseif(name IN_LIST QUORATE_PLANTED_LIBRARIES)
    quorate_planted_library(${name} "${L_SOURCES}" "${L_USES}" "${L_LINKS}")
  endif()
  quorate_join(${name} L_SOURCES)
  add_library(quorate_${name} STATIC ${L_SOURCES})
  add_library(quorate::${name} ALIAS quorate_${name})
  quorate_enforce_dependencies(${name} "${L_USES}")
  quorate_optimize(quorate_${name})
  quorate_use_precompiled(quorate_${name} "${L_USES}" "${L_LINKS}")
  list(TRANSFORM L_USES PREPEND "quorate::")
  target_link_libraries(quorate_${name} PUBLIC ${L_USES} PRIVATE quorate::options ${L_LINKS})
endfunction()

function(quorate_simulated_library name sources uses links)
  set(variants)
  foreach(library IN LISTS uses)
    if(library IN_LIST QUORATE_SIMULATED_LIBRARIES)
      list(APPEND variants "quorate::${library}_sim")
    else()
      list(APPEND variants "quorate::${library}")
    endif()
  endforeach()
  quorate_plant_bugs(${name} sources)
  quorate_join(${name}_sim sources)
  add_library(quorate_${name}_sim STATIC EXCLUDE_FROM_ALL ${sources})
  target_compile_definitions(quorate_${name}_sim PUBLIC QUORATE_SIMULATED)
  target_link_libraries(quorate_${name}_sim PUBLIC ${variants} PRIVATE quorate::options ${links})
  quorate_use_precompiled(quorate_${name}_sim "${uses}" "${links}")
  add_library(quorate::${name}_sim ALIAS quorate_${name}_sim)
endfunction()

function(quorate_planted_library name sources uses links)
  quorate_plant_bugs(${name} sources)
  quorate_join(${name}_planted sources)
  add_library(quorate_${name}_planted OBJECT EXCLUDE_FROM_ALL ${sources})
  add_library(quorate::${name}_planted ALIAS quorate_${name}_planted)
  target_compile_definitions(quorate_${name}_planted PRIVATE QUORATE_SIMULATED)
  quorate_optimize(quorate_${name}_planted)
  quorate_use_precompiled(quorate_${name}_planted "${uses}" "${links}")
  list(TRANSFORM uses PREPEND "quorate::")
  target_link_libraries(quorate_${name}_planted PRIVATE ${uses} quorate::options ${links})
endfunction()

# quorate_plant_bugs(<library> <variable>): the variable lists the library's sources. If tests/mutants/edits/<library>.txt has bugs for
# one of them, a copy with these bugs takes its place. The build makes the copy, and only the library's variant has it.
function(quorate_plant_bugs library variable)
  set(edits "tests/mutants/edits/${library}.txt")
  set(script "${PROJECT_SOURCE_DIR}/tests/mutants/plant.cmake")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/tests/mutants/edits")  # for new files
  if(NOT EXISTS "${PROJECT_SOURCE_DIR}/${edits}")
    return()
  endif()
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/${edits}")
  file(STRINGS "${PROJECT_SOURCE_DIR}/${edits}" files REGEX "^[a-z_.]+: ")
  list(TRANSFORM files REPLACE "^[a-z_.]+: " "")
  list(REMOVE_DUPLICATES files)

  file(REAL_PATH "${PROJECT_SOURCE_DIR}" root)
  file(REAL_PATH "${PROJECT_BINARY_DIR}" build)
  cmake_path(RELATIVE_PATH root BASE_DIRECTORY "${build}")
  set(sources ${${variable}})
  foreach(file IN LISTS files)
    set(source "${PROJECT_SOURCE_DIR}/${file}")
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}")
    list(FIND sources "${source}" at)
    if(at EQUAL -1)
      message(FATAL_ERROR "${edits} has a bug for ${file}, which is no source of the variant of quorate::${library}")
    endif()
    set(copy "generated/planted/${file}")
    list(TRANSFORM sources REPLACE "^.+$" "${PROJECT_BINARY_DIR}/${copy}" AT ${at})
    add_custom_command(OUTPUT "${PROJECT_BINARY_DIR}/${copy}"
      COMMAND ${CMAKE_COMMAND} -D ROOT=${root} -D SOURCE=${file} -D EDITS=${edits} -D COPY=${copy} -P "${script}"
      DEPENDS "${PROJECT_SOURCE_DIR}/${file}" "${PROJECT_SOURCE_DIR}/${edits}" "${script}"
      WORKING_DIRECTORY "${PROJECT_BINARY_DIR}" COMMENT "Planting bugs in a copy of ${file}" VERBATIM)
  endforeach()
  set(${variable} ${sources} PARENT_SCOPE)
endfunction()

# quorate_program(<binary> SOURCES ... USES ... LINKS ...): one program in build/<preset>/bin/. It carries the large libraries
# within itself (QuorateVendors.cmake); tests share them, because there are a hundred.
function(quorate_program name)
  cmake_parse_arguments(P "" "" "SOURCES;USES;LINKS" ${ARGN})
  list(TRANSFORM P_USES PREPEND "quorate::")
  quorate_join(${name} P_SOURCES)
  add_executable(${name} ${P_SOURCES})
  # ThreadSanitizer's suppressions know gRPC by its shared libraries. The server does not use it.
  if(NOT QUORATE_SANITIZE OR name STREQUAL "quorate-server")
    set_target_properties(${name} PROPERTIES QUORATE_CARRIES_LIBRARIES ON)
  endif()
  target_link_libraries(${name} PRIVATE ${P_USES} quorate::options ${P_LINKS})
endfunction()
