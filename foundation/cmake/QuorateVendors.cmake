# vendor::NAME targets for the third-party packages. Their headers are SYSTEM includes, so that the compiler shows warnings
# only for our own code.
# A library names the vendors it wraps in quorate_library(... LINKS vendor::NAME); nothing else may include their headers.
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)

function(quorate_vendor name library module)  # quorate_vendor(NAME name-in-QuorateMinimums pkg-config-module)
  pkg_check_modules(${name} QUIET IMPORTED_TARGET ${module})
  quorate_require(${library} "${${name}_FOUND}" "${${name}_VERSION}")
  add_library(vendor::${name} ALIAS PkgConfig::${name})
endfunction()

quorate_vendor(protobuf protobuf protobuf)
quorate_vendor(nghttp2 nghttp2 libnghttp2)
quorate_vendor(openssl OpenSSL openssl)
quorate_vendor(crypt libxcrypt libcrypt)
quorate_vendor(zstd zstd libzstd)
quorate_vendor(lz4 LZ4 liblz4)
quorate_vendor(zlib zlib zlib)
quorate_vendor(fmt fmt fmt)
quorate_vendor(spdlog spdlog spdlog)
target_link_libraries(PkgConfig::spdlog INTERFACE PkgConfig::fmt)
quorate_vendor(yaml yaml-cpp yaml-cpp)
quorate_vendor(pugixml pugixml pugixml)

# pkg-config needs a second for each question about gRPC, because it follows every path among Abseil's libraries, and
# pkg_check_modules asks twenty. Two are enough.
if(NOT QUORATE_GRPC_FLAGS)
  find_file(grpc_module grpc++.pc NO_CACHE HINTS ENV PKG_CONFIG_PATH
    PATH_SUFFIXES lib/${CMAKE_LIBRARY_ARCHITECTURE}/pkgconfig lib64/pkgconfig lib/pkgconfig)
  cmake_path(GET grpc_module PARENT_PATH grpc_modules)
  set(ask ${CMAKE_COMMAND} -E env --modify "PKG_CONFIG_PATH=path_list_append:${grpc_modules}" ${PKG_CONFIG_EXECUTABLE} grpc++)
  execute_process(COMMAND ${ask} --modversion OUTPUT_VARIABLE grpc_version OUTPUT_STRIP_TRAILING_WHITESPACE)
  quorate_require(gRPC "${grpc_version}" "${grpc_version}")
  execute_process(COMMAND ${ask} --cflags --libs OUTPUT_VARIABLE flags COMMAND_ERROR_IS_FATAL ANY)
  separate_arguments(flags UNIX_COMMAND "${flags}")
  set(QUORATE_GRPC_FLAGS "${flags}" CACHE INTERNAL "What pkg-config says about grpc++")
endif()
add_library(vendor_grpc INTERFACE IMPORTED)
add_library(vendor::grpc ALIAS vendor_grpc)
# Debian's Abseil includes <ciso646>, which has a #warning since GCC 15.
target_compile_options(vendor_grpc INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-cpp>)
block()
  set(folders)
  foreach(flag IN LISTS QUORATE_GRPC_FLAGS)
    if(flag MATCHES "^-I(.+)")
      target_include_directories(vendor_grpc INTERFACE "${CMAKE_MATCH_1}")
    elseif(flag MATCHES "^-D(.+)")
      target_compile_definitions(vendor_grpc INTERFACE "${CMAKE_MATCH_1}")
    elseif(flag MATCHES "^-L(.+)")
      list(APPEND folders "${CMAKE_MATCH_1}")
    elseif(flag MATCHES "^-l(.+)")
      set(name "${CMAKE_MATCH_1}")
      find_library(QUORATE_${name}_LIBRARY ${name} HINTS ${folders} NO_CACHE)
      if(NOT QUORATE_${name}_LIBRARY)  # one of the compiler's own
        set(QUORATE_${name}_LIBRARY ${name})
      endif()
      target_link_libraries(vendor_grpc INTERFACE ${QUORATE_${name}_LIBRARY})
    endif()
  endforeach()
endblock()
# Without NDEBUG, gRPC's headers need Mutex::Dtor(), which release builds of a recent Abseil lack. The precompiled headers were
# read without it, so the few targets that link gRPC do not use them.
set(QUORATE_NDEBUG_VENDOR none)
if(protobuf_VERSION VERSION_GREATER_EQUAL 4)
  set(QUORATE_NDEBUG_VENDOR vendor::grpc)
  target_compile_definitions(vendor_grpc INTERFACE NDEBUG)
endif()

# Binding the symbols of large shared libraries takes longer than most commands of a command line, and gRPC alone comes in 60.
# A program with the property QUORATE_CARRIES_LIBRARIES has them within itself: it starts in half the time, and needs less
# memory. Only Debian's archives are known to need no further libraries, so other systems link the shared ones.
set(is_known_system OFF)
cmake_host_system_information(RESULT distribution QUERY DISTRIB_ID DISTRIB_VERSION_ID)
if("${distribution}" MATCHES "^debian;1[23]$" AND protobuf_VERSION VERSION_LESS 4)
  set(is_known_system ON)
endif()
option(QUORATE_STATIC_VENDORS "Link gRPC, protobuf and RocksDB into the programs" ${is_known_system})
function(quorate_carried target pattern)  # quorate_carried(TARGET PATTERN more-archives...): the libraries whose path matches
  get_target_property(shared ${target} INTERFACE_LINK_LIBRARIES)
  set(libraries)
  foreach(library IN LISTS shared)
    string(REGEX REPLACE "\\.so$" ".a" archive "${library}")
    if(QUORATE_STATIC_VENDORS AND library MATCHES "${pattern}" AND EXISTS "${archive}")
      set(library "$<IF:$<BOOL:$<TARGET_PROPERTY:QUORATE_CARRIES_LIBRARIES>>,${archive},${library}>")
      foreach(needed IN LISTS ARGN)
        list(APPEND library "$<$<BOOL:$<TARGET_PROPERTY:QUORATE_CARRIES_LIBRARIES>>:${needed}>")
      endforeach()
    endif()
    list(APPEND libraries "${library}")
  endforeach()
  set_target_properties(${target} PROPERTIES INTERFACE_LINK_LIBRARIES "${libraries}")
endfunction()
quorate_carried(vendor_grpc "/lib(grpc|gpr|address_sorting|upb|absl_)")
quorate_carried(PkgConfig::protobuf "/libprotobuf\\.")

find_package(prometheus-cpp QUIET CONFIG)
quorate_require(prometheus-cpp "${prometheus-cpp_FOUND}" "${prometheus-cpp_VERSION}")
add_library(vendor::prometheus ALIAS prometheus-cpp::core)
find_package(cpprestsdk QUIET CONFIG)
quorate_require(cpprestsdk "${cpprestsdk_FOUND}" "${cpprestsdk_VERSION}")
add_library(vendor::cpprest ALIAS cpprestsdk::cpprest)

function(quorate_interface_vendor name)  # quorate_interface_vendor(NAME library...)
  add_library(vendor_${name} INTERFACE)
  target_link_libraries(vendor_${name} INTERFACE ${ARGN} Threads::Threads)
  add_library(vendor::${name} ALIAS vendor_${name})
endfunction()

# quorate_header_vendor(NAME name-in-QuorateMinimums HEADER [VERSION header] [LINK library]): header-only, or a library without
# pkg-config.
function(quorate_header_vendor name library header)
  cmake_parse_arguments(V "" "VERSION;LINK" "" ${ARGN})
  find_path(QUORATE_${name}_INCLUDE ${header})
  quorate_require_header(${library} "${QUORATE_${name}_INCLUDE}" ${V_VERSION} ${header})
  if(V_LINK)
    find_library(QUORATE_${name}_LIBRARY ${V_LINK} REQUIRED)
  endif()
  quorate_interface_vendor(${name} ${QUORATE_${name}_LIBRARY})
  target_include_directories(vendor_${name} SYSTEM INTERFACE "${QUORATE_${name}_INCLUDE}")
endfunction()

quorate_header_vendor(rocksdb RocksDB rocksdb/version.h LINK rocksdb)
quorate_carried(vendor_rocksdb "/librocksdb\\." snappy lz4 bz2 zstd z)
quorate_header_vendor(curl libcurl curl/curlver.h)  # backup/objectstore loads the library when it first needs it
quorate_header_vendor(asio Boost boost/asio.hpp VERSION boost/version.hpp)
quorate_header_vendor(json nlohmann-json nlohmann/json.hpp VERSION nlohmann/detail/abi_macros.hpp)
quorate_header_vendor(cli11 CLI11 CLI/CLI.hpp VERSION CLI/Version.hpp)
quorate_header_vendor(cctz cctz cctz/time_zone.h LINK cctz)
quorate_interface_vendor(resolv resolv)

# Allocators are optional, and sanitizers bring their own. The server has jemalloc, which needs less CPU time than glibc's and
# returns freed memory to the kernel. Simulations spend a third of their time in malloc, and mimalloc is the fastest for them.
foreach(allocator jemalloc mimalloc)
  find_library(QUORATE_${allocator}_LIBRARY NAMES ${allocator}_pic ${allocator})  # the static one, if there is one
  quorate_interface_vendor(${allocator})
  if(NOT QUORATE_${allocator}_LIBRARY)
    message(STATUS "Using the C library's allocator in place of ${allocator}")
  elseif(NOT QUORATE_SANITIZE)
    target_link_libraries(vendor_${allocator} INTERFACE ${QUORATE_${allocator}_LIBRARY})
  endif()
endforeach()
