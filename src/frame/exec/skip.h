/* Rows that a filter would drop, known before they are read. */
#ifndef FRAME_EXEC_SKIP_H
#define FRAME_EXEC_SKIP_H

#include "frame/exec/pass.h"

#define CONDITIONS_MAX 64

/* What has to hold in every row that the program needs of a source; returns how many conditions
 * there are. 0: nobody knows, or all rows are needed. Without the input's scalars, runtime filters
 * do not count. */
int32_t skip_conditions(const struct program *program, const struct pass_input *input,
                        struct source_condition *out);

/* Whether the program reads a categorical column of the source. */
bool skip_reads_categories(const struct program *program, const struct source *source);

#endif
