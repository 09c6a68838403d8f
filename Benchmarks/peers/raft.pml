/* Specs/raft.swift, model "four terms", for Spin.

   The state constraint allows four terms, one entry in a log, one message in flight and no restart. Guards disable the
   steps that would leave it, and the types have no room beyond it: a log is the term of its entry, or 0 if it is empty.
   "Log matching" cannot fail for such logs, so it is left out.

   One process takes all steps, which keeps the state vector short. */

#define MAX_TERM 4
#define NOBODY 3
#define ALL 7

#define FOLLOWER 0
#define CANDIDATE 1
#define LEADER 2

#define NONE 0
#define VOTE_REQUEST 1
#define VOTE_RESPONSE 2
#define APPEND_REQUEST 3
#define APPEND_RESPONSE 4

typedef Server {
  unsigned term : 3;
  unsigned votedFor : 2 = NOBODY;
  unsigned log : 3;
  unsigned role : 2;
  bit commitIndex;
  unsigned granted : 3;  /* a set of servers */
  unsigned ahead : 3;    /* the servers whose nextIndex is 2 */
  unsigned matches : 3   /* the servers whose matchIndex is 1 */
}
Server s[3];

/* The fields that a kind of message does not have are 0. */
typedef Message {
  unsigned kind : 3;
  unsigned source : 2;
  unsigned target : 2;
  unsigned term : 3;
  /* The sender's log, in both requests. In APPEND_REQUEST it is the entry if index is 0, and otherwise prevLogTerm. */
  unsigned log : 3;
  bit index;  /* prevLogIndex or matchIndex */
  bit commitIndex;
  bit success
}
Message m;

/* History, for the invariants. */
unsigned elected : 12;  /* a set of three servers for each term */
unsigned committed : 3;
unsigned committedIn : 3;

hidden byte me, peer, ok;

#define MAJORITY(set) (set & (set - 1))
#define ELECTED_IN(t) (elected >> 3 * (t - 1) & ALL)

inline becomeFollower(i) {
  s[i].role = FOLLOWER; s[i].granted = 0; s[i].ahead = 0; s[i].matches = 0
}

inline send(what, i, j) {
  m.kind = what; m.source = i; m.target = j; m.term = s[i].term
}

inline discard() {
  m.kind = NONE; m.source = 0; m.target = 0; m.term = 0; m.index = 0; m.success = 0
}

inline reply(what, matchIndex) {
  m.index = matchIndex; send(what, me, peer); m.log = 0; m.commitIndex = 0; m.success = ok
}

inline becomeLeader(i) {
  s[i].role = LEADER; s[i].granted = 0;
  if
  :: s[i].log -> s[i].ahead = ALL; s[i].matches = 1 << i
  :: else
  fi;
  elected = elected | 1 << (3 * (s[i].term - 1) + i);
  /* Election safety. Nothing else changes the variable, so this is as strong as an invariant. */
  assert(ELECTED_IN(s[i].term) == 1 << i)
}

inline commit(i) {
  s[i].commitIndex = 1;
  if
  :: !committed -> committed = s[i].log; committedIn = s[i].term
  :: else -> committedIn = (s[i].term < committedIn -> s[i].term : committedIn)
  fi
}

/* The message and the term of its target decide which of the specification's handlers is enabled. In a d_step, Spin
   takes the first option that is true. */
inline receive() {
  me = m.target; peer = m.source;
  if
  :: m.term > s[me].term -> becomeFollower(me); s[me].term = m.term; s[me].votedFor = NOBODY
  :: m.kind == VOTE_REQUEST ->
    ok = m.term == s[me].term && (s[me].votedFor == NOBODY || s[me].votedFor == peer) && m.log >= s[me].log;
    s[me].votedFor = (ok -> peer : s[me].votedFor);
    reply(VOTE_RESPONSE, 0)
  :: m.kind == VOTE_RESPONSE ->
    if
    :: m.term == s[me].term && m.success && s[me].role == CANDIDATE -> s[me].granted = s[me].granted | 1 << peer
    :: else
    fi;
    discard()
  :: m.kind == APPEND_REQUEST ->
    ok = m.term == s[me].term && (!m.index || m.log == s[me].log);
    if
    :: m.term == s[me].term -> becomeFollower(me)
    :: else
    fi;
    if
    :: ok && m.log ->
      assert(s[me].role != LEADER);  /* Leader append-only. No other step overwrites an entry. */
      s[me].log = m.log; s[me].commitIndex = s[me].commitIndex | m.commitIndex
    :: else
    fi;
    reply(APPEND_RESPONSE, (ok && m.log))
  :: m.kind == APPEND_RESPONSE ->
    if
    :: m.term == s[me].term && s[me].role == LEADER ->
      s[me].matches = s[me].matches | m.index << peer;
      s[me].ahead = s[me].ahead & ~(1 << peer) | s[me].matches & m.success << peer
    :: else
    fi;
    discard()
  fi
}

#define PAIR(i, j) \
  :: d_step { m.kind == NONE && s[i].role == CANDIDATE && !(s[i].granted & 1 << j) -> \
       send(VOTE_REQUEST, i, j); m.log = s[i].log } \
  :: d_step { m.kind == NONE && s[i].role == LEADER -> \
       send(APPEND_REQUEST, i, j); m.log = s[i].log; m.index = s[i].ahead >> j & 1; m.commitIndex = s[i].commitIndex }

#define SERVER(i, j, k) \
  :: d_step { s[i].role != LEADER && s[i].term < MAX_TERM -> \
       s[i].role = CANDIDATE; s[i].term++; s[i].votedFor = i; s[i].granted = 1 << i } \
  :: d_step { s[i].role == CANDIDATE && MAJORITY(s[i].granted) -> becomeLeader(i) } \
  :: d_step { s[i].role == LEADER && !s[i].log -> s[i].log = s[i].term; s[i].matches = s[i].matches | 1 << i } \
  :: d_step { s[i].role == LEADER && !s[i].commitIndex && s[i].log == s[i].term && MAJORITY(s[i].matches) -> \
       commit(i) } \
  PAIR(i, j) PAIR(i, k)

/* Leader completeness and state machine safety. */
#define COMPLETE(i) (s[i].role != LEADER || !committed || committedIn >= s[i].term || s[i].log == committed)
#define AGREES(i) (!s[i].commitIndex || committed && s[i].log == committed)

/* As a guard, an invariant is evaluated once in each state and adds no transition. */
#define INVARIANT(p) :: d_step { !(p) -> assert(false) }

active proctype raft() {
  /* A state in which the bounds disable every step is no deadlock. */
end:
  do
  SERVER(0, 1, 2) SERVER(1, 0, 2) SERVER(2, 0, 1)
  :: d_step { m.kind != NONE -> receive() }
  INVARIANT(COMPLETE(0) && COMPLETE(1) && COMPLETE(2))
  INVARIANT(AGREES(0) && AGREES(1) && AGREES(2))
  od
}
