// Lets a search with any number of messages answer what a specification asks about a sealed network.
#pragma once

#include <stddef.h>
#include <stdint.h>

typedef ptrdiff_t (*ce_network_answer)(const void *context, uint8_t transport, const void *message);

/// Sets the function that answers this thread's queries.
void ce_answer_network_queries(const void *context, ce_network_answer answer);

/// The number of messages that a sealed network does not show or, if `message` is not NULL, whether it is among them.
///
/// During one evaluation the answers do not change, so the function counts as pure. That lets the optimiser treat the
/// code around it as if there were no call.
ptrdiff_t ce_query_network(uint8_t transport, __attribute__((noescape)) const void *message)
    __attribute__((pure, cold));
