/* Clocks, for measurements only. */
#ifndef BASE_TIME_H
#define BASE_TIME_H

#include <stdint.h>

int64_t time_now_ns(void); /* monotonic */
double time_wall_s(void);  /* since 1970 */
int64_t time_thread_cpu_ns(void);

#endif
