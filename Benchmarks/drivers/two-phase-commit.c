// A driver for Specs/two-phase-commit.swift that costs little: one read and one write a step. Each reply has the whole
// state. Benchmarks/drive compiles and runs it.
//
// Usage: distcheck drive Specs/two-phase-commit.swift --model five -- ./two-phase-commit 5
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

// An identity is a single digit.
enum { MAX_MANAGERS = 10 };

typedef enum { WORKING, PREPARED, COMMITTED, ABORTED, UNDECIDED, DEAD } Phase;
static const char *const PHASE_JSON[] = {"\"working\"", "\"prepared\"",  "\"committed\"",
                                         "\"aborted\"", "\"undecided\"", "\"dead\""};

typedef struct {
  Phase phase[MAX_MANAGERS], manager;
  unsigned tm_prepared, sent_prepared;
} State;

// Applies a request, and returns whether it is known. Requests are so regular that a search for names can parse them.
static bool take(State *state, int managers, const char *request) {
  if (strstr(request, "\"reset\"")) {
    *state = (State){.manager = UNDECIDED};
    return true;
  }
  const char *args = strchr(request, '[');
  const int rm = args ? atoi(args + 1) : 0;
  if (rm < 0 || rm >= managers) return false;
  if (strstr(request, "RMRcvAbortMsg") || strstr(request, "RMChooseToAbort")) {
    state->phase[rm] = ABORTED;
  } else if (strstr(request, "RMRcvCommitMsg")) {
    state->phase[rm] = COMMITTED;
  } else if (strstr(request, "RMPrepare")) {
    state->phase[rm] = PREPARED;
    state->sent_prepared |= 1u << rm;
  } else if (strstr(request, "TMRcvPrepared")) {
    state->tm_prepared |= 1u << rm;
  } else if (strstr(request, "TMCommit")) {
    state->manager = COMMITTED;
  } else if (strstr(request, "TMAbort")) {
    state->manager = ABORTED;
  } else if (strstr(request, "TMFail")) {
    state->manager = DEAD;
  } else {
    return false;
  }
  return true;
}

// Like stpcpy, the functions that append return the new end of the text.
static char *append_set(char *end, unsigned set) {
  *end++ = '[';
  for (char digit = '0'; set; digit++, set >>= 1) {
    if (!(set & 1)) continue;
    *end++ = digit;
    if (set > 1) *end++ = ',';
  }
  return stpcpy(end, "]");
}

static char *append_state(char *end, const State *state, int managers) {
  end = stpcpy(end, "{\"state\":{\"phase\":[");
  for (int rm = 0; rm < managers; rm++) {
    if (rm > 0) *end++ = ',';
    end = stpcpy(end, PHASE_JSON[state->phase[rm]]);
  }
  end = stpcpy(stpcpy(end, "],\"manager\":"), PHASE_JSON[state->manager]);
  end = append_set(stpcpy(end, ",\"tmPrepared\":"), state->tm_prepared);
  end = append_set(stpcpy(end, ",\"sentPrepared\":"), state->sent_prepared);
  end = stpcpy(stpcpy(end, ",\"sentCommit\":"), state->manager == COMMITTED ? "true" : "false");
  end = stpcpy(stpcpy(end, ",\"sentAbort\":"), state->manager == ABORTED ? "true" : "false");
  return stpcpy(end, "}}\n");
}

static void answer(State *state, int managers, const char *request) {
  char reply[512];  // At most PIPE_BUF, so a pipe takes it in one piece.
  const char *end = take(state, managers, request) ? append_state(reply, state, managers)
                                                   : stpcpy(reply, "{\"error\":\"unknown request\"}\n");
  if (write(STDOUT_FILENO, reply, (size_t)(end - reply)) != end - reply) exit(1);
}

int main(int argc, char **argv) {
  const int managers = argc == 2 ? atoi(argv[1]) : 0;
  if (managers < 1 || managers > MAX_MANAGERS) {
    fprintf(stderr, "usage: %s MANAGERS, from 1 to %d\n", argv[0], MAX_MANAGERS);
    return 2;
  }
  State state = {.manager = UNDECIDED};
  char input[1 << 16];
  size_t pending = 0;
  ssize_t count;
  while ((count = read(STDIN_FILENO, input + pending, sizeof input - pending)) > 0) {
    char *line = input, *end = input + pending + count;
    for (char *newline; (newline = memchr(line, '\n', (size_t)(end - line))); line = newline + 1) {
      *newline = '\0';
      answer(&state, managers, line);
    }
    pending = (size_t)(end - line);
    memmove(input, line, pending);
  }
  return count < 0 || pending > 0;
}
