#!/bin/sh
# Runs a command on a machine of the site of HostileSiteIT, in mount and UTS namespaces of its own.
# Usage: enter.sh SITE_DIRECTORY MACHINE CGROUP COMMAND...
# Each paragraph is something that an administrator has set up, and that no user can change.
set -eu
site=$1 machine=$2 cgroup=$3
shift 3

# Every JVM is monitored at a fixed port, through each of the variables.
jmx=-Dcom.sun.management.jmxremote
export JAVA_TOOL_OPTIONS="$jmx.port=9010 $jmx.authenticate=false $jmx.ssl=false"
export _JAVA_OPTIONS=-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:5005

# All connections are meant for proxies, which refuse them.
export http_proxy=http://127.0.0.1:9 https_proxy=http://127.0.0.1:9 ALL_PROXY=socks5://127.0.0.1:9
export JDK_JAVA_OPTIONS="$JDK_JAVA_OPTIONS -DsocksProxyHost=127.0.0.1 -DsocksProxyPort=9 -DsocksNonProxyHosts="

# The machines share the home directory, whose locks exclude nobody.
export HOME="$site/home" LD_PRELOAD="$site/locks.so"
unset XDG_CACHE_HOME XDG_STATE_HOME

# Java is installed for all users. That of the tests may be in a private directory, or below /tmp.
mount --rbind "$JAVA_HOME" "$site/java"
export JAVA_HOME="$site/java"

# /tmp is full, and TMPDIR names shared scratch space.
mount -t tmpfs -o size=4k none /tmp
head -c 4096 /dev/zero >/tmp/full
export TMPDIR="$site/home/scratch space"

# The machine's own name resolves to loopback, as on Debian.
echo "$machine" >/proc/sys/kernel/hostname
printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$machine" >"$site/hosts.$$"
mount --bind "$site/hosts.$$" /etc/hosts

# The machine has a CPU quota. Where the cgroups are read-only, it has one core instead.
if [ -d "$cgroup" ]; then echo $$ >"$cgroup/cgroup.procs"; else set -- taskset -c 0 "$@"; fi

# The user has no name, and nobody reaps orphans.
cd "$HOME"
exec setpriv --reuid "$(stat -c %u .)" --regid 65534 --clear-groups /usr/bin/python3 -c '
import ctypes, subprocess, sys
ctypes.CDLL(None).prctl(36, 1)  # PR_SET_CHILD_SUBREAPER
sys.exit(subprocess.call(sys.argv[1:]))' "$@"
