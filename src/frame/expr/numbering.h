/* Finds the indexes and columns that hold row numbers which restart in each partition. pandas
 * would number these rows once, so equal values may stand for unrelated rows. */
#ifndef FRAME_EXPR_NUMBERING_H
#define FRAME_EXPR_NUMBERING_H

#include "base/arena.h"
#include "frame/expr/expression.h"
#include "frame/optimize/node_map.h"

/* How the row that a number stands for is identified. Descriptions of persisted rows store these
 * numbers. */
enum numbering_kind {
    NUMBERING_NONE,         /* the values are no such row numbers */
    NUMBERING_BY_PARTITION, /* with the partition that it is in */
    NUMBERING_BY_POSITION,  /* by its position: it has moved, and a step hides from where */
    NUMBERING_BY_INPUT,     /* by the id that it had before the last step */
    NUMBERING_LOST          /* not at all */
};

struct numbering {
    enum numbering_kind kind;
    struct token origin; /* ids of the same origin can be compared */
    bool is_of_one_partition;
    bool has_copies; /* a step such as explode may have repeated rows, which then share an id */
    uint64_t levels; /* of row keys: a bit for each level that has such numbers. They have no ids */
};

/* Remembers the answers, since expressions share nodes. */
struct numberings {
    struct arena arena;
    struct node_map known;
    bool has_failed; /* out of memory: answers are not to be used */
};

void numberings_init(struct numberings *all, struct memory *memory);
void numberings_deinit(struct numberings *all);

struct numbering numbering_of_index(struct numberings *all, const struct rowset *rows);
struct numbering numbering_of_column(struct numberings *all, const struct col *column);

/* What the results of `rows` have once they are a source of `npartitions`. A numbering by position
 * gets its origin from that source.   Errors: DK_ENOMEM. */
dk_status numbering_of_results(struct memory *memory, const struct rowset *rows,
                               int32_t npartitions, struct numbering *out) DK_NODISCARD;

/* Whether the index of an operator's result is that of this input. */
bool operator_keeps_index_of(const struct regroup *regroup, int32_t input);

#endif
