# shellcheck shell=bash
# go.sh: finds a recent Go, or installs one into the cache. Sourced.
# REQUIRES: output.sh, pipefail.

# shellcheck source=download.sh
. "$(dirname "${BASH_SOURCE[0]}")/download.sh"

GO_OLDEST=1.26.3  # the newest that a go.mod of this repository requires
GO_VERSION=1.26.8

has_recent_go() {
  [[ $(cd / && GOTOOLCHAIN=local go env GOVERSION 2>/dev/null) =~ go([0-9.]+) ]] &&
    printf '%s\n' "$GO_OLDEST" "${BASH_REMATCH[1]}" | sort -CV
}

# install_go DIRECTORY: the Go project publishes each release as a module, which has no file modes and no nested go.mod.
install_go() {
  local arch sha256 module tree file proxy=${GOPROXY:-}
  case $(uname -sm) in
    "Linux x86_64") arch=amd64 sha256=30c2b1bf7dcc88d3eb0a1364e47ddd9128edb3110a30e8a0ef61cd5856b31de7 ;;
    "Linux aarch64") arch=arm64 sha256=02b36b6787b3ac767668f630e2998df45a3b1f9ffee08d1bf3ef6487cd658d99 ;;
    *) return 1 ;;
  esac
  need_programs curl python3
  proxy=${proxy%%[,|]*}
  [[ $proxy == *://* ]] || proxy=https://proxy.golang.org
  module=v0.0.1-go$GO_VERSION.linux-$arch
  tree=$1.new/golang.org/toolchain@$module
  say "Go $GO_OLDEST or newer was not found; installing $GO_VERSION into $1 (once)"
  rm -rf "$1" "$1.new" && mkdir "$1.new" &&
    download "${proxy%/}/golang.org/toolchain/@v/$module.zip" "$sha256" "$1.new/go.zip" &&
    python3 -m zipfile -e "$1.new/go.zip" "$1.new" && chmod -R +x "$tree/bin" "$tree/pkg/tool" || return
  while IFS= read -r file; do cp "$file" "${file%/*}/go.mod" || return; done < <(find "$tree" -name _go.mod)
  mv "$tree" "$1" && rm -rf "$1.new"
}

# need_go: makes `go` a recent Go, for this script and its children.
need_go() {
  ! has_recent_go || return 0
  local folder=${QUORATE_CACHE:-$HOME/.cache/quorate}/go/$GO_VERSION
  mkdir -p "${folder%/*}"
  (flock 8 && { [ -x "$folder/bin/go" ] || install_go "$folder"; }) 8>"$folder.lock" ||
    die "cannot install Go; install $GO_OLDEST or newer from https://go.dev/dl and run this again"
  unset GOROOT
  export PATH=$folder/bin:$PATH
}
