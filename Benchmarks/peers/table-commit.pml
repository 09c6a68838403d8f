/* Benchmarks/peers/table-commit.swift, model "large", for Spin.

   All requests of a writer have the same base, and the writer waits only for the reply to its latest request. So the
   network is a few fields of each writer. A late request is one that the writer no longer waits for; it gets no reply.
   The goal "all commit" is left out.

   One process takes all steps, which keeps the state vector short. */

#define ATTEMPTS 4

/* The lines of a writer. At SEND + n it waits for the reply to attempt n. */
#define READ 0
#define WRITE 1
#define SEND 2
#define LAST_WAIT (SEND + ATTEMPTS)
#define VERIFY (LAST_WAIT + 1)
#define CLEAN_UP (LAST_WAIT + 2)
#define DONE (LAST_WAIT + 3)
#define CRASHED (LAST_WAIT + 4)

/* What is in flight for the latest attempt. */
#define NONE 0
#define REQUEST 1
#define ACCEPTED 2
#define REFUSED 3

typedef Writer {
  unsigned line : 4;
  unsigned base : 2;
  unsigned message : 2;
  unsigned late : 3;  /* the number of late requests */
  bit inHistory;
  bit hasFile
}
Writer w[3];
unsigned pointer : 2;  /* FILE_OF a writer, or 0 for none */

#define FILE_OF(i) (i + 1)

/* The base is dead once the writer sends no more requests, and none is in flight. */
inline resetBase(i) {
  w[i].base = (w[i].line < LAST_WAIT || w[i].late || w[i].message == REQUEST -> w[i].base : 0)
}

inline stopWaiting(i) {
  w[i].late = w[i].late + (w[i].message == REQUEST); w[i].message = NONE
}

inline swap(i) {
  if
  :: pointer == w[i].base -> pointer = FILE_OF(i); w[i].inHistory = 1
  :: else
  fi
}

/* At most one line of a writer's program is enabled. In a d_step, Spin takes the first option that is true. */
inline step(i) {
  if
  :: w[i].line == READ -> w[i].base = pointer; w[i].line = WRITE
  :: w[i].line == WRITE -> w[i].hasFile = 1; w[i].line = SEND
  /* The first attempt, or a timeout and the next attempt. */
  :: w[i].line < LAST_WAIT -> stopWaiting(i); w[i].message = REQUEST; w[i].line++
  :: w[i].line == LAST_WAIT -> stopWaiting(i); w[i].line = DONE
  :: w[i].line == VERIFY -> w[i].line = (w[i].inHistory -> DONE : CLEAN_UP)
  :: else -> w[i].hasFile = 0; w[i].line = DONE
  fi
}

#define WRITER(i) \
  :: d_step { w[i].line < DONE -> step(i) } \
  :: d_step { w[i].line < DONE -> stopWaiting(i); w[i].line = CRASHED; resetBase(i) } \
  :: d_step { w[i].message > REQUEST -> \
       w[i].line = (w[i].message == ACCEPTED -> DONE : VERIFY); w[i].message = NONE; resetBase(i) }

#define CATALOG(i) \
  :: d_step { w[i].message == REQUEST -> \
       w[i].message = (pointer == w[i].base -> ACCEPTED : REFUSED); swap(i); resetBase(i) } \
  :: d_step { w[i].late -> w[i].late--; swap(i); resetBase(i) }

#define LOSS(i) \
  :: d_step { w[i].message != NONE -> w[i].message = NONE; resetBase(i) } \
  :: d_step { w[i].late -> w[i].late--; resetBase(i) }

/* As a guard, an invariant is evaluated once in each state and adds no transition. */
#define INVARIANT(p) :: d_step { !(p) -> assert(false) }

active proctype tableCommit() {
  /* A writer can take a step until it is done or has crashed, so a state without a step is no deadlock. */
end:
  do
  WRITER(0) CATALOG(0) LOSS(0)
  WRITER(1) CATALOG(1) LOSS(1)
  WRITER(2) CATALOG(2) LOSS(2)
  INVARIANT(!pointer || w[pointer - 1].hasFile)
  od
}
