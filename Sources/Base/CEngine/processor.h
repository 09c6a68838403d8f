#ifndef PROCESSOR_H
#define PROCESSOR_H
#include <stdbool.h>

// CPU feature tests. They all return false after `ce_work_portably(true)`.
bool ce_has_avx2(void);
bool ce_has_fast_bmi2(void);

#endif
