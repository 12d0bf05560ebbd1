/* Decompression beside parsing: one thread fills a ring buffer, from which the scan reads. A scan
 * that finds it empty decompresses for itself, so it never waits for work that nobody does. */
#ifndef IO_CSV_READ_AHEAD_H
#define IO_CSV_READ_AHEAD_H

#include "io/csv/input.h"

/* work_ahead() of io/source.h. Remote files are left out: their reads belong to a thread's scope.
 */
dk_status csv_ahead_open(struct csv_input *input, struct source_ahead **out) DK_NODISCARD;
/* NULL is ignored. */
void csv_ahead_free(struct csv_ahead *ahead);
/* In place of csv_decoder_read(). */
dk_status csv_ahead_read(struct csv_ahead *ahead, char *out, size_t nbytes, size_t *ngot,
                         dk_error *err) DK_NODISCARD;

#endif
