/* The names of time zones that Spark accepts, and writes into footers as it was given them.
 * Source: java.time.ZoneId, with its SHORT_IDS. */
#ifndef IO_PARQUET_JAVA_ZONES_H
#define IO_PARQUET_JAVA_ZONES_H

#include <stddef.h>
#include <stdint.h>

/* As zone_called(), and also for names such as "PST" and "GMT+8". 0: there is none. */
int32_t parquet_find_java_zone(const char *name, size_t nbytes);

#endif
