// System calls that differ on macOS. They are in C because they need macros that Swift cannot import.
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include "cengine.h"
#include <poll.h>
#include <string.h>
#include <sys/mman.h>
#if defined(__APPLE__)
#include <mach/mach.h>
#include <sys/select.h>
#else
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>
#endif

int ce_wait_for_input(int descriptor, int milliseconds) {
#if defined(__APPLE__)
  // Use select, because poll on macOS does not report that the last writer has closed a named pipe.
  if (descriptor >= 0 && descriptor < FD_SETSIZE) {
    fd_set descriptors;
    FD_ZERO(&descriptors);
    FD_SET(descriptor, &descriptors);
    struct timeval time = {.tv_sec = milliseconds / 1000, .tv_usec = milliseconds % 1000 * 1000};
    return select(descriptor + 1, &descriptors, NULL, NULL, &time);
  }
#endif
  struct pollfd request = {.fd = descriptor, .events = POLLIN};
  return poll(&request, 1, milliseconds);
}

void ce_prefer_large_pages(void *start, size_t size) {
#if defined(MADV_HUGEPAGE)
  if (size >= CE_LARGE_PAGE) madvise(start, size, MADV_HUGEPAGE);
#else
  (void)start;
  (void)size;
#endif
}

int64_t ce_memory_footprint(void) {
#if defined(__APPLE__)
  task_vm_info_data_t info;
  mach_msg_type_number_t count = TASK_VM_INFO_COUNT;
  if (task_info(mach_task_self(), TASK_VM_INFO, (task_info_t)&info, &count) == KERN_SUCCESS)
    return (int64_t)info.phys_footprint;
#else
  char text[128] = {0}, *second = text;
  int file = open("/proc/self/statm", O_RDONLY | O_CLOEXEC);
  if (file < 0) return 0;
  ssize_t count = read(file, text, sizeof text - 1);
  close(file);
  if (count > 0 && strtoll(text, &second, 10) > 0) return strtoll(second, NULL, 10) * sysconf(_SC_PAGESIZE);
#endif
  return 0;
}

const void *ce_find_bytes(const void *bytes, ptrdiff_t count, const char *text) {
  return memmem(bytes, (size_t)count, text, strlen(text));
}
