/* The samples of all partitions as one, sorted. */
#ifndef KERNELS_KEY_SAMPLE_H
#define KERNELS_KEY_SAMPLE_H

#include "column/kernels/sort/key_facts.h"

struct key_sample {
    dk_table *marks; /* those of all partitions, one after another */
    int64_t *rows;   /* of the marks, sorted */
    double *weights; /* of each mark: how many rows it stands for; 0: it is no part of the sample */
    double total;    /* of the weights */
};

/* The marks of all partitions, one after another.   Ownership: `*out` is the caller's. */
dk_status key_facts_marks(struct memory *memory, const struct key_facts *facts, int64_t count,
                          dk_table **out, dk_error *err) DK_NODISCARD;
/* Borrows `marks`, which are those of the partitions.   Ownership: for key_sample_close(). */
dk_status key_sample_open(const struct ordering *ordering, const struct key_facts *facts,
                          int64_t count, dk_table *marks, struct key_sample *out) DK_NODISCARD;
void key_sample_close(struct key_sample *sample);

#endif
