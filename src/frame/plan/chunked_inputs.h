/* A stream through concat: the scans below it give their chunks straight to the last pass
 * (exec/pass_chunks.h), so that no task holds a whole partition. */
#ifndef FRAME_PLAN_CHUNKED_INPUTS_H
#define FRAME_PLAN_CHUNKED_INPUTS_H

#include "frame/plan/graph_cursor.h"

/* Edits the graph of a cursor that has not advanced, whose keys are the tasks of the last pass.
 * `*has_any` says whether a scan now gives chunks.   Errors: DK_ENOMEM. */
dk_status chunk_inputs(struct graph_cursor *cursor, bool *has_any) DK_NODISCARD;

#endif
