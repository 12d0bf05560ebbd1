/* What passes tell of the groups of their partitions, as values: the state of groups, and of many
 * the rows that would each have made one more, as they are. Both are found by the part of their key
 * (groups.h), for whoever merges some parts. */
#ifndef FRAME_EXEC_PARTIALS_H
#define FRAME_EXEC_PARTIALS_H

#include "column/kernels/aggregate/groups.h"
#include "column/kernels/hash/key_numbering.h"
#include "frame/exec/program_keys.h"
#include "graph/task.h"

/* The items of a value, null where there is none. Behind them are the tables of the groups. */
enum {
    ITEM_STARTS,     /* where the parts begin in the tables */
    ITEM_ROWS,       /* the keys of each row, and its values */
    ITEM_ROW_STARTS, /* where the parts begin in the rows */
    /* Or instead, where keys are numbers (key_lists.h): */
    ITEM_LISTS,
    ITEM_LIST_STARTS,
    ITEM_STATE_NUMBERS, /* the keys of the groups */
    ITEM_IS_SORTED,     /* true: rows and groups are in the order of their keys */
    ITEM_TABLES
};

struct partial_input {
    const struct groups *groups;
    int32_t nkeys;                 /* 0: a reduction */
    const struct view *group_keys; /* a row for each group; NULL: its one key is that of `groups` */
    dk_table *rows;                /* keys and values that are not aggregated yet; NULL: none */
    struct key_numbering *numbered; /* the keys of `rows`, which then has only values; or NULL */
    bool may_sort;                  /* the rows, instead of radix-partitioning them */
};

/* Makes the value. */
dk_status partial_pack(struct memory *memory, const struct partial_input *input, dk_value *out,
                       dk_error *err) DK_NODISCARD;

struct partial {
    dk_table *const *tables;
    const int64_t *starts;         /* NULL: there is no key */
    dk_table *rows;                /* NULL: none */
    bool is_sorted;                /* with the groups, by their keys, missing ones last */
    const int64_t *row_starts;     /* of the parts; NULL: the rows are not partitioned */
    struct key_lists lists;        /* ncolumns 0: keys are no numbers */
    const uint64_t *state_numbers; /* of the first table */
    struct column *made[2];        /* what partials_number() made these of; NULL: it did not */
};

/* Those of several values; a value may be a list of others. */
struct partials {
    struct memory *memory;
    struct partial *all;
    size_t count;
    dk_table **tables;
    size_t ntables;
    int64_t nrows;    /* all that there is to merge */
    int64_t npairs;   /* the values of holistic aggregates, besides */
    int64_t nloose;   /* those of them that are rows as they are */
    size_t nnumbered; /* partials whose keys are numbers */
    size_t nsorted;   /* partials whose rows and groups are in order */
};

/* Finds them in `values`, or in item `in_list` of each of them unless that is negative. Borrows the
 * values. `like` is a state that they can be merged into. To be followed by partials_close(), also
 * on failure.   Errors: DK_ETYPE (they are something else). */
dk_status partials_open(struct memory *memory, const struct groups *like, const dk_value *values,
                        size_t nvalues, int64_t in_list, struct partials *out,
                        dk_error *err) DK_NODISCARD;
void partials_close(struct partials *partials);

/* Whether all have a key and are radix-partitioned, as hash_aggregate.h needs them. */
static inline bool partials_are_partitioned(const struct partials *partials,
                                            const struct sink *sink)
{
    return sink->key != NO_REGISTER && !partials->nsorted && !partials->nnumbered;
}

/* How many partials may have a typical key of one whose groups came in ascending order; 0: none
 * did. */
int64_t partials_count_overlapping(const struct partials *partials);
/* Gives numbers to those without rows as they are, which are few groups, where others have them:
 * then all do. `joined` is the step that makes their keys.   Errors: DK_ENOMEM, DK_EPARSE. */
dk_status partials_number(struct partials *partials, const struct program *program,
                          const struct step *joined, dk_error *err) DK_NODISCARD;
/* Adds the parts [from, to) of all of them to one table of groups; without a key there is only one
 * part. */
dk_status partials_merge(const struct partials *partials, const dk_task *task, int32_t from,
                         int32_t to, struct groups *groups, dk_error *err) DK_NODISCARD;

#endif
