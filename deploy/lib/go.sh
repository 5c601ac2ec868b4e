# shellcheck shell=bash
# go.sh: finds a recent Go, or installs one into the cache. Sourced.
# REQUIRES: output.sh, pipefail.

# shellcheck source=download.sh
. "$(dirname "${BASH_SOURCE[0]}")/download.sh"

GO_OLDEST=1.27.4  # the newest that a go.mod of this repository requires
GO_VERSION=1.27.5

has_recent_go() {
  [[ $(cd / && GOTOOLCHAIN=local go env GOVERSION 2>/dev/null) =~ go([0-9.]+) ]] &&
    printf '%s\n' "$GO_OLDEST" "${BASH_REMATCH[1]}" | sort -CV
}

# install_go DIRECTORY: the Go project publishes each release as a module, which has no file modes and no nested go.mod.
install_go() {
  local arch sha256 module tree file proxy=${GOPROXY:-}
  case $(uname -sm) in
    "Linux x86_64") arch=amd64 sha256=4759eb3a2fe575e774414e1d470f4ba6306dabcd41721064d788ef09836a1476 ;;
    "Linux aarch64") arch=arm64 sha256=925e6c32e83fc4081e5728484cfb43feefb530e39d38ee355a9753dba7d0993e ;;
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
