/* Byte ranges of remote files that have been fetched, or are on their way. Those that nobody uses
 * stay for a few seconds, within a budget: so one reader can fetch what the next will need.
 *
 * All functions need the lock of the transfers. */
#ifndef IO_REMOTE_FETCH_H
#define IO_REMOTE_FETCH_H

#include "io/remote/remote_file.h"
#include "io/remote/transfers.h"

struct fetch {
    struct job job;
    struct list in_bucket;
    struct list in_queue; /* of unused or abandoned ones */
    struct token file;
    struct byte_range range;
    struct data_file listed; /* its `remote` is the next, and its strings are its own */
    struct remote_object object;
    bool is_counted;
    char *bytes;
    int32_t nusers;
    size_t nbytes_self;
    char url[];
};

/* What the ranges of a file are known by. */
struct token fetch_key(const struct data_file *file);

/* One that has the byte at `offset`, and if `end` is greater all up to there. NULL: none has. */
struct fetch *fetch_find(struct transfers *transfers, struct token key, int64_t offset,
                         int64_t end);
/* Any of the file that has this URL in a listing. NULL: there is none. */
struct fetch *fetch_find_listed(struct transfers *transfers, const dk_storage *storage,
                                uint64_t listing, const char *url);
/* An idle one. NULL: out of memory. */
struct fetch *fetch_new(struct transfers *transfers, const struct data_file *file, struct token key,
                        struct byte_range range) DK_NODISCARD;
/* All of the above count a user, which this ends. Unless `keeps`, the last one drops the range. */
void fetch_release(struct transfers *transfers, struct fetch *fetch, bool keeps);
/* The first scope (may be NULL) that wants it for itself counts the request. */
void fetch_count(struct fetch *fetch, struct storage_scope *scope);
/* Nobody finds it any more, as it has failed. */
void fetch_hide(struct fetch *fetch);

/* How many bytes a reader may fetch ahead. The cache holds so many times that. */
#define FETCH_AHEADS_CACHED 4
int64_t fetch_ahead_nbytes(const struct memory *memory);

void fetch_cache_init(struct fetch_cache *cache);
/* Drops all that is unused. */
void fetch_cache_clear(struct transfers *transfers);
/* The same if nothing has been read for a while. False: the cache is empty. */
bool fetch_cache_expire(struct transfers *transfers);

#endif
