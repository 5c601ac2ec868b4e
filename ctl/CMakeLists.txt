# A library may use only libraries that are listed before it.
add_subdirectory(output)
add_subdirectory(cli)
add_subdirectory(backup_commands)
add_subdirectory(etcd_commands)
add_subdirectory(diagnostic_commands)
add_subdirectory(app)
