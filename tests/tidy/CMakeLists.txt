quorate_test(tidy SOURCES classes_test.cc comments_test.cc joined_test.cc sources.cc tidy_test.cc try_test.cc
  LABELS unit)

# All C++ is formatted by clang-format. `tests/tidy/format.sh` fixes what is not.
add_test(NAME tidy.format COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/format.sh --check)
set_tests_properties(tidy.format PROPERTIES LABELS unit TIMEOUT 300)

# New C++ passes clang-tidy, and all scripts pass shellcheck. What was found clean once is not read again.
add_test(NAME tidy.lint COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lint.py)
set_tests_properties(tidy.lint PROPERTIES LABELS unit TIMEOUT 1800 PROCESSORS 2)

add_test(NAME tidy.lint_python_go COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lint-python-go.sh)
set_tests_properties(tidy.lint_python_go PROPERTIES LABELS unit TIMEOUT 1200)
