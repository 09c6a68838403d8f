/* Specs/duelling-proposers.swift, model "three proposers" with maxCrashes=0, for Spin.

   Each proposer and each acceptor is a process, so that weak fairness (pan -a -f) is the specification's fairness. */

#define IDLE 0
#define PREPARING 1
#define PROPOSING 2
#define DECIDED 3

typedef Proposer {
  unsigned phase : 2;
  unsigned overtakes : 3;  /* the proposers whose ballots are lower than its own */
  unsigned answers : 3;    /* a set of acceptors */
  unsigned ignoredBy : 3   /* a set of acceptors */
}
Proposer p[3];
unsigned leaders : 3 = 7;  /* a set of proposers */

#define ME (1 << id)
#define MAJORITY(set) (set & (set - 1))

#define id _pid
active [3] proctype proposer() {
  do
  :: d_step {
       leaders & ME && (p[id].phase == IDLE || p[id].phase != DECIDED && p[id].ignoredBy) ->
       p[id].phase = PREPARING; p[id].answers = 0; p[id].ignoredBy = 0; p[id].overtakes = 7;
       p[0].overtakes = p[0].overtakes & ~ME;
       p[1].overtakes = p[1].overtakes & ~ME;
       p[2].overtakes = p[2].overtakes & ~ME
     }
  :: d_step { p[id].phase == PREPARING && MAJORITY(p[id].answers) -> p[id].phase = PROPOSING; p[id].answers = 0 }
  :: d_step { p[id].phase == PROPOSING && MAJORITY(p[id].answers) -> p[id].phase = DECIDED }
  od
}
#undef id

/* Promise and Accept. From now on the acceptor ignores exactly the proposers that i overtakes. */
#define HEED(i, j) p[j].ignoredBy = p[j].ignoredBy & ~ME | (p[i].overtakes >> j & 1) << id
#define ANSWER(i, j, k) :: d_step { \
  (p[i].phase == PREPARING || p[i].phase == PROPOSING) && !((p[i].answers | p[i].ignoredBy) & ME) -> \
  p[i].answers = p[i].answers | ME; HEED(i, j); HEED(i, k) }

#define id (_pid - 3)
active [3] proctype acceptor() {
  do
  ANSWER(0, 1, 2) ANSWER(1, 0, 2) ANSWER(2, 0, 1)
  od
}

active proctype oracle() {
  do
  :: leaders = leaders ^ 1
  :: leaders = leaders ^ 2
  :: leaders = leaders ^ 4
  /* Spin is fair to every process. Without this step the oracle would have to change its mind forever, and the
     property would hold for that reason alone. */
  :: leaders = leaders
  od
}

/* A proposer decides if it is left to lead: <>[] (leaders == 1 << i) -> <> (p[i].phase == DECIDED). A decision is
   final, so the formula below is equivalent, and simpler for Spin. */
#define DECIDES(i) ([] <> (leaders != 1 << i || p[i].phase == DECIDED))
ltl decision { DECIDES(0) && DECIDES(1) && DECIDES(2) }
