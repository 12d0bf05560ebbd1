/* The columns that a grouped sink hashes. */
#ifndef FRAME_EXEC_PROGRAM_KEYS_H
#define FRAME_EXEC_PROGRAM_KEYS_H

#include "column/kernels/sort/row_key.h"
#include "frame/exec/program.h"

/* A result that is sorted as a whole has one key, which is a row key if there are several columns.
 * Any other keeps its key columns apart. */
struct sink_keys {
    int32_t count; /* 0: a reduction */
    bool keeps_missing;
    int32_t registers[ROW_KEY_MAX];
    dk_type types[ROW_KEY_MAX]; /* in partials, where categories are strings */
};

struct sink_keys sink_keys_of(const struct program *program, const struct sink *sink);

/* The step that makes the row key of a sink; NULL: its key is no row key. */
const struct step *sink_row_key(const struct program *program, const struct sink *sink);

#endif
