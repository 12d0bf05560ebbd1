#include "node/client/describe_cluster.h"

#include <string.h>

#include "node/client/client.h"
#include "payload/task.h"

/* Without an answer the plan is made without one; sending it reports what is wrong. */
#define TIMEOUT_S 10

#define NTHREADS_MAX 4096
/* The memory limit of a worker that has not started yet. python/cdask/_on_dask/_to_dask.py has the
 * same. */
#define EXPECTED_NBYTES ((int64_t)2 << 30)

static void add_worker(struct cluster_shape *shape, const struct wire_value *worker)
{
    int64_t nthreads = 1, limit = 0;
    (void)wire_read_int(wire_find(worker, "nthreads"), &nthreads);
    (void)wire_read_int(wire_find(worker, "memory_limit"), &limit);
    if (nthreads < 1 || nthreads > NTHREADS_MAX)
        nthreads = 1;
    cluster_shape_add(shape, (int32_t)nthreads, limit);
    shape->serves_shards &= wire_find(wire_find(worker, "resources"), RESOURCE_NATIVE) != NULL;
    /* python/cdask/_on_dask/_scheduler_plugin.py marks the workers. */
    shape->stores_shards &= wire_find(worker, "cdask_stores_shards") != NULL;
}

static bool have_same_host(const struct wire_value *worker, const struct wire_value *other)
{
    struct wire_bytes a, b;
    return !wire_read_text(wire_find(worker, "host"), &a) ||
           !wire_read_text(wire_find(other, "host"), &b) ||
           (a.nbytes == b.nbytes && memcmp(a.data, b.data, a.nbytes) == 0);
}

/* An adaptive cluster starts its first worker only when it has tasks, so the plan cannot wait for
 * it; and the client's machine may be far larger. */
static void add_expected_worker(struct cluster_shape *shape, int64_t budget)
{
    bool is_less = budget > 0 && budget < EXPECTED_NBYTES;
    cluster_shape_add(shape, 1, is_less ? budget : EXPECTED_NBYTES);
}

void client_describe_cluster(dk_context *dk, const dk_get_options *options,
                             struct cluster_shape *out)
{
    dk_client *client = client_chosen(dk, options);
    struct wire_entry fields[] = {{wire_text("op"), wire_text("identity")},
                                  {wire_text("n_workers"), wire_int(-1)}};
    struct wire_value question = wire_map(fields, 2);
    const dk_wait_options wait = {
        .timeout_s = TIMEOUT_S, .has_timeout = true, .cancel = options ? options->cancel : NULL};
    struct wait_limit limit = limit_begin(&wait);
    struct message answer;
    if (!client || client_ask(client, &question, &limit, &answer, NULL) != DK_OK)
        return;
    const struct wire_value *workers = wire_find(&answer.root, "workers");
    bool is_native = client->scheduler.dialect == DIALECT_NATIVE;
    *out = (struct cluster_shape){.serves_shards = is_native, .stores_shards = !is_native};
    for (uint32_t i = 0; workers && workers->kind == WIRE_MAP && i < workers->count; i++) {
        add_worker(out, &workers->as.entries[i].value);
        out->spans_hosts |=
            !have_same_host(&workers->as.entries[0].value, &workers->as.entries[i].value);
    }
    out->stores_shards &= out->nworkers > 0;
    if (!out->nworkers)
        add_expected_worker(out, memory_use(dk->memory).budget);
    message_deinit(&answer);
}
