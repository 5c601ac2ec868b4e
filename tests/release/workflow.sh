#!/usr/bin/env bash
# actionlint checks the GitHub Actions workflows, and the scripts that they call exist. release.sh rejects bad arguments at once.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

fail() { printf 'workflow: %s\n' "$*" >&2; exit 1; }
rejects() {  # rejects PATTERN ARGUMENT...
  local pattern=$1 output
  shift
  if output=$(deploy/release.sh "$@" 2>&1); then fail "release.sh accepted $*"; fi
  grep -q -- "$pattern" <<<"$output" || fail "release.sh $*: $output"
}

"$(deploy/local/parts.sh actionlint)/actionlint" .github/workflows/*.yaml
grep -q '^  pull_request:' .github/workflows/*.yaml || fail "no workflow checks pull requests"
if grep 'uses:' .github/workflows/*.yaml | grep -vE 'uses: \./|@[0-9a-f]{40} '; then fail "pin these actions to a commit"; fi
while read -r script; do
  [ -x "$script" ] || fail "$script does not exist"
done < <(grep -ohE '\b(deploy|tests)/[a-z0-9/]+\.sh' .github/workflows/*.yaml)

rejects 'without a scheme' --push https://registry.example.com
rejects 'unknown architecture' --arch=amd64,s390x
rejects 'only to --push' --key cosign.key
rejects 'has files, but no release' --output docs
rejects 'only to --push' --no-build
rejects 'has no release' --push registry.example.com --no-build --output /nonexistent

tests/support/with-pyyaml python3 -B tests/release/workflows_test.py
notes=$(deploy/release/notes.sh https://example.com/quorate)
grep -q '](https://example.com/quorate/blob/v[0-9.]*/docs/' <<<"$notes" || fail "the release notes have no link to the manual"
if grep -oE '\]\([^)]*\)' <<<"$notes" | grep -v '(https://'; then fail "these links of the release notes are relative"; fi
