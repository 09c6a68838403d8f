#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include "trials.h"
#include "cengine.h"
#include "frames.h"
#include <stdio.h>

#if defined(__GLIBC__) || defined(__APPLE__)
#include <dlfcn.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>
#include <unwind.h>

// Unoptimised Swift calls swift_reportError before it traps, which prints a message and a stack trace on `stderr`. The
// runtime has no hook for that, and its own calls cannot be interposed. So `stderr` is replaced by a stream that drops
// the output of that function.

static uintptr_t reporter = 0;

static uintptr_t functionOf(struct _Unwind_Context *frame) {
#if defined(__APPLE__)
  // Apple's linker gives neighbouring functions a single unwind region if their frames are alike.
  Dl_info info;
  return dladdr((void *)(_Unwind_GetIP(frame) - 1), &info) == 0 ? 0 : (uintptr_t)info.dli_saddr;
#else
  return _Unwind_GetRegionStart(frame);
#endif
}

static _Unwind_Reason_Code findReporter(struct _Unwind_Context *frame, void *isFound) {
  if (functionOf(frame) != reporter) return _URC_NO_REASON;
  *(bool *)isFound = true;
  return _URC_END_OF_STACK;
}

static bool isReportingError(void) {
  bool isFound = false;
  _Unwind_Backtrace(findReporter, &isFound);
  return isFound;
}

static FILE *filter = NULL;
static bool silencesAllGuards = false;
static bool capturesMessages = false;

// The messages that are held back; those that do not fit are dropped. The lock of `filter` protects these variables.
static char held[16 * 1024];
static size_t heldCount = 0;
static int holders = 0;

static size_t writeAll(const char *bytes, size_t count) {
  size_t done = 0;
  while (done < count) {
    ssize_t written = write(STDERR_FILENO, bytes + done, count - done);
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) break;
    done += (size_t)written;
  }
  return done;
}

static bool startsWith(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

/// Ends the evaluation with a message such as `Slots/Slots.swift:11: Precondition failed: no slot is free`. Returns if
/// the message has another form, or comes from distcheck's own library.
static void failWith(const char *bytes, size_t count) {
  static const char *const kinds[][2] = {
      {"Precondition failed", "precondition failure"},
      {"Assertion failed", "assertion failure"},
      {"Fatal error", "fatal error"},
  };

  char text[800];
  snprintf(text, sizeof text, "%.*s", (int)(count > 0 && bytes[count - 1] == '\n' ? count - 1 : count), bytes);
  char *placeEnd = startsWith(text, "Fatal error") ? NULL : strstr(text, ": ");
  const char *rest = placeEnd == NULL ? text : placeEnd + 2;
  if (startsWith(text, "DistCheck")) return;

  for (size_t index = 0; index < sizeof kinds / sizeof kinds[0]; index++) {
    if (!startsWith(rest, kinds[index][0])) continue;
    rest += strlen(kinds[index][0]);
    if (startsWith(rest, ": ")) rest += 2;

    char message[sizeof text + 64];
    int length = snprintf(message, sizeof message, "%s%s%s", kinds[index][1], *rest == 0 ? "" : ": ", rest);
    ce_fault place = {.isInEvaluation = ce_crossings & 1};
    if (placeEnd != NULL && !startsWith(text, "Swift/") && !startsWith(text, "CheckedSpecification/")) {
      static _Thread_local char origin[256];
      snprintf(origin, sizeof origin, "%.*s", (int)(placeEnd - text), text);
      snprintf(message + length, sizeof message - (size_t)length, " (at %s)", origin);
      place.origin = origin;
    }

    ce_note_frames(&place, 0);
    ce_begin_failure_at(&place);
    funlockfile(filter);
    ce_fail(message, "");
  }
}

static ssize_t writeFiltered(void *cookie, const char *bytes, size_t count) {
  (void)cookie;
  if (ce_is_in_trial() && isReportingError()) {
    // Trap at once: a stack trace takes milliseconds even if it is dropped, and the caller has a time limit. The jump
    // out of the guard skips the code that would unlock the stream.
    funlockfile(filter);
    __builtin_trap();
  }
  if (capturesMessages && ce_is_guarded() && isReportingError()) failWith(bytes, count);
  if (!(silencesAllGuards || holders > 0) || !ce_is_guarded() || !isReportingError()) {
    return (ssize_t)writeAll(bytes, count);
  }

  if (!silencesAllGuards && count <= sizeof held - heldCount) {
    memcpy(held + heldCount, bytes, count);
    heldCount += count;
  }
  return (ssize_t)count;
}

void ce_hold_trap_messages(void) {
  if (filter == NULL) return;
  flockfile(filter);
  holders += 1;
  funlockfile(filter);
}

void ce_release_trap_messages(bool prints) {
  if (filter == NULL) return;
  flockfile(filter);
  if (prints) writeAll(held, heldCount);
  heldCount = 0;
  if (holders > 0) holders -= 1;
  funlockfile(filter);
}

// The stream names the descriptor of `stderr`, for a specification that asks for fileno(stderr).
#if defined(__APPLE__)
static int writeToFilter(void *cookie, const char *bytes, int count) {
  return (int)writeFiltered(cookie, bytes, (size_t)count);
}

static FILE *openFilter(void) {
  FILE *stream = funopen(NULL, NULL, writeToFilter, NULL, NULL);
  if (stream != NULL) stream->_file = STDERR_FILENO;
  return stream;
}
#else
static FILE *openFilter(void) {
  FILE *stream = fopencookie(NULL, "w", (cookie_io_functions_t){.write = writeFiltered});
  if (stream != NULL) stream->_fileno = STDERR_FILENO;
  return stream;
}
#endif

void ce_silence_trials(void) {
  reporter = (uintptr_t)dlsym(RTLD_DEFAULT, "swift_reportError");
  if (reporter == 0) return;
  filter = openFilter();
  if (filter == NULL) return;
  setvbuf(filter, NULL, _IONBF, 0);
  stderr = filter;
}

void ce_capture_trap_messages(void) { capturesMessages = true; }

void ce_silence_guards(void) {
  silencesAllGuards = true;
  ce_silence_trials();
}
#else
void ce_silence_trials(void) {}
void ce_capture_trap_messages(void) {}
void ce_silence_guards(void) {}
void ce_hold_trap_messages(void) {}
void ce_release_trap_messages(bool prints) { (void)prints; }
#endif
