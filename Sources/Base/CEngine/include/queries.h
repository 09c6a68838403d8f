// Support for the searches that keep messages outside the state. The network is then "sealed", and a specification's
// queries about it go to a callback.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef ptrdiff_t (*ce_network_answer)(const void *context, uint8_t transport, const void *message, ptrdiff_t shown);

/// Sets the function that answers this thread's queries.
void ce_answer_network_queries(const void *context, ce_network_answer answer);

/// Returns the number of messages that the search keeps outside the state or, if `message` is not NULL, whether it is
/// one of them. `shown` is the number of messages in the sealed network itself.
///
/// During one evaluation the answers do not change, so the function counts as pure. That lets the optimiser treat the
/// code around it as if there were no call.
ptrdiff_t ce_query_network(uint8_t transport, __attribute__((noescape)) const void *message, ptrdiff_t shown)
    __attribute__((pure, cold));

/// The calls with which a sealed network applies a predicate to the messages outside the state. The first is always
/// `CE_FILTER_BEGIN`, and `CE_FILTER_CONTAINS`, `_COUNT`, `_REMOVE` or `_UPDATE` ends the sequence. Those get the number
/// of shown messages.
typedef enum {
  /// The answering function gets the lowest address in the stack frame of the caller.
  CE_FILTER_BEGIN,
  /// Gets the predicate's value for the previous message, and returns the address of the next one, or 0.
  CE_FILTER_NEXT,
  /// Returns whether a matching message is in flight.
  CE_FILTER_CONTAINS,
  /// Returns how many are.
  CE_FILTER_COUNT,
  /// Returns the transport byte of the network without the matching messages.
  CE_FILTER_REMOVE,
  /// Announces that the next sequence changes the messages, instead of testing them.
  CE_FILTER_WILL_UPDATE,
  /// Gets the address of the changed version of the current message.
  CE_FILTER_UPDATED,
  /// Returns the transport byte of the network with the changed messages.
  CE_FILTER_UPDATE,
  /// Ends a sequence, and asks exactly which of the matching messages are in flight.
  CE_FILTER_LIST,
  /// Asks the same about all messages, without a sequence.
  CE_FILTER_LIST_ALL,
  /// Returns the address of the next of those messages, or 0.
  CE_FILTER_NEXT_LISTED,
} ce_filter_call;

typedef ptrdiff_t (*ce_filter_answer)(const void *context, ce_filter_call call, uint8_t transport, ptrdiff_t value);

/// Sets the function that serves this thread's calls of `ce_filter_network`. Without one, they end the evaluation.
void ce_answer_network_filters(const void *context, ce_filter_answer answer);

ptrdiff_t ce_filter_network(ce_filter_call call, uint8_t transport, ptrdiff_t value) __attribute__((cold));

/// The lowest address in the stack frame of the caller.
ptrdiff_t ce_stack_position(void);

/// Whether this thread has applied a predicate since `ce_answer_network_filters`.
bool ce_has_filtered_network(void);

/// Notes that this thread has read a sealed network by reflection. That must not end the evaluation, because `print`
/// holds a lock meanwhile.
void ce_note_network_reflection(void);

/// Returns whether there was such a read since the last call.
bool ce_take_network_reflection(void);
