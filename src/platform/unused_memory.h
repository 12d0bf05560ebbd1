/* Memory that was freed, and that the process still has: its allocator keeps it for the next time.
 */
#ifndef PLATFORM_UNUSED_MEMORY_H
#define PLATFORM_UNUSED_MEMORY_H

#include <stdbool.h>

/* Gives the system what was not used for some seconds, if the allocator counts them but needs to be
 * called to look: jemalloc, of which an idle process would keep it all. Cheap. */
void unused_memory_decay(void);
/* Gives all of it to the system. False: there was none. */
bool unused_memory_return(void);
/* From now on, the process's allocator returns large blocks when they are freed. glibc otherwise
 * keeps up to 64 MiB at the end of each thread's heap, which unused_memory_return() cannot reach.
 */
void unused_memory_keep_little(void);

#endif
