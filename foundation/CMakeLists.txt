# A library may use only libraries that are listed before it.
add_subdirectory(base)
add_subdirectory(proto)
add_subdirectory(io)
add_subdirectory(tls)
add_subdirectory(net)
add_subdirectory(etcdclient)
add_subdirectory(http)
