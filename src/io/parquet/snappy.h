/* Decompresses raw Snappy blocks.
 *
 * Most Parquet files use Snappy, and pages of numbers consist of elements of a few bytes. The
 * library of common distributions calls memmove() for each, which was half the time of a scan.
 * Source: format_description.txt of Snappy. */
#ifndef IO_PARQUET_SNAPPY_H
#define IO_PARQUET_SNAPPY_H

#include <stdbool.h>
#include <stddef.h>

/* Whether `from` is a valid block of exactly `nto` bytes, which are then in `to`. Any bytes may be
 * given: nothing outside of the two buffers is read or written. */
bool parquet_snappy_decompress(const char *from, size_t nfrom, char *to, size_t nto);
/* Where the `nto` bytes lie in a block that is a single literal, as incompressible pages are; NULL:
 * it is none. */
const char *parquet_snappy_literal(const char *from, size_t nfrom, size_t nto);

#endif
