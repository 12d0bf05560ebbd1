/* What the operations of this folder share. They are composed of other expressions, between
 * building_begin() and hand_out(). */
#ifndef FRAME_OPS_TABLES_BY_COLUMN_H
#define FRAME_OPS_TABLES_BY_COLUMN_H

#include "frame/expr/build.h"
#include "frame/expr/unheld.h"

/* `x` if it is a frame or a series, or has an error; else the error of the function `what`. */
dk_frame check_has_rows(dk_frame x, const char *what);

/* Column `i` of a frame, series or groupby, as a series. */
dk_frame series_at(dk_frame x, int32_t i);

/* Makes column `i` of a result. */
typedef dk_frame series_maker(dk_frame x, int32_t i, const void *self);
/* A series for each column of `x`, side by side and with its names. A series, or a groupby of one,
 * gives a series. */
dk_frame map_columns(dk_frame x, series_maker *make, const void *self);

/* Makes part `i` of a result. */
typedef dk_frame part_maker(size_t i, const void *self);
/* `count` frames, at least one, under one another and numbered from 0. */
dk_frame stack_parts(dk_context *dk, size_t count, part_maker *make, const void *self);

static inline dk_frame call_binary(const char *function, dk_frame a, dk_frame b)
{
    return call_function(function, (const dk_frame[]){a, b}, 2);
}

#endif
