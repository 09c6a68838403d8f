/* Specs/raft-elections.swift, model "four servers, two terms behind", for Spin. Safety only.

   One process takes all steps, which keeps the state vector short. */

#define MAX_LAG 2
#define NOBODY 4
#define ALL 15

#define FOLLOWER 0
#define CANDIDATE 1
#define LEADER 2

typedef Server {
  unsigned term : 2;
  unsigned votedFor : 3 = NOBODY;
  unsigned role : 2;
  unsigned answered : 4;  /* a set of servers */
  unsigned granted : 4    /* a set of servers */
}
Server s[4];
unsigned down : 4;        /* a set of at most one server */
/* Only the temporal properties of the specification read this. It is here so that the states are the same. */
unsigned lastTimeout : 3 = NOBODY;

inline becomeFollower(i) {
  s[i].role = FOLLOWER; s[i].answered = 0; s[i].granted = 0
}

#define updateTerm(i, t) \
  if \
  :: t > s[i].term -> becomeFollower(i); s[i].term = t; s[i].votedFor = NOBODY \
  :: else \
  fi

/* Makes terms relative to the lowest again. */
inline lowerTerms() {
  do
  :: s[0].term && s[1].term && s[2].term && s[3].term -> s[0].term--; s[1].term--; s[2].term--; s[3].term--
  :: else -> break
  od;
  skip  /* A d_step must not end with the target of a jump. */
}

inline startElection(i) {
  s[i].role = CANDIDATE; s[i].term++; s[i].votedFor = i; s[i].answered = 1 << i; s[i].granted = 1 << i;
  lastTimeout = i;
  /* Only a timeout raises the highest term, so only here can a server fall too far behind. */
  if
  :: s[i].term > MAX_LAG -> updateTerm(0, 1); updateTerm(1, 1); updateTerm(2, 1); updateTerm(3, 1)
  :: else
  fi;
  lowerTerms()
}

inline requestVote(i, j) {
  updateTerm(j, s[i].term);
  s[i].answered = s[i].answered | 1 << j;
  if
  :: s[j].term == s[i].term && s[j].votedFor == NOBODY -> s[j].votedFor = i; s[i].granted = s[i].granted | 1 << j
  :: else -> updateTerm(i, s[j].term)
  fi;
  lowerTerms()
}

inline appendEntries(i, j) {
  updateTerm(j, s[i].term);
  if
  :: s[j].term == s[i].term -> becomeFollower(j)
  :: else -> updateTerm(i, s[j].term)
  fi;
  lowerTerms()
}

#define MAJORITY(set) ((set & 1) + (set >> 1 & 1) + (set >> 2 & 1) + (set >> 3) > 2)
#define LEADS(j, t) (s[j].role == LEADER && s[j].term == t)
#define HAS_LEADER(t) (LEADS(0, t) || LEADS(1, t) || LEADS(2, t) || LEADS(3, t))
#define AWAITS_VOTES(i) (s[i].role == CANDIDATE && ((s[i].answered | down) != ALL || MAJORITY(s[i].granted)))

#define PAIR(i, j) \
  :: d_step { s[i].role == CANDIDATE && !((s[i].answered | down) & 1 << j) -> requestVote(i, j) } \
  :: d_step { s[i].role == LEADER && !(down & 1 << j) -> appendEntries(i, j) }

#define SERVER(i, j, k, l) \
  :: d_step { !(down & 1 << i) && !AWAITS_VOTES(i) && !HAS_LEADER(s[i].term) -> startElection(i) } \
  :: d_step { s[i].role == CANDIDATE && MAJORITY(s[i].granted) -> becomeFollower(i); s[i].role = LEADER } \
  :: d_step { !down -> becomeFollower(i); down = 1 << i; lastTimeout = NOBODY } \
  PAIR(i, j) PAIR(i, k) PAIR(i, l)

#define RIVALS(i, j) (s[i].role == LEADER && LEADS(j, s[i].term))

active proctype elections() {
  do
  SERVER(0, 1, 2, 3) SERVER(1, 0, 2, 3) SERVER(2, 0, 1, 3) SERVER(3, 0, 1, 2)
  :: d_step { down -> down = 0 }
  /* Election safety. As a guard it is evaluated once in each state and adds no transition. */
  :: d_step { RIVALS(0, 1) || RIVALS(0, 2) || RIVALS(0, 3) || RIVALS(1, 2) || RIVALS(1, 3) || RIVALS(2, 3) ->
       assert(false);
       /* Spin drops a variable from the state if nothing reads it. */
       assert(lastTimeout <= NOBODY)
     }
  od
}
