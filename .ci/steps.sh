# shellcheck shell=bash
# What .ci/run and .ci/nightly share. They need a Debian machine with micromamba, and root.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/trust-checkout.sh
export CI=true # a missing prerequisite fails its test

# shellcheck disable=SC2154 # each script names its steps before it reads this file
if [ "${1:-}" = --list ]; then exec printf '%s\n' "${steps[@]}"; fi

work=$(mktemp -d)
touch "$work/output" "$work/times"

background= # a process group

report() {
  if [ -n "$background" ] && kill -- "-$background" 2>/dev/null; then wait "$background" || true; fi
  echo
  echo "Steps:"
  cat "$work/times"
  printf '%6d s  in all\n' "$SECONDS"
  echo "Slowest test classes:"
  sed -nE 's/.*Time elapsed: ([0-9]+)[0-9.]* s.* -- in (io\.rankmesh|com\.example)(.*)/\1 \2\3/p' "$work/output" |
    sort -rn | awk 'NR <= 10 { printf "%6d s  %s\n", $1, $2 }'
  rm -rf "$work"
}
trap report EXIT

# Prints the seconds for which an average core of this machine has been busy since its start.
busy_seconds() {
  awk -v ticks="$(getconf CLK_TCK)" '/^cpu / { busy = $2 + $3 + $4 + $7 + $8 } /^cpu[0-9]/ { cores++ }
    END { printf "%d", busy / ticks / cores }' /proc/stat
}

# Runs the functions with these names, or else all steps, and times them. The first failure ends the script.
run_steps() {
  local step start busy status
  [ $# -gt 0 ] || set -- "${steps[@]}"
  install_java
  for step; do
    printf '\n== %s\n' "$step"
    start=$SECONDS
    busy=$(busy_seconds)
    set +e # a step in a condition would continue after a failed command
    (set -e; "$step") 2>&1 | tee -a "$work/output"
    status=$?
    set -e
    printf '%6d s  %6d s busy  %s\n' $((SECONDS - start)) $(($(busy_seconds) - busy)) \
      "$step$([ $status = 0 ] || echo ' (FAILED)')" >>"$work/times"
    [ $status = 0 ] || exit $status
  done
}

install_from_debian() {
  local package missing=()
  for package; do
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  apt-get update -q
  DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${missing[@]}"
}

# Adds a program to the PATH of this step.
install_from_conda_forge() {
  command -v "$1" >/dev/null && return
  micromamba create -y -q -p "$work/$1" -c conda-forge --no-deps "$1"
  PATH=$PATH:$work/$1/bin
}

# Adds a program to the PATH of this step.
install_from_pypi() {
  command -v "$1" >/dev/null && return
  install_from_debian python3-venv
  python3 -m venv "$work/$1"
  "$work/$1/bin/pip" install -q --disable-pip-version-check "$1"
  PATH=$PATH:$work/$1/bin
}

# Debian's JDK and Maven are too old, and so is the Maven of conda-forge, which only serves to download a newer one.
install_java() {
  local maven=3.10.3
  if mvn -B -v 2>/dev/null | tr '
' ' ' | grep -qE 'Maven (3\.[1-9][0-9]|[4-9]).*Java version: (2[5-9]|[3-9][0-9])'; then return; fi
  micromamba create -y -q -p "$work/java" -c conda-forge openjdk=25 maven
  export JAVA_HOME=$work/java/lib/jvm
  (cd "$work" && java/bin/mvn -B -q dependency:unpack -DoutputDirectory=. -Dartifact=org.apache.maven:apache-maven:$maven:tar.gz:bin)
  PATH=$work/apache-maven-$maven/bin:$JAVA_HOME/bin:$PATH
}

# Debian's Python is too old.
install_python() {
  python3 -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 15))' 2>/dev/null && return
  [ -d "$work/python" ] || micromamba create -y -q -p "$work/python" -c conda-forge python=3.15
  PATH=$work/python/bin:$PATH
}

install_netlab() {
  install_from_debian iproute2 iptables nftables python3
}
