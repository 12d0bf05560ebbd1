/* The chunks ahead of a gzip decoder. In each round, threads inflate the next ones while the
 * decoder takes those of earlier rounds, so nothing needs a lock. */
#ifndef IO_CSV_GZIP_QUEUE_H
#define IO_CSV_GZIP_QUEUE_H

#include "io/csv/gzip_chunk.h"

/* The decompressed size that chunks are planned to have. */
#define GZIP_PLANNED_NBYTES ((size_t)1 << 20)

struct gzip_queue;

/* For rounds of `width` chunks. It borrows the file. NULL: out of memory. */
struct gzip_queue *gzip_queue_new(struct memory *memory, struct fs_input file, int64_t file_nbytes,
                                  size_t width) DK_NODISCARD;
/* NULL is ignored. */
void gzip_queue_free(struct gzip_queue *queue);
/* Inflates chunk `i` of this round.   Thread: any. */
void gzip_queue_inflate(struct gzip_queue *queue, size_t i);
/* Hands this round's chunks to the decoder, and plans the next ones.   Thread: alone. */
void gzip_queue_end_round(struct gzip_queue *queue);

/* ---- for the decoder ---- */

/* Reports its arrival at a block. Returns the chunk that begins there, which is valid until the
 * next call and fills a window at least; NULL: there is none. */
const struct gzip_chunk *gzip_queue_find(struct gzip_queue *queue, int64_t bit);
/* False: it would soon inflate the same blocks as this round does. */
bool gzip_queue_is_ahead(const struct gzip_queue *queue);

#endif
