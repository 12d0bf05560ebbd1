/* Small numbers as Parquet packs them: runs of one value, and groups of eight, each of `width`
 * bits. So levels are written, which say what is missing, and the places of values in a dictionary.
 * Source: "RLE / Bit-Packing Hybrid" in Encodings.md of Apache Parquet. */
#ifndef IO_PARQUET_RUNS_H
#define IO_PARQUET_RUNS_H

#include "base/cursor.h"

/* Readable bytes behind everything that is unpacked. */
#define PARQUET_SLACK 32

struct parquet_runs {
    struct cursor in;
    int width;
    int64_t left;          /* values of the run at hand */
    const uint8_t *packed; /* NULL: the run has one value, */
    uint32_t value;        /* which is this */
    int64_t bit;           /* of the next packed value */
    uint32_t greatest;     /* of the numbers that were taken or picked */
};

void parquet_runs_open(struct parquet_runs *runs, const char *bytes, size_t nbytes, int width);
/* The next `n` numbers. False: there are fewer. */
bool parquet_runs_take(struct parquet_runs *runs, uint32_t *out, int64_t n);
/* Of the next `n` numbers, only those at `positions[0 .. count)`, which ascend. */
bool parquet_runs_pick(struct parquet_runs *runs, int64_t n, const uint32_t *positions,
                       int64_t count, uint32_t *out);
bool parquet_runs_skip(struct parquet_runs *runs, int64_t n);
/* Skips the next `n` numbers if one run repeats `value` for all of them. False: it does not. */
bool parquet_runs_skip_repeated(struct parquet_runs *runs, uint32_t value, int64_t n);
/* Takes numbers of one bit as a bitmap, which has room for 8 more bytes. Returns how many there
 * were, at most `n`. */
int64_t parquet_runs_take_bits(struct parquet_runs *runs, uint8_t *bits, int64_t n);

#endif
