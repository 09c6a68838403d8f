// Support for network sets that keep the elements of a `Set` outside the state. The field then holds the number of a
// *view*, and the operations of flat code on it go to a callback. Documentation/Engine/ObservedSets.md describes them.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// Views are numbered from 1. The handle of a view has this flag, and its number in the place of a mask.
enum { CE_VIEW_FLAG = 54, CE_MOST_VIEWS = 4096 };

/// A message that may be in a view.
typedef struct {
  /// The message as a Swift value. The search leaves this to the caller.
  const void *element;
  /// The pool entry with the image of the message.
  uint32_t place;
  uint16_t message;
  bool isKept;
} ce_candidate;

/// A list in the arena of the current evaluation.
typedef struct {
  ce_candidate *items;
  ptrdiff_t count;
  /// The candidate on which a predicate is being evaluated.
  ptrdiff_t current;
} ce_candidates;

typedef enum {
  /// Gets the address of an element's image, and returns the number of the message.
  CE_VIEW_NUMBER,
  /// Returns all messages of the view's field, or 0 if none is new. `current` is the first new one.
  CE_VIEW_NEW_MESSAGES,
  /// These two get a message, and return another view.
  CE_VIEW_INSERT,
  CE_VIEW_REMOVE,
  /// Gets a second view, and returns the difference. Returns 0 if that cannot be had without a question.
  CE_VIEW_SUBTRACT,
  CE_VIEW_CONTAINS,
  CE_VIEW_IS_EMPTY,
  CE_VIEW_COUNT,
  /// Returns the number of the pooled set with the same elements.
  CE_VIEW_ELEMENTS,
  /// Returns the candidates for a predicate.
  CE_VIEW_CANDIDATES,
  /// Gets those candidates back, and returns the view that has only the kept ones.
  CE_VIEW_KEEP,
  /// Announces that an action is about to compute the collection of its first `each:` parameter.
  CE_VIEW_WILL_CHOOSE,
  /// Returns the candidates that the parameter may choose from a view. For any other collection, the view is 0, and the
  /// result says whether the parameter may choose from it.
  CE_VIEW_CHOOSE,
  /// Gets an offset in the state, and returns whether the view belongs to that field.
  CE_VIEW_BELONGS,
  /// These two end the evaluation: `==` does not compare the bytes of some messages, or a predicate has thrown an error.
  CE_VIEW_REFUSE_EQUALITY,
  CE_VIEW_REFUSE_ERROR,
  /// Gets the position of a choice whose guard is true. Returns whether that is all that the search wants to
  /// know, so that the effect must not run. The view is 0.
  CE_VIEW_SCREEN,
} ce_view_call;

typedef ptrdiff_t (*ce_view_answer)(const void *context, ce_view_call call, ptrdiff_t view, ptrdiff_t value);

/// Sets the function that serves this thread's calls of `ce_call_view`. Without one, they end the evaluation.
void ce_answer_views(const void *context, ce_view_answer answer);

extern _Thread_local ce_view_answer ce_view_answer_of_thread;
static inline bool ce_has_views(void) { return ce_view_answer_of_thread != NULL; }

ptrdiff_t ce_call_view(ce_view_call call, ptrdiff_t view, ptrdiff_t value) __attribute__((cold));

/// `CE_VIEW_CONTAINS` as a pure function. The optimiser drops the call if the code discards the result of `insert` or
/// `remove`, so that these ask nothing.
bool ce_view_contains(ptrdiff_t view, ptrdiff_t message) __attribute__((pure, cold));
