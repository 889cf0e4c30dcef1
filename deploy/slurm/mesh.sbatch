#!/bin/bash
#SBATCH --nodes=2 --ntasks-per-node=1 --exclusive
# sbatch mesh.sbatch PROGRAM [ARGUMENT...]  runs the program once for each CPU of the allocated nodes.
umask 077
unset SLURM_UMASK
[ ! -f /dev/stdout ] || chmod go= /dev/stdout
[ ! -f /dev/stderr ] || chmod go= /dev/stderr
trap 'kill $(jobs -p) 2>/dev/null' EXIT

fail() {
  echo "mesh.sbatch: $*" >&2
  exit 1
}

trap 'fail "a signal has arrived before the program has started"' USR1 USR2

# Prints the address at which the other nodes reach this one. On Debian, a machine's own name resolves to loopback, so
# this falls back to the route to another node.
address() {
  [ "$SLURM_NNODES" -gt 1 ] || { echo 127.0.0.1 && return; }
  for name in "$SLURMD_NODENAME" $nodes; do
    ip=$(getent ahosts "$name" | awk '$1 !~ /^(127\.|::1$)/ { print $1; exit }')
    [ -z "$ip" ] || { ip route get "$ip" | grep -oP ' src \K\S+' && return; }
  done
  fail "$SLURMD_NODENAME has no route to any of these nodes: $nodes"
}

nodes=
[ "$SLURM_NNODES" -eq 1 ] || nodes=$(sinfo -hN -n "$SLURM_JOB_NODELIST" -o %o | xargs)
own=$(address) || exit
seed=$own:25520

# The Java agents of this machine, and their ports, are left to its host.
MESH_NODE_JAVA_OPTIONS='' mesh system --bind "$own" --store off --http 25580 &
system=$!
until why=$(curl -q -fsS --noproxy '*' -m 10 http://127.0.0.1:25580/ready 2>&1); do
  kill -0 $system 2>/dev/null || fail "the control plane has exited; its reason is above"
  [ $SECONDS -lt 600 ] || fail "the control plane is not ready after 10 minutes: $why"
  sleep 1
done

host="$(declare -f fail address); nodes='$nodes'; own=\$(address) && exec mesh host --bind \$own --seed $seed"
# With the MPI plugin of a site, all ranks of a host would inherit its one PMI rank and connection.
SLURM_KILL_BAD_EXIT=1 srun --mpi=none --output=mesh-%j-%N.log bash -c "$host" &
hosts=$!
mesh run --bind "$own" --seed "$seed" --fail-fast --shape "host=$SLURM_NNODES,slot=$SLURM_CPUS_ON_NODE" -- "$@" &
job=$!
trap 'kill -USR1 $job' USR1
trap 'kill -USR2 $job' USR2
while kill -0 $job 2>/dev/null; do
  kill -0 $hosts 2>/dev/null || fail "the hosts have exited; see mesh-$SLURM_JOB_ID-*.log"
  sleep 1
done
wait $job
code=$?
mesh shutdown --bind "$own" --seed "$seed" && wait
exit $code
