// Interns collections entry by entry, in the pool or as drafts.
#include <stdlib.h>
#include <string.h>

#include "records.h"
#include "thread_memory.h"

// The number that `ce_hash_bytes` gives the bytes of the entries.
static uint64_t number_of(const ce_place *entries, ptrdiff_t count, ptrdiff_t stride) {
  uint64_t hash = ce_scramble(ce_scramble(0) + (uint64_t)(count * stride));
  for (ptrdiff_t index = 0; index < count; index++) {
    const uint64_t *words = ce_entry_bytes(entries[index]);
    for (ptrdiff_t word = 0; word < stride / 8; word++) hash = ce_scramble(hash + words[word]);
  }
  return ce_scramble(hash);
}

// Each entry exists once, so its place stands for its bytes. That makes this hash much faster than the number.
static inline uint64_t hash_of_places(const ce_place *entries, ptrdiff_t count) {
  uint64_t hash = 0;
  for (ptrdiff_t index = 0; index < count; index++) hash = (hash << 23 | hash >> 41) + entries[index] * 0x9E3779B97F4A7C15;
  return ce_scramble(hash);
}

static inline bool lists(const ce_content *content, const ce_place *entries, ptrdiff_t count, ptrdiff_t stride) {
  if (content->form != CE_LISTED || content->stride != stride || content->size != count * stride) return false;
  ce_place difference = 0;
  for (ptrdiff_t index = 0; index < count; index++) difference |= ce_entries(content)[index] ^ entries[index];
  return difference == 0;
}

// A value from a checkpoint, or of another type, may have the same bytes in another form.
static bool has_entries(const ce_content *content, const ce_place *entries, ptrdiff_t count, ptrdiff_t stride) {
  if (lists(content, entries, count, stride)) return true;
  uint8_t *bytes = malloc((size_t)(count * stride));
  if (bytes == NULL) return false;
  for (ptrdiff_t k = 0; k < count; k++) memcpy(bytes + k * stride, ce_entry_bytes(entries[k]), (size_t)stride);

  bool isSame = content->shortTag == 0 && ce_has_bytes(&ce_pool_of_process, content, bytes, (size_t)(count * stride));
  free(bytes);
  return isSame;
}

// MARK: Recent lists

enum { RECENT_BITS = 14 };

typedef struct {
  uint64_t releaseCount;
  struct {
    uint32_t hash;
    ce_place place;
  } entries[1 << RECENT_BITS];
} recent_table;

static inline recent_table *recent_of_thread(void) {
  static _Thread_local void *memory;
  return ce_thread_memory(&memory, sizeof(recent_table));
}

static const ce_content *find_recent(uint64_t hash, const ce_place *entries, ptrdiff_t count, ptrdiff_t stride) {
  recent_table *recent = recent_of_thread();
  if (recent->releaseCount != ce_pool_of_process.releaseCount) {
    memset(recent, 0, sizeof *recent);
    recent->releaseCount = ce_pool_of_process.releaseCount;
  }
  size_t index = hash >> (64 - RECENT_BITS);
  if (recent->entries[index].hash != (uint32_t)hash || recent->entries[index].place == 0) return NULL;
  const ce_content *known = ce_record(&ce_pool_of_process, recent->entries[index].place);
  return lists(known, entries, count, stride) ? known : NULL;
}

static const ce_content *keep(ce_content header, uint64_t hash, const ce_place *entries) {
  ce_pool *pool = &ce_pool_of_process;
  ce_place place = ce_find_record(pool, header.number);
  if (place == 0) place = ce_add_record(pool, header, 0, entries);
  if (place == 0 || !has_entries(ce_record(pool, place), entries, header.size / header.stride, header.stride)) return NULL;

  recent_table *recent = recent_of_thread();
  recent->entries[hash >> (64 - RECENT_BITS)].hash = (uint32_t)hash;
  recent->entries[hash >> (64 - RECENT_BITS)].place = place;
  return ce_record(pool, place);
}

// MARK: Drafts

enum { DRAFT_WORDS = UINT16_MAX, DRAFT_SLOTS = 8192, MOST_DRAFTS = DRAFT_SLOTS / 2 };

typedef struct {
  uint64_t hash;
  uint16_t slotByNumber;
  uint16_t slotByPlaces;
  bool isKept;
  ce_content content;
} draft;

// The two hash tables use linear probing, and hold positions in `words`. Position 0 is unused.
struct ce_drafts {
  uint16_t byNumber[DRAFT_SLOTS];
  uint16_t byPlaces[DRAFT_SLOTS];
  uint16_t positions[MOST_DRAFTS];
  size_t count;
  size_t end;
  uint64_t words[DRAFT_WORDS];
};

static _Thread_local ce_drafts *draftsOfThread;

ce_drafts *ce_make_drafts(void) { return calloc(1, sizeof(ce_drafts)); }

void ce_free_drafts(ce_drafts *drafts) { free(drafts); }

ce_drafts *ce_use_drafts(ce_drafts *drafts) {
  ce_drafts *earlier = draftsOfThread;
  draftsOfThread = drafts;
  return earlier;
}

static inline draft *draft_at(ce_drafts *drafts, size_t position) { return (draft *)&drafts->words[position]; }

void ce_discard_drafts(ce_drafts *drafts) {
  for (size_t index = 0; index < drafts->count; index++) {
    const draft *discarded = draft_at(drafts, drafts->positions[index]);
    drafts->byNumber[discarded->slotByNumber] = 0;
    drafts->byPlaces[discarded->slotByPlaces] = 0;
  }
  drafts->count = 0;
  drafts->end = 0;
}

// The slot of the draft with this number, or else the empty slot where it belongs.
static inline size_t slot_by_number(ce_drafts *drafts, uint64_t number) {
  size_t slot = number % DRAFT_SLOTS;
  while (drafts->byNumber[slot] != 0 && draft_at(drafts, drafts->byNumber[slot])->content.number != number) {
    slot = (slot + 1) % DRAFT_SLOTS;
  }
  return slot;
}

const ce_content *ce_find_draft(uint64_t number) {
  ce_drafts *drafts = draftsOfThread;
  size_t position = drafts == NULL ? 0 : drafts->byNumber[slot_by_number(drafts, number)];
  return position == 0 ? NULL : &draft_at(drafts, position)->content;
}

void ce_prefetch_drafts(ce_drafts *drafts) {
  for (size_t index = 0; index < drafts->count; index++) {
    ce_prefetch_content(draft_at(drafts, drafts->positions[index])->content.number);
  }
}

bool ce_keep_draft(ce_drafts *drafts, uint64_t number) {
  size_t position = drafts->byNumber[slot_by_number(drafts, number)];
  if (position == 0) return true;
  draft *found = draft_at(drafts, position);
  if (!found->isKept) found->isKept = keep(found->content, found->hash, ce_entries(&found->content)) != NULL;
  return found->isKept;
}

// MARK: Interning

const ce_content *ce_intern_entries(const ce_place *entries, ptrdiff_t count, ptrdiff_t stride, bool mayBeDraft) {
  uint64_t hash = hash_of_places(entries, count);
  const ce_content *known = find_recent(hash, entries, count, stride);
  if (known != NULL) return known;

  ce_drafts *drafts = mayBeDraft ? draftsOfThread : NULL;
  size_t slot = hash % DRAFT_SLOTS;
  for (; drafts != NULL && drafts->byPlaces[slot] != 0; slot = (slot + 1) % DRAFT_SLOTS) {
    const draft *other = draft_at(drafts, drafts->byPlaces[slot]);
    if (other->hash == hash && lists(&other->content, entries, count, stride)) return &other->content;
  }

  ce_content header = {.number = number_of(entries, count, stride),
                       .size = (uint32_t)(count * stride),
                       .stride = (uint16_t)stride,
                       .form = CE_LISTED};
  size_t length = (sizeof(draft) + (size_t)count * sizeof *entries + 7) / 8;
  if (drafts == NULL || drafts->count == MOST_DRAFTS || drafts->end + length >= DRAFT_WORDS) {
    return keep(header, hash, entries);
  }

  size_t numbered = slot_by_number(drafts, header.number);
  if (drafts->byNumber[numbered] != 0) {
    const ce_content *other = &draft_at(drafts, drafts->byNumber[numbered])->content;
    return has_entries(other, entries, count, stride) ? other : NULL;
  }

  uint16_t position = (uint16_t)(drafts->end + 1);
  draft *added = draft_at(drafts, position);
  *added = (draft){.hash = hash, .slotByNumber = (uint16_t)numbered, .slotByPlaces = (uint16_t)slot, .content = header};
  memcpy(added + 1, entries, (size_t)count * sizeof *entries);
  drafts->byNumber[numbered] = drafts->byPlaces[slot] = drafts->positions[drafts->count++] = position;
  drafts->end += length;
  ce_prefetch_place(header.number);
  return &added->content;
}

const ce_content *ce_intern_elements(const void *elements, ptrdiff_t count, ptrdiff_t stride, bool mayBeDraft) {
  if (!ce_is_worth_listing(count, stride)) return ce_intern(&ce_pool_of_process, 0, elements, count * stride);

  ce_place entries[CE_MOST_LISTED];
  for (ptrdiff_t index = 0; index < count; index++) {
    entries[index] = ce_intern_entry((const uint8_t *)elements + index * stride, stride);
    if (entries[index] == 0) return NULL;
  }
  return ce_intern_entries(entries, count, stride, mayBeDraft);
}

static inline bool follows(ce_place left, ce_place right, ptrdiff_t width) {
  const uint64_t *first = ce_entry_bytes(left);
  const uint64_t *second = ce_entry_bytes(right);
  while (--width > 0 && first[width] == second[width]) continue;
  return first[width] > second[width];
}

// An insertion sort, because a step changes few entries.
void ce_sort_entries(ce_place *entries, ptrdiff_t sortedCount, ptrdiff_t count, ptrdiff_t stride) {
  for (ptrdiff_t next = sortedCount; next < count; next++) {
    ce_place moved = entries[next];
    ptrdiff_t position = next;
    for (; position > 0 && follows(entries[position - 1], moved, stride / 8); position--) {
      entries[position] = entries[position - 1];
    }
    entries[position] = moved;
  }
}
