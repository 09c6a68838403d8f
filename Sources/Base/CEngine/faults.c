#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include "accesses.h"
#include "cengine.h"
#include "clocks.h"
#include "frames.h"
#include "once.h"
#include "randomness.h"
#include "standins.h"
#include "trials.h"
#include "watch.h"
#include <dlfcn.h>
#if __has_include(<execinfo.h>)
#include <execinfo.h>
#endif
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#if defined(__linux__)
#include <link.h>
#endif
#include <sys/mman.h>
#include <sys/ucontext.h>
#include <unistd.h>

// Swift traps on an overflow or an index out of range. To recover, the signal handler leaves the specification's code
// with siglongjmp. States hold no references, so this leaks only the memory that the evaluation itself allocated. The
// engine then runs the code again to find out which action and arguments failed.

typedef struct guard {
  sigjmp_buf jump;
  ce_fault *fault;
  bool wantsFrames;
  void *access;
  bool fixesRandomness;
  int32_t setupDepth;
  void *recorder;
  struct guard *outer;
} guard;

static _Thread_local guard *innermost = NULL;

bool ce_is_guarded(void) { return innermost != NULL; }

bool ce_is_in_trial(void) { return innermost != NULL && !innermost->wantsFrames; }

#define ALTERNATE_STACK (64 * 1024)
static _Thread_local bool hasAlternateStack = false;

#if defined(__aarch64__)
// On this architecture a Swift trap raises SIGTRAP. SIGILL means that the processor lacks an instruction, which is not
// an error in the specification.
static const int caught[] = {SIGTRAP, SIGSEGV, SIGBUS, SIGFPE, SIGABRT};
#else
static const int caught[] = {SIGILL, SIGTRAP, SIGSEGV, SIGBUS, SIGFPE, SIGABRT};
#endif
enum { caughtCount = sizeof caught / sizeof caught[0] };
static struct sigaction previous[caughtCount];
static pthread_once_t installation = PTHREAD_ONCE_INIT;

#if defined(__linux__)
// Where the main executable is in memory. `dladdr` would tell too, but it searches all symbols of an image in every call.
static uintptr_t programStart = UINTPTR_MAX, programEnd = 0;

static int noteSegments(struct dl_phdr_info *image, size_t size, void *context) {
  (void)size, (void)context;
  for (int k = 0; k < image->dlpi_phnum; k++) {
    if (image->dlpi_phdr[k].p_type != PT_LOAD) continue;
    uintptr_t start = image->dlpi_addr + image->dlpi_phdr[k].p_vaddr;
    if (start < programStart) programStart = start;
    if (start + image->dlpi_phdr[k].p_memsz > programEnd) programEnd = start + image->dlpi_phdr[k].p_memsz;
  }
  return 1;  // the executable comes first
}

__attribute__((constructor)) static void locateProgram(void) { dl_iterate_phdr(noteSegments, NULL); }
#endif

// The start of the image that has this code, or 0 if its frame is to be skipped. On Linux, source lines are looked up
// only in the main executable, so an address in a shared library would get a wrong line.
static uintptr_t imageOf(void *code) {
#if defined(__linux__)
  return programStart <= (uintptr_t)code && (uintptr_t)code < programEnd ? programStart : 0;
#else
  Dl_info info;
  return dladdr(code, &info) == 0 ? 0 : (uintptr_t)info.dli_fbase;
#endif
}

__attribute__((noinline)) int ce_return_addresses(void **addresses, int capacity) {
  int count = 0;
  void **frame = __builtin_frame_address(0);
  // Code without a frame pointer leaves any value in its place, so each one has to point further up this stack.
  while (count < capacity && (uintptr_t)(frame + 2) <= (uintptr_t)innermost) {
    addresses[count++] = frame[1];
    void **outer = frame[0];
    if ((uintptr_t)outer <= (uintptr_t)frame || (uintptr_t)outer >= (uintptr_t)innermost || (uintptr_t)outer % 8) break;
    frame = outer;
  }
  return count;
}

void ce_note_frames(ce_fault *fault, uintptr_t at) {
#if __has_include(<execinfo.h>)
  // The frames of shared libraries are skipped, and unspecialised code of the standard library has many.
  void *addresses[CE_FRAMES + 24];
  int count = backtrace(addresses, CE_FRAMES + 24);
  // The unwinder stops at a function without unwind tables, such as the one behind Foundation's `Date()`.
  void *chain[CE_FRAMES + 24];
  int chained = at == 0 && count < 8 ? ce_return_addresses(chain, CE_FRAMES + 24) : 0;
  if (chained > count) memcpy(addresses, chain, sizeof(void *) * (size_t)(count = chained));
  int first = 0;
  for (int k = 0; k < count && at != 0; k++)
    if ((uintptr_t)addresses[k] == at) first = k;  // earlier frames belong to the signal handler
  for (int k = first; k < count && fault->frameCount < CE_FRAMES; k++) {
    uintptr_t image = imageOf(addresses[k]);
    if (image == 0) continue;
    // Subtract 1, because a return address points just past its call.
    uintptr_t address = (uintptr_t)addresses[k] - (k == first && at != 0 ? 0 : 1);
    fault->frames[fault->frameCount++] = address - image;
  }
#else
  (void)fault, (void)at;
#endif
}

uint64_t ce_offset_in_image(uintptr_t address) {
  uintptr_t image = imageOf((void *)address);
  return image == 0 ? 0 : address - image;
}

static uintptr_t programCounter(void *context) {
#if defined(__linux__) && defined(__x86_64__)
  return (uintptr_t)((ucontext_t *)context)->uc_mcontext.gregs[REG_RIP];
#elif defined(__linux__) && defined(__aarch64__)
  return (uintptr_t)((ucontext_t *)context)->uc_mcontext.pc;
#elif defined(__APPLE__) && defined(__x86_64__)
  return (uintptr_t)((ucontext_t *)context)->uc_mcontext->__ss.__rip;
#elif defined(__APPLE__) && defined(__aarch64__)
  return (uintptr_t)((ucontext_t *)context)->uc_mcontext->__ss.__pc;
#else
  (void)context;
  return 0;
#endif
}

static _Noreturn void jumpOut(guard *here) {
  ce_end_accesses(here->access);
  ce_abandon_initializers(here);
  ce_current_randomness()->isFixed = here->fixesRandomness;
  ce_current_clock()->setupDepth = here->setupDepth;
  *ce_current_recorder() = here->recorder;
  innermost = here->outer;
  siglongjmp(here->jump, 1);
}

static void handle(int signal, siginfo_t *info, void *context) {
  (void)info;
  guard *here = innermost;
  if (here == NULL) {  // outside any ce_guard, so restore the previous handler
    for (int k = 0; k < caughtCount; k++)
      if (caught[k] == signal) sigaction(signal, &previous[k], NULL);
    if (signal == SIGABRT) raise(signal);
    return;  // the instruction runs again, and raises the same signal
  }
  ce_fault *fault = here->fault;
  memset(fault, 0, sizeof *fault);
  fault->isInEvaluation = ce_crossings & 1;
  switch (signal) {
    case SIGILL:
    case SIGTRAP: fault->kind = CE_TRAP; break;
    case SIGFPE: fault->kind = CE_ARITHMETIC; break;
    case SIGABRT: fault->kind = CE_ABORT; break;
    default: {
      char *stack = (char *)here;  // the guard record is on the thread's stack, so it shows where that stack is
      char *address = (char *)info->si_addr;
      bool below = address < stack && stack - address < (64l << 20) && stack - address > (64l << 10);
      fault->kind = below ? CE_STACK : CE_MEMORY;
      fault->values[0] = (int64_t)(uintptr_t)address;
    }
  }
  if (here->wantsFrames && fault->kind != CE_STACK) ce_note_frames(fault, programCounter(context));
  if (ce_crossings & 1) ce_leave();
  jumpOut(here);
}

/// The signal handler that aborts a non-terminating evaluation. It does nothing if the evaluation has already ended.
static void leave(int signal, siginfo_t *info, void *context) {
  (void)signal, (void)info;
  guard *here = innermost;
  if (here == NULL || (ce_crossings & 1) == 0) return;
  ce_leave();
  memset(here->fault, 0, sizeof *here->fault);
  here->fault->kind = CE_ENDLESS;
  if (here->wantsFrames) ce_note_frames(here->fault, programCounter(context));
  jumpOut(here);
}

static pthread_key_t alternateStackKey;

static void freeAlternateStack(void *memory) {
  // macOS checks the size even when the stack is disabled.
  stack_t stack = {.ss_size = ALTERNATE_STACK, .ss_flags = SS_DISABLE};
  if (sigaltstack(&stack, NULL) == 0) munmap(memory, ALTERNATE_STACK);
}

static void install(void) {
  pthread_key_create(&alternateStackKey, freeAlternateStack);
  struct sigaction action;
  memset(&action, 0, sizeof action);
  action.sa_sigaction = handle;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER;
  sigemptyset(&action.sa_mask);
  for (int k = 0; k < caughtCount; k++) sigaction(caught[k], &action, &previous[k]);
  action.sa_sigaction = leave;
  action.sa_flags |= SA_RESTART;
  sigaction(CE_LEAVE, &action, NULL);
}

static void giveAlternateStack(void) {
  if (hasAlternateStack) return;
  hasAlternateStack = true;
  ce_watch_thread();
  void *memory = mmap(NULL, ALTERNATE_STACK, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANON, -1, 0);
  if (memory == MAP_FAILED) return;
  stack_t stack = {.ss_sp = memory, .ss_size = ALTERNATE_STACK, .ss_flags = 0};
  sigaltstack(&stack, NULL);
  pthread_setspecific(alternateStackKey, memory);
}

ce_fault_kind ce_guard(void (*body)(void *), void *context, ce_fault *fault, bool wantsFrames) {
  pthread_once(&installation, install);
  giveAlternateStack();
  guard here;
  here.fault = fault;
  here.wantsFrames = wantsFrames;
  here.access = ce_innermost_access();
  here.fixesRandomness = ce_current_randomness()->isFixed;
  here.setupDepth = ce_current_clock()->setupDepth;
  here.recorder = *ce_current_recorder();
  here.outer = innermost;
  if (here.outer == NULL) ce_guards += 1;
  memset(fault, 0, sizeof *fault);
  // The handler runs with SA_NODEFER, so there is no signal mask to save, and no system call to make.
#if defined(__APPLE__)
  // macOS needs the saved mask to leave the alternate stack, and to unblock the signals that abort() has blocked.
  enum { savesMask = 1 };
#else
  enum { savesMask = 0 };
#endif
  if (sigsetjmp(here.jump, savesMask) == 0) {
    innermost = &here;
    body(context);
    innermost = here.outer;
    fault->kind = CE_OK;
  }
  if (here.outer == NULL) ce_guards += 1;
  return fault->kind;
}

// Inlined, so that both callers record the same number of frames.
static inline __attribute__((always_inline)) _Noreturn void raiseFault(const char *message, const int64_t *values,
                                                                       int32_t valueCount, bool isFull) {
  guard *here = innermost;
  if (here == NULL) {
    fputs("distcheck: ", stderr);
    for (int32_t next = 0; *message != 0; message++) {
      if (*message == '%') fprintf(stderr, "%lld", next < valueCount ? (long long)values[next++] : 0);
      else fputc(*message, stderr);
    }
    fputc('\n', stderr);
    abort();
  }
  ce_fault *fault = here->fault;
  memset(fault, 0, sizeof *fault);
  fault->kind = CE_RAISED;
  fault->message = message;
  for (int32_t k = 0; k < valueCount && k < 2; k++) fault->values[k] = values[k];
  fault->valueCount = valueCount;
  fault->isFull = isFull;
  if (here->wantsFrames) ce_note_frames(fault, 0);
  if (ce_crossings & 1) ce_leave();
  jumpOut(here);
}

_Noreturn void ce_raise(const char *message, const int64_t *values, int32_t valueCount) {
  raiseFault(message, values, valueCount, false);
}

_Noreturn void ce_raise_full(const char *message, int64_t capacity, uint8_t container) {
  raiseFault(message, (int64_t[]){capacity, container}, 2, true);
}

_Noreturn void ce_signal(uint8_t kind, int64_t first, int64_t second) {
  guard *here = innermost;
  if (here == NULL) {
    fprintf(stderr, "distcheck: a bug in the engine: nothing handles the internal signal %d\n", kind);
    abort();
  }
  *here->fault = (ce_fault){.kind = CE_SIGNAL, .signal = kind, .values = {first, second}, .valueCount = 2};
  if (here->wantsFrames) ce_note_frames(here->fault, 0);
  if (ce_crossings & 1) ce_leave();
  jumpOut(here);
}

static _Thread_local ce_fault failure;

// The frames are taken here because the optimiser merges the calls of ce_fail from different lines.
void ce_begin_failure(void) {
  failure = (ce_fault){.kind = CE_TRAP, .isInEvaluation = true};
  if (innermost != NULL && innermost->wantsFrames) ce_note_frames(&failure, 0);
}

void ce_begin_failure_at(const ce_fault *place) {
  failure = *place;
  failure.kind = CE_TRAP;
}

_Noreturn void ce_fail(const char *kind, const char *message) {
  static _Thread_local char text[1024];
  snprintf(text, sizeof text, "%s%s%s", kind, *message == 0 ? "" : ": ", message);
  guard *here = innermost;
  if (here == NULL) {
    if (*message != 0) fprintf(stderr, "%s\n", text);
    __builtin_trap();
  }
  failure.message = text;
  *here->fault = failure;
  if (ce_crossings & 1) ce_leave();
  jumpOut(here);
}

static volatile sig_atomic_t interrupted = 0;
static bool catches = false;

static void noteInterrupt(int number, siginfo_t *info, void *context) {
  (void)context;
  // The specification signalled its own process; this is not the user asking to stop.
  if ((info->si_code <= 0 || info->si_code == SI_USER) && info->si_pid == getpid()) {
    signal(number, SIG_DFL);
    raise(number);
    return;
  }
  interrupted = 1;
}

void ce_catch_interrupts(void) {
  catches = true;
  struct sigaction action;
  memset(&action, 0, sizeof action);
  action.sa_sigaction = noteInterrupt;
  action.sa_flags = SA_SIGINFO;
  sigemptyset(&action.sa_mask);
  sigaction(SIGINT, &action, NULL);
  sigaction(SIGTERM, &action, NULL);
  sigaction(SIGHUP, &action, NULL);
  // Make exceeding the file size limit an ordinary write error, like a full disk, instead of killing the process.
  signal(SIGXFSZ, SIG_IGN);
}

bool ce_catches_interrupts(void) { return catches; }

bool ce_interrupted(void) { return interrupted != 0; }
