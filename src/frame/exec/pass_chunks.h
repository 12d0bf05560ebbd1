/* The last pass of a stream gives its rows in chunks. Its task returns the first chunk and the
 * paused pass, which a later task of this process resumes. */
#ifndef FRAME_EXEC_PASS_CHUNKS_H
#define FRAME_EXEC_PASS_CHUNKS_H

#include "frame/exec/pass.h"

#define RESUME_PASS "frame.resume_pass"
/* Of frame.pass: the file, or the first table. */
#define PASS_INPUT_ARGUMENT 2

/* Whether the last pass gives the same rows if it runs on each chunk of its input. That argument
 * may then be the result of pass_first_chunk(). */
bool pass_takes_chunks(const struct program *program);

/* `args` are those of frame.pass, whose program has `batch_nbytes`. Gives a list of a table and, if
 * more rows may follow, the paused pass. That holds the program and the input. */
dk_status pass_first_chunk(const dk_task *task, const dk_value *args,
                           const struct pass_input *input, dk_value *out,
                           dk_error *err) DK_NODISCARD;

/* frame.resume_pass(paused pass, number of such tasks) -> the same for the next chunk */
dk_status pass_next_chunk(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err) DK_NODISCARD;

#endif
