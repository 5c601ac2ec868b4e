# shellcheck shell=bash
# pypi-tool.sh: installs packages from PyPI on first use. Sourced.

# install_from_pypi NAME==VERSION[,EXTRA==VERSION...]: prints their directory, which is for this version of Python.
install_from_pypi() {
  local folder packages
  folder=${QUORATE_CACHE:-$HOME/.cache/quorate}/pypi/$(python3 -c 'import sys; print(sys.implementation.cache_tag)')/$1
  IFS=, read -ra packages <<<"$1"
  if [ ! -d "$folder" ]; then
    python3 -m pip install --quiet --disable-pip-version-check --only-binary :all: --target "$folder.$$" "${packages[@]}" >&2 || return
    mv -T "$folder.$$" "$folder" 2>/dev/null || rm -rf "$folder.$$"  # another test was faster
  fi
  echo "$folder"
}

# run_tool NAME==VERSION[,EXTRA==VERSION...] ARGUMENT...
run_tool() {
  local folder
  folder=$(install_from_pypi "$1") || return
  PYTHONPATH=$folder "$folder/bin/${1%%==*}" "${@:2}"
}
