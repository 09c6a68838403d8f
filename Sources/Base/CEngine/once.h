// Swift initialises a global or a static variable on its first use, under a lock. An evaluation error in the initialiser
// would leave that lock held forever, so the variables of a specification use a lock that can be taken back.
#pragma once

#include <stdbool.h>

typedef void (*ce_once)(void *token, void (*initialize)(void *), void *context);

/// Learns from Swift's own `swift_once` how a token looks once its variable is initialised.
void ce_prepare_once(ce_once real);

/// Does what `swift_once` does.
void ce_run_once(void *token, void (*initialize)(void *), void *context);

/// Resets the variables whose initialisers this thread is running below a stack frame, which it is about to jump to.
/// Their next use runs the initialisers again.
void ce_abandon_initializers(const void *frame);
