/* Writing into a folder that the same computation reads. Nothing is published before all is read,
 * so this works, with one exception: input files that the write does not replace would stay beside
 * it, and their rows would be in the folder twice. That is refused. So is replacing an
 * input without staging, which publishes each file at once. */
#ifndef FRAME_WRITE_INPUTS_H
#define FRAME_WRITE_INPUTS_H

#include "frame/write/plan.h"

/* Among the inputs of a dataset, it stands for rows that may have come from any file. */
#define INPUTS_UNKNOWN ""

/* Lists the input files of `frame` that the write has to replace, relative to the plan's folder: of
 * a dataset, the Parquet files in it; else those of each source that has a name like `names`.
 * `names` are relative, too, and get sorted.   Errors: DK_ENOMEM. */
dk_status inputs_find(dk_frame frame, const struct write_plan *plan, const char **names,
                      size_t count, dk_value *out, dk_error *err) DK_NODISCARD;
/* For a write without staging. `names` are relative to the folder of a dataset, and else absolute;
 * sets `has_hidden_inputs`.   Errors: DK_EIO (it may replace an input), those of storage_call(). */
dk_status inputs_refuse_replaced(dk_frame frame, struct write_plan *plan, const char **names,
                                 size_t count, dk_error *err) DK_NODISCARD;
/* For files that may be committed one by one, at the absolute `paths`.
 * Errors: DK_ENOTSUP (one may be an input of another's partition), DK_ENOMEM. */
dk_status inputs_refuse_crossed(dk_frame frame, dk_names paths, struct arena *arena,
                                dk_error *err) DK_NODISCARD;
/* Whether the files `names`, which get sorted, replace the inputs, perhaps as old_pieces.h says.
 * Errors: DK_EINVAL. */
dk_status inputs_check(dk_value inputs, const struct write_plan *plan, const char **names,
                       size_t count, dk_error *err) DK_NODISCARD;
bool inputs_have(dk_value inputs, const char *name);

bool sorted_names_have(dk_names names, const char *name);

#endif
