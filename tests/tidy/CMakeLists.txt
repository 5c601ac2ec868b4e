quorate_test(tidy SOURCES classes_test.cc comments_test.cc joined_test.cc sources.cc tidy_test.cc try_test.cc
  LABELS lint COST 70)

# All C++ is formatted by clang-format. `tests/tidy/format.sh` fixes what is not.
add_test(NAME tidy.format COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/format.sh --check)
set_tests_properties(tidy.format PROPERTIES LABELS lint TIMEOUT 300 COST 40)

# New C++ passes clang-tidy, new Go passes go vet, and new scripts pass shellcheck. What was found clean once is not read again.
add_test(NAME tidy.lint COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lint.py --build ${PROJECT_BINARY_DIR})
set_tests_properties(tidy.lint PROPERTIES LABELS lint TIMEOUT 3000 COST 300)

add_test(NAME tidy.lint_python COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lint-python.sh)
set_tests_properties(tidy.lint_python PROPERTIES LABELS lint TIMEOUT 1200 COST 100)

add_test(NAME tidy.lint_mark COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/lint_test.py)
set_tests_properties(tidy.lint_mark PROPERTIES LABELS lint TIMEOUT 300)
