/* Group keys as integer codes, for optimize/encode_group_keys.c. The code of a key is the first row
 * that has it. */
#ifndef FRAME_OPS_ENCODED_KEYS_H
#define FRAME_OPS_ENCODED_KEYS_H

#include "frame/ops/operator.h"
#include "graph/task.h"

/* The rows of its input in one partition, with the code of each as the column that is NOT_OF_INPUT.
 * Its numbers are the columns of the key. The code is null where the rows belong to no group. */
extern const struct row_operator encode_keys_operator;
/* The groups of its first input, indexed and sorted by their keys. The first key of that input is
 * the code, and the keys of the second input are the key columns that were encoded. */
extern const struct row_operator decode_keys_operator;

/* frame.encode_keys(keeps_missing, at, key columns..., tables...) -> their rows, with the codes as
 * column `at` */
dk_status encode_group_keys(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err) DK_NODISCARD;
/* frame.decode_keys(keeps_missing, is_row_key, keys, groups) -> the columns of `groups` after as
 * many as `keys` has */
dk_status decode_group_keys(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err) DK_NODISCARD;

#endif
