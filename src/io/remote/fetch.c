#include "io/remote/fetch.h"

#include "base/time.h"

#define AHEAD_NBYTES_MAX ((int64_t)32 << 20)
#define EXPIRY_NS        ((int64_t)5000000000)

int64_t fetch_ahead_nbytes(const struct memory *memory)
{
    int64_t room = atomic_load_explicit(&memory->budget, memory_order_relaxed);
    room = (memory->limit && memory->limit < room ? memory->limit : room) / 32;
    return room < AHEAD_NBYTES_MAX ? room : AHEAD_NBYTES_MAX;
}

static struct token name_of(const char *url, uint64_t listing)
{
    return token_mix(token_of_text(url), (struct token){listing, 0});
}

/* Its low half, which chooses the bucket, is known without the size and the version. */
struct token fetch_key(const struct data_file *file)
{
    struct token name = name_of(file->path, file->remote->listing);
    struct token all = token_mix(token_mix(name, token_of(&file->nbytes, sizeof(file->nbytes))),
                                 remote_object_token(file->remote));
    return (struct token){.lo = name.lo, .hi = all.hi};
}

void fetch_cache_init(struct fetch_cache *cache)
{
    for (size_t i = 0; i < FETCH_BUCKETS; i++)
        list_init(&cache->buckets[i]);
    list_init(&cache->unused);
    list_init(&cache->abandoned);
}

/* ---- dropping ---- */

static int64_t cost_of(const struct fetch *fetch)
{
    return fetch->range.nbytes + (int64_t)fetch->nbytes_self;
}

void fetch_hide(struct fetch *fetch)
{
    list_remove(&fetch->in_bucket);
}

static void drop(struct transfers *transfers, struct fetch *fetch)
{
    fetch_hide(fetch);
    list_remove(&fetch->in_queue);
    if (!job_abandon(transfers, &fetch->job)) {
        list_append(&transfers->cache.abandoned, &fetch->in_queue);
        return;
    }
    memory_free(transfers->memory, fetch->bytes, (size_t)fetch->range.nbytes);
    memory_free(transfers->memory, fetch, fetch->nbytes_self);
}

static void free_abandoned(struct transfers *transfers)
{
    struct list *head = &transfers->cache.abandoned;
    for (struct list *at = head->next, *next; at != head; at = next) {
        struct fetch *fetch = LIST_ENTRY(at, struct fetch, in_queue);
        next = at->next;
        if (fetch->job.state == JOB_DONE)
            drop(transfers, fetch);
    }
}

/* `spared` stays however large it is: it may be a whole file that the server cannot divide. */
static void shrink_cache(struct transfers *transfers, int64_t nbytes, const struct fetch *spared)
{
    struct fetch_cache *cache = &transfers->cache;
    for (struct list *at = cache->unused.next, *next; at != &cache->unused; at = next) {
        struct fetch *fetch = LIST_ENTRY(at, struct fetch, in_queue);
        next = at->next;
        if (cache->nbytes_unused <= nbytes || fetch == spared)
            break;
        cache->nbytes_unused -= cost_of(fetch);
        drop(transfers, fetch);
    }
    free_abandoned(transfers);
}

void fetch_cache_clear(struct transfers *transfers)
{
    shrink_cache(transfers, 0, NULL);
}

bool fetch_cache_expire(struct transfers *transfers)
{
    struct fetch_cache *cache = &transfers->cache;
    shrink_cache(transfers, time_now_ns() - cache->used_ns > EXPIRY_NS ? 0 : INT64_MAX, NULL);
    return !list_is_empty(&cache->unused) || !list_is_empty(&cache->abandoned);
}

void fetch_release(struct transfers *transfers, struct fetch *fetch, bool keeps)
{
    struct fetch_cache *cache = &transfers->cache;
    if (--fetch->nusers)
        return;
    if (!keeps || list_is_empty(&fetch->in_bucket)) {
        drop(transfers, fetch);
        return;
    }
    if (list_is_empty(&cache->unused))
        transfers_wake(transfers);
    list_append(&cache->unused, &fetch->in_queue);
    cache->nbytes_unused += cost_of(fetch);
    shrink_cache(transfers, FETCH_AHEADS_CACHED * fetch_ahead_nbytes(transfers->memory), fetch);
}

/* ---- finding ---- */

static bool has_failed(const struct fetch *fetch)
{
    return fetch->job.state == JOB_DONE && fetch->job.status != DK_OK;
}

static struct fetch *add_user(struct fetch_cache *cache, struct fetch *fetch)
{
    if (!fetch->nusers++) {
        list_remove(&fetch->in_queue);
        cache->nbytes_unused -= cost_of(fetch);
    }
    return fetch;
}

struct fetch *fetch_find_listed(struct transfers *transfers, const dk_storage *storage,
                                uint64_t listing, const char *url)
{
    LIST_EACH (at, &transfers->cache.buckets[name_of(url, listing).lo % FETCH_BUCKETS]) {
        struct fetch *fetch = LIST_ENTRY(at, struct fetch, in_bucket);
        if (fetch->object.storage == storage && fetch->object.listing == listing &&
            strcmp(fetch->url, url) == 0 && !has_failed(fetch))
            return add_user(&transfers->cache, fetch);
    }
    return NULL;
}

struct fetch *fetch_find(struct transfers *transfers, struct token key, int64_t offset, int64_t end)
{
    struct fetch_cache *cache = &transfers->cache;
    cache->used_ns = time_now_ns();
    LIST_EACH (at, &cache->buckets[key.lo % FETCH_BUCKETS]) {
        struct fetch *fetch = LIST_ENTRY(at, struct fetch, in_bucket);
        int64_t own_end = fetch->range.begin + fetch->range.nbytes;
        if (!token_equal(fetch->file, key) || offset < fetch->range.begin || offset >= own_end ||
            end > own_end)
            continue;
        if (!fetch->nusers && has_failed(fetch)) /* for another computation, perhaps */
            continue;
        return add_user(cache, fetch);
    }
    return NULL;
}

static dk_status run_fetch(struct job *job, dk_error *err)
{
    struct fetch *fetch = (struct fetch *)job;
    fetch->bytes = memory_alloc_bulk(job->storage->arena.memory, (size_t)fetch->range.nbytes);
    if (!fetch->bytes)
        return error_nomem(err);
    const dk_storage_request request = {.operation = DK_STORAGE_READ,
                                        .url = fetch->url,
                                        .argument = fetch->object.version,
                                        .offset = fetch->range.begin,
                                        .nbytes = fetch->range.nbytes,
                                        .bytes = fetch->bytes};
    return storage_call(job->storage, &request, err);
}

struct fetch *fetch_new(struct transfers *transfers, const struct data_file *file, struct token key,
                        struct byte_range range)
{
    const char *version = file->remote->version;
    size_t nurl = strlen(file->path) + 1, nversion = version ? strlen(version) + 1 : 0;
    size_t nbytes = sizeof(struct fetch) + nurl + nversion;
    struct fetch *fetch = memory_calloc(transfers->memory, nbytes);
    if (!fetch)
        return NULL;
    fetch->job.storage = file->remote->storage;
    fetch->job.run = run_fetch;
    fetch->file = key;
    fetch->range = range;
    fetch->nusers = 1;
    fetch->nbytes_self = nbytes;
    memcpy(fetch->url, file->path, nurl);
    fetch->listed =
        (struct data_file){fetch->url, fetch->url, file->nbytes, file->mtime_ns, &fetch->object, 0};
    fetch->object = *file->remote;
    fetch->object.version = version ? memcpy(fetch->url + nurl, version, nversion) : NULL;
    list_init(&fetch->in_queue);
    list_prepend(&transfers->cache.buckets[key.lo % FETCH_BUCKETS], &fetch->in_bucket);
    return fetch;
}

void fetch_count(struct fetch *fetch, struct storage_scope *scope)
{
    if (fetch->is_counted || (scope && scope->is_planning))
        return;
    fetch->is_counted = true;
    if (scope) {
        atomic_fetch_add(&scope->nrequests, 1);
        atomic_fetch_add(&scope->nbytes, fetch->range.nbytes);
    }
}
