#include "accesses.h"
#include <stddef.h>
#include <stdint.h>

// Swift checks exclusive access to globals and class properties with a per-thread list of records that live on the
// stack. Jumping out of a `ce_guard` would leave dangling records in that list, and the next access would crash.

typedef struct {
  void *pointer;
  void *pc;
  uintptr_t nextAndAction;
} record;

enum { trackedRead = 0x20 };

void swift_beginAccess(void *pointer, record *scratch, uintptr_t flags, void *pc);
void swift_endAccess(record *scratch);

void *ce_innermost_access(void) {
  // The runtime does not expose the head of its access list. Begin a dummy access, whose record points to the old head.
  record probe = {NULL, NULL, 0};
  swift_beginAccess(&probe, &probe, trackedRead, NULL);
  void *next = (void *)(probe.nextAndAction & ~(uintptr_t)1);
  swift_endAccess(&probe);
  return next;
}

void ce_end_accesses(void *access) {
  for (void *head; (head = ce_innermost_access()) != access && head != NULL;) swift_endAccess(head);
}
