/* paxos-4.swift, for Spin. */

#define FOUR_BALLOTS
#include "paxos.pml"
