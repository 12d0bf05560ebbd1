/* Parsed footers by a hash of their bytes, so that an unchanged file's is parsed once. Sizes and
 * times cannot tell that a file is unchanged: programs set them, and clocks are coarse. Reading the
 * bytes again costs little more than opening the file.   Thread: any. */
#ifndef IO_PARQUET_FOOTER_CACHE_H
#define IO_PARQUET_FOOTER_CACHE_H

#include <pthread.h>

#include "io/parquet/footer.h"

/* It borrows `lock`. NULL: out of memory. */
struct footer_cache *footer_cache_new(struct memory *memory, pthread_mutex_t *lock) DK_NODISCARD;
/* NULL is ignored. */
void footer_cache_free(struct footer_cache *cache);

/* A new reference; NULL: it is not there. */
struct parquet_footer *footer_cache_get(struct footer_cache *cache, struct token token);
/* Takes a reference of its own. The footer must not change any more. */
void footer_cache_put(struct footer_cache *cache, struct parquet_footer *footer);
void footer_cache_clear(struct footer_cache *cache);

#endif
