#!/bin/bash
#SBATCH --nodes=2 --ntasks-per-node=1 --exclusive
# sbatch mesh.sbatch PROGRAM [ARGUMENT...]  runs the program once for each CPU of the allocated nodes.
umask 077
unset SLURM_UMASK
[ ! -f /dev/stdout ] || chmod go= /dev/stdout
[ ! -f /dev/stderr ] || chmod go= /dev/stderr
trap 'kill $(jobs -p) 2>/dev/null' EXIT
seed=$SLURMD_NODENAME:25520
options=(--bind "$SLURMD_NODENAME")
mesh system "${options[@]}" --store off --http 25580 &
curl -fs -m 10 --retry 60 --retry-delay 1 --retry-connrefused http://localhost:25580/ready || exit
srun --output=mesh-%j-%N.log bash -c "mesh host --bind \$SLURMD_NODENAME --seed $seed" &
mesh run "${options[@]}" --seed "$seed" --fail-fast --shape "host=$SLURM_NNODES,slot=$SLURM_CPUS_ON_NODE" -- "$@" &
job=$!
trap 'kill -USR1 $job' USR1
trap 'kill -USR2 $job' USR2
while kill -0 $job 2>/dev/null; do wait $job; done # a signal ends a wait
wait $job
code=$?
mesh shutdown "${options[@]}" --seed "$seed" && wait
exit $code
