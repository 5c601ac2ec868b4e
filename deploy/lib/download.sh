# shellcheck shell=bash
# download.sh: downloads files whose checksums are pinned. Sourced.
# REQUIRES: output.sh, pipefail.

need_programs() {
  local program
  for program in "$@"; do
    command -v "$program" >/dev/null || die "$program is missing; install it with: deploy/packages.sh download"
  done
}

# download URL SHA256 FILE: fails if the URL cannot be read or the checksum is wrong.
download() {
  need_programs curl
  curl --fail --silent --show-error --location --retry 2 --connect-timeout 20 --speed-time 60 --output "$3" "$1" || return
  [ "$(sha256sum <"$3")" = "$2  -" ] || { rm -f "$3"; say "$1 does not have the SHA-256 checksum $2"; return 1; }
}

# conda_programs PACKAGE VERSION DIRECTORY PROGRAM...: extracts programs of a package in conda-forge.sha256 into DIRECTORY.
# They are Go programs, which need no other package. Fails if the package is not available for this machine.
conda_programs() (
  local pin file directory=$3 channel=${QUORATE_CONDA_FORGE:-https://conda.anaconda.org/conda-forge}
  [ "$(uname -sm)" = "Linux x86_64" ] || return 1
  pin=$(grep -F "  $1-$2-" "$CONDA_PINS") || die "$CONDA_PINS has no checksum for $1 $2"
  file=${pin##* }
  shift 3
  scratch=$(mktemp -d "$directory/.download.XXXXXX") || return
  trap 'rm -rf "$scratch"' EXIT
  download "$channel/linux-64/$file" "${pin%% *}" "$scratch/$file" || return
  if [[ $file == *.conda ]]; then
    python3 -m zipfile -e "$scratch/$file" "$scratch" && tar -xf "$scratch"/pkg-*.tar.zst -C "$scratch" --no-same-owner
  else
    tar -xf "$scratch/$file" -C "$scratch" --no-same-owner
  fi && mv "${@/#/$scratch/bin/}" "$directory/"
)
CONDA_PINS=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)/conda-forge.sha256
