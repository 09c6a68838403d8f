#include "processor.h"
#include "cengine.h"

static bool portably = false;
void ce_work_portably(bool value) { portably = value; }

#if defined(__x86_64__)
#include <cpuid.h>

bool ce_has_avx2(void) { return !portably && __builtin_cpu_supports("avx2"); }

bool ce_has_fast_bmi2(void) {
  static _Atomic int known = 0;  // 0 is unknown, 1 is no and 2 is yes; racing threads write the same value
  if (known == 0) {
    unsigned a, b, c, d, family = 0;
    bool amd = __get_cpuid(0, &a, &b, &c, &d) && b == signature_AMD_ebx;
    if (__get_cpuid(1, &a, &b, &c, &d)) family = ((a >> 8) & 15) + ((a >> 20) & 255);
    bool bmi2 = __get_cpuid_count(7, 0, &a, &b, &c, &d) && (b & (1u << 8));
    known = bmi2 && !(amd && family < 0x19) ? 2 : 1;
  }
  return known == 2 && !portably;
}
#else
bool ce_has_avx2(void) { return false; }
bool ce_has_fast_bmi2(void) { return false; }
#endif
