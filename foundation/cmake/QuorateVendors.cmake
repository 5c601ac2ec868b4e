# vendor::NAME targets for the third-party packages. Their headers are SYSTEM includes, so that the compiler shows warnings
# only for our own code.
# A library names the vendors it wraps in quorate_library(... LINKS vendor::NAME); nothing else may include their headers.
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)

function(quorate_missing library)
  message(FATAL_ERROR "${library} is not installed. On Debian, 'deploy/packages.sh build' installs all that the build needs.")
endfunction()

function(quorate_vendor name)  # quorate_vendor(NAME pkg-config-module...)
  pkg_check_modules(${name} IMPORTED_TARGET ${ARGN})
  if(NOT ${name}_FOUND)
    quorate_missing(${name})
  endif()
  add_library(vendor::${name} ALIAS PkgConfig::${name})
endfunction()

quorate_vendor(protobuf protobuf)
quorate_vendor(nghttp2 libnghttp2)
quorate_vendor(openssl openssl)
quorate_vendor(crypt libcrypt)
quorate_vendor(zstd libzstd)
quorate_vendor(lz4 liblz4)
quorate_vendor(zlib zlib)
quorate_vendor(spdlog spdlog fmt)
quorate_vendor(yaml yaml-cpp)
quorate_vendor(pugixml pugixml)

# pkg-config needs a second for each question about gRPC, because it follows every path among Abseil's libraries, and
# pkg_check_modules asks twenty. One is enough.
if(NOT QUORATE_GRPC_FLAGS)
  execute_process(COMMAND ${PKG_CONFIG_EXECUTABLE} --cflags --libs grpc++ OUTPUT_VARIABLE flags RESULT_VARIABLE failed)
  if(failed)
    quorate_missing(gRPC)
  endif()
  separate_arguments(flags UNIX_COMMAND "${flags}")
  set(QUORATE_GRPC_FLAGS "${flags}" CACHE INTERNAL "What pkg-config says about grpc++")
endif()
add_library(vendor_grpc INTERFACE IMPORTED)
add_library(vendor::grpc ALIAS vendor_grpc)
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

# Binding the symbols of large shared libraries takes longer than most commands of a command line, and gRPC alone comes in 60.
# A program with the property QUORATE_CARRIES_LIBRARIES has them within itself: it starts in half the time, and needs less
# memory.
function(quorate_carried target pattern)  # quorate_carried(TARGET PATTERN more-archives...): the libraries whose path matches
  get_target_property(shared ${target} INTERFACE_LINK_LIBRARIES)
  set(libraries)
  foreach(library IN LISTS shared)
    string(REGEX REPLACE "\\.so$" ".a" archive "${library}")
    if(library MATCHES "${pattern}" AND EXISTS "${archive}")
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

find_package(prometheus-cpp REQUIRED CONFIG)
add_library(vendor::prometheus ALIAS prometheus-cpp::core)
find_package(cpprestsdk REQUIRED CONFIG)
add_library(vendor::cpprest ALIAS cpprestsdk::cpprest)

function(quorate_header_vendor name probe)  # header-only, or a library without pkg-config
  add_library(vendor_${name} INTERFACE)
  find_path(QUORATE_${name}_INCLUDE ${probe} REQUIRED)
  foreach(library IN LISTS ARGN)
    find_library(QUORATE_${library}_LIBRARY ${library} REQUIRED)
    target_link_libraries(vendor_${name} INTERFACE ${QUORATE_${library}_LIBRARY})
  endforeach()
  target_link_libraries(vendor_${name} INTERFACE Threads::Threads)
  add_library(vendor::${name} ALIAS vendor_${name})
endfunction()

quorate_header_vendor(rocksdb rocksdb/db.h rocksdb)
quorate_carried(vendor_rocksdb "/librocksdb\\." snappy lz4 bz2 zstd z)
quorate_header_vendor(curl curl/curl.h)  # backup/objectstore loads the library when it first needs it
quorate_header_vendor(asio boost/asio.hpp)
quorate_header_vendor(json nlohmann/json.hpp)
quorate_header_vendor(cli11 CLI/CLI.hpp)
quorate_header_vendor(cctz cctz/time_zone.h cctz)
quorate_header_vendor(resolv resolv.h resolv)

# Allocators; sanitizers bring their own. The server has jemalloc, which needs less CPU time than glibc's and returns freed memory
# to the kernel. Simulations spend a third of their time in malloc, and mimalloc is the fastest for them.
if(QUORATE_SANITIZE)
  quorate_header_vendor(jemalloc stdlib.h)
  quorate_header_vendor(mimalloc stdlib.h)
else()
  quorate_header_vendor(jemalloc jemalloc/jemalloc.h jemalloc_pic)
  quorate_header_vendor(mimalloc mimalloc.h mimalloc)
endif()
