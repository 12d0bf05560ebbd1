/* What the builders of expressions share. */
#ifndef FRAME_EXPR_BUILD_H
#define FRAME_EXPR_BUILD_H

#include "frame/expr/expression.h"

/* What the public functions do, for those that need it on the way. */
dk_frame pick_column(dk_frame frame, const char *name);
dk_frame pick_columns(dk_frame frame, dk_names names);
/* All columns but those called `name`. */
dk_frame pick_other_columns(dk_frame frame, const char *name);
dk_frame float_literal(dk_context *dk, double value);
dk_frame text_literal(dk_context *dk, const char *value);
dk_frame int_literal(dk_context *dk, int64_t value);
/* Literals in one of as many rows, which only a function that takes a list may get. (build_list.c)
 * Errors (carried): DK_EINVAL (not all are literals), DK_ETYPE (they have no type in common). */
dk_frame list_literal(dk_context *dk, const dk_frame *values, size_t count);
/* `ninputs` is at least 1. */
dk_frame call_function(const char *name, const dk_frame *inputs, size_t ninputs);
/* What dk_astype() gives. (build_functions.c) */
dk_frame as_type(dk_frame x, dk_type type);
/* The series whose stored values `x` has. */
dk_frame stored_as(dk_frame x, dk_type type);

/* `groups`, the aggregates of the bins that have rows, with those that have none. `keys` are the
 * groups that all aggregates of the same bins share. (ops/window/bins.c) */
dk_frame complete_bins(dk_frame groups, const struct rowset *keys, struct bins bins, enum agg agg);
/* A groupby that resamples, of the same rows in the order of their times. (ops/window/resample.c)
 */
dk_frame groups_by_time(dk_frame groups);
/* The rows in the order of one of their columns, missing values last. (ops/sort/sort.c) */
dk_frame sort_by_column(dk_frame frame, const struct col *key);
/* The same, rows with equal keys in one partition. */
dk_frame sort_groups(dk_frame frame, const struct col *key);
/* Whether times among the labels are known that are no multiples of `unit_ns`. (divisions.c) */
bool has_finer_labels(dk_frame frame, const dk_table *divisions, int64_t unit_ns);

dk_frame group_rows_by(dk_frame frame, dk_frame key);
dk_frame group_by_keys(dk_frame frame, const dk_frame *keys, size_t nkeys, bool keep_missing);
/* The rowset with a row for each group; NULL: out of memory. */
const struct rowset *aggregated_rows(dk_frame x) DK_NODISCARD;
dk_frame index_series(dk_frame frame);
/* One level of the index as a series. (build_levels.c)   Errors (carried): DK_EINVAL. */
dk_frame index_level(dk_frame frame, int32_t i);
/* The rows with `labels`, a series of theirs, as their index; none is moved.
 * (ops/index/set_index.c) */
dk_frame relabel_rows(dk_frame frame, dk_frame labels);

/* Refuses NULL, such as an argument of main() that was not given: "`what` 2 of 3 is NULL".
 * Errors: DK_EINVAL. (build_source.c) */
dk_status check_texts(dk_names texts, const char *what, dk_error *err) DK_NODISCARD;

/* Position of column `name`, or -1. */
int32_t column_find(dk_frame frame, const char *name);
/* That of the column that somebody means who says `name`: the number 0 and the text "0" mean each
 * other where only one of them is. */
int32_t column_meant(dk_frame frame, const char *name);
/* A series, scalar or literal: one column expression. */
bool is_series(dk_frame frame);

/* What dk_lazy() was given; NULL: it did not make `value`. (delayed.c) */
const struct dk_expression *value_lazy(dk_value value);
/* Errors: why dk_lazy() could not make `value`; DK_OK of all else. (delayed.c) */
dk_status check_wrapped(dk_value value, dk_error *err) DK_NODISCARD;
/* The task, or what dk_lazy() made, that `value` is or has inside; NULL: none. (delayed.c) */
const dk_value *value_find_lazy(const dk_value *value);

/* The columns of a frame under construction. */
struct columns {
    struct memory *memory;
    size_t room;
    int32_t count;
    const char **names;
    const struct col **columns;
};

/* Room for so many, all NULL. To be followed by columns_deinit() also when it fails. */
dk_status columns_init(struct columns *columns, struct memory *memory, int32_t room) DK_NODISCARD;
void columns_deinit(struct columns *columns);

#endif
