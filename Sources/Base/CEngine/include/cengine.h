// The engine's low-level C helpers: prefetching, atomic operations on plain memory, bit packing, and turning a trap
// inside a specification into an error that can be reported.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// MARK: Hints

static inline void ce_prefetch(const void *address) { __builtin_prefetch(address, 0, 3); }

/// `condition ? yes : no` without a branch, for conditions that are hard to predict.
static inline uint64_t ce_choose(bool condition, uint64_t yes, uint64_t no) {
  uint64_t mask = -(uint64_t)condition;
  __asm__("" : "+r"(mask));  // keeps the optimiser from turning this back into a branch
  return (yes & mask) | (no & ~mask);
}

/// Converts a Boolean to 1 or 0 without a branch.
static inline ptrdiff_t ce_one_if(bool condition) {
  ptrdiff_t value = condition;
  __asm__("" : "+r"(value));
  return value;
}

// MARK: Atomic operations

// These functions work on shared hash tables with billions of plain words, which Swift's `Atomic` type cannot
// represent.

/// An atomic load with acquire ordering: the caller also sees everything that the writer wrote before this word.
static inline uint64_t ce_load(const uint64_t *word) { return __atomic_load_n(word, __ATOMIC_ACQUIRE); }
static inline uint32_t ce_load32(const uint32_t *word) { return __atomic_load_n(word, __ATOMIC_ACQUIRE); }

static inline void ce_store(uint64_t *word, uint64_t value) { __atomic_store_n(word, value, __ATOMIC_RELEASE); }
static inline void ce_store32(uint32_t *word, uint32_t value) { __atomic_store_n(word, value, __ATOMIC_RELEASE); }

/// Returns the number of this thread's compare-and-swap operations that have failed since the last call.
uint64_t ce_take_lost_exchanges(void);
__attribute__((cold)) void ce_lose_exchange(void);

/// Compare-and-swap. Returns the previous value, which equals `expected` if and only if `desired` was stored.
static inline uint64_t ce_compare_exchange(uint64_t *word, uint64_t expected, uint64_t desired) {
  if (!__atomic_compare_exchange_n(word, &expected, desired, false, __ATOMIC_ACQ_REL, __ATOMIC_ACQUIRE)) ce_lose_exchange();
  return expected;
}
static inline uint32_t ce_compare_exchange32(uint32_t *word, uint32_t expected, uint32_t desired) {
  if (!__atomic_compare_exchange_n(word, &expected, desired, false, __ATOMIC_ACQ_REL, __ATOMIC_ACQUIRE)) ce_lose_exchange();
  return expected;
}

/// Atomically adds `value`, and returns the previous value.
static inline uint64_t ce_add(uint64_t *word, uint64_t value) { return __atomic_fetch_add(word, value, __ATOMIC_ACQ_REL); }

/// Atomically sets `bits`, and returns the previous value.
static inline uint64_t ce_or(uint64_t *word, uint64_t bits) { return __atomic_fetch_or(word, bits, __ATOMIC_ACQ_REL); }

// MARK: Clearing unused bytes

typedef enum {
  CE_SWITCH,     // jumps to `targets[end + tag]`, where the enum's tag is in the byte at `test`
  CE_EXIT,       // jumps to instruction `end`
  CE_KEEP,       // applies `mask` to the `width` bytes at `offset`
  CE_KEEP_WHEN,  // like CE_KEEP if the byte at `test` matches `byte`; repeated `count` times, `stride` bytes apart
  CE_SELECT,     // applies the masks of `cases[end + tag]` to the enum at `offset`; repeated like CE_KEEP_WHEN
  CE_SPREAD,     // for each flag in `mask` that is set in the word at `offset`, clears the `width` bytes before it
  CE_EACH,       // runs the instructions up to `end` on each of `count` elements, `stride` bytes apart
  CE_CALL        // calls the callback with the number `end`, for layouts that the other instructions cannot handle
} ce_blank_code;

/// One instruction of a small program that zeroes a value's unused bytes ("blanks"), such as the payload of a nil
/// optional. Offsets are relative to the value or, inside CE_EACH, to the current element.
typedef struct {
  ce_blank_code code;
  uint8_t byteMask, byte, width;
  int32_t test, offset, end, count, stride;
  uint64_t mask;
} ce_blank;

/// The significant bits of one case of an enum of up to 16 bytes. `mask` covers the first eight bytes, and `last` the
/// last eight. `absent` marks the nil flags of optionals: if such a flag is set, the `width` bytes before it are
/// cleared too.
typedef struct {
  uint64_t mask, absent, last;
  int32_t width;
} ce_blank_case;

typedef struct {
  const ce_blank *blanks;
  int32_t count;
  const int32_t *targets;      // the jump tables of CE_SWITCH
  const ce_blank_case *cases;  // the case tables of CE_SELECT
  void (*call)(void *context, int32_t number, uint8_t *place);
  void *context;
} ce_blank_program;

/// Clears the unused bits of an enum value of up to eight bytes, which is passed as an integer.
static inline uint64_t ce_select(const ce_blank *blank, const ce_blank_case *cases, uint64_t word, int test) {
  const ce_blank_case *active = &cases[blank->end + ((word >> (8 * test)) & blank->byteMask)];
  word &= active->mask;
  // Shift each nil flag down to the start of its payload, and multiply to widen it into a mask of `width` bytes.
  return word & ~(((word & active->absent) >> (8 * active->width)) * ((1ull << (8 * active->width)) - 1));
}

/// Zeroes the unused bytes of a value.
void ce_clear_blanks(const ce_blank_program *program, uint8_t *value);

/// Zeroes the unused bytes of a value that fits in one word, and returns the result.
static inline uint64_t ce_cleared_word(const ce_blank_program *program, uint64_t word) {
  const ce_blank *first = program->blanks;
  if (program->count == 1 && first->code == CE_SELECT && first->count == 1 && first->offset == 0 && first->width <= 8)
    return ce_select(first, program->cases, word, first->test);
  ce_clear_blanks(program, (uint8_t *)&word);
  return word;
}

/// Zeroes the unused bytes of `valueCount` values that are `distance` bytes apart.
void ce_clear_all_blanks(const ce_blank_program *program, uint8_t *values, size_t distance, size_t valueCount);

// MARK: Types with unused bytes

// A hash table that maps a type's metadata address to a description of its unused bytes. Entries are only added, never
// changed. The descriptions are opaque to C; only the Swift engine reads them. Under keys of their own, the table also
// holds the addresses of message types.

enum { CE_TYPES = 4096 };
typedef struct {
  const void *type;
  const void *blanks;  // NULL if the type has no unused bytes
} ce_type_entry;
extern ce_type_entry ce_types[CE_TYPES];
extern uint32_t ce_type_flags;

enum {
  CE_SOME_BLANK = 1,     // some type has unused bytes that must be zeroed
  CE_SOME_PADDED = 2,    // some type has padding, which comparisons have to leave out
  CE_SOME_ADDRESSED = 4  // some message type has a sender or a receiver
};

/// The CE_SOME_* flags of all types registered so far. If the result is 0, callers can skip the table lookup.
static inline uint32_t ce_known_blanks(void) { return __atomic_load_n(&ce_type_flags, __ATOMIC_RELAXED); }

/// The first slot to probe for a type.
static inline uint64_t ce_type_place(const void *type) {
  return ((uint64_t)(uintptr_t)type >> 3) * 0x9E3779B97F4A7C15ull >> 52;
}

/// The slow path of `ce_find_type`, for a type that is not in its first slot. Returns NULL if the type has no entry.
const ce_type_entry *ce_find_displaced_type(const void *type);

/// The entry of a type; NULL when there is none.
static inline const ce_type_entry *ce_find_type(const void *type) {
  const ce_type_entry *entry = &ce_types[ce_type_place(type)];
  return __atomic_load_n(&entry->type, __ATOMIC_ACQUIRE) == type ? entry : ce_find_displaced_type(type);
}

/// Registers a type, unless it already has an entry or the table is full. The flags are set first, so any thread that
/// finds the entry also sees the flags.
void ce_add_type(const void *type, const void *blanks, uint32_t flags);

// MARK: Links

/// What comparing the addresses of two messages gives on this thread, whatever they are; see `LinkOverride`.
enum { CE_NO_LINK_OVERRIDE = 1 };
int ce_link_override(void);
void ce_set_link_override(int comparison);

/// Whether some thread has an override. The bits above the CE_SOME_* flags count these threads, so that a search
/// neither calls a function nor loads another variable.
static inline bool ce_has_link_overrides(void) { return ce_known_blanks() >= 256; }

// MARK: Processors

/// How many processors this process may use.
int ce_processors(void);

/// Like `poll` for one descriptor: positive if a read will not block, 0 if the time has run out.
int ce_wait_for_input(int descriptor, int milliseconds);

/// The resident memory of this process in bytes, or 0 if it is unknown. On macOS it includes compressed pages.
int64_t ce_memory_footprint(void);

enum { CE_LARGE_PAGE = 2 << 20 };

/// Asks for pages of `CE_LARGE_PAGE` bytes, if the system has them and the memory can fill one.
void ce_prefer_large_pages(void *start, size_t size);

/// Forces the portable code (true) or lets the processor decide (false). For tests.
void ce_work_portably(bool portably);

// MARK: Packing

/// Where the significant bits of one word of an unpacked state go in the packed state. Each word has a field.
typedef struct {
  uint32_t target;  // index of the packed word that receives its lowest significant bit
  uint32_t shift;   // position of that bit in the packed word
  uint32_t bits;    // how many significant bits, 0 to 64
  uint64_t mask;    // which bits of the unpacked word are significant
} ce_field;

/// Packs `count` states of `stride` words each into `packed`, `width` words each. Leaves out those that `omitted` marks, if it
/// is not NULL.
void ce_pack(const ce_field *fields, const uint64_t *states, size_t stride, uint64_t *packed, size_t width, size_t count,
             const bool *omitted);

/// Whether `ce_pack_successors` is faster than `ce_pack` on this processor, for states of `stride` words.
bool ce_prefers_differences(size_t stride);

/// Like `ce_pack`, but for successors of a state that is already packed. Only words that differ from `source` are
/// repacked.
void ce_pack_successors(const ce_field *fields, const uint64_t *states, size_t stride, uint64_t *packed, size_t width,
                        size_t count, const uint64_t *source, const uint64_t *packedSource, const bool *omitted);

/// Restores `count` states of `stride` words; bits that are not significant become zero.
void ce_unpack(const ce_field *fields, const uint64_t *packed, size_t width, uint64_t *states, size_t stride, size_t count);

// MARK: Tables

/// A duplicate key in a batch of keys.
typedef struct {
  uint32_t place;
  uint32_t first;  // the index of the key's first occurrence
} ce_repeat;

enum { CE_RECENT_KEYS = 1 << 12 };

/// Classifies a batch of keys as recently seen, duplicate or unknown.
///
/// A key that is in the cache `recent` gets its label in `labels`, and any other key gets 0. Among those other keys,
/// detected duplicates are listed in `repeats`, and the rest in `unknown`. A value above 56 bits is not a valid key.
///
/// `recent` holds each key at its `ce_recent_slot`, with the label in the top eight bits. `places` is scratch memory
/// with the same number of slots. `unknown` and `repeats` each need one spare element.
void ce_sort_keys(const uint64_t *keys, size_t count, const uint64_t *recent, uint16_t *places, uint8_t *labels,
                  size_t *unknown, size_t *unknownCount, ce_repeat *repeats, size_t *repeatCount);

static inline size_t ce_recent_slot(uint64_t key) { return (size_t)((key * 0x9E3779B97F4A7C15ull) >> 52); }

/// The first of the 16 slots of a cache line that is 0 or has the tag in the bits of `mask`; 16 if there is none.
static inline ptrdiff_t ce_seek_in_line(const uint32_t *line, uint32_t tag, uint32_t mask) {
  typedef uint32_t slots __attribute__((ext_vector_type(16)));
  typedef bool flags __attribute__((ext_vector_type(16)));
  // Other threads may write concurrently. That is safe, because each slot is read atomically and is written only once.
  const slots entries = *(const volatile slots *)line;
  const flags stops = __builtin_convertvector(((entries & mask) == tag) | (entries == 0), flags);
  uint16_t bits;
  __builtin_memcpy(&bits, &stops, sizeof bits);
  return __builtin_ctz(bits | 1u << 16);
}

// MARK: Faults

typedef enum {
  CE_OK = 0,
  CE_RAISED = 1,    // ce_raise was called
  CE_TRAP = 2,      // an illegal instruction: how Swift stops on overflow, a bad index or a failed precondition
  CE_MEMORY = 3,    // a segmentation fault or bus error
  CE_ARITHMETIC = 4,
  CE_ABORT = 5,
  CE_STACK = 6,     // the stack is exhausted
  CE_ENDLESS = 7,   // the evaluation did not terminate, and was aborted
  CE_SIGNAL = 8     // ce_signal was called
} ce_fault_kind;

enum { CE_FRAMES = 16 };

typedef struct {
  ce_fault_kind kind;
  const char *message;  // static text from ce_raise, or text from ce_fail that is valid until the thread fails again
  const char *origin;   // NULL, or the FILE:LINE of a failed assertion in an imported module; valid as long as message
  int64_t values[2];    // the values passed to ce_raise or ce_signal, or the address of a memory fault
  int32_t valueCount;
  uint8_t signal;              // the kind passed to ce_signal
  bool isFull;                 // whether the error comes from ce_raise_full
  uint64_t frames[CE_FRAMES];  // code addresses, innermost first, relative to the start of the image they are in
  int32_t frameCount;          // 0 if the platform provides no stack traces
  bool isInEvaluation;         // whether the signal arrived between ce_enter and ce_leave
} ce_fault;

/// Calls `body(context)`, and catches traps and crashes. Returns CE_OK, or else abandons the body and fills in `fault`.
/// Memory that the body allocated is then leaked. Calls can be nested. A stack trace is slow to capture, so it is
/// recorded only if `wantsFrames` is true.
ce_fault_kind ce_guard(void (*body)(void *), void *context, ce_fault *fault, bool wantsFrames);

/// Converts a code address to the form that the `frames` of a fault have.
uint64_t ce_offset_in_image(uintptr_t address);

/// Suppresses the Swift runtime's trap messages inside any ce_guard that does not ask for a stack trace. Other output
/// is unaffected. Call this once, before other threads print. It works only with glibc.
void ce_silence_trials(void);

/// From now on, the Swift runtime's message about a trap inside a ce_guard becomes the message of the fault, instead of
/// being printed. If the runtime names a line of an imported module, the message ends with ` (at FILE:LINE)`. This needs
/// ce_silence_trials.
void ce_capture_trap_messages(void);

/// The same as ce_silence_trials, but for every ce_guard. This is for tests that trap on purpose.
void ce_silence_guards(void);

/// Holds back the trap messages that ce_silence_trials lets through from a ce_guard, on all threads. Calls can be nested.
void ce_hold_trap_messages(void);

/// Ends a call of ce_hold_trap_messages, and either prints or drops the messages that were held back.
void ce_release_trap_messages(bool prints);

/// Leaves this thread's innermost ce_guard with a `Signal`. Outside a ce_guard, it aborts.
_Noreturn void ce_signal(uint8_t kind, int64_t first, int64_t second);

/// Fails this thread's innermost ce_guard with a message. Outside a ce_guard, it prints the message and aborts.
_Noreturn void ce_raise(const char *message, const int64_t *values, int32_t valueCount);

/// Like ce_raise, for a container that has no room. The values are the capacity and the kind of container.
_Noreturn void ce_raise_full(const char *message, int64_t capacity, uint8_t container);

/// Captures the stack trace of a failed assertion, before the message for ce_fail is computed. The translation into
/// formulas and the transition cache both ignore the code after this call.
void ce_begin_failure(void);

/// Like ce_begin_failure, with the stack trace and `isInEvaluation` of another fault.
void ce_begin_failure_at(const ce_fault *place);

/// Calls ce_begin_failure, and keeps the optimiser from merging calls that come from different source lines.
static inline __attribute__((always_inline)) void ce_begin_failure_here(void) {
  __attribute__((nomerge)) ce_begin_failure();
}

/// Like ce_raise, but reports the failure as a trap. Outside a ce_guard, it prints the message and traps.
_Noreturn void ce_fail(const char *kind, const char *message);

/// Records the stack trace of this thread's next Swift heap allocation in `frames`. Pass NULL to stop watching.
/// `frameCount` stays 0 if nothing is allocated, or if the program was linked without `--wrap=swift_allocObject`.
void ce_watch_allocations(ce_fault *frames);

// MARK: Evaluations that do not terminate

/// A counter that is odd while this thread is running the specification's code.
extern _Thread_local volatile uint64_t ce_crossings;

/// These three functions record that the thread enters the specification's code, starts its next evaluation, and
/// leaves.
static inline void ce_enter(void) { ce_crossings |= 1; }
static inline bool ce_is_evaluating(void) { return ce_crossings & 1; }
static inline void ce_go_on(void) { ce_crossings += 2; }
static inline void ce_leave(void) { ce_crossings = (ce_crossings | 1) + 1; }

/// The first occurrence of a text in some bytes, or NULL. Swift does not see `memmem` on every system.
const void *ce_find_bytes(const void *bytes, ptrdiff_t count, const char *text);

/// The signal that aborts a thread's current evaluation. It is ignored outside an evaluation.
#define CE_LEAVE SIGURG

/// Registers this thread, so that its non-terminating evaluations can be aborted. ce_guard calls this.
void ce_watch_thread(void);

/// Assigns this thread to the search with the given ID. Returns the previous ID, or 0 if there was none.
uint64_t ce_work_for(uint64_t search);

/// Polls the threads of a search, and aborts any evaluation that has been running for `looks` consecutive polls.
void ce_free_endless(uint64_t search, int looks);

// MARK: Calls

typedef struct {
  uint64_t first, second;
} ce_two_words;

/// Calls a Swift or C function by its address, with up to four word-sized arguments. `context` is passed as Swift's
/// `self`. If the function returns fewer than two words, the rest of the result is undefined.
ce_two_words ce_call(const void *function, const uint64_t arguments[4], const void *context);

// MARK: Interruption

/// Makes SIGINT, SIGTERM and SIGHUP only set a flag. A signal that the process sends to itself still terminates it.
void ce_catch_interrupts(void);
bool ce_catches_interrupts(void);
bool ce_interrupted(void);

// MARK: Watchdog

/// Starts a watchdog thread.
///
/// The watchdog exits the process when `descriptor` reaches end of file, which means that the parent has died. It calls
/// `unending` if a signal or the time limit has asked the process to stop, but a thread is stuck inside a ce_guard.
/// `unending` runs on the watchdog thread, and must not return.
void ce_watch(int descriptor, void (*unending)(void *), void *context);

/// Tells the watchdog that the process should stop within this many milliseconds.
void ce_set_time_limit(int64_t milliseconds);
