// What the engine needs of C: prefetching, atomic operations on plain memory, bit packing with BMI2 where the processor has
// it, and turning a trap inside a specification into a value that can be reported.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// MARK: Hints

static inline void ce_prefetch(const void *address) { __builtin_prefetch(address, 0, 3); }

/// `condition ? yes : no` without a branch, for conditions that cannot be foretold.
static inline uint64_t ce_choose(bool condition, uint64_t yes, uint64_t no) {
  uint64_t mask = -(uint64_t)condition;
  __asm__("" : "+r"(mask));  // or the optimiser makes a branch of it again
  return (yes & mask) | (no & ~mask);
}

/// 1 or 0, without a branch.
static inline ptrdiff_t ce_one_if(bool condition) {
  ptrdiff_t value = condition;
  __asm__("" : "+r"(value));
  return value;
}

// MARK: Atomic operations

// On memory that several threads share: tables of billions of words, for which Swift's own atomics have no form.

/// What is read was written before; so was all that the writer had written before it.
static inline uint64_t ce_load(const uint64_t *word) { return __atomic_load_n(word, __ATOMIC_ACQUIRE); }
static inline uint32_t ce_load32(const uint32_t *word) { return __atomic_load_n(word, __ATOMIC_ACQUIRE); }

static inline void ce_store(uint64_t *word, uint64_t value) { __atomic_store_n(word, value, __ATOMIC_RELEASE); }
static inline void ce_store32(uint32_t *word, uint32_t value) { __atomic_store_n(word, value, __ATOMIC_RELEASE); }

/// How many exchanges of this thread have failed since it asked last.
uint64_t ce_take_lost_exchanges(void);
__attribute__((cold)) void ce_lose_exchange(void);

/// Writes `desired` where there is `expected`. Returns what was there before: `expected` exactly when it has written.
static inline uint64_t ce_compare_exchange(uint64_t *word, uint64_t expected, uint64_t desired) {
  if (!__atomic_compare_exchange_n(word, &expected, desired, false, __ATOMIC_ACQ_REL, __ATOMIC_ACQUIRE)) ce_lose_exchange();
  return expected;
}
static inline uint32_t ce_compare_exchange32(uint32_t *word, uint32_t expected, uint32_t desired) {
  if (!__atomic_compare_exchange_n(word, &expected, desired, false, __ATOMIC_ACQ_REL, __ATOMIC_ACQUIRE)) ce_lose_exchange();
  return expected;
}

/// Adds, and returns what was there before.
static inline uint64_t ce_add(uint64_t *word, uint64_t value) { return __atomic_fetch_add(word, value, __ATOMIC_ACQ_REL); }

/// Sets bits, and returns what was there before.
static inline uint64_t ce_or(uint64_t *word, uint64_t bits) { return __atomic_fetch_or(word, bits, __ATOMIC_ACQ_REL); }

// MARK: Blanks

typedef enum {
  CE_SWITCH,     // goes on where the targets from `end` on say for the byte at `test`
  CE_EXIT,       // goes on at `end`
  CE_KEEP,       // keeps some bits of `width` bytes at `offset`
  CE_KEEP_WHEN,  // the same where the byte at `test` has a certain value, in each of `count` values, `stride` bytes apart
  CE_SELECT,     // keeps of `width` bytes at `offset` what the case from `end` on for the byte at `test` says, in each of `count`
  CE_SPREAD,     // clears, for each bit of `mask` that is set in eight bytes, the `width` bytes before it
  CE_EACH,       // the instructions up to `end` are for each of `count` values, `stride` bytes apart
  CE_CALL        // calls for what cannot be said so; `end` tells which
} ce_blank_code;

/// One instruction of what clears the bytes of a value that mean nothing. Offsets are relative to the value, within CE_EACH
/// to its element.
typedef struct {
  ce_blank_code code;
  uint8_t byteMask, byte, width;
  int32_t test, offset, end, count, stride;
  uint64_t mask;
} ce_blank;

/// What a case of an enum of up to sixteen bytes keeps: of the first eight bytes the bits of `mask`, less the `width` bytes
/// before each bit of `absent` that is set; of the last eight the bits of `last`.
typedef struct {
  uint64_t mask, absent, last;
  int32_t width;
} ce_blank_case;

typedef struct {
  const ce_blank *blanks;
  int32_t count;
  const int32_t *targets;      // of CE_SWITCH
  const ce_blank_case *cases;  // of CE_SELECT
  void (*call)(void *context, int32_t number, uint8_t *place);
  void *context;
} ce_blank_program;

/// Clears what an enum of up to eight bytes, given as an integer, leaves unused.
static inline uint64_t ce_select(const ce_blank *blank, const ce_blank_case *cases, uint64_t word, int test) {
  const ce_blank_case *active = &cases[blank->end + ((word >> (8 * test)) & blank->byteMask)];
  word &= active->mask;
  // The bytes to clear begin `width` bytes below the bit that says so; a product without carries fills them.
  return word & ~(((word & active->absent) >> (8 * active->width)) * ((1ull << (8 * active->width)) - 1));
}

/// Clears the blanks of a value.
void ce_clear_blanks(const ce_blank_program *program, uint8_t *value);

/// A value of up to eight bytes, as an integer, without its blanks.
static inline uint64_t ce_cleared_word(const ce_blank_program *program, uint64_t word) {
  const ce_blank *first = program->blanks;
  if (program->count == 1 && first->code == CE_SELECT && first->count == 1 && first->offset == 0 && first->width <= 8)
    return ce_select(first, program->cases, word, first->test);
  ce_clear_blanks(program, (uint8_t *)&word);
  return word;
}

/// Clears the blanks of values that lie `distance` bytes apart.
void ce_clear_all_blanks(const ce_blank_program *program, uint8_t *values, size_t distance, size_t valueCount);

// MARK: Types with blanks

// What is known of types, by the address of their metadata; entries come and are never changed. The layout of what an entry
// points to is the engine's affair.

enum { CE_TYPES = 4096 };
typedef struct {
  const void *type;
  const void *blanks;  // NULL for a type whose values have none
} ce_type_entry;
extern ce_type_entry ce_types[CE_TYPES];
extern uint32_t ce_type_flags;

enum {
  CE_SOME_BLANK = 1,  // some type has blanks that have to be cleared
  CE_SOME_PADDED = 2  // some type has padding, which comparisons have to leave out
};

/// Which kinds of types there are so far. One load; where it is 0 no type needs to be looked up.
static inline uint32_t ce_known_blanks(void) { return __atomic_load_n(&ce_type_flags, __ATOMIC_RELAXED); }

/// Where the entry of a type is, unless others are in the way.
static inline uint64_t ce_type_place(const void *type) {
  return ((uint64_t)(uintptr_t)type >> 3) * 0x9E3779B97F4A7C15ull >> 52;
}

/// The entry of a type that is not in its place; NULL when there is none.
const ce_type_entry *ce_find_displaced_type(const void *type);

/// The entry of a type; NULL when there is none.
static inline const ce_type_entry *ce_find_type(const void *type) {
  const ce_type_entry *entry = &ce_types[ce_type_place(type)];
  return __atomic_load_n(&entry->type, __ATOMIC_ACQUIRE) == type ? entry : ce_find_displaced_type(type);
}

/// Adds an entry, unless the type has one already or the table is full. The flags are added first: whoever finds the entry
/// sees them.
void ce_add_type(const void *type, const void *blanks, uint32_t flags);

// MARK: Processors

/// How many processors this process may use.
int ce_processors(void);

/// As `poll` for one descriptor: positive if a read will not block, 0 if the time has run out.
int ce_wait_for_input(int descriptor, int milliseconds);

/// The bytes that this process uses on macOS, compressed ones too; 0 elsewhere.
int64_t ce_memory_footprint(void);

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

/// The same for `count` successors of one state, of which the packed words are known: looks only at words that have changed.
void ce_pack_successors(const ce_field *fields, const uint64_t *states, size_t stride, uint64_t *packed, size_t width,
                        size_t count, const uint64_t *source, const uint64_t *packedSource, const bool *omitted);

/// Restores `count` states of `stride` words; bits that are not significant become zero.
void ce_unpack(const ce_field *fields, const uint64_t *packed, size_t width, uint64_t *states, size_t stride, size_t count);

// MARK: Tables

/// A key of a block that is there twice.
typedef struct {
  uint32_t place;
  uint32_t first;  // where it is for the first time
} ce_repeat;

enum { CE_RECENT_KEYS = 1 << 12 };

/// Sorts the keys of a block: a label for each that is among the recent ones, and 0 for the others; of these the places of
/// repeats, and of `unknown`, which are neither. Keys have 56 bits, or are none.
///
/// `recent` has keys and, in the upper eight bits, labels, each in its `ce_recent_slot`; `places` is memory of as many slots
/// for this function alone. `unknown` and `repeats` need room for one more than there can be.
void ce_sort_keys(const uint64_t *keys, size_t count, const uint64_t *recent, uint16_t *places, uint8_t *labels,
                  size_t *unknown, size_t *unknownCount, ce_repeat *repeats, size_t *repeatCount);

static inline size_t ce_recent_slot(uint64_t key) { return (size_t)((key * 0x9E3779B97F4A7C15ull) >> 52); }

/// The first of the 16 slots of a cache line that is 0 or has the tag in the bits of `mask`; 16 if there is none.
static inline ptrdiff_t ce_seek_in_line(const uint32_t *line, uint32_t tag, uint32_t mask) {
  typedef uint32_t slots __attribute__((ext_vector_type(16)));
  typedef bool flags __attribute__((ext_vector_type(16)));
  // Other threads may write meanwhile. Each slot is read in one piece, and is written only while it is 0.
  const slots entries = *(const volatile slots *)line;
  const flags stops = __builtin_convertvector(((entries & mask) == tag) | (entries == 0), flags);
  uint16_t bits;
  __builtin_memcpy(&bits, &stops, sizeof bits);
  return __builtin_ctz(bits | 1u << 16);
}

// MARK: Circuits

/// A wire carries one bit for each of 64 times this many states.
static const ptrdiff_t CE_WIRE_WORDS = 8;

/// `target = test ? yes : no`, bit by bit. `yes` and `no` are twice the number of a wire, plus 1 where it is negated.
typedef struct {
  uint16_t target, test, yes, no;
} ce_gate;

/// Evaluates gates in their order.
void ce_run_gates(const ce_gate *gates, size_t count, uint64_t *wires);

/// Transposes 64 wires in place: in each of their words, bit j of wire i becomes bit i of wire j.
void ce_transpose_wires(uint64_t *wires);

// MARK: Faults

typedef enum {
  CE_OK = 0,
  CE_RAISED = 1,    // ce_raise was called
  CE_TRAP = 2,      // an illegal instruction: how Swift stops on overflow, a bad index or a failed precondition
  CE_MEMORY = 3,    // a segmentation fault or bus error
  CE_ARITHMETIC = 4,
  CE_ABORT = 5,
  CE_STACK = 6,     // the stack is exhausted
  CE_ENDLESS = 7    // it was taken out of an evaluation that did not come to its end
} ce_fault_kind;

enum { CE_FRAMES = 16 };

typedef struct {
  ce_fault_kind kind;
  const char *message;  // of ce_raise: text that outlives the process; of ce_fail: valid until the thread's next
  int64_t values[2];    // of ce_raise
  int32_t valueCount;
  uint64_t frames[CE_FRAMES];  // code addresses, innermost first, relative to the start of the image they are in
  int32_t frameCount;          // 0 where the platform does not tell
  bool isInEvaluation;         // of a signal: whether it came between ce_enter and ce_leave
} ce_fault;

/// Calls `body(context)` and returns CE_OK, or, when the body faults, abandons it and describes the fault.
/// What the body had allocated is not released. Calls nest. The fault has its frames only on request: to find them takes
/// much longer than all the rest.
ce_fault_kind ce_guard(void (*body)(void *), void *context, ce_fault *fault, bool wantsFrames);

/// From now on Swift's runtime prints nothing about a trap in a trial, which is a ce_guard that wants no frames. All other
/// output stays. Call it once, before other threads print. It has an effect only with glibc.
void ce_silence_trials(void);

/// Ends the innermost ce_guard of this thread with a message; where there is none, prints it and aborts.
_Noreturn void ce_raise(const char *message, const int64_t *values, int32_t valueCount);

/// Notes the frames of a failed assertion, before it computes its message for ce_fail. Formulas and tables stop at this call.
void ce_begin_failure(void);

/// The same call, which the optimiser must not merge with that of another line.
static inline __attribute__((always_inline)) void ce_begin_failure_here(void) {
  __attribute__((nomerge)) ce_begin_failure();
}

/// Ends the innermost ce_guard as a trap with a message; where there is none, prints it and traps.
_Noreturn void ce_fail(const char *kind, const char *message);

/// Notes in `frames` where this thread has Swift's runtime make an object for the first time from now on; NULL for no more.
/// `frameCount` stays 0 where it makes none, and in programs that are not linked for that.
void ce_watch_allocations(ce_fault *frames);

// MARK: Evaluations that do not come to their end

/// Odd while this thread is within the specification's own code.
extern _Thread_local volatile uint64_t ce_crossings;

/// This thread enters the specification's code, has left one part of it for another, leaves it.
static inline void ce_enter(void) { ce_crossings |= 1; }
static inline void ce_go_on(void) { ce_crossings += 2; }
static inline void ce_leave(void) { ce_crossings = (ce_crossings | 1) + 1; }

/// The signal that takes a thread out of an evaluation. Nothing happens where it comes at another time.
#define CE_LEAVE SIGURG

/// From now on this thread can be taken out of an evaluation. Done by ce_guard.
void ce_watch_thread(void);

/// This thread works for a search, until it is said to work for another; returns the one before, 0 for none.
uint64_t ce_work_for(uint64_t search);

/// Looks at the threads that work for a search, and takes those out of their evaluation that have been in one and the same for
/// so many looks.
void ce_free_endless(uint64_t search, int looks);

// MARK: Calls

typedef struct {
  uint64_t first, second;
} ce_two_words;

/// Calls a function of Swift or C by its address, with up to four words. `context` is where Swift has `self`. What the
/// function does not return is undefined.
ce_two_words ce_call(const void *function, const uint64_t arguments[4], const void *context);

// MARK: Interruption

/// From now on SIGINT, SIGTERM and SIGHUP only set a flag; unless the process sends them to itself, which ends it as ever.
void ce_catch_interrupts(void);
bool ce_catches_interrupts(void);
bool ce_interrupted(void);

// MARK: Watching

/// Watches this process from a thread of its own.
///
/// The process ends as soon as nothing more can be read from the descriptor: who holds the other end has died. Where it was
/// asked to stop, by a signal or by the time limit, and a thread is in the specification's code without a break, in one
/// ce_guard, `unending` is called from that thread of its own. It must not return.
void ce_watch(int descriptor, void (*unending)(void *), void *context);

/// When the process should have stopped by itself, in milliseconds from now.
void ce_set_time_limit(int64_t milliseconds);
