#include "cengine.h"
#include "frames.h"

// Specifications are linked with `--wrap=swift_allocObject`, so their allocations go through the `__wrap_` function
// below, and `__real_` is Swift's allocator. In a program linked without that flag, no allocations are recorded.
extern void *__real_swift_allocObject(const void *metadata, size_t size, size_t alignment) __attribute__((weak));
void *__wrap_swift_allocObject(const void *metadata, size_t size, size_t alignment);

static _Thread_local ce_fault *noted = NULL;

#if defined(__linux__)
void *__wrap_swift_allocObject(const void *metadata, size_t size, size_t alignment) {
  ce_fault *frames = noted;
  if (frames != NULL) {
    noted = NULL;  // record only the first allocation
    ce_note_frames(frames, 0);
  }
  return __real_swift_allocObject(metadata, size, alignment);
}
#endif

void ce_watch_allocations(ce_fault *frames) {
  if (frames != NULL) frames->frameCount = 0;
  noted = frames;
}
