cmake_minimum_required(VERSION 3.25...4.4)  # Debian 12 has 3.25
project(quorate VERSION 0.7.0 LANGUAGES C CXX)

list(APPEND CMAKE_MODULE_PATH "${PROJECT_SOURCE_DIR}/foundation/cmake")
include(QuorateMinimums)  # the oldest supported compiler and libraries
include(QuorateOptions)   # warnings, sanitizers, ccache: one INTERFACE target, quorate::options
include(QuorateHardening) # stack protection, fortified functions, RELRO and so on
include(QuorateVendors)   # vendor::* targets for third-party packages
include(QuorateOptimization)  # which code gets -O1, and which -O2
include(QuoratePrecompiled)  # headers that are parsed once
include(QuorateJoined)    # the sources of a target are compiled as one
include(QuorateLibraries) # quorate_library() and quorate_program()

set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bin")

enable_testing()
add_subdirectory(foundation)
add_subdirectory(server)
add_subdirectory(backup)
add_subdirectory(operator)
add_subdirectory(ctl)
add_subdirectory(tests)
include(QuorateStatic)    # static programs for any Linux
include(QuorateInstall)   # cmake --install and Debian packages
