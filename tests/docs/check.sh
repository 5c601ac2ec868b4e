#!/usr/bin/env bash
# check.sh: checks the documentation against the code.
#
# Usage: tests/docs/check.sh [CHECK...]    all of them by default
#
#   paths     every file, directory and heading that a page names or links to exists, and README.md leads to every page
#   flags     differences.md names every flag without effect, and no flag that does not exist
#   options   every option that a page names belongs to one of our programs or to a known tool
#   tables    the missing metrics, the fields of /quorate/status and the exit codes agree with the code
#   words     operator/README.md names every step and transcript, events.md every step, and the CRD reference every
#             field of status.plan
#   places    the functions of the code map are in the files named before them; C++ names in docs/internals exist
#   points    docs/internals/raft.md names code and tests for each of its 80 points, and all of them exist
#   commands  the commands marked "check: help" exist and accept --help
#   figures   tests/bench/compare accepts the commands of the benchmark pages, which have every row that they measure
#   manifests the custom resources in the pages have all required fields, and only fields and values of their CRD
#   width     lines of hand-written pages fit into 120 columns
#   try       the commands marked "check: try" in docs/standalone run, on free ports, and read back what they wrote
#   secure    the same for the cluster with TLS and users, marked "check: secure"
#
# docs/generate_reference.py --check compares the generated pages, among them the libraries' dependencies, with the code.
set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
BIN=${QUORATE_BIN:-$ROOT/build/release/bin}
cd "$ROOT"
mapfile -t MANUAL < <(find docs -name '*.md' | sort)
mapfile -t PAGES < <(grep -L '^<!-- Generated' README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md "${MANUAL[@]}" {server,operator,ctl}/README.md tests/failure-modes.md)
DIFFERENCES=docs/reference/differences.md
CHECKS=(paths flags options tables words places points commands figures manifests width try secure)
FOUND=0

complain() { printf '%s\n' "$*" >&2; FOUND=$((FOUND + 1)); }

# The words in backticks of one page, outside of code blocks.
quoted() { sed '/^```/,/^```/d' "$1" | grep -oE '`[^`]+`' | tr -d '`' | tr ' ' '\n' | sort -u; }

# The lines of the blocks behind `<!-- check: NAME -->`.
marked() {
  awk -v mark="<!-- check: $1 -->" '$0 == mark { want = 1; next }
    want && /^```/ { if (inside) { inside = 0; want = 0 } else inside = 1; next } inside' "$2"
}

is_there() {  # PAGE PATH: from the root, beside the page, or in foundation/
  local path=${2%/} base
  for base in . "${1%/*}" foundation; do
    [ -e "$base/$path" ] && return 0
  done
  return 1
}

paths() {
  local page word count=0
  for page in "${PAGES[@]}"; do
    while read -r word; do
      [[ $word =~ ^[A-Za-z0-9_.][A-Za-z0-9_./-]*$ ]] || continue
      case $word in
        build/* | member/* | quorate.dev/* | quorate.invalid/* | app.kubernetes.io/* | Maintenance/*) continue ;;  # made by a build or a member; names of APIs
        pods/* | topology.kubernetes.io/* | ghcr.io/* | cert-manager.io/* | velero.io/* | helm.quorate.dev/*) continue ;;  # names of APIs and registries
        NAMESPACE/* | db/* | old/* | rehearsal/*) continue ;;            # locations in a backup store
        FORMAT.md | .cc) continue ;;                                     # any of them
        */*) ;;
        *.md | *.txt | *.h | *.cc | *.sh) ;;
        *) continue ;;
      esac
      count=$((count + 1))
      is_there "$page" "$word" || [ -e "tests/transcripts/plan/$word" ] || [ -e "tests/transcripts/raft/$word" ] ||
        complain "$page: there is no $word"
    done < <(quoted "$page"; sed '/^```/,/^```/d' "$page" | grep -oE '\]\([^)#]+' | cut -c3- | grep -v '^http' || true)
  done
  ((count > 100)) || complain "only $count paths were found in the pages; is this check blind?"
  anchors
  reach
}

# Every page is at most two links away from README.md.
reach() {
  local page near far
  links_of() { sed '/^```/,/^```/d' "$1" | grep -oE '\]\([^)#]+\.md' | cut -c3- | grep -v '^http' |
    (cd "$(dirname "$1")" && xargs -r realpath --relative-to="$ROOT"); }
  near=$(links_of README.md | sort -u)
  far=$(for page in $near; do links_of "$page"; done | sort -u)
  for page in "${MANUAL[@]}"; do
    grep -qxF "$page" <<<"$near"$'\n'"$far" || complain "$page is more than two links away from README.md"
  done
}

# The headings of a page as links name them.
headings() { sed '/^```/,/^```/d' "$1" | sed -nE 's/^#+ +//p' | tr -d '`' | tr 'A-Z ' 'a-z-' | tr -cd 'a-z0-9_\n-'; }

anchors() {
  local page link target count=0
  local -A headings_of
  for page in "${PAGES[@]}"; do
    while read -r link; do
      count=$((count + 1))
      target=$page
      [[ $link == '#'* ]] || target=${page%"${page##*/}"}${link%%#*}
      [[ ! -f $target || -n ${headings_of[$target]:-} ]] || headings_of[$target]=$(headings "$target")
      [[ $'\n'${headings_of[$target]:-}$'\n' == *$'\n'"${link#*#}"$'\n'* ]] || complain "$page: there is no $link"
    done < <(sed '/^```/,/^```/d' "$page" | grep -oE '\]\([^) ]*#[^) ]+' | cut -c3- | grep -v '^http' || true)
  done
  ((count > 5)) || complain "only $count links to headings were found in the pages; is this check blind?"
}

# Flags of a kind in server/config/flag_table.cc.
flags_of() { grep -oE "\b$1\(\"[a-z0-9-]+\"" server/config/flag_table.cc | cut -d'"' -f2; }

flags() {
  local flag page=$DIFFERENCES count=0
  for flag in $(flags_of NoEffect); do
    count=$((count + 1))
    grep -qF -- "\`--$flag\`" $page || complain "$page does not name --$flag"
  done
  ((count > 20)) || complain "only $count flags were found in flag_table.cc; is this check blind?"
  for flag in $(sed -n '/^## Accepted/,$p' $page | grep -oE -- '`--[a-z0-9-]+`' | tr -d '`' | cut -c3-); do
    flags_of NoEffect | grep -x -- "$flag" >/dev/null || complain "$page: --$flag is not one without effect"
  done
  for flag in $(grep -ohE -- '--[a-z][a-z0-9-]+' server/README.md $page | cut -c3- | sort -u); do
    [[ $flag == config-file || $flag == experimental-* ]] && continue
    grep -qE "\(\"$flag\"" server/config/flag_table.cc || complain "--$flag is not in flag_table.cc"
  done
}

options() {
  local option
  for option in $(grep -ohE -- '(^|[ `(])--[a-z][a-z0-9-]+' "${PAGES[@]}" | tr -d ' `(' | cut -c3- | sort -u); do
    case $option in
      experimental- | help | gtest | preset | build | target | install | prefix | config | test-dir) continue ;;  # everybody's, gtest's, cmake's
      verb | clusterrole | serviceaccount | patches | repo) continue ;;  # kubectl's, kubeadm's, gh's
      atomic | no-hooks | rollback-on-failure | reset-then-reuse-values) continue ;;  # helm's
      create-namespace | set | reuse-values | take-ownership | force-conflicts | server-side | format | now) continue ;;  # helm's, kubectl's, aws', systemctl's
      wait | for | overwrite | previous | sort-by | type) continue ;;                                 # helm's, kubectl's
      delete-emptydir-data | ignore-daemonsets | from-literal | subresource | field-selector) continue ;;  # kubectl's
      build-arg | archive | manifest | as | authfile | bundle | check | insecure-ignore-tlog) continue ;;  # docker's, krew's, cosign's and others'
      secret-id | query | output | ciphertext-blob | secret) continue ;;                              # aws', gcloud's
      pull | no-cache) continue ;;                                                                    # docker's
      etcd-prefix) continue ;;                                                                        # kube-apiserver's
    esac
    grep -qrE --exclude="*.md" -- "(--|\")$option\b" server/config server/tcp_proxy operator/config ctl backup/contract deploy/quickstart.sh plugin deploy/plugin.sh deploy/release.sh deploy/image.sh \
      deploy/local/cluster.sh docs/build.sh docs/generate_reference.py tests/mutants/run tests/run.sh tests/bench tests/partial_failures tests/chaos tests/conformance/starts tests/tidy tests/sanitizers/run || complain "no program knows --$option: $(grep -lF -- "--$option" "${PAGES[@]}" | tr '\n' ' ')"
  done
}

tables() {
  local row field
  for field in $(sed -n '/^## Missing metrics/,/^## Accepted/p' $DIFFERENCES |
    grep -oE '`(etcd|process)_[a-z0-9_]+`' | tr -d '`'); do
    ! grep -qrF "\"$field\"" server/api || complain "$DIFFERENCES: /metrics has $field"
  done
  local code page
  code=$(grep -ohE '\{"[A-Za-z]+", |(json|status)\["[A-Za-z]+"\]' server/api/monitoring/info.cc server/listeners/tls_status.cc |
    grep -oE '"[A-Za-z]+"' | tr -d '"' |
    grep -vxE 'etcdserver|etcdcluster|storage|quorate' | sort -u)
  page=$(grep -oE '^\| `[A-Za-z]+` \|' docs/reference/status-endpoint.md | tr -d '|` ' | sort -u; printf 'member\nalarm\n')
  field=$(comm -3 <(printf '%s\n' "$code") <(printf '%s\n' "$page" | sort -u))
  [ -z "$field" ] || complain "fields that only one of the sources and docs/reference/status-endpoint.md has:" $field
  while read -r row; do
    grep -qF -- "$row" docs/reference/exit-codes.md || complain "docs/reference/exit-codes.md has no exit code $row"
  done < <(join -t: <(grep -oE 'k[A-Za-z]+ = [0-9]+' foundation/base/exit_code.h | sed 's/ = /:/' | sort) \
    <(grep -A1 -E 'case ExitCode::' server/process/exit.cc | tr -d '\n' | grep -oE 'k[A-Za-z]+: +return "[^"]+"' |
      sed -E 's/: +return "/:/; s/"$//' | sort) | awk -F: '{ print "| " $2 " | " $3 " |" }')
}

words() {
  local word page=operator/README.md
  for word in $(sed -n '/^using Step/,/;/p' operator/cluster/plan/step.h | tr -d '\n' | sed 's/.*<//; s/>.*//; s/,/ /g') \
    $(ls tests/transcripts/plan); do
    grep -qF -- "\`$word\`" $page || complain "$page does not name $word"
  done
  for word in $(sed -n 's/.* kName = "\(.*\)";/\1/p' operator/cluster/plan/step.h); do
    grep -qF -- "\`$word\`" docs/reference/events.md || complain "docs/reference/events.md does not explain $word"
  done
  local fields
  page=docs/reference/crds/etcdcluster.md
  fields=$(sed -n '/^                plan:$/,/^                [a-z]/s/^                    \([a-zA-Z]*\):$/\1/p' crds/etcdclusters.yaml)
  [ -n "$fields" ] || complain "no fields of status.plan were found in crds/etcdclusters.yaml; is this check blind?"
  for word in $fields; do
    grep -qF "| \`$word\` |" <(sed -n '/^#* status\.plan$/,/^#/p' $page) || complain "$page does not name status.plan.$word"
  done
}

# A row: "| what happens | `FILE` `function` ... |".
places() {
  local page=docs/internals/code-map.md word file='' count=0
  while read -r word; do
    if [[ $word == */* ]]; then
      file=$word
      [ -f "$file" ] || complain "$page: there is no $file"
    else
      count=$((count + 1))
      grep -qE "\b$word\b" "$file" || complain "$page: $file has no $word"
    fi
  done < <(awk -F'|' 'NF == 4 { print $3 }' $page | grep -oE '`[^`]+`' | tr -d '`')
  ((count > 20)) || complain "$page: only $count functions were found; is this check blind?"
  local library
  for word in $(grep -ohE '`[a-z]+(::[A-Za-z0-9_]+)+`' docs/internals/*.md | tr -d '`' | sort -u); do
    library=$(find foundation server backup ctl operator -type d -name "${word%%::*}")
    # shellcheck disable=SC2086  # one word for each directory of that name
    [ -n "$library" ] && grep -rqw -- "${word##*::}" $library || complain "docs/internals: there is no $word"
  done
}

# A path, a transcript of the planner, or the Suite.Name of a GoogleTest.
is_test() {
  [ -f "$1" ] || [ -f "tests/transcripts/plan/$1" ] ||
    grep -rqE "TEST(_[FP])?\(${1%.*}, ${1#*.}\)" tests --include='*.cc'
}

# One point: "**N** claim", then "- code `FILE` `function`, ... · test `Suite.Name` or `transcript`, ...".
points() {
  local page=docs/internals/raft.md number=0 line kind word file='' codes=1 tests=1
  while IFS= read -r line; do
    if [[ $line =~ ^\*\*([0-9]+)\*\* ]]; then
      ((codes > 0 && tests > 0)) || complain "$page: point $number names no code or no test"
      number=$((number + 1)) codes=0 tests=0
      [ "${BASH_REMATCH[1]}" = $number ] || complain "$page: point $number is missing"
    fi
    [[ $line == '- code'* || $line == '- test'* ]] || continue
    for word in $(grep -oE '· test|- test|- code|`[^`]+`' <<<"$line" | tr -d '· -'); do
      case $word in
        code | test) kind=$word; continue ;;
      esac
      word=${word//\`/}
      if [ $kind = code ] && [[ $word == */* ]]; then
        codes=$((codes + 1)) file=$word
        [ -f "$file" ] || complain "$page: point $number: there is no $file"
      elif [ $kind = code ]; then
        grep -qE "\b$word\b" "$file" || complain "$page: point $number: $file has no $word"
      else
        tests=$((tests + 1))
        is_test "$word" || complain "$page: point $number: there is no test $word"
      fi
    done
  done <$page
  ((number == 80)) || complain "$page has $number points, not 80"
}

commands() {
  local page line program count=0
  for page in README.md CONTRIBUTING.md; do
    while read -r line; do
      program=${line%% *}
      case $program in
        */*)
          count=$((count + 1))
          timeout 20 "$ROOT/$program" --help >/dev/null || complain "$page: $program --help fails"
          ;;
        *) command -v "$program" >/dev/null || complain "$page: there is no $program" ;;
      esac
      if [[ $line =~ --preset\ ([a-z]+) ]]; then
        grep -q "\"name\": \"${BASH_REMATCH[1]}\"" CMakePresets.json || complain "$page: no preset ${BASH_REMATCH[1]}"
      fi
    done < <(marked help "$page")
  done
  ((count >= 4)) || complain "only $count commands were found; is this check blind?"
}

figures() {
  local page line title count=0
  while IFS=: read -r page line; do
    count=$((count + 1))
    # shellcheck disable=SC2086
    while read -r title; do
      grep -qF -- "| $title |" "$page" || complain "$page has no row '$title', which '$line' measures"
    done < <($line --list || complain "$page: $line is not a command")
  done < <(grep -HE '^tests/bench/compare ' docs/internals/benchmark*.md)
  ((count >= 4)) || complain "only $count commands were found in the benchmark pages; is this check blind?"
}

manifests() {
  tests/support/with-pyyaml tests/docs/manifests.py "${PAGES[@]}" || complain "the API server would reject these manifests"
}

width() {
  local long
  long=$(LC_ALL=C.UTF-8 grep -nE '.{121}' "${PAGES[@]}" | cut -d: -f1,2 || true)
  [ -z "$long" ] || complain "wider than 120 columns:" $long
}

# free_port FIRST: one of 500, below those that the kernel gives to outgoing connections, and not among those of other tests.
free_port() {
  python3 - "$1" <<'EOF'
import random, socket, sys
first = int(sys.argv[1])
for port in random.sample(range(first, first + 500), 500):
    try:
        socket.socket().bind(("127.0.0.1", port))
        print(port)
        break
    except OSError:
        pass
EOF
}

try() {
  local client peer scratch output
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' RETURN
  mkdir -p "$scratch/build/release" && ln -s "$BIN" "$scratch/build/release/bin"
  client=http://127.0.0.1:$(free_port 10000) peer=http://127.0.0.1:$(free_port 10500)
  # The lines as a reader types them, but for the port; the last one ends the server.
  { echo 'trap "kill \$! 2>/dev/null || true" EXIT'
    marked try docs/standalone/index.md | sed "s|http://localhost:2379|$client|g"; } >"$scratch/try.sh"
  output=$(cd "$scratch" && TMPDIR=$scratch ETCD_LISTEN_CLIENT_URLS=$client ETCD_ADVERTISE_CLIENT_URLS=$client \
    ETCD_LISTEN_PEER_URLS=$peer ETCD_INITIAL_ADVERTISE_PEER_URLS=$peer ETCDCTL_ENDPOINTS=$client \
    timeout 45 bash -e try.sh 2>&1) || complain "the commands in docs/standalone/index.md fail:" "$output"
  local wanted
  for wanted in '^OK$' '^hello$' 'Snapshot saved at try.db' '"etcdserver":"3\.6\.' '"role":"leader"'; do
    grep -qE -- "$wanted" <<<"$output" || complain "the commands in docs/standalone/index.md do not show $wanted:" "$output"
  done
}

# Four digits: free ports that begin with 1, 2 and 3 end with them, and the next ports are free too.
free_ending() {
  python3 - <<'EOF'
import random, socket
for ending in random.sample(range(2000, 2700, 2), 350):
    try:
        for port in [first * 10000 + ending + next for first in (1, 2, 3) for next in (0, 1)]:
            socket.socket().bind(("127.0.0.1", port))
        print(ending)
        break
    except OSError:
        pass
EOF
}

secure() {
  local scratch output ending client peer
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' RETURN
  ending=$(free_ending)
  client=$(printf %04d "$ending") peer=$(printf %04d $((ending + 1)))
  # The lines as a reader types them, but for the ports. Then a key that the page gives to nobody but root.
  { echo 'trap "kill \$(jobs -p) 2>/dev/null || true" EXIT'
    marked secure <(cat docs/standalone/{tls,authentication}.md) | sed -E "s/([123}])2379/\1$client/g; s/([123}])2380/\1$peer/g"
    echo 'etcdctl put greeting changed && exit 1 || true'; } >"$scratch/secure.sh"
  output=$(cd "$scratch" && PATH=$BIN:$PATH timeout 50 bash -e secure.sh 2>&1) ||
    complain "the commands in docs/standalone/{tls,authentication}.md fail:" "$output"
  local wanted
  for wanted in '^OK$' '^hello$' '^Authentication Enabled$' '^root$' 'permission denied'; do
    grep -qE -- "$wanted" <<<"$output" || complain "the commands in docs/standalone/{tls,authentication}.md do not show $wanted:" "$output"
  done
}

[ $# -gt 0 ] || set -- "${CHECKS[@]}"
for check in "$@"; do
  if [[ " ${CHECKS[*]} " == *" $check "* ]]; then "$check"; else complain "there is no check '$check'; see the top of $0"; fi
done
[ "$FOUND" = 0 ]
