# output.sh: what a person sees: progress with elapsed times, waits that show life, errors that say what to do.
# Sourced. Uses STARTED_MS when set, so that one clock runs through scripts that call each other.

now_ms() { printf '%s' "$((${EPOCHREALTIME/[.,]/} / 1000))"; }
[ -n "${EPOCHREALTIME:-}" ] || now_ms() { printf '%s000' "$(date +%s)"; }  # the bash of macOS
: "${STARTED_MS:=$(now_ms)}"

elapsed() { local ms=$(($(now_ms) - STARTED_MS)); printf '%d.%d' $((ms / 1000)) $((ms % 1000 / 100)); }

# say TEXT: one line of progress, on stderr so that stdout stays for what a caller reads.
say() { printf '[%6ss] %s\n' "$(elapsed)" "$*" >&2; }

# die TEXT: the last line of a failed run; says what to do.
die() { printf '[%6ss] error: %s\n' "$(elapsed)" "$*" >&2; exit 1; }

# need_value OPTION [ARGUMENT...]: the option is followed by its value.
need_value() { [[ -n ${2:-} && $2 != --* ]] || die "$1 needs a value; see $0 --help"; }

# progress TEXT: how far a long command is. A terminal has one line for it, which is rewritten; a log gets a line every ten seconds.
PROGRESS_AT=$SECONDS
progress() {
  if [ -t 2 ]; then
    printf '\r\033[K  %s' "$*" >&2
  elif ((SECONDS - PROGRESS_AT >= 10)); then
    printf '  %s\n' "$*" >&2
    PROGRESS_AT=$SECONDS
  fi
}
clear_progress() { [ ! -t 2 ] || printf '\r\033[K' >&2; }

# phase NAME: the time from here to the next phase is NAME's. Scripts that call each other note it in one file, $PHASES; without
# that variable nothing is noted.
phase() { [ -z "${PHASES:-}" ] || printf '%s %s\n' "$(now_ms)" "$*" >>"$PHASES"; }

# tell_phases: one line that says how long each phase took; those under a second are left out.
tell_phases() {
  local ms name begin=0 last="" seconds text=""
  while read -r ms name; do
    seconds=$(((ms - begin) / 1000))
    if [ -n "$last" ] && ((seconds >= 120)); then
      text+=", $last $((seconds / 60)) min $((seconds % 60)) s"
    elif [ -n "$last" ] && ((seconds >= 1)); then
      text+=", $last $seconds s"
    fi
    begin=$ms last=$name
  done < <(cat "$PHASES" && printf '%s end\n' "$(now_ms)")
  [ -z "$text" ] || say "times: ${text#, }"
}

# show_log FILE: the end of a log, for a person who must find out why.
show_log() {
  [ -s "$1" ] || { printf '  (%s is empty)\n' "$1" >&2; return 0; }
  printf '  --- the end of %s ---\n' "$1" >&2
  tail -n "${2:-15}" "$1" | cut -c1-400 | sed 's/^/  | /' >&2
}

# wait_until WHAT SECONDS LOG COMMAND...: polls COMMAND until it succeeds; says every five seconds that it still waits.
# When time is up, or a watched process has ended (see process.sh), shows LOG and stops the run.
wait_until() {
  local what=$1 seconds=$2 log=$3 begin last
  shift 3
  begin=$(now_ms) last=$begin
  until "$@" >/dev/null 2>&1; do
    if declare -F first_dead_process >/dev/null; then
      local dead
      if dead=$(first_dead_process); then
        show_log "$LOGS/$dead.log"
        die "$dead exited while waiting for $what; its log is above and in $LOGS/$dead.log"
      fi
    fi
    local now
    now=$(now_ms)
    if ((now - begin > seconds * 1000)); then
      [ -z "$log" ] || show_log "$log"
      die "timed out after $seconds s waiting for $what${log:+; the end of $log is above}"
    fi
    if ((now - last > 5000)); then
      say "still waiting for $what ($(((now - begin) / 1000)) of at most $seconds s)"
      last=$now
    fi
    sleep 0.1
  done
}
