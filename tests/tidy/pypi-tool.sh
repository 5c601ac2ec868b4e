# shellcheck shell=bash
# pypi-tool.sh: runs a program from PyPI, which it installs on first use. Sourced.

# run_tool NAME==VERSION[,EXTRA==VERSION...] ARGUMENT...
run_tool() {
  local folder=${QUORATE_CACHE:-$HOME/.cache/quorate}/linters/$1 packages
  IFS=, read -ra packages <<<"$1"
  shift
  if [ ! -d "$folder" ]; then
    python3 -m pip install --quiet --disable-pip-version-check --only-binary :all: --target "$folder.$$" "${packages[@]}"
    mv -T "$folder.$$" "$folder"
  fi
  PYTHONPATH=$folder "$folder/bin/${packages[0]%==*}" "$@"
}
