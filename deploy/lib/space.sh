# shellcheck shell=bash
# space.sh: checks for disk space before a script begins to fill the disk. Sourced.
# REQUIRES: output.sh.

existing_ancestor() {
  local path=$1
  until [ -e "$path" ]; do path=$(dirname "$path"); done
  echo "$path"
}

# need_space DIRECTORY MB [DIRECTORY MB]...: each directory grows to that size. What it holds already is subtracted, and
# directories on one file system add up.
need_space() {
  local -A needed=() free=() directories=()
  local used available mount missing
  [ "${QUORATE_CHECK_SPACE:-}" != no ] || return 0
  while [ $# -gt 0 ]; do
    used=$(du -smxH "$1" 2>/dev/null | cut -f1) || true
    missing=$(($2 - ${used:-0}))
    # Even a complete directory gets new logs and temporary files.
    ((missing > 100)) || missing=100
    # Some network and virtual file systems report no size.
    if read -r available mount < <(df -Pm "$(existing_ancestor "$1")" 2>/dev/null | awk 'NR == 2 && $2 > 0 {print $4, $6}'); then
      free[$mount]=$available
      needed[$mount]=$((${needed[$mount]:-0} + missing))
      directories[$mount]+=${directories[$mount]:+, }$1
    fi
    shift 2
  done
  for mount in "${!needed[@]}"; do
    ((free[$mount] >= needed[$mount])) || die "not enough disk space: ${directories[$mount]} will need about ${needed[$mount]} MB" \
      "more, but $mount has ${free[$mount]} MB free. Make room, or move the cache (QUORATE_CACHE) or the state (QUORATE_STATE)." \
      "QUORATE_CHECK_SPACE=no skips this check"
  done
}
