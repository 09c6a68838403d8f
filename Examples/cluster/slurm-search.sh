#!/usr/bin/env bash
# One search on eight machines. Submit it again to continue: sbatch Examples/cluster/slurm-search.sh
#SBATCH --nodes 8
#SBATCH --ntasks-per-node 1
#SBATCH --exclusive
#SBATCH --mem 0
#SBATCH --time 4:00:00

# The time limit of the search leaves room for compiling, for reading the checkpoint's parts, and for the last checkpoint.
# Unless the site has a default, add --mpi=pmix for Open MPI or --mpi=pmi2 for MPICH.
srun --kill-on-bad-exit --cpu-bind none distcheck check Specs/raft.swift --model "all at once" --safety --distributed \
  --checkpoint raft-checkpoint --continue --timeout 210m
