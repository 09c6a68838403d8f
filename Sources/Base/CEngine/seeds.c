#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <pthread.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unwind.h>

#include "seeds.h"
#include "trials.h"

// MARK: The Swift runtime

#define QUOTED(text) #text
#define PREFIXED(prefix, name) QUOTED(prefix) name
#define RUNTIME_SYMBOL(name) __asm__(PREFIXED(__USER_LABEL_PREFIX__, name)) __attribute__((weak))

typedef struct {
  uint64_t seeds[2];
  bool isDeterministic;
} hashing_parameters;

typedef void *allocator(const void *metadata, size_t size, size_t alignmentMask);

extern hashing_parameters swiftHashing RUNTIME_SYMBOL("_swift_stdlib_Hashing_parameters");
extern allocator *swiftAllocator RUNTIME_SYMBOL("_swift_allocObject");
extern bool swiftUsesHooks
    RUNTIME_SYMBOL("_swift_enableSwizzlingOfAllocationAndRefCountingFunctions_forInstrumentsOnly");
extern void *swiftInitializeInPlace(const void *metadata, void *object) RUNTIME_SYMBOL("swift_initStackObject");
extern void *swiftRetain(void *object) RUNTIME_SYMBOL("swift_retain");
extern void swiftRelease(void *object) RUNTIME_SYMBOL("swift_release");
extern bool swiftIsDeallocating(void *object) RUNTIME_SYMBOL("swift_isDeallocating");

/// The start of a class's metadata, and of a table's storage. Both are part of Swift's stable ABI.
typedef struct {
  const void *kind;
  const void *superclass;
} class_metadata;

typedef struct {
  const class_metadata *metadata;
  uintptr_t referenceCounts;
  ptrdiff_t count;
} table_storage;

// MARK: Seeds

static bool wasDeterministic;
static void note_hashing(void) { wasDeterministic = &swiftHashing != NULL && swiftHashing.isDeterministic; }

bool ce_hashes_deterministically(void) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, note_hashing);
  return wasDeterministic;
}

// The runtime reads this flag only when it allocates a hash table, and each table keeps its seed. So the flag can
// change at any time.
void ce_vary_hash_seeds(bool isOn) {
  if (ce_hashes_deterministically()) __atomic_store_n(&swiftHashing.isDeterministic, !isOn, __ATOMIC_RELAXED);
}

// MARK: Sites

enum { maxSites = 64 };

static struct {
  bool isActive;
  bool own;
  uintptr_t site;
  const ce_code_range *importedCode;
  ptrdiff_t rangeCount;
  uintptr_t seen[maxSites];
  ptrdiff_t seenCount;
} selection;

void ce_select_tables(bool own, uintptr_t site, const ce_code_range *importedCode, ptrdiff_t rangeCount) {
  selection.isActive = true;
  selection.own = own;
  selection.site = site;
  selection.importedCode = importedCode;
  selection.rangeCount = rangeCount;
  selection.seenCount = 0;
}

uintptr_t ce_seen_site(ptrdiff_t index) { return index < selection.seenCount ? selection.seen[index] : 0; }

static int compare_with_range(const void *address, const void *element) {
  const ce_code_range *range = element;
  return (uintptr_t)address < range->start ? -1 : (uintptr_t)address >= range->end;
}

static _Unwind_Reason_Code find_site(struct _Unwind_Context *frame, void *site) {
  // A return address points just past its call.
  uintptr_t address = _Unwind_GetIP(frame) - 1;
  size_t count = (size_t)selection.rangeCount;
  if (!bsearch((void *)address, selection.importedCode, count, sizeof(ce_code_range), compare_with_range)) {
    return _URC_NO_REASON;
  }
  *(uintptr_t *)site = address;
  return _URC_END_OF_STACK;
}

/// Whether the table that is being allocated is one of the selected ones.
static bool is_selected(void) {
  if (!selection.own && selection.site == 0) return false;
  uintptr_t site = 0;
  if (selection.rangeCount > 0) _Unwind_Backtrace(find_site, &site);
  if (site == 0) return selection.own;

  ptrdiff_t index = 0;
  while (index < selection.seenCount && selection.seen[index] != site) index++;
  if (index == selection.seenCount && index < maxSites) selection.seen[selection.seenCount++] = site;
  return site == selection.site;
}

// MARK: Rounds

// Tables are placed in a region with a fixed address, which fits into the smallest address space of arm64.
#define REGION ((char *)0x2000000000)
#define REGION_SIZE ((size_t)1 << 28)

enum { alignment = 16, maxTables = 1 << 16, startingPoints = 1 << 12, largeCount = 16, lookBack = 64 };

typedef struct {
  table_storage *storage;
  size_t size;
} table;

static struct {
  allocator *usualAllocator;
  const void *sets;
  const void *dictionaries;
  char *region;
  /// The part of the region that holds tables which have outlived their round.
  size_t kept;
  size_t used;
  size_t roundCount;
  table placed[maxTables];
  ptrdiff_t placedCount;
  table recorded[maxTables];
  ptrdiff_t recordedCount;
} tables;

static _Thread_local bool isPlacing;

static size_t aligned(size_t size) { return (size + alignment - 1) / alignment * alignment; }

/// A recorded table is copied on every change, so recording each version of a large table would take quadratic time.
static bool succeeds_large_table(const void *metadata, size_t size) {
  for (ptrdiff_t index = tables.recordedCount - 1; index >= 0 && index >= tables.recordedCount - lookBack; index--) {
    table earlier = tables.recorded[index];
    if (earlier.storage->metadata == metadata) return earlier.storage->count > largeCount && earlier.size <= size;
  }
  return false;
}

static void *place(const void *metadata, size_t size, size_t alignmentMask) {
  bool fits = tables.region != NULL && alignmentMask < alignment && size <= REGION_SIZE - tables.used;
  if (!fits || tables.placedCount == maxTables) return tables.usualAllocator(metadata, size, alignmentMask);

  // Swift destroys an object that was initialised in place, but never frees its memory.
  table_storage *storage = swiftInitializeInPlace(metadata, tables.region + tables.used);
  tables.used += aligned(size);
  tables.placed[tables.placedCount++] = (table){storage, size};
  return storage;
}

static void *allocate(const void *metadata, size_t size, size_t alignmentMask) {
  // The runtime has just turned on all its hooks. Those of Swift 6.3 for Linux crash when they retain a short string.
  swiftUsesHooks = false;

  const void *superclass = ((const class_metadata *)metadata)->superclass;
  if (!isPlacing || (superclass != tables.sets && superclass != tables.dictionaries)) {
    return tables.usualAllocator(metadata, size, alignmentMask);
  }

  if (selection.isActive) {
    // The runtime chooses the table's seed directly after this allocation.
    bool isSelected = is_selected();
    ce_vary_hash_seeds(isSelected);
    if (!isSelected) return tables.usualAllocator(metadata, size, alignmentMask);
  }

  bool isRecorded = ce_is_guarded() && tables.recordedCount < maxTables && !succeeds_large_table(metadata, size);
  void *storage = place(metadata, size, alignmentMask);
  if (isRecorded) tables.recorded[tables.recordedCount++] = (table){swiftRetain(storage), size};
  return storage;
}

void ce_begin_table_round(const void *sets, const void *dictionaries) {
  if (&swiftAllocator == NULL || &swiftUsesHooks == NULL) return;
  if (tables.usualAllocator == NULL) {
    void *region = mmap(REGION, REGION_SIZE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANON | MAP_NORESERVE, -1, 0);
    tables.region = region == MAP_FAILED ? NULL : region;
    tables.usualAllocator = swiftAllocator;
  }

  // Each round starts at another address, so that its tables get other seeds.
  size_t start = tables.kept + tables.roundCount++ % startingPoints * alignment;
  tables.used = start < REGION_SIZE ? start : REGION_SIZE;
  tables.sets = sets;
  tables.dictionaries = dictionaries;
  selection.isActive = false;
  isPlacing = true;
  swiftAllocator = allocate;
}

bool ce_ignore_tables(bool isOn) {
  bool wasOn = !isPlacing;
  isPlacing = !isOn;
  return wasOn;
}

void *ce_recorded_table(ptrdiff_t index) {
  return index < tables.recordedCount ? tables.recorded[index].storage : NULL;
}

void ce_end_table_round(void) {
  if (tables.usualAllocator == NULL) return;
  swiftAllocator = tables.usualAllocator;
  isPlacing = false;

  for (ptrdiff_t index = 0; index < tables.recordedCount; index++) swiftRelease(tables.recorded[index].storage);
  for (ptrdiff_t index = 0; index < tables.placedCount; index++) {
    table placed = tables.placed[index];
    if (swiftIsDeallocating(placed.storage)) continue;
    tables.kept = (size_t)((char *)placed.storage - tables.region) + aligned(placed.size);
  }
  tables.recordedCount = 0;
  tables.placedCount = 0;
}
