# A library may use only libraries that are listed before it.
add_subdirectory(contract)
add_subdirectory(retention)
add_subdirectory(codec)
add_subdirectory(objectstore)
add_subdirectory(offline)
add_subdirectory(snapshot)
add_subdirectory(archive)
add_subdirectory(restore)
