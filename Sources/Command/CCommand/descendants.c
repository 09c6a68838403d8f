#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#ifndef _LARGEFILE64_SOURCE
#define _LARGEFILE64_SOURCE
#endif
#include "ccommand.h"

#include <signal.h>

// The signal handler calls this code, so it neither allocates nor uses stdio.

#if defined(__linux__)
#include <dirent.h>
#include <fcntl.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static void killTree(pid_t process);

/// Opens /proc/PROCESS/task, which has a folder for each thread.
static int openThreads(pid_t process) {
  char path[32] = "/proc/";
  size_t length = strlen(path);
  for (pid_t rest = process; rest > 0; rest /= 10) length++;
  strcpy(path + length, "/task");
  for (pid_t rest = process; rest > 0; rest /= 10) path[--length] = (char)('0' + rest % 10);
  return open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

static void killChildren(int threads, const char *thread) {
  int folder = openat(threads, thread, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0) return;
  int list = openat(folder, "children", O_RDONLY | O_CLOEXEC);
  close(folder);
  if (list < 0) return;
  char text[1024];
  ssize_t length = read(list, text, sizeof text);
  close(list);
  // A space follows each number, so a number that is cut short is never used.
  pid_t child = 0;
  for (ssize_t k = 0; k < length; k++) {
    if (text[k] >= '0' && text[k] <= '9') {
      child = 10 * child + (text[k] - '0');
    } else if (child > 0) {
      killTree(child);
      child = 0;
    }
  }
}

/// A stopped process cannot start or reap children, so the process IDs in its list of children stay valid.
static void killTree(pid_t process) {
  if (kill(process, SIGSTOP) != 0) return;
  int threads = openThreads(process);
  if (threads >= 0) {
    _Alignas(struct dirent64) char entries[1024];
    long length;
    while ((length = syscall(SYS_getdents64, threads, entries, sizeof entries)) > 0) {
      for (long offset = 0; offset < length;) {
        const struct dirent64 *entry = (const struct dirent64 *)(entries + offset);
        if (entry->d_name[0] != '.') killChildren(threads, entry->d_name);
        offset += entry->d_reclen;
      }
    }
    close(threads);
  }
  kill(process, SIGKILL);
}
#endif

void cc_kill_group(pid_t group) {
#if defined(__linux__)
  if (kill(-group, SIGSTOP) == 0) killTree(group);
#endif
  kill(-group, SIGKILL);
}
