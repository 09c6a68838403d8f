#include "queries.h"

#include "cengine.h"

static _Thread_local const void *currentContext;
static _Thread_local ce_network_answer currentAnswer;

void ce_answer_network_queries(const void *context, ce_network_answer answer) {
  currentContext = context;
  currentAnswer = answer;
}

ptrdiff_t ce_query_network(uint8_t transport, __attribute__((noescape)) const void *message) {
  if (currentAnswer == NULL) ce_raise("the messages of a sealed network are read", NULL, 0);
  return currentAnswer(currentContext, transport, message);
}
