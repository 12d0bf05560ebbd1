/* Appending to a Parquet dataset: what can be checked and adapted before anything is computed. The
 * commit checks again, with the types, as the folder is then. */
#ifndef FRAME_WRITE_APPEND_H
#define FRAME_WRITE_APPEND_H

#include "frame/write/plan.h"
#include "io/parquet/dataset.h"

/* Whether the plan's keys are those of the Hive folders that `file` is in, with like types. Errors:
 * DK_EINVAL, DK_ENOMEM.
 */
dk_status append_check_keys(const struct dataset_file *file, const struct parquet_footer *footer,
                            const struct write_plan *plan, dk_error *err) DK_NODISCARD;

/* Checks the keys, the names of the columns and, if wanted, the divisions against the file `last`.
 * Then it makes the new files like that: `*frame` gets its order of columns, and the plan its kind
 * of index. The caller is building.   Errors: DK_EINVAL, DK_ENOMEM, those of reading the file. */
dk_status append_prepare(const struct dataset_file *last, bool checks_divisions, dk_frame *frame,
                         struct write_plan *plan, struct arena *arena, dk_error *err) DK_NODISCARD;

/* Marks, in `plan->nullables`, the levels that the `old` files (struct dataset_file) have encoded:
 * see io/parquet/encoded_levels.h.   Errors: DK_ENOMEM, those of reading a file. */
dk_status append_mark_encoded_levels(const struct vector *old, dk_frame frame,
                                     struct write_plan *plan, struct arena *arena,
                                     dk_error *err) DK_NODISCARD;

#endif
