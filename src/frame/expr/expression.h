/* What frames are made of. Two kinds of nodes, both interned, as frames are themselves: equal work
 * is one node, so common subexpressions need no search.
 *
 * A *rowset* is a set of rows: the rows of the files, those that pass a filter, one row a group,
 * the outer join of two. A *column expression* has a value in every row of one rowset. A frame is a
 * rowset and a list of named column expressions over it. Two consequences:
 *  - a reader parses only the columns that somebody's expression reaches (projection needs no pass
 * of its own);
 *  - all aggregates of the same rows by the same key are columns of one rowset, so `high - low` is
 * arithmetic inside it, and its siblings share one pass over the data.
 */
#ifndef FRAME_EXPR_EXPRESSION_H
#define FRAME_EXPR_EXPRESSION_H

#include <stdatomic.h>

#include <cdask/frame.h>

#include "base/arena.h"
#include "base/error.h"
#include "base/vector.h"
#include "column/functions/functions.h"
#include "column/kernels/temporal/bins.h"
#include "column/kernels/aggregate/groups.h"
#include "column/types/index_fields.h"
#include "frame/expr/nodes.h"
#include "frame/expr/sample_cache.h"
#include "frame/exec/shared.h"
#include "graph/context.h"
#include "io/source.h"

/* Nodes are walked recursively, so frames higher than that are refused. */
#define HEIGHT_MAX 2000

struct call;
struct regroup;

enum rowset_kind {
    ROWS_SOURCE, /* `source` */
    ROWS_FILTER, /* rows of `left` where `column` is true */
    ROWS_GROUP,  /* one row for each value of `column` in `left`; its index is the key */
    ROWS_REDUCE, /* one row for all rows of `left` */
    ROWS_ALIGN,  /* outer join of the labels of `left` and `right`, each as a whole */
    ROWS_MAP,    /* what `call` gives for each partition of its frame, over `left`; like `table` */
    ROWS_REGROUPED /* what the row operator of `regroup` makes of its inputs */
};

/* The form of the result of a ROWS_GROUP, which the optimizer chooses. All zero: one table that is
 * indexed and sorted by the key. */
struct aggregation {
    /* Several partitions in no order. Several keys are the first columns, and there is no index. */
    bool is_unordered;
    /* Groups may be left out unless they are among, or tie with, the first `limit` by their first
     * aggregate. */
    int64_t limit;
    bool descends;
    bool missing_first;
    bool keeps_first;     /* of the groups that tie, only those with the least keys are needed */
    bool uses_statistics; /* a reduction may take aggregates from the statistics of its scan */
};

static inline bool aggregation_sorts_all(const struct aggregation *aggregation)
{
    return !aggregation->is_unordered && !aggregation->limit;
}

/* dk_nulls, with DK_NULLS_UNKNOWN divided in three. A greater one outweighs a lesser one. */
enum nulls {
    NULLS_NONE = -1,
    NULLS_UNKNOWN,  /* if these are integers, pandas has integers too */
    NULLS_UNSEEN,   /* only computing shows them: beyond a sample, from a function or from // 0 */
    NULLS_POSSIBLE, /* times that may have a NaT, and their fields: floats in pandas if so */
    NULLS_LIKELY,
    NULLS_ALL
};

/* Whether a column has the values of a Hive key such as month=01 (integer_keys.h). */
enum integer_key {
    INTEGER_KEY_NONE,
    INTEGER_KEY_DERIVED, /* through a step that may have ordered the categories */
    INTEGER_KEY_AS_READ
};

/* What a column's inputs do not say of its values in pandas (lineage.h). Descriptions of persisted
 * rows store these numbers. */
enum lineage_mark {
    LINEAGE_UNMARKED,
    LINEAGE_NONE,          /* its missing strings are None */
    LINEAGE_CAST,          /* a user has cast it */
    LINEAGE_PASSED,        /* a task function has made it of its input at the same position */
    LINEAGE_EXPECTS_NULLS, /* integers to which a step may have added nulls */
    LINEAGE_REMOVED_NULLS  /* persisted ones, of which a later step may have removed them */
};

struct rowset {
    struct node node;
    enum rowset_kind kind;
    int32_t depth;  /* the rows can be walked after that many passes */
    int32_t height; /* nodes on the longest way down from here */
    int32_t npartitions;
    int32_t copy;  /* tells equal scans or groups apart, for the optimizer; else 0 */
    int64_t nrows; /* about how many there are, or more; 0: not known, or few */
    dk_type index_type;
    struct index_fields index_fields;
    bool numbered;     /* the index only counts the rows of each partition */
    bool is_reduced;   /* one row of all others: a ROWS_REDUCE, or what was kept of one */
    bool is_beside;    /* the rows are those of `left`, one by one, which others made */
    bool is_rewritten; /* by the optimizer, so that no builder must be given it for its own */
    const struct rowset *left;
    const struct rowset *right;
    const struct col *column;
    struct source *source;
    /* Of a ROWS_MAP its schema, of ROWS_REGROUPED its divisions, NULL: not known. */
    dk_table *table;
    const struct call *call;
    const struct regroup *regroup;
    struct aggregation aggregation;
    int32_t values_depth; /* unless it sorts all: that of the deepest value that is aggregated */
    const struct col *ranked; /* the aggregate of its limit, over the same groups without one */
    /* The column that was made the index. NULL: the rows are numbered, or have that of a source. */
    const struct col *index_origin;
    enum nulls argument_nulls[DK_TYPE_COUNT]; /* of the integers that `call` gets, by type */
};

enum col_kind {
    COL_SOURCE,    /* column `number` of the files or the table */
    COL_INDEX,     /* the labels */
    COL_LITERAL,   /* `literal`, the same in every row; of no rowset */
    COL_CALL,      /* `function` of `inputs` */
    COL_TAKE,      /* `a`, of the rows that the filter passes */
    COL_AGGREGATE, /* aggregate `number` of `a` in each group (size: `a` is NULL); of a quantile
                      `literal` says which, of a pair of columns inputs[0] is the other */
    COL_SCALAR,    /* `a`, of a ROWS_REDUCE, the same in every row here */
    COL_SPREAD,    /* `a`, a literal or COL_SCALAR, written into every row */
    COL_ALIGNED,   /* `a`, of the left or right side, at the joined labels */
    COL_CARRIED,   /* `a`, of rows that are beside these: of the same partitions, one by one */
    COL_PROBE      /* the id of the key `inputs` in the hash table `a`; only lowering makes it */
};

/* The `number` of a COL_CALL that fails if its integers overflow and turn out to have a null. */
#define CALL_IS_WATCHED 1

struct col {
    struct node node;
    enum col_kind kind;
    int32_t depth; /* the values can be computed after that many passes */
    int32_t height;
    dk_type type;
    const struct rowset *rows; /* NULL: a literal fits any */
    int32_t number;
    int32_t ninputs;
    const struct col *const *inputs;
    const struct column_function *function;
    const struct col *a;
    struct column *literal; /* of one row; a list has more */
    const char *text;       /* as the user wrote it: column name, frequency, literal */
    enum lineage_mark mark;
    bool has_none; /* by its mark, or by that of an input */
    /* col_intern() derives these from the inputs. The column of a ROWS_SOURCE brings its own. */
    enum nulls nulls;
    enum integer_key integer_key;
    double bound; /* of the absolute values of integers; infinite: not known */
    /* The column that has these values before filters, and before they became an index or one of
     * its levels. It may be this one. NULL: the index of a source. */
    const struct col *origin;
    /* The column that has this dictionary before the joins that pass it on. NULL: none does. */
    const struct col *category_source;
};

enum shape { SHAPE_FRAME, SHAPE_SERIES, SHAPE_SCALAR, SHAPE_GROUPBY, SHAPE_LITERAL, SHAPE_DELAYED };

/* A delayed call: `args` of kind DK_KIND_TASK number the entries of `lazy`. Or the call for every
 * partition of lazy[0], which comes before `args`. */
struct call {
    const struct function *function;
    const dk_value *args;
    size_t nargs;
    const struct dk_expression *const *lazy;
    size_t nlazy;
    uint64_t number;                   /* a call is newer than those it uses */
    bool tells_partition;              /* behind the partition comes its number */
    bool takes_pushdown;               /* args[0] is the string of dk_map_with_pushdown() */
    bool takes_batches;                /* the optimizer may give it other partitions */
    const dk_annotations *annotations; /* NULL: none */
};

/* Some names and columns of a frame. Frames that differ in few of many columns share the others, so
 * that adding one takes little more for the thousandth than for the first. (frame.c) */
struct fields {
    struct node node;
    int32_t count;
    int32_t height; /* of the highest column */
    const char *const *names;
    const struct col *const *columns;
};

#define NAXIS_PROPERTIES (DK_INDEX_FREQUENCY + 1)

/* What a dk_frame points to. A groupby has the rows it groups, the columns it can aggregate and a
 * key. */
struct dk_expression {
    struct node node;
    enum shape shape;
    const struct rowset *rows;
    int32_t ncolumns;
    const char *const *names; /* these two are what `fields` have, one after another */
    const struct col *const *columns;
    const struct fields *const *fields;
    const struct col *key;
    /* Of the index that a groupby's key gives. A series of row keys has their levels here. */
    struct index_fields key_fields;
    const char *axes[NAXIS_PROPERTIES]; /* each may be NULL (axes.c) */
    bool one_column;         /* a groupby of a series, or of which one column was picked */
    bool is_too_deep;        /* the cause of `error` */
    struct bins bins;        /* of a groupby that resamples: what its keys mean */
    const struct col *times; /* and the times that they were made of */
    const struct call *call;
    const dk_error *error; /* NULL: a good one */
};

/* What a computation has told of the partitions of a key. (ops/shuffle/facts.c) */
#define FACTS_KEPT 32
struct known_facts {
    struct token token;
    dk_value value; /* null: none */
};

/* The context's expressions. */
struct expressions {
    struct memory *memory;
    struct nodes nodes;         /* rowsets, column expressions, frames */
    struct shared_set programs; /* and files, of other processes; their lock is that of the nodes */
    struct shared_set files;
    atomic_ullong ncalls;
    atomic_ullong disabled_rules;         /* of the optimizer, one bit each */
    struct known_facts facts[FACTS_KEPT]; /* under the lock of the nodes, too */
    uint64_t nfacts;                      /* so far: the next one takes the oldest one's place */
    struct vector type_slots;             /* (types.c), under the lock of the nodes, */
    struct arena nested_arena;            /* and the trees of nested types */
    struct sample_cache samples;
    struct footer_cache *footers; /* of Parquet files, under the lock of the nodes */
    struct dk_expression nomem;   /* for when there is no memory to say so */
};

struct expressions *expressions_new(struct memory *memory) DK_NODISCARD;
void expressions_free(struct expressions *expressions);
/* Drops the cached samples and Parquet footers, which are read again when they are needed. */
void expressions_clear_caches(struct expressions *expressions);

/* Every public function that makes expressions is between building_begin() and either hand_out(),
 * with the frame that its caller gets and may forget, or building_end(). Nests. */
void building_begin(dk_context *dk);
void building_end(dk_context *dk);
dk_frame hand_out(dk_frame frame);
/* The same for a result that inherits the properties of its inputs' axes. */
dk_frame hand_out_from(const dk_frame *inputs, size_t ninputs, dk_frame result);
/* The same for a result that holds the rows and columns of `input`, and so has its axes. */
dk_frame hand_out_like(dk_frame input, dk_frame result);
/* Keeps the frame until dk_forget(). */
void frame_hold(dk_frame frame);

/* The node equal to `wanted`, made if need be; its token, depth and height are filled in. The
 * `source`, `table`, `literal` and arguments of a call are taken, also on failure. NULL: out of
 * memory. Names and texts are copied. */
const struct rowset *rowset_intern(struct expressions *expressions,
                                   const struct rowset *wanted) DK_NODISCARD;
const struct col *col_intern(struct expressions *expressions,
                             const struct col *wanted) DK_NODISCARD;
/* The frame equal to `wanted`, of which everything but the arguments of a call is copied: those are
 * taken when the frame is a good one. */
dk_frame frame_intern(dk_context *dk, const struct dk_expression *wanted);
/* The same, quickly, if most columns of `wanted` are where `like` has them, and are named by its
 * texts. */
dk_frame frame_intern_like(dk_context *dk, const struct dk_expression *wanted,
                           const struct dk_expression *like);

/* A copy of a frame that has rows, to be changed and interned. */
struct dk_expression frame_draft(const struct dk_expression *frame);

/* The number of a new call, or of persisted rows, from 1. */
static inline uint64_t next_call(struct expressions *expressions)
{
    return atomic_fetch_add(&expressions->ncalls, 1) + 1;
}

/* For nodes with a call, which may be NULL: its bytes behind the node, a copy of it there, and
 * letting go of its arguments. (frame.c) */
size_t call_nbytes(const struct call *call);
const struct call *call_put(char **at, const struct call *wanted);
void call_release(const struct call *call);

/* A frame, series or scalar of all columns of `rows`, with these names and types. */
dk_frame frame_of_schema(dk_context *dk, const struct rowset *rows, bool is_frame, int32_t ncolumns,
                         const char *const *names, const dk_type *types);
/* The same as those of `like`. If `rows` are a source, they are the persisted rows of `like`. */
dk_frame frame_of_results(dk_context *dk, const struct rowset *rows,
                          const struct dk_expression *like);
/* A frame or series of all columns of `rows`, named and typed as in `table`. */
dk_frame frame_of_table(dk_context *dk, const struct rowset *rows, const dk_table *table);
/* A frame on `columns` of `rows`; names and arrays are copied. */
dk_frame frame_new(dk_context *dk, enum shape shape, const struct rowset *rows, int32_t ncolumns,
                   const char *const *names, const struct col *const *columns);
dk_frame frame_series(dk_context *dk, const struct rowset *rows, const char *name,
                      const struct col *column);
/* The series of the values of an index, and the fields of the index that a series gives. */
dk_frame frame_of_key(dk_context *dk, const struct rowset *rows, struct index_fields fields,
                      const struct col *column);
struct index_fields index_fields_of_key(dk_frame series);
/* An expression that carries an error. */
dk_frame frame_error(dk_context *dk, const dk_error *err);
dk_frame frame_nomem(dk_context *dk);
dk_frame frame_fail(dk_context *dk, dk_status status, const char *format, ...) DK_PRINTF(3, 4);

/* Tables are not compared, but told apart. */
struct token table_token(const dk_table *table);
struct token index_fields_token(struct index_fields fields);

/* What a rowset's rows are read from: itself, or what lies under its filters and pipelined joins.
 */
const struct rowset *rowset_source(const struct rowset *rows);

/* The index of `rows` as a column; NULL: out of memory. */
const struct col *index_column(struct expressions *expressions,
                               const struct rowset *rows) DK_NODISCARD;
/* How many rows each group of `rows` has, as a column; NULL: out of memory. */
const struct col *size_column(struct expressions *expressions,
                              const struct rowset *rows) DK_NODISCARD;
/* `column`, of the left or right side of the joined `rows`, at their labels; NULL: out of memory.
 */
const struct col *aligned_column(struct expressions *expressions, const struct rowset *rows,
                                 const struct col *column, bool left) DK_NODISCARD;

#endif
