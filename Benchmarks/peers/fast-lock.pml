/* fast-lock.swift, model "five", for Spin, which has no symmetry.

   One process takes all steps, which keeps the state vector short. */

#define NOBODY 5
#define ALL 31

#define SET_X 0
#define TEST_Y 1
#define AWAIT_FREE 2
#define SET_Y 3
#define TEST_X 4
#define SCAN 5
#define RETEST_Y 6
#define CRITICAL 7

unsigned x : 3 = NOBODY;
unsigned y : 3 = NOBODY;
unsigned flags : 5;  /* a set of workers */
byte line[5];
byte seen[5];        /* sets of workers */

inline step(w) {
  if
  :: line[w] == SET_X -> flags = flags | 1 << w; x = w; line[w] = TEST_Y
  :: line[w] == TEST_Y && y == NOBODY -> line[w] = SET_Y
  :: line[w] == TEST_Y && y != NOBODY -> flags = flags & ~(1 << w); line[w] = AWAIT_FREE
  :: line[w] == AWAIT_FREE -> line[w] = SET_X
  :: line[w] == SET_Y -> y = w; line[w] = TEST_X
  :: line[w] == TEST_X && x == w -> line[w] = CRITICAL
  :: line[w] == TEST_X && x != w -> flags = flags & ~(1 << w); line[w] = SCAN
  :: line[w] == RETEST_Y -> line[w] = (y == w -> CRITICAL : AWAIT_FREE)
  :: line[w] == CRITICAL -> flags = flags & ~(1 << w); y = NOBODY; line[w] = SET_X
  fi
}

inline see(w, other) {
  seen[w] = seen[w] | 1 << other;
  if
  :: (seen[w] | 1 << w) == ALL -> seen[w] = 0; line[w] = RETEST_Y
  :: else
  fi
}

#define SEE(w, other) :: d_step { line[w] == SCAN && !((seen[w] | flags) & 1 << other) -> see(w, other) }
#define WORKER(w, a, b, c, d) \
  :: d_step { line[w] != SCAN && (line[w] != AWAIT_FREE || y == NOBODY) -> step(w) } \
  SEE(w, a) SEE(w, b) SEE(w, c) SEE(w, d)

#define INSIDE(w) (line[w] == CRITICAL)

active proctype lock() {
  do
  WORKER(0, 1, 2, 3, 4) WORKER(1, 0, 2, 3, 4) WORKER(2, 0, 1, 3, 4) WORKER(3, 0, 1, 2, 4) WORKER(4, 0, 1, 2, 3)
  /* Mutual exclusion. As a guard it is evaluated once in each state and adds no transition. */
  :: d_step { INSIDE(0) + INSIDE(1) + INSIDE(2) + INSIDE(3) + INSIDE(4) > 1 -> assert(false) }
  od
}
