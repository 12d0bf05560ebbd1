/* The operators of row ids (expr/row_ids.h). An id has the row number in its low 32 bits, and above
 * them the number of the partition or the position of the row. Ids are far below 0, so that an
 * index value which is no row number can stand for itself. */
#ifndef FRAME_OPS_INDEX_ROW_IDS_H
#define FRAME_OPS_INDEX_ROW_IDS_H

#include "frame/expr/numbering.h"
#include "frame/ops/operator.h"
#include "graph/task.h"

/* The series of the ids, beside `rows`. */
dk_frame identify_rows(dk_context *dk, const struct rowset *rows, bool by_position);
/* `frame`, whose index has ids of this numbering, with their row numbers in place of them. */
dk_frame show_row_numbers(dk_frame frame, struct index_fields fields, struct numbering numbering);
/* Whether show_row_numbers() has made `rows`, and the numbering of such rows. */
bool shows_row_numbers(const struct rowset *rows);
struct numbering shown_numbering(const struct rowset *rows);
/* The columns of `frame` beside `rows`, which have as many rows in each partition. */
dk_frame zip_with_rows(const struct rowset *rows, dk_frame frame);

/* frame.row_ids(first, step, rows) -> one column: row i gets `first + i * step` above its number */
dk_status make_row_ids(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err) DK_NODISCARD;
/* frame.row_numbers(rows) -> the rows, with the row numbers of the ids in their index */
dk_status decode_row_ids(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                         dk_error *err) DK_NODISCARD;
/* frame.zip(rows, columns) -> `columns` with the index of `rows` */
dk_status zip_tables(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err) DK_NODISCARD;

#endif
