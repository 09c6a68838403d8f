/* Specs/paxos.swift, model "three ballots", for Spin.

   Messages are never removed, so the network is a set of bits that say which have been sent. Ballots and
   values begin with 1, so that 0 can stand for none. One process takes all steps, which keeps the state vector short. */

#ifdef FOUR_BALLOTS
#define BALLOT_BITS 3
#define BALLOT_SET 5
#define PAIRS 8
#define FOURTH(text) text
#else
#define BALLOT_BITS 2
#define BALLOT_SET 4
#define PAIRS 6
#define FOURTH(text)
#endif

typedef Acceptor {
  unsigned maxBal : BALLOT_BITS;
  unsigned maxVBal : BALLOT_BITS;
  unsigned maxVal : 2;
  unsigned sent2b : PAIRS  /* a set of PAIR(b, v) */
}
Acceptor acc[3];
unsigned sent1a : BALLOT_SET;   /* a set of ballots */
unsigned sent2a : PAIRS;   /* a set of PAIR(b, v) */
/* An acceptor answers a ballot at most once: 0 until then, and afterwards the REPORT of its last vote. */
byte sent1b[9 FOURTH(+ 3)];

#define PAIR(b, v) (1 << (2 * (b) + (v) - 3))
#define PROPOSALS(b) (PAIR(b, 1) | PAIR(b, 2))
#define ANSWER(a, b) sent1b[3 * (b) + (a) - 3]
#define REPORT(bal, val) (16 | (bal) << 2 | (val))

/* Whether x and y have both answered, and the later of their votes, if there is one, is that of x and is for v.
   Reports are ordered as their ballots are. */
#define SHOWS(x, y, b, v) (ANSWER(y, b) && ANSWER(x, b) >> 2 >= ANSWER(y, b) >> 2 \
  && (ANSWER(x, b) == REPORT(0, 0) || (ANSWER(x, b) & 3) == v))
#define SAFE(b, v) (SHOWS(0, 1, b, v) || SHOWS(1, 0, b, v) || SHOWS(0, 2, b, v) || SHOWS(2, 0, b, v) \
  || SHOWS(1, 2, b, v) || SHOWS(2, 1, b, v))

#define PHASE1A(b) :: d_step { sent1a = sent1a | 1 << b }
#define PHASE1B(a, b) :: d_step { sent1a & 1 << b && b > acc[a].maxBal -> \
  acc[a].maxBal = b; ANSWER(a, b) = REPORT(acc[a].maxVBal, acc[a].maxVal) }
#define PHASE2A(b, v) :: d_step { !(sent2a & PROPOSALS(b)) && SAFE(b, v) -> sent2a = sent2a | PAIR(b, v) }
#define PHASE2B(a, b, v) :: d_step { sent2a & PAIR(b, v) && b >= acc[a].maxBal -> \
  acc[a].maxBal = b; acc[a].maxVBal = b; acc[a].maxVal = v; acc[a].sent2b = acc[a].sent2b | PAIR(b, v) }

#define ACCEPTOR(a, b) PHASE1B(a, b) PHASE2B(a, b, 1) PHASE2B(a, b, 2)
#define BALLOT(b) PHASE1A(b) PHASE2A(b, 1) PHASE2A(b, 2) ACCEPTOR(0, b) ACCEPTOR(1, b) ACCEPTOR(2, b)

#define CHOSEN(v) ((acc[0].sent2b & acc[1].sent2b | acc[0].sent2b & acc[2].sent2b | acc[1].sent2b & acc[2].sent2b) \
  & (PAIR(1, v) | PAIR(2, v) | PAIR(3, v) FOURTH(| PAIR(4, v))))
#define ONE_PROPOSAL(b) ((sent2a & PROPOSALS(b)) != PROPOSALS(b))
#define VOTE_IS_PROPOSED(a) (acc[a].maxVal == 0 -> acc[a].maxVBal == 0 \
  : sent2a & PAIR(acc[a].maxVBal, acc[a].maxVal) && acc[a].maxBal >= acc[a].maxVBal)

/* As a guard, an invariant is evaluated once in each state and adds no transition. */
#define INVARIANT(p) :: d_step { !(p) -> assert(false) }

active proctype paxos() {
  do
  BALLOT(1) BALLOT(2) BALLOT(3) FOURTH(BALLOT(4))
  INVARIANT(!(CHOSEN(1) && CHOSEN(2)))
  INVARIANT(ONE_PROPOSAL(1) && ONE_PROPOSAL(2) && ONE_PROPOSAL(3) FOURTH(&& ONE_PROPOSAL(4)))
  INVARIANT(VOTE_IS_PROPOSED(0) && VOTE_IS_PROPOSED(1) && VOTE_IS_PROPOSED(2))
  od
}
