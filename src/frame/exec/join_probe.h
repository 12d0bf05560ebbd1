/* The probe of a hash join as steps of a pass.
 *
 * STEP_PROBE looks the keys of a morsel up, and an ordinary filter drops the rows without a match.
 * STEP_EXPAND pairs the rest with their build rows. These can be more than a morsel holds, so a
 * cursor gives them batch by batch, and everything downstream runs once for each batch.
 * STEP_GATHER fetches a column of the build side where it is used. */
#ifndef FRAME_EXEC_JOIN_PROBE_H
#define FRAME_EXEC_JOIN_PROBE_H

#include "frame/exec/steps.h"

/* Reads the build sides of the pass into `morsel->joins`, and checks that its steps fit them.
 * Errors: DK_ENOMEM, DK_ETYPE. */
dk_status join_probe_open(struct morsel *morsel, dk_error *err) DK_NODISCARD;
void join_probe_close(struct morsel *morsel);

/* Errors: DK_ENOMEM. */
dk_status join_probe_keys(const struct morsel *morsel, const struct step *step,
                          struct vec *out) DK_NODISCARD;
dk_status join_probe_gather(const struct morsel *morsel, const struct step *step,
                            struct vec *out) DK_NODISCARD;

/* Of a STEP_EXPAND: a cursor at the first of the current rows, and how many pairs it will give. */
struct join_cursor join_probe_cursor(const struct morsel *morsel, const struct step *step);
int64_t join_probe_count(const struct morsel *morsel, const struct step *step);
/* Makes the next batch of pairs the rows of the step's domain.   Errors: DK_ENOMEM. */
dk_status join_probe_expand(struct morsel *morsel, const struct step *step,
                            struct join_cursor *cursor) DK_NODISCARD;
/* The column of a STEP_GATHER, if the rows at hand can serve as codes of it: it is small, and each
 * row has a match. Else NULL. */
struct column *join_probe_dictionary(const struct morsel *morsel, const struct step *step);

#endif
