// Shared by the code that intercepts clocks and random numbers.
#pragma once

/// Makes the next `ce_take_ambient_read` of this thread return true.
void ce_note_ambient_read(void);
