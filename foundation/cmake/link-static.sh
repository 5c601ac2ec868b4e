#!/usr/bin/env bash
# link-static.sh: runs a link command with a static archive in place of each shared library.
#
# Usage: link-static.sh DIRECTORY COMMAND...
#
# An archive in DIRECTORY takes precedence over the one beside the shared library. See QuorateStatic.cmake.
set -euo pipefail

directory=$1
shift
command=()
for word in "$@"; do
  if [[ $word =~ ^(/.*)/(lib[^/]+)\.so[.0-9]*$ ]]; then
    word=$directory/${BASH_REMATCH[2]}.a
    [ -e "$word" ] || word=${BASH_REMATCH[1]}/${BASH_REMATCH[2]}.a
  fi
  # Static archives do not name their own dependencies, so their order cannot be known.
  case $word in
    -pie) command+=(-static-pie "-Wl,--start-group" "-L$directory") ;;
    -Wl,-rpath,*) ;;
    *) command+=("$word") ;;
  esac
done
exec "${command[@]}" -Wl,--end-group
