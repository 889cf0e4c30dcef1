# A guard of a host. Stops the host's processes when the host exits, for whatever reason, and kills
# them when their lease expires. The host writes these lines to the guard's standard input:
#
#   + PID MARK   a child has started, with this value of RANKMESH_LAUNCH
#   - PID        it has exited
#   @ DEADLINE   the lease expires at this time (see read_clock), or "never"; $3 is the first one
#   exit         no child is left
#
# EOF on the input means that the host has exited. The remaining children and their descendants
# then get $1 seconds to exit by themselves. Processes that are still running receive SIGTERM, and
# SIGKILL after another $1 seconds. Processes with a deadline are killed immediately instead: the
# control plane may restart their ranks as soon as it sees the exit of the host.
#
# Descendants whose parent has exited are identified by their environment, in which the value of
# RANKMESH_LAUNCH starts with $2. A process is identified by its PID and start time, so that a new
# process with a reused PID is not affected. Uses plain sh, and /proc if available, otherwise ps.

trap '' HUP INT PIPE QUIT TERM TSTP
set -f
cd /
marks=$2 deadline=${3:-never} children= watchdog=

# Sets parent and began (the start time) of process $1. Fails if the process does not exist or is a
# zombie.
look_up() {
  if [ -r /proc/self/stat ]; then
    { read -r line <"/proc/$1/stat"; } 2>/dev/null || return 1
    # Fields after the name, which may contain blanks: state, parent and, as the 20th, start time.
    set -- ${line##*) }
    [ $# -ge 20 ] || return 1
    parent=$2 began=${20}
  else
    set -- $(ps -o state= -o ppid= -o lstart= -p "$1" 2>/dev/null)
    [ $# -ge 7 ] || return 1
    parent=$2 began=${3}_${4}_${5}_${6}_$7
  fi
  case $1 in Z*) return 1 ;; esac
}

# Prints every process as PARENT:PID:BEGAN.
all_processes() {
  if [ -r /proc/self/stat ]; then
    set +f
    cd /proc && for pid in [0-9]*; do
      set -f # any user can choose the name that look_up splits
      if look_up "$pid"; then echo "$parent:$pid:$began"; fi
    done
  else
    ps -A -o ppid= -o pid= -o lstart= | while read -r parent pid a b c d e; do
      echo "$parent:$pid:${a}_${b}_${c}_${d}_$e"
    done
  fi
}

# Succeeds if process $1 is running and is the one that was registered.
is_known() {
  look_up "$1" && eval "[ \"\${began_$1-}\" = \"$began\" ]"
}

# Prints the processes that this host's launches have marked, as PID/environ.
marked() {
  [ -n "$marks" ] || return
  set -- -e "^RANKMESH_LAUNCH=$marks"
  for child in $children; do
    eval "mark=\${mark_$child-}"
    case $mark in "" | "$marks"*) ;; *) set -- "$@" -e "^RANKMESH_LAUNCH=$mark\$" ;; esac
  done
  set +f
  cd /proc 2>/dev/null && grep -lz "$@" [0-9]*/environ 2>/dev/null
}

# Sets known to the registered and marked processes and their descendants.
find_known() {
  known= others= strays=" $(marked) "
  for one in $(all_processes); do
    rest=${one#*:}
    pid=${rest%%:*} began=${rest#*:}
    case "$strays" in *[!0-9]$pid/environ*) eval "began_$pid=\$began" ;; esac
    if eval "[ \"\${began_$pid-}\" = \"$began\" ]"; then
      known="$known $pid"
    else
      others="$others $one"
    fi
  done
  more=$known
  while [ -n "$more" ]; do
    more=
    for one in $others; do
      parent=${one%%:*} rest=${one#*:}
      pid=${rest%%:*} began=${rest#*:}
      case " $known " in *" $pid "*) continue ;; *" $parent "*) ;; *) continue ;; esac
      eval "began_$pid=\$began"
      known="$known $pid" more=yes
    done
  done
}

# Waits until all known processes have exited, for at most $1 seconds. Fails if some are left.
wait_for() {
  sleep "$1" &
  timer=$!
  while
    left=
    for pid in $known; do
      if is_known "$pid"; then left="$left $pid"; fi
    done
    [ -n "$left" ] && look_up "$timer"
  do
    sleep 0.02 2>/dev/null || sleep 1
  done
  kill -KILL "$timer" 2>/dev/null
  wait "$timer" 2>/dev/null
  [ -z "$left" ]
}

# Sets now to the time in hundredths of a second: since the boot, or else since 1970, rounded up.
read_clock() {
  if [ -r /proc/uptime ]; then
    read -r now rest </proc/uptime
    now=$((${now%.*} * 100 + 1${now#*.} - 100))
  else
    now=$(($(date +%s) * 100 + 100))
  fi
}

# Kills all processes. The children and their process groups are frozen before the slow search.
# Killing them at that point would detach their descendants.
expire() {
  echo expired
  frozen=
  for pid in $children; do
    if is_known "$pid"; then
      kill -s STOP -- "$pid" "-$pid"
      frozen="$frozen $pid -$pid"
    fi
  done
  for round in 1 2 3 4 5; do # a process may fork during the search
    find_known
    kill -s KILL -- $frozen $known
    [ -n "$known" ] || break
    frozen=
  done
} 2>/dev/null

# The watchdog: a subshell that waits for the deadline, because read has no timeout. SIGALRM cancels
# it. It reads the clock at least every 2 seconds, because sleep does not count a system suspend.
await_deadline() {
  inherited=$!
  trap '[ "$!" = "$inherited" ] || { kill -KILL "$!"; wait "$!"; }; exit' ALRM
  while read_clock && [ "$now" -lt "$deadline" ]; do
    ticks=$((deadline - now > 200 ? 200 : deadline - now))
    sleep "$((ticks / 100)).$((ticks / 10 % 10))$((ticks % 10))" &
    wait "$!"
  done
  trap '' ALRM
  expire
} 2>/dev/null

# Cancels the watchdog $1, or waits until it has killed all processes.
cancel() {
  [ -n "$1" ] || return 0
  if look_up "$1" && [ "$parent" = $$ ]; then kill -ALRM "$1"; fi
  wait "$1"
} 2>/dev/null

# Replaces the watchdog with one that knows the current deadline and children.
arm() {
  previous=$watchdog watchdog=
  if [ "$deadline" != never ]; then
    await_deadline &
    watchdog=$!
  fi
  cancel "$previous"
}

finish() {
  cancel "$watchdog"
  exit 0
}

arm
while read -r what value mark; do
  case $what in
    +)
      if look_up "$value"; then eval "began_$value=\$began"; fi
      eval "mark_$value=\$mark"
      children="$children $value"
      arm
      ;;
    -)
      unset "began_$value" "mark_$value"
      left=
      for pid in $children; do
        [ "$pid" = "$value" ] || left="$left $pid"
      done
      children=$left
      ;;
    @)
      deadline=$value
      arm
      ;;
    exit) finish ;;
  esac
done

if [ "$deadline" != never ]; then
  expire
  finish
fi
find_known
wait_for "$1" && finish
find_known
kill -TERM $known 2>/dev/null
wait_for "$1" && finish
find_known
kill -KILL $known 2>/dev/null
finish
