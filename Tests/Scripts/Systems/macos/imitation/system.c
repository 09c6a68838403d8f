// A preloaded library that gives our programs the page size and the default thread stacks of macOS on arm64.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <link.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { pageSize = 16 << 10, stackSize = 512 << 10 };

/// Whether this is the command, a compiled specification or a test. Java, Rust and Chromium need the real page size.
static bool is_ours(void) {
  const char *name = program_invocation_short_name;
  return strcmp(name, "distcheck") == 0 || strcmp(name, "program") == 0 || strstr(name, ".xctest") != NULL;
}

static size_t whole_pages(size_t size) { return (size + pageSize - 1) / pageSize * pageSize; }

static int refuse(void) {
  errno = EINVAL;
  return -1;
}

long sysconf(int name) {
  long (*real)(int) = dlsym(RTLD_NEXT, "sysconf");
  if (!is_ours()) return real(name);
  if (name == _SC_PAGESIZE) return pageSize;
  return name == _SC_PHYS_PAGES ? real(name) / (pageSize / real(_SC_PAGESIZE)) : real(name);
}

static char *map(void *address, size_t size, int access, int flags, int file, off_t offset) {
  return (char *)syscall(SYS_mmap, address, size, access, flags, file, offset);
}

void *mmap(void *address, size_t size, int access, int flags, int file, off_t offset) {
  if (!is_ours() || !(flags & MAP_ANON)) return map(address, size, access, flags, file, offset);
  if (flags & MAP_FIXED) {
    if ((uintptr_t)address % pageSize != 0) return (void *)(intptr_t)refuse();
    return map(address, whole_pages(size), access, flags, file, offset);
  }

  // An extra page leaves room to align the start.
  char *start = map(address, whole_pages(size) + pageSize, access, flags, file, offset);
  return start == MAP_FAILED ? start : (void *)whole_pages((uintptr_t)start);
}

int mprotect(void *address, size_t size, int access) {
  if (!is_ours()) return (int)syscall(SYS_mprotect, address, size, access);
  return (uintptr_t)address % pageSize != 0 ? refuse() : (int)syscall(SYS_mprotect, address, whole_pages(size), access);
}

/// On macOS, advice neither zeroes pages nor gives huge ones.
int madvise(void *address, size_t size, int advice) { return is_ours() ? 0 : (int)syscall(SYS_madvise, address, size, advice); }

/// glibc takes the program's thread-local variables out of each stack, and macOS does not.
static size_t thread_local_size(void) {
  const ElfW(Phdr) *headers = (const ElfW(Phdr) *)getauxval(AT_PHDR);
  for (size_t index = 0; index < getauxval(AT_PHNUM); index++) {
    if (headers[index].p_type == PT_TLS) return headers[index].p_memsz;
  }
  return 0;
}

__attribute__((constructor)) static void shrink_stacks(void) {
  if (!is_ours()) return;
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, stackSize + whole_pages(thread_local_size()));
  pthread_setattr_default_np(&attributes);
}
