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
    */libre2.a | -lre2)  # that of Debian 13 needs parts of Abseil that gRPC does not
      read -ra needed <<<"$(pkg-config --libs-only-l re2)"
      command+=("$word" "${needed[@]}")
      ;;
    *) command+=("$word") ;;
  esac
done
exec "${command[@]}" -Wl,--end-group
