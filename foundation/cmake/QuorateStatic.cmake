# Static variants of the server and the command line, which run on any Linux. They link the same libraries as the usual
# programs. Build them with deploy/static.sh, which first compiles the few archives that Debian lacks.

# quorate_static_program(<program> [SOURCES file...] [LINKS library...]): the target <program>-static.
function(quorate_static_program program)
  cmake_parse_arguments(P "" "" "SOURCES;LINKS" ${ARGN})
  get_target_property(libraries ${program} LINK_LIBRARIES)
  get_target_property(directory ${program} SOURCE_DIR)
  add_executable(${program}-static EXCLUDE_FROM_ALL "${directory}/main.cc" deploy/static/builtin_nss.cc ${P_SOURCES})
  target_link_libraries(${program}-static PRIVATE ${libraries} ${P_LINKS})
  set_target_properties(${program}-static PROPERTIES QUORATE_CARRIES_LIBRARIES ON
    RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/static/bin"
    CXX_LINKER_LAUNCHER "${PROJECT_SOURCE_DIR}/foundation/cmake/link-static.sh;${PROJECT_BINARY_DIR}/static/lib")
endfunction()

quorate_static_program(quorate-server)
quorate_static_program(quoratectl SOURCES deploy/static/linked_curl.cc LINKS quorate::tls vendor::curl curl)
