// A preloaded library that gives a process the page size and the default thread stacks of macOS on arm64.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdint.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { pageSize = 16 << 10, stackSize = 512 << 10 };

static size_t whole_pages(size_t size) { return (size + pageSize - 1) / pageSize * pageSize; }

static int refuse(void) {
  errno = EINVAL;
  return -1;
}

long sysconf(int name) {
  long (*real)(int) = dlsym(RTLD_NEXT, "sysconf");
  if (name == _SC_PAGESIZE) return pageSize;
  return name == _SC_PHYS_PAGES ? real(name) / (pageSize / real(_SC_PAGESIZE)) : real(name);
}

static char *map(void *address, size_t size, int access, int flags, int file, off_t offset) {
  return (char *)syscall(SYS_mmap, address, size, access, flags, file, offset);
}

void *mmap(void *address, size_t size, int access, int flags, int file, off_t offset) {
  if (!(flags & MAP_ANON)) return map(address, size, access, flags, file, offset);
  if (flags & MAP_FIXED) {
    if ((uintptr_t)address % pageSize != 0) return (void *)(intptr_t)refuse();
    return map(address, whole_pages(size), access, flags, file, offset);
  }

  // An extra page leaves room to align the start.
  char *start = map(address, whole_pages(size) + pageSize, access, flags, file, offset);
  return start == MAP_FAILED ? start : (void *)whole_pages((uintptr_t)start);
}

int mprotect(void *address, size_t size, int access) {
  return (uintptr_t)address % pageSize != 0 ? refuse() : (int)syscall(SYS_mprotect, address, whole_pages(size), access);
}

/// On macOS, advice neither zeroes pages nor gives huge ones.
int madvise(void *address, size_t size, int advice) {
  (void)address, (void)size, (void)advice;
  return 0;
}

__attribute__((constructor)) static void shrink_stacks(void) {
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, stackSize);
  pthread_setattr_default_np(&attributes);
}
