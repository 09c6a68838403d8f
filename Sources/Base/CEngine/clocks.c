#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include "clocks.h"

#include <time.h>

#include "once.h"
#include "reads.h"
#include "rebinding.h"
#include "trials.h"
#include "watch.h"

#define BILLION INT64_C(1000000000)

static _Thread_local ce_clock current;
static bool hasReadStartingTime;
static bool hasStartedThread;
static int (*realClock)(clockid_t, struct timespec *) = clock_gettime;

ce_clock *ce_current_clock(void) { return &current; }

bool ce_has_read_starting_time(void) { return __atomic_load_n(&hasReadStartingTime, __ATOMIC_RELAXED); }

bool ce_has_started_thread(void) { return __atomic_load_n(&hasStartedThread, __ATOMIC_RELAXED); }

static int64_t real_time(clockid_t id) {
  struct timespec time = {0};
  realClock(id, &time);
  return time.tv_sec * BILLION + time.tv_nsec;
}

int64_t ce_real_time(void) { return real_time(CLOCK_MONOTONIC); }

#if defined(__linux__)
#include <dlfcn.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/time.h>
#include <unistd.h>

static void set_flag(bool *flag) {
  if (!__atomic_load_n(flag, __ATOMIC_RELAXED)) __atomic_store_n(flag, true, __ATOMIC_RELAXED);
}

static bool is_evaluating(void) { return ce_crossings & 1; }

// MARK: The starting time

enum { clockCount = 12 };

/// For each clock, its value when the command started. Whole seconds keep sums of `Date`s exact, and make all processes
/// of one command agree.
static int64_t startingTimes[clockCount];

static void note_starting_times(void) {
  const char *given = getenv("DISTCHECK_START_TIME");
  int64_t age = given == NULL ? 0 : ce_real_time() - strtoll(given, NULL, 10);
  for (clockid_t id = 0; id < clockCount; id++) {
    int64_t time = real_time(id) - age;
    bool isOfProcessor = id == CLOCK_PROCESS_CPUTIME_ID || id == CLOCK_THREAD_CPUTIME_ID;
    startingTimes[id] = isOfProcessor || time < 0 ? 0 : time - time % BILLION;
  }
}

// MARK: Waiting

// Code that waits for a clock that stands still would never end. So the clock runs again after a wait or very many
// reads, until the thread next enters or leaves the specification.

enum { mostReads = 100000 };

typedef struct {
  uint64_t evaluation;
  int64_t reads;
  int64_t start;        // the real time at which the clock began to run again, or 0
  int64_t lead;         // how far the latest read was ahead of its real clock
  int64_t leadOfDate;   // the same for the wall clock
} waiting;

static waiting *waiting_of_this_evaluation(void) {
  static _Thread_local waiting state;
  uint64_t now = ce_crossings + ce_guards;
  if (state.evaluation != now) state = (waiting){.evaluation = now};
  return &state;
}

static waiting *begin_waiting(void) {
  waiting *state = waiting_of_this_evaluation();
  if (state->start == 0) state->start = ce_real_time();
  return state;
}

static struct timespec timespec_of(int64_t time) {
  return time < 0 ? (struct timespec){0} : (struct timespec){.tv_sec = time / BILLION, .tv_nsec = time % BILLION};
}

/// The kernel compares a deadline with the real clock.
static struct timespec real_deadline(const struct timespec *deadline, int64_t lead) {
  bool isDistant = deadline->tv_sec < 0 || deadline->tv_sec > INT64_MAX / BILLION / 2;
  return lead == 0 || isDistant ? *deadline : timespec_of(deadline->tv_sec * BILLION + deadline->tv_nsec - lead);
}

static int (*realSleep)(const struct timespec *, struct timespec *);
static int (*realSemaphoreWait)(sem_t *, const struct timespec *);
static int (*realConditionWait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);

static int intercept_sleep(const struct timespec *duration, struct timespec *remaining) {
  begin_waiting();
  return realSleep(duration, remaining);
}

static int intercept_short_sleep(useconds_t microseconds) {
  struct timespec duration = timespec_of(microseconds * INT64_C(1000));
  return intercept_sleep(&duration, NULL);
}

static int intercept_semaphore_wait(sem_t *semaphore, const struct timespec *deadline) {
  struct timespec real = real_deadline(deadline, begin_waiting()->leadOfDate);
  return realSemaphoreWait(semaphore, &real);
}

/// A condition can use any clock. Its deadline comes from the latest read.
static int intercept_condition_wait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  struct timespec real = real_deadline(deadline, begin_waiting()->lead);
  return realConditionWait(condition, mutex, &real);
}

// MARK: Reading

static bool is_in_dispatch(void *code) {
  Dl_info info;
  return dladdr(code, &info) != 0 && info.dli_fname != NULL && strstr(info.dli_fname, "libdispatch") != NULL;
}

static int intercept_clock(clockid_t id, struct timespec *result) {
  int status = realClock(id, result);
  bool isInSetup = current.setupDepth > 0 && ce_is_guarded();
  if (status != 0 || id < 0 || id >= clockCount || !(isInSetup || is_evaluating())) return status;

  if (isInSetup) set_flag(&hasReadStartingTime);
  ce_note_read(CE_READS_CLOCK);
  int64_t shift = isInSetup ? 0 : current.offset;
  if (!isInSetup && shift == 0) return status;

  bool isDate = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || id == CLOCK_TAI;
  // Dispatch hands its deadlines to other threads, which would wait for the real clock to reach them.
  if (shift != 0 && ce_has_started_thread() && is_in_dispatch(__builtin_return_address(0))) shift = 0;

  int64_t time = startingTimes[id] + shift;
  waiting *state = waiting_of_this_evaluation();
  if (++state->reads > mostReads) begin_waiting();
  if (state->start != 0) time += ce_real_time() - state->start;

  state->lead = time - (result->tv_sec * BILLION + result->tv_nsec);
  if (isDate) state->leadOfDate = state->lead;
  *result = timespec_of(time);
  return 0;
}

static int intercept_time_of_day(struct timeval *result, void *zone) {
  struct timespec time = {0};
  if (zone != NULL) memset(zone, 0, sizeof(struct timezone));
  if (result == NULL) return 0;
  int status = intercept_clock(CLOCK_REALTIME, &time);
  *result = (struct timeval){.tv_sec = time.tv_sec, .tv_usec = time.tv_nsec / 1000};
  return status;
}

static time_t intercept_time(time_t *result) {
  struct timespec time = {0};
  intercept_clock(CLOCK_REALTIME, &time);
  if (result != NULL) *result = time.tv_sec;
  return time.tv_sec;
}

static clock_t intercept_processor_time(void) {
  struct timespec time = {0};
  intercept_clock(CLOCK_PROCESS_CPUTIME_ID, &time);
  return time.tv_sec * CLOCKS_PER_SEC + time.tv_nsec / (BILLION / CLOCKS_PER_SEC);
}

static int intercept_timespec(struct timespec *result, int base) {
  return base == TIME_UTC && intercept_clock(CLOCK_REALTIME, result) == 0 ? base : 0;
}

// MARK: Initialisers and threads

/// Swift initialises a global or a static variable on its first use, which may be in a step.
static void intercept_once(void *token, void (*initialize)(void *), void *context) {
  current.setupDepth += 1;
  ce_run_once(token, initialize, context);
  current.setupDepth -= 1;
}

static int (*realThread)(pthread_t *, const pthread_attr_t *, void *(*)(void *), void *);

static int intercept_thread(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *), void *context) {
  // The engine starts threads of its own, but only from its own code, and never in an evaluation.
  Dl_info caller, own;
  bool isForeign = dladdr(__builtin_return_address(0), &caller) != 0 && dladdr((void *)intercept_thread, &own) != 0 &&
                   caller.dli_fbase != own.dli_fbase;
  if (is_evaluating() || (isForeign && current.setupDepth > 0)) set_flag(&hasStartedThread);
  return realThread(thread, attributes, run, context);
}

// MARK: Installation

static bool isIntercepted;

static void install(void) {
  // If the C library or the runtime is linked statically, its functions cannot be replaced.
  void *clock = dlsym(RTLD_DEFAULT, "clock_gettime");
  realSleep = dlsym(RTLD_DEFAULT, "nanosleep");
  realSemaphoreWait = dlsym(RTLD_DEFAULT, "sem_timedwait");
  realConditionWait = dlsym(RTLD_DEFAULT, "pthread_cond_timedwait");
  ce_once realOnce = dlsym(RTLD_DEFAULT, "swift_once");
  realThread = dlsym(RTLD_DEFAULT, "pthread_create");
  if (clock == NULL || realSleep == NULL || realOnce == NULL || realThread == NULL) return;
  if (realSemaphoreWait == NULL || realConditionWait == NULL) return;

  realClock = clock;
  note_starting_times();
  ce_prepare_once(realOnce);
  // The variables of a specification and of the modules that it imports are in the executable.
  isIntercepted = ce_rebind("swift_once", (const void *)intercept_once, (const void *)getauxval(AT_PHDR)) &&
                  ce_rebind("nanosleep", (const void *)intercept_sleep, NULL) &&
                  ce_rebind("usleep", (const void *)intercept_short_sleep, NULL) &&
                  ce_rebind("sem_timedwait", (const void *)intercept_semaphore_wait, NULL) &&
                  ce_rebind("pthread_cond_timedwait", (const void *)intercept_condition_wait, NULL) &&
                  ce_rebind("pthread_create", (const void *)intercept_thread, NULL) &&
                  ce_rebind("clock_gettime", (const void *)intercept_clock, NULL) &&
                  ce_rebind("gettimeofday", (const void *)intercept_time_of_day, NULL) &&
                  ce_rebind("time", (const void *)intercept_time, NULL) &&
                  ce_rebind("clock", (const void *)intercept_processor_time, NULL) &&
                  ce_rebind("timespec_get", (const void *)intercept_timespec, NULL);
}

bool ce_intercept_clocks(void) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, install);
  return isIntercepted;
}
#else
bool ce_intercept_clocks(void) { return false; }
#endif
