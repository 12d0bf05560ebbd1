/* The newest samples that the optimizer has drawn or computed (optimize/samples.h), by the token of
 * their column expression. So an unchanged file is sampled once.   Thread: any. */
#ifndef FRAME_EXPR_SAMPLE_CACHE_H
#define FRAME_EXPR_SAMPLE_CACHE_H

#include "base/hash.h"
#include "column/column.h"

#define SAMPLES_KEPT 128

struct expressions;

/* Under the lock of the nodes. */
struct sample_cache {
    struct token tokens[SAMPLES_KEPT];
    struct column *columns[SAMPLES_KEPT]; /* NULL: a free place */
    uint64_t count;                       /* so far: the next one takes the oldest one's place */
    int64_t nbytes;
};

/* A new reference; NULL: it is not there. */
struct column *sample_cache_get(struct expressions *expressions, struct token token);
/* Borrows the column. */
void sample_cache_put(struct expressions *expressions, struct token token, struct column *column);
void sample_cache_clear(struct expressions *expressions);

#endif
