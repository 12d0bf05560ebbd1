/* Decompressing the formats that have no streams: raw blocks of Snappy and LZ4. */
#ifndef COMPRESSION_BLOCK_H
#define COMPRESSION_BLOCK_H

#include <stdbool.h>
#include <stddef.h>

/* One compressed byte holds no more bytes than these. */
#define SNAPPY_RATIO_MAX 64
#define LZ4_RATIO_MAX    256

/* Whether `from` is a valid block of exactly `nto` bytes, which are then in `to`. Any bytes may be
 * given: nothing outside of the two buffers is read or written. */
bool block_decompress_snappy(const char *from, size_t nfrom, char *to, size_t nto);
bool block_decompress_lz4(const char *from, size_t nfrom, char *to, size_t nto);

/* Where the `nto` bytes lie in a block that is a single literal, as incompressible pages are; NULL:
 * it is none. */
const char *block_snappy_literal(const char *from, size_t nfrom, size_t nto);

#endif
