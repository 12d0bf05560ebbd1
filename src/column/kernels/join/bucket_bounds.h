/* The buckets of a join whose sides are shuffled by ranges of their key. */
#ifndef KERNELS_BUCKET_BOUNDS_H
#define KERNELS_BUCKET_BOUNDS_H

#include "column/kernels/join/join.h"
#include "column/kernels/sort/key_facts.h"

/* The ordinal of a bound that ends the bucket of one key. All others are 0. */
#define AFTER_KEY INT64_MAX

struct join_samples {
    enum join_kind kind;
    const struct key_facts *facts;
    int64_t nleft; /* of the facts, which begin with those of the left side */
    int64_t count;
};

/* Chooses bounds for split_rows(). A frequent key gets a bucket of its own, and then `*out` has the
 * ordinals as a second column. Without such keys, each of `ntasks` has one bucket.
 * Ownership: `*out` is the caller's.   Errors: DK_ENOMEM, DK_ETYPE (the keys differ in type). */
dk_status choose_bucket_bounds(struct memory *memory, const struct join_samples *samples,
                               int64_t ntasks, dk_table **out, dk_error *err) DK_NODISCARD;

#endif
