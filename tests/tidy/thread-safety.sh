#!/usr/bin/env bash
# thread-safety.sh: compiles the programs with clang, whose thread-safety analysis checks the lock annotations.
#
# Usage: tests/tidy/thread-safety.sh
#
# It builds the lint preset in build/thread-safety, without clang-tidy, which lint.py runs on new code only.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

if [ $# -gt 0 ]; then
  sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'
  exit 0
fi
cmake --preset lint -B build/thread-safety -DCMAKE_CXX_CLANG_TIDY= -DQUORATE_JOINED=ON -DQUORATE_WERROR=OFF \
  -DCMAKE_CXX_FLAGS=-Werror=thread-safety >/dev/null
cmake --build build/thread-safety --target quorate-server quoratectl quorate-operator -- -k 0
