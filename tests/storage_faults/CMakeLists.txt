add_library(quorate-faults MODULE faults.cc)
target_link_libraries(quorate-faults PRIVATE quorate::options ${CMAKE_DL_LIBS})
set_target_properties(quorate-faults PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)

add_executable(quorate-move-to-level move_to_level.cc)
target_link_libraries(quorate-move-to-level PRIVATE quorate::options vendor::rocksdb)

add_test(NAME storage_faults.sample COMMAND ${QUORATE_WITH_PRIVILEGES}
  python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/sweep.py --sample 4)
add_test(NAME storage_faults.containment COMMAND ${QUORATE_WITH_PRIVILEGES}
  python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/containment_test.py)
set_tests_properties(storage_faults.sample storage_faults.containment PROPERTIES LABELS chaos TIMEOUT 900 COST 50
  ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")
