/* Row operators: they regroup the rows of frames. The partitions of what they give are tables that
 * tasks make of the partitions of their inputs.
 *
 * An operator is a file here: its `struct row_operator`, the public function that builds a frame
 * with it, and its task functions, which frame_register() knows.
 */
#ifndef FRAME_OPS_OPERATOR_H
#define FRAME_OPS_OPERATOR_H

#include "base/text.h"
#include "base/vector.h"
#include "frame/expr/expression.h"
#include "frame/ops/parameters.h"

struct regroup_job;
struct shuffle_graph;

/* What the optimizer may assume of an operator. */
enum operator_kind {
    OPERATOR_BARRIER, /* nothing: it may observe index, order and partitions of its inputs */
    OPERATOR_JOIN,    /* see join_of() */
    OPERATOR_SORT,
    OPERATOR_RESTORE_ORDER,
    OPERATOR_CONCAT,
    OPERATOR_RESET_INDEX,
    OPERATOR_LIMIT,
    OPERATOR_MATERIALIZE,
    OPERATOR_DECODE_KEYS,
    OPERATOR_KEY_FILTER, /* sees its keys as a set */
    OPERATOR_SELECT      /* picks rows by their keys and order, into one partition */
};

/* Whether the `numbers` of an operator end with the partitions of its input that it reads. */
enum partition_listing {
    LISTS_NONE,
    LISTS_EACH,  /* each gives a partition */
    LISTS_MERGED /* together they give one */
};

struct row_operator {
    const char *name;      /* "repartition": of its tasks' keys and for dk_explain() */
    const char *task_name; /* in place of that in keys; NULL: none */
    /* Adds the tasks for all partitions.   Errors: those of regroup_push() and regroup_add(). */
    dk_status (*emit)(struct regroup_job *job);
    /* What dk_explain() shows behind the name; NULL: nothing. */
    void (*explain)(const struct regroup *regroup, struct text *text);
    /* Each partition needs all of the inputs, so whoever looks at the first may look at all. */
    bool needs_all;
    /* Its tasks take the results of passes, by regroup_push_pass(), and save a task for each. */
    bool reads_passes;
    /* Though a barrier, it does nothing with a column but take some of its rows. */
    bool passes_columns;
    /* Its `numbers` end with one for each column of the result: the key that it is, or -1. */
    bool lists_output_keys;
    /* It has as many partitions as its last input, which the optimizer may cut at other rows. */
    bool follows_partitions;
    bool adds_nulls;         /* it makes cells for which no input has a row */
    bool is_left_join;       /* though a barrier: a row may have no match in the second input */
    bool sets_index;         /* to its first key, if it has one */
    bool repartitions;       /* it has the rows of its input, in other partitions */
    bool repeats_rows;       /* a row of its input may give several */
    bool stays_in_partition; /* partition i of the result has rows of partition i of its input */
    enum partition_listing listing;
    size_t nhead; /* how many numbers come before the listed partitions */
    enum operator_kind kind;
    /* Whether the index of the result counts its rows from 0.   NULL: it never does. */
    bool (*numbers_rows)(const struct regroup *regroup);
    /* Of its member of the union of parameters.   NULL: it has none. */
    struct token (*token)(const struct regroup *regroup);
};

/* Whether it does nothing with a column that is no key but take some of its rows. */
static inline bool operator_passes_columns(const struct row_operator *row_operator)
{
    return row_operator->kind != OPERATOR_BARRIER || row_operator->passes_columns;
}

static inline const char *operator_task_name(const struct row_operator *row_operator)
{
    return row_operator->task_name ? row_operator->task_name : row_operator->name;
}

/* A use of an operator, which is part of its rowset and of its token.
 *
 * Column i of the result is made of column nkeys + i of each input, unless `places` says otherwise.
 * Only the columns that somebody wants are computed, so the tables that tasks get have the keys,
 * then what the wanted columns are made of, and the index of the input. They give tables of the
 * wanted columns in the same order, with the new index. Names in these tables mean nothing. */
#define NOT_OF_INPUT (-1)
struct regroup {
    const struct row_operator *operator;
    const struct dk_expression *const *inputs; /* frames */
    int32_t ninputs;
    int32_t nkeys; /* the first columns of each input, which only the operator sees */
    /* places[i * ninputs + k] is the column of input k, counted behind its keys, that column i of
     * the result is made of; NOT_OF_INPUT: none. */
    const int32_t *places;
    int32_t nplaces;
    union {
        struct join_parameters join;
        struct sort_parameters sort;
        struct top_k_parameters top_k;
        struct limit_parameters limit;
        struct distinct_parameters distinct;
        struct quantile_parameters quantile;
        struct concat_parameters concat;
        struct group_key_parameters group_key;
    };
    /* Lists, such as the numbers of partitions, and the parameters of other operators. */
    const int64_t *numbers;
    size_t nnumbers;
    const char *text; /* NULL: none */
    dk_table *table;  /* NULL: none */
    bool drops_index; /* the tables of the inputs need none, as the optimizer has found */
};

/* The column of `input`, counted behind its keys, that `column` of the result is made of, or
 * NOT_OF_INPUT. */
int32_t regroup_place(const struct regroup *regroup, int32_t column, int32_t input);

/* The token of some integers. That of a whole structure would depend on its padding. */
#define TOKEN_OF_FIELDS(...)                                                                       \
    token_of((const int64_t[]){__VA_ARGS__}, sizeof((int64_t[]){__VA_ARGS__}))
struct token ordering_token(const struct ordering *ordering);

/* ---- building ---- */

/* `frame` with `nkeys` more columns in front, as the input of an operator. The keys are columns of
 * its rows. */
dk_frame regroup_input(dk_frame frame, const struct col *const *keys, int32_t nkeys);

/* The frame, series or scalar with the rows `wanted` and columns like those of `like`. The caller
 * fills in what is not the operator's alone: `regroup`, the number of partitions, the index,
 * `is_beside` and `left` where the rows are those of an input, and as `table` the divisions, if
 * they are known. The tables are taken, also on failure. */
dk_frame regroup_frame(dk_context *dk, const struct rowset *wanted,
                       const struct dk_expression *like);
/* The same of an operator that leaves `rows` as they are, with their partitions and index. */
dk_frame regroup_same_rows(dk_context *dk, const struct rowset *rows, const struct regroup *regroup,
                           const struct dk_expression *like);

/* The rows `rows` with the columns of `sides[of]`, which are like those of `like`. Both sides begin
 * with `nkeys` keys. `wanted` has the operator and its parameters. */
dk_frame regroup_beside(const struct rowset *rows, struct regroup wanted, const dk_frame sides[2],
                        int32_t nkeys, int of, const struct dk_expression *like);

/* Some of the divisions, `numbers[0 .. count)`, as those of the result; NULL stays NULL. */
dk_status divisions_pick(const dk_table *divisions, const int64_t *numbers, int64_t count,
                         dk_table **out) DK_NODISCARD;

/* The divisions are no part of a rowset's token. So an operator whose inputs do not determine them
 * takes this as its `text`. */
struct divisions_name {
    char text[2 * sizeof(struct token) + 1];
};
dk_status name_divisions(const dk_table *divisions, struct divisions_name *out) DK_NODISCARD;

/* ---- emitting ---- */

struct regroup_input {
    const dk_task_id *tasks; /* one a partition: its table */
    int32_t ntasks;
    int32_t sink; /* with `reads_passes`: the tasks give lists, and this item is the table */
    /* Only one task of a shuffle takes each table, so it may run the pass itself (reread.h). */
    bool is_read_once;
};

/* What an operator adds its tasks with. */
struct regroup_job {
    const struct rowset *rows;
    const struct regroup *regroup;
    const int32_t *columns; /* of the result: those that are wanted, in the order of the tables */
    int32_t ncolumns;
    const struct regroup_input *inputs;
    dk_task_id *out; /* to be filled: one a partition; may be a task of an input */
    struct emission *emission;
    const char *label; /* ends the keys of all its tasks */
    const char *part;  /* of the last key, and the name that was made of it */
    const char *name;
    struct vector args; /* dk_value */
};

/* Adds an argument for the next task.   Ownership: *takes* the value. */
dk_status regroup_push(struct regroup_job *job, dk_value value) DK_NODISCARD;
dk_status regroup_push_tasks(struct regroup_job *job, const dk_task_id *tasks,
                             int32_t count) DK_NODISCARD;
/* Adds a task that calls `function` with the arguments. `part` and `number` tell the operator's
 * tasks apart; `part` is a literal. */
dk_status regroup_add(struct regroup_job *job, const char *part, int64_t number,
                      const char *function, dk_task_id *out) DK_NODISCARD;

/* Adds a partition of an input as two arguments, of which item_of_pass() gives the table. */
dk_status regroup_push_pass(struct regroup_job *job, int32_t input, int32_t partition) DK_NODISCARD;
/* Begins one of the operator's shuffles, which `number` tells apart (plan/shuffle_graph.h). */
dk_status regroup_shuffle(struct regroup_job *job, int32_t number, const dk_task_id *maps,
                          int32_t nmaps, int32_t nbuckets, struct shuffle_graph *out) DK_NODISCARD;

/* ---- for the nodes of expressions ---- */

/* As call_nbytes(), call_put() and call_release(). */
size_t regroup_nbytes(const struct regroup *regroup);
const struct regroup *regroup_put(char **at, const struct regroup *wanted);
void regroup_release(const struct regroup *regroup);
struct token regroup_token(const struct regroup *regroup);

#endif
