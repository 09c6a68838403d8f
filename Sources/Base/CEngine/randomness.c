#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include "randomness.h"

#include "reads.h"
#include "rebinding.h"

static _Thread_local ce_randomness current;
static uint64_t fixedUUIDs;

ce_randomness *ce_current_randomness(void) { return &current; }

uint64_t ce_count_fixed_uuids(void) { return ce_load(&fixedUUIDs); }

#if defined(__linux__)
#include <dlfcn.h>
#include <pthread.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/syscall.h>
#include <unistd.h>

// Unspecialised code in the standard library calls this function directly, so it cannot be replaced. But it gets its
// bytes from `syscall`, which can.
void swift_stdlib_random(void *bytes, size_t count);

/// SplitMix64 (Steele, Lea, Flood 2014). Replay tokens depend on this sequence, so it must never change.
static uint64_t next_number(void) {
  uint64_t number = ++current.position * 0x9E3779B97F4A7C15;
  number = (number ^ number >> 30) * 0xBF58476D1CE4E5B9;
  number = (number ^ number >> 27) * 0x94D049BB133111EB;
  return number ^ number >> 31;
}

static long intercept(long call, long first, long second, long third, long fourth, long fifth, long sixth) {
  bool isDraw = call == SYS_getrandom && second > 0;
  if (isDraw && !current.isFixed) ce_note_read(CE_READS_RANDOM_NUMBER);
  if (!isDraw || !current.isFixed) return syscall(call, first, second, third, fourth, fifth, sixth);

  for (long offset = 0; offset < second; offset += 8) {
    uint64_t number = next_number();
    memcpy((char *)first + offset, &number, second - offset < 8 ? (size_t)(second - offset) : 8);
  }
  return second;
}

/// Replaces the function behind Foundation's `UUID()`, which reads /dev/urandom instead of using Swift's generator.
static void generate_uuid(unsigned char *bytes) {
  if (current.isFixed && ce_crossings & 1) ce_add(&fixedUUIDs, 1);
  swift_stdlib_random(bytes, 16);
  // The version and the variant of a random UUID (RFC 4122).
  bytes[6] = (bytes[6] & 0x0F) | 0x40;
  bytes[8] = (bytes[8] & 0x3F) | 0x80;
}

// The generators of the C library cannot be fixed, so their calls are only noted. None has more than three arguments.
#define GENERATORS(X) \
  X(rand, long) X(random, long) X(lrand48, long) X(mrand48, long) X(drand48, double) X(arc4random, long) \
  X(arc4random_uniform, long) X(arc4random_buf, long) X(getentropy, long) X(getrandom, long)

#define DEFINE_WATCHER(name, Result) \
  static Result (*real_##name)(long, long, long); \
  static Result watch_##name(long first, long second, long third) { \
    ce_note_read(CE_READS_OTHER_RANDOM_NUMBER); \
    return real_##name(first, second, third); \
  }
GENERATORS(DEFINE_WATCHER)

// A package's own code is in the executable. The C library's other users, such as MPI, are left alone.
#define INSTALL_WATCHER(name, Result) \
  if ((real_##name = dlsym(RTLD_DEFAULT, #name)) != NULL) { \
    ce_rebind(#name, (const void *)watch_##name, (const void *)getauxval(AT_PHDR)); \
  }

static bool isIntercepted;

static void install(void) {
  // If the runtime is linked statically, `intercept` shares its table, and would call itself.
  Dl_info runtime;
  if (dladdr((const void *)swift_stdlib_random, &runtime) == 0 || strstr(runtime.dli_fname, "libswiftCore") == NULL) {
    return;
  }
  if (!ce_rebind("syscall", (const void *)intercept, (const void *)swift_stdlib_random)) return;
  if (!ce_rebind("_foundation_uuid_generate_random", (const void *)generate_uuid, NULL)) return;

  GENERATORS(INSTALL_WATCHER)

  // Another version of the runtime may get its bytes elsewhere.
  ce_randomness earlier = current;
  uint64_t number = 0;
  current = (ce_randomness){.isFixed = true};
  swift_stdlib_random(&number, sizeof number);
  current.position = 0;
  isIntercepted = number == next_number();
  current = earlier;
}

bool ce_intercept_randomness(void) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, install);
  return isIntercepted;
}
#else
bool ce_intercept_randomness(void) { return false; }
#endif
