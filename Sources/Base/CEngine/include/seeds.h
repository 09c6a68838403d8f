// Controls the hash seeds of Swift's sets and dictionaries, which decide their iteration order.
// Documentation/Engine/HiddenInputs.md describes how it is used.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// While this is on, each new set or dictionary uses its address as its seed, even under SWIFT_DETERMINISTIC_HASHING.
void ce_vary_hash_seeds(bool isOn);

/// Whether the process was started with SWIFT_DETERMINISTIC_HASHING, so that its hash values are the same in every run.
bool ce_hashes_deterministically(void);

/// Starts a round, in which the calling thread's new hash tables get addresses that are the same in every run. The
/// tables that it creates under `ce_guard` are also recorded, and kept unchanged until the round ends.
///
/// No other thread may run Swift code during a round.
///
/// - Parameters:
///   - sets: The superclass of the storage of all sets.
///   - dictionaries: The superclass of the storage of all dictionaries.
void ce_begin_table_round(const void *sets, const void *dictionaries);

typedef struct {
  uintptr_t start;
  uintptr_t end;
} ce_code_range;

/// Limits the current round to some of the new tables. All others get the seeds that they would have in a search.
///
/// The *site* of a table is the innermost return address on the stack that is in imported code, if there is one.
///
/// - Parameters:
///   - own: Whether to reorder the tables without a site.
///   - site: The site whose tables are reordered, or 0.
///   - importedCode: Sorted ranges, which must stay valid during the round.
void ce_select_tables(bool own, uintptr_t site, const ce_code_range *importedCode, ptrdiff_t rangeCount);

/// One of the sites that were seen in the latest round, or 0 if there are no more. A round looks for sites only if it
/// has selected some tables.
uintptr_t ce_seen_site(ptrdiff_t index);

/// Whether new tables are left alone. This is false at the start of a round. Returns the earlier setting.
bool ce_ignore_tables(bool isOn);

/// The storage of a table that was recorded in this round, or NULL if there are no more.
void *ce_recorded_table(ptrdiff_t index);

void ce_end_table_round(void);
