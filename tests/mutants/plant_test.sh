#!/usr/bin/env bash
# plant_test.sh: checks that plant.cmake applies a bug at the right line, and rejects an invalid one.
set -euo pipefail

HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
ROOT=$(mktemp -d)
trap 'rm -rf "$ROOT"' EXIT
cd "$ROOT"
printf '%s\n' 'void Sync() {' '  Write();' '  Flush();' '}' 'void Close() {' '  Write();' '}' >log.cc

plant() {  # the lines of one bug
  printf '%s\n' "$@" >edits.txt
  timeout 10 cmake -D ROOT=. -D SOURCE=log.cc -D EDITS=edits.txt -D COPY=copy.cc -P "$HERE/plant.cmake" 2>&1
}

copies() {  # EXPECTED LINE...
  local expected=$1
  plant "${@:2}"
  diff <(printf '%s\n' "$expected") copy.cc
}

refuses() {  # WORDS LINE...
  local told
  if told=$(plant "${@:2}"); then
    echo "expected a refusal with: $1" >&2
    exit 1
  fi
  grep -qF -- "$1" <<<"$told" || { printf 'expected: %s\nwas: %s\n' "$1" "$told" >&2; exit 1; }
}

copies '#include "foundation/base/site.h"
#line 1 "./log.cc"
void Sync() {
  Write();
#line 4 "./edits.txt"
  if (!QUORATE_PLANTED("log.lazy")) Flush();
#line 4 "./log.cc"
}
void Close() {
  Write();
}' '# a comment' 'log.lazy: log.cc' '-  Flush();' '+  if (!PLANTED) Flush();'

# Files whose last line has no end are read like others.
printf 'int a;\nint b;' >short.cc
printf 'log.c: short.cc\n int b;\n+int c = PLANTED;' >edits.txt
timeout 10 cmake -D ROOT=. -D SOURCE=short.cc -D EDITS=edits.txt -D COPY=short_copy.cc -P "$HERE/plant.cmake"
grep -qx 'int c = QUORATE_PLANTED("log.c");' short_copy.cc

before=$(stat -c %y copy.cc)
plant '# a comment' 'log.lazy: log.cc' '-  Flush();' '+  if (!PLANTED) Flush();'
[ "$before" = "$(stat -c %y copy.cc)" ] || { echo "an equal copy was written again" >&2; exit 1; }

refuses 'edits.txt:1: planted bug log.lazy: log.cc does not have these lines any more' \
  'log.lazy: log.cc' '   Fsync();' '+  if (PLANTED) return;'
refuses 'log.cc has these lines more than once' 'log.lazy: log.cc' '   Write();' '+  if (PLANTED) return;'
refuses 'nothing would switch it on' 'log.lazy: log.cc' '   Flush();' '+  return;'
refuses 'needs a line of log.cc' 'log.lazy: log.cc' '+  if (PLANTED) return;'
refuses 'another bug replaces a line' 'log.lazy: log.cc' '-  Flush();' '+  if (PLANTED) return;' \
  'log.late: log.cc' '-  Flush();' '+  if (PLANTED) return;'
refuses 'is not "room.bug: file"' 'log.lazy log.cc'
