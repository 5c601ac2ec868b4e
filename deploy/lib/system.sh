# shellcheck shell=bash
# system.sh: checks that this machine can build the image and run the local Kubernetes. Sourced.
# REQUIRES: output.sh. It also runs in the bash 3.2 of macOS.

# check_system [OS_RELEASE_FILE]: programs that are compiled here go into an image of the same Debian release.
check_system() {
  local release=${1:-/etc/os-release} problem name
  if ! grep -qsx 'ID=debian' "$release" || ! grep -qsx 'VERSION_ID="1[23]"' "$release"; then
    name=$(sed -n 's/^PRETTY_NAME="\(.*\)"/\1/p' "$release" 2>/dev/null) || true
    problem="this is ${name:-$(uname -s)}"
  elif [ "$(uname -m)" != x86_64 ]; then
    problem="this machine is $(uname -m)"
  elif [ "$(id -u)" != 0 ]; then
    problem="you are not root (sudo env PATH=\"\$PATH\" $0)"
  else
    return 0
  fi
  die "${0##*/} needs root on Debian 12 or 13 for amd64, but $problem." \
    "To run Quorate with Docker and kind or minikube instead, see \"On a laptop\" in README.md"
}
