# A guard of a host. Kills the host's processes when the host exits, for whatever reason, or when
# their lease expires. The host writes these lines to the guard's standard input, and EOF means that
# it has exited:
#
#   + PID        a child has started
#   - PID        it has exited
#   @ DEADLINE   the lease expires at this time (see read_clock), or "never"; $1 is the first one
#   exit         no child is left
#
# The host's processes are its children, the members of their sessions, this user's processes whose
# RANKMESH_LAUNCH starts with $MESH_GUARD, and the descendants of all these. Other users choose the
# names of their processes, so only numbers and dates are taken from /proc or, without it, from ps.
#
# A shell exits when it can't fork, at the limit of processes. The watchdog then still kills on time.
#
# shellcheck shell=sh disable=SC2046,SC2086 # lists are split on purpose, and globbing is off

trap '' HUP INT PIPE QUIT TERM TSTP
set -f
cd / || exit
export LC_ALL=C
deadline=${1:-never} children='' watchdog=''

# Sets parent, session and began of process $1. The start time exposes a reused PID.
look_up() {
  if [ -r /proc/self/stat ]; then
    # The name may contain anything. The fields follow the last ") " of the last line.
    last=''
    while read -r line; do last=$line; done <"/proc/$1/stat"
    set -- ${last##*) }
    [ $# -ge 20 ] && parent=$2 session=$4 began=${20}
  else
    set -- $(ps -o ppid= -o lstart= -p "$1")
    [ $# -ge 6 ] && parent=$1 began=$3$4$5$6
  fi
}

# Prints "PID marked" for each marked process, then "PID PARENT SESSION" for all processes. The mark
# is never an argument, which ps would show.
list_processes() (
  [ -r /proc/self/stat ] || exec ps -A -o pid= -o ppid= -o pgid=
  cd /proc || exit
  pids=$(set +f && echo [0-9]*)
  own=$(for pid in $pids; do [ -O "$pid" ] && echo "$pid/environ"; done)
  echo "^RANKMESH_LAUNCH=${MESH_GUARD:?}" | grep -lz -f - $own | sed 's|/environ| marked|'
  for pid in $pids; do look_up "$pid" && echo "$pid $parent $session"; done
)

# Freezes and prints the processes that are marked, or related to a frozen one.
freeze_more() {
  list_processes | while read -r pid ppid sid; do
    case "$frozen marked " in
      *" $pid "*) ;;
      *" $ppid "* | *" -$sid "*)
        kill -s STOP "$pid"
        frozen="$frozen $pid"
        printf ' %s' "$pid"
        ;;
    esac
  done
}

# Sets frozen to the children and their process groups.
find_children() {
  frozen=''
  for child in $children; do
    pid=${child%%:*}
    if ! look_up "$pid"; then
      frozen="$frozen -$pid" # its PID is not reused while its session has members
    elif [ "$child" = "$pid:$began" ]; then
      frozen="$frozen $pid -$pid"
    fi
  done
}

# Freezes all processes before it kills any, so that none can fork or lose its parent unnoticed.
kill_all() {
  find_children
  trap 'kill -s KILL -- $frozen' EXIT
  kill -s STOP -- $frozen
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    more=$(freeze_more)
    [ -n "$more" ] || break
    frozen=$frozen$more
  done
  kill -s KILL -- $frozen
  trap - EXIT
}

# Sets now to the time in hundredths of a second: since the boot, or else since 1970, rounded up.
read_clock() {
  if [ -r /proc/uptime ]; then
    read -r now _ </proc/uptime
    now=$((${now%.*} * 100 + 1${now#*.} - 100))
  else
    now=$(($(date +%s) * 100 + 100))
  fi
}

# The watchdog: a subshell that waits for the deadline, because read has no timeout. SIGALRM cancels
# it. It reads the clock at least every 2 seconds, because sleep does not count a system suspend.
await_deadline() {
  inherited=$!
  trap 'trap - EXIT; [ "$!" = "$inherited" ] || { kill -KILL "$!"; wait "$!"; }; exit' ALRM
  trap spin_until_deadline EXIT
  while read_clock && [ "$now" -lt "$deadline" ]; do
    ticks=$((deadline - now > 200 ? 200 : deadline - now))
    sleep "$((ticks / 100)).$((ticks / 10 % 10))$((ticks % 10))" &
    wait "$!"
  done
  trap '' ALRM
  echo expired
  kill_all
}

# Waits without the process that sleep needs. The next guard ends this when it can start.
spin_until_deadline() {
  trap exit ALRM
  while read_clock && [ "$now" -lt "$deadline" ]; do :; done
  trap '' ALRM
  echo expired
  find_children
  kill -s KILL -- $frozen
  kill_all
}

# Replaces the watchdog with one that knows the current deadline and children. A watchdog that has
# begun to kill is waited for.
arm() {
  previous=$watchdog watchdog=''
  if [ "$deadline" != never ]; then
    await_deadline &
    watchdog=$!
  fi
  [ -n "$previous" ] || return 0
  look_up "$previous" && [ "$parent" = $$ ] && kill -s ALRM "$previous"
  wait "$previous"
}

while arm; read -r what value; do
  case $what in
    +) look_up "$value" || began=''; children="$children $value:$began" ;;
    -)
      others=''
      for child in $children; do [ "${child%%:*}" = "$value" ] || others="$others $child"; done
      children=$others
      ;;
    @) deadline=$value ;;
    exit) break ;;
  esac
done
[ "$what" = exit ] || kill_all
deadline=never
arm
