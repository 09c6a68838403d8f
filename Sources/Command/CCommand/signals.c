#include "ccommand.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <stddef.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static volatile sig_atomic_t count = 0;
static volatile pid_t foreground = 0;
enum { MOST_GROUPS = 64 };
static _Atomic pid_t groups[MOST_GROUPS];

// Always forward a request to stop as SIGTERM, because Z3 intercepts SIGINT during a query.
enum { REQUEST = SIGTERM };

static void passOn(void) {
  pid_t process = foreground;
  if (process > 0) kill(process, count > 1 ? SIGKILL : REQUEST);
}

static void killGroups(void) {
  for (int k = 0; k < MOST_GROUPS; k++) {
    pid_t group = groups[k];
    if (group > 0) cc_kill_group(group);
  }
}

// `timeout` sends its signal to both the command and its group. The duplicate must not kill the search.
static int isEcho(void) {
  enum { ECHO_MILLISECONDS = 100 };
  static atomic_llong first = 0;
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  long long now = time.tv_sec * 1000LL + time.tv_nsec / 1000000, earlier = 0;
  return !atomic_compare_exchange_strong(&first, &earlier, now) && now - earlier < ECHO_MILLISECONDS;
}

static void handle(int signal) {
  (void)signal;
  if (isEcho()) return;
  int before = errno;
  count = count + 1;
  killGroups();
  passOn();
  errno = before;
}

int cc_signal_count(void) { return count; }

void cc_set_foreground(pid_t process) {
  foreground = process;
  if (count > 0) passOn();
}

void cc_stop_foreground(void) {
  pid_t process = foreground;
  if (process > 0) kill(process, REQUEST);
}

static void replaceGroup(pid_t old, pid_t new) {
  for (int k = 0; k < MOST_GROUPS; k++) {
    pid_t expected = old;
    if (atomic_compare_exchange_strong(&groups[k], &expected, new)) return;
  }
}

void cc_add_group(pid_t group) {
  replaceGroup(0, group);
  if (count > 0) cc_kill_group(group);
}

void cc_remove_group(pid_t group) { replaceGroup(group, 0); }

static void begin(void) {
  static int hasBegun = 0;
  if (hasBegun) return;
  hasBegun = 1;
  static const int numbers[] = {SIGINT, SIGTERM, SIGHUP};
  for (size_t k = 0; k < sizeof numbers / sizeof numbers[0]; k++) {
    struct sigaction action;
    if (numbers[k] == SIGHUP && sigaction(SIGHUP, NULL, &action) == 0 && action.sa_handler == SIG_IGN) continue;
    memset(&action, 0, sizeof action);
    action.sa_handler = handle;
    action.sa_flags = SA_RESTART;
    sigemptyset(&action.sa_mask);
    sigaction(numbers[k], &action, NULL);
  }
  signal(SIGPIPE, SIG_IGN);
  for (int descriptor = 0; descriptor < 3; descriptor++)
    if (fcntl(descriptor, F_GETFD) < 0 && errno == EBADF) open("/dev/null", descriptor == 0 ? O_WRONLY : O_RDONLY);
}

__attribute__((constructor(101))) static void beginBeforeMain(void) { begin(); }

#if defined(__linux__)
// This runs before the libraries' constructors, which take several milliseconds.
__attribute__((section(".preinit_array"), used)) static void (*const beginBeforeLibraries)(void) = begin;
#endif
