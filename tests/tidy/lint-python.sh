#!/usr/bin/env bash
# lint-python.sh: runs ruff on new Python, and mypy on new Python outside tests/.
#
# Usage: tests/tidy/lint-python.sh
#
# ruff and mypy are installed from PyPI into ~/.cache/quorate when they are first needed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
[ -e .git ] || { echo 'skipped: git lists the files to lint, and this source tree has no .git'; exit 77; }

# shellcheck source=pypi-tool.sh
. tests/tidy/pypi-tool.sh
RUFF=ruff==0.17.9 MYPY=mypy==2.5.0,types-PyYAML==6.0.12.20261230
EXEMPT=(tests/bench/sync_beside tests/tidy/lint.py)  # older than commit f95134ee

mapfile -t python < <({ git grep --untracked -l '' '*.py'; git grep --untracked -Il '^#!.*python'; } | sort -u |
  grep -vxFf <(printf '%s\n' "${EXEMPT[@]}"))
mapfile -t typed < <(printf '%s\n' "${python[@]}" | sed '/^tests\//d')

run_tool $RUFF check --no-cache "${python[@]}"
[ ${#typed[@]} = 0 ] || run_tool $MYPY --strict --scripts-are-modules --cache-dir=/dev/null "${typed[@]}"
printf 'lint: %d Python files, %d of them typed, are clean\n' ${#python[@]} ${#typed[@]}
