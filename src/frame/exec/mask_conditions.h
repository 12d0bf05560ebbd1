/* Turns the mask of a filter into conditions for statistics (io/conditions.h). The optimizer has a
 * mask as expressions and a task as steps, so each describes its own nodes. */
#ifndef FRAME_EXEC_MASK_CONDITIONS_H
#define FRAME_EXEC_MASK_CONDITIONS_H

#include "column/functions/functions.h"
#include "io/source.h"

/* Masks are DAGs, and are walked as trees. A visit adds one condition at most. */
#define MASK_VISITS_MAX 256

/* A call, a literal, a computed scalar or a column of the scan. Any other node is all zeros. */
struct mask_node {
    const struct column_function *function;
    int32_t ninputs;
    const struct view *literal;
    const struct view *scalar;
    bool is_column;
    bool is_categorical;
    int32_t column;
};

struct mask_search {
    void *self;
    struct mask_node (*describe)(void *self, const void *node);
    const void *(*input)(void *self, const void *call, int32_t i);
    /* The literal of SOURCE_PARTITIONS for a mask, or NULL.   NULL: no mask has one. */
    const struct view *(*excluded_partitions)(void *self, const void *mask);
    bool only_comparisons; /* joined by "and" */
    struct source_condition *out;
    int32_t capacity;
    int32_t count;
    int32_t nvisits;
};

/* Appends a condition that holds wherever `mask` is true. False: it finds none. */
bool mask_add_condition(struct mask_search *search, const void *mask);

#endif
