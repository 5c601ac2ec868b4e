# go_tests.sh: compiles and runs the tests of other projects' Go modules. Sourced by run and kubernetes.

NEWEST_ETCD=3.7.4

# open_module NAME LINE...: sets SUITE to a Go module in the cache with these lines in its go.mod, and locks it until
# descriptor 9 is closed.
open_module() {
  command -v go >/dev/null || die "Go 1.27 or newer is needed to build the test suite; install it and run this again"
  SUITE=${QUORATE_CACHE:-$HOME/.cache/quorate}/$1
  shift
  mkdir -p "$SUITE"
  exec 9>"$SUITE/.lock"
  flock 9
  [ -f "$SUITE/go.mod" ] || printf '%s\n' 'module suite' 'go 1.27.0' "$@" >"$SUITE/go.mod"
}

in_module() { (cd "$SUITE" && CGO_ENABLED=0 GOTOOLCHAIN=local GOGC=400 GOFLAGS="-mod=mod ${GOFLAGS:-}" "$@"); }

# source_of MODULE@VERSION
source_of() {
  in_module go mod download -json "$1" | sed -n 's/.*"Dir": "\(.*\)".*/\1/p' ||
    die "the Go module proxy did not deliver $1; check the network and run this again"
}

# copy_sources DIRECTORY NAME...: copies our Go code into the module. If it has changed, these tests are compiled again.
copy_sources() {
  local directory=$1 copy=$SUITE/${1##*/} name
  shift
  ! diff -r "$directory" "$copy" >/dev/null 2>&1 || return 0
  for name in "$@"; do rm -f "$SUITE/$name.test"; done
  rm -rf "$copy"
  cp -r "$directory" "$copy"
}

# compile PACKAGE [FLAG...]: builds SUITE/NAME.test, where NAME is the package's last element, unless it exists. The
# flags are those of tests/peers/install-etcd, so that both use the same compiled packages.
compile() {
  local package=$1 name=${1##*/}
  shift
  [ ! -x "$SUITE/$name.test" ] || return 0
  say "building the tests of $package (once)"
  in_module go test -c -vet=off -trimpath -gcflags=all=-dwarf=false -ldflags "-s -w" "$@" -o "$name.part" "$package" >&2
  mv "$SUITE/$name.part" "$SUITE/$name.test"
}

# isolated COMMAND...: runs it with only a loopback interface, and ends the processes that it leaves behind.
isolated() { unshare --net --pid --kill-child --mount-proc sh -c 'ip link set lo up && "$@"' sh "$@"; }
