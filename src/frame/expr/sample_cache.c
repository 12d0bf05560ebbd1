#include "frame/expr/sample_cache.h"

#include "frame/expr/expression.h"

/* A floor for small budgets, so that a query's samples are not drawn again and again. */
#define NBYTES_MIN (INT64_C(1) << 20)

struct column *sample_cache_get(struct expressions *expressions, struct token token)
{
    const struct sample_cache *cache = &expressions->samples;
    struct column *found = NULL;
    pthread_mutex_lock(&expressions->nodes.lock);
    for (int i = 0; i < SAMPLES_KEPT && !found; i++) {
        if (cache->columns[i] && token_equal(cache->tokens[i], token))
            found = column_ref(cache->columns[i]);
    }
    pthread_mutex_unlock(&expressions->nodes.lock);
    return found;
}

/* Takes samples out, oldest first, until the next place is free and `nbytes` or fewer are left.
 * Returns how many it has put into `evicted`. */
static size_t evict(struct sample_cache *cache, int64_t nbytes, struct column **evicted)
{
    size_t count = 0;
    for (size_t i = 0; i < SAMPLES_KEPT && (i == 0 || cache->nbytes > nbytes); i++) {
        struct column **place = &cache->columns[(cache->count + i) % SAMPLES_KEPT];
        if (!*place)
            continue;
        cache->nbytes -= view_nbytes(&(*place)->view);
        evicted[count++] = *place;
        *place = NULL;
    }
    return count;
}

void sample_cache_put(struct expressions *expressions, struct token token, struct column *column)
{
    struct sample_cache *cache = &expressions->samples;
    struct column *evicted[SAMPLES_KEPT];
    int64_t allowance = memory_cache_allowance(expressions->memory);
    int64_t most = allowance > NBYTES_MIN ? allowance : NBYTES_MIN;
    int64_t nbytes = view_nbytes(&column->view);
    pthread_mutex_lock(&expressions->nodes.lock);
    size_t nevicted = evict(cache, most - nbytes, evicted);
    size_t at = cache->count++ % SAMPLES_KEPT;
    cache->tokens[at] = token;
    cache->columns[at] = column_ref(column);
    cache->nbytes += nbytes;
    pthread_mutex_unlock(&expressions->nodes.lock);
    for (size_t i = 0; i < nevicted; i++)
        column_unref(evicted[i]);
}

void sample_cache_clear(struct expressions *expressions)
{
    pthread_mutex_lock(&expressions->nodes.lock);
    struct sample_cache cleared = expressions->samples;
    expressions->samples = (struct sample_cache){0};
    pthread_mutex_unlock(&expressions->nodes.lock);
    for (int i = 0; i < SAMPLES_KEPT; i++)
        column_unref(cleared.columns[i]);
}
