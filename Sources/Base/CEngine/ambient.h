// Shared by the code that intercepts clocks and random numbers.
#pragma once

/// Counts a read for `ce_take_ambient_read` and `ce_take_notable_read`.
void ce_note_ambient_read(void);
