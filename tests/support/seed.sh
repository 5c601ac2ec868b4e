# shellcheck shell=bash
# commit_seed CHECKOUT: prints a number from 1 to 10^9 that follows the commit; 1 without .git. It uses the hash of the
# commit's tree, which stays the same if a rebase or a merge changes no file.
commit_seed() {
  local tree=0
  [ ! -e "$1/.git" ] || tree=$(git -C "$1" rev-parse 'HEAD^{tree}' 2>/dev/null) || tree=0
  echo $((0x${tree:0:12} % 1000000000 + 1))
}
