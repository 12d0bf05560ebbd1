#include "frame/exec/origin.h"

#include <string.h>

#include "column/column.h"
#include "frame/exec/file.h"
#include "graph/graph.h"

/* The tasks that one needs, directly or not, until it is clear that they read several files. */
struct search {
    struct vector todo; /* of uint32_t */
    uint8_t *seen;      /* a bit a task */
    const char *path;   /* of the file; NULL: none so far */
    bool is_over;       /* there is another one, or no memory */
};

static uint32_t find_task(const dk_graph *graph, const char *key)
{
    char text[DK_ERROR_KEY_MAX];
    for (uint32_t id = 0; id < graph->tasks.count; id++) {
        dk_graph_key_text(graph, (dk_task_id){id}, text);
        if (strcmp(text, key) == 0)
            return id;
    }
    return TASK_NONE;
}

static void look_at(struct search *search, const dk_value *args, size_t nargs);

static void look_at_argument(struct search *search, dk_value arg)
{
    const struct source *source = file_of(arg);
    size_t nitems = 0;
    const dk_value *items = dk_value_items(arg, &nitems);
    if (source) {
        const char *path = source->type->path(source);
        search->is_over |= search->path && strcmp(path, search->path) != 0;
        search->path = path;
    } else if (arg.kind == DK_KIND_TASK && !bit_get(search->seen, arg.as.task)) {
        bit_set(search->seen, arg.as.task);
        search->is_over |= vector_append(&search->todo, &arg.as.task, 1) != DK_OK;
    }
    look_at(search, items, nitems);
}

static void look_at(struct search *search, const dk_value *args, size_t nargs)
{
    for (size_t i = 0; i < nargs && !search->is_over; i++)
        look_at_argument(search, args[i]);
}

/* The file that the task's rows are from; NULL: there are none, or several. */
static const char *find_path(const dk_graph *graph, uint32_t id)
{
    struct memory *memory = graph->context->memory;
    size_t nbytes = graph->tasks.count / 8 + 1;
    struct search search = {.seen = memory_calloc(memory, nbytes)};
    vector_init(&search.todo, memory, sizeof(uint32_t));
    search.is_over = !search.seen || vector_append(&search.todo, &id, 1) != DK_OK;
    while (search.todo.count && !search.is_over) {
        uint32_t next = ((const uint32_t *)search.todo.data)[--search.todo.count];
        const struct task *task = graph_task(graph, next);
        look_at(&search, graph_args(graph, task), task->nargs);
    }
    vector_deinit(&search.todo);
    memory_free(memory, search.seen, nbytes);
    return search.is_over ? NULL : search.path;
}

dk_status with_origin(const dk_graph *graph, dk_status status, dk_error *err)
{
    if (status == DK_OK || status == DK_ECANCELED || status == DK_ENOMEM || !err || !*err->key)
        return status;
    if (status == DK_EIO || status == DK_ENOFILE) /* these name their own file or folder */
        return status;
    uint32_t id = find_task(graph, err->key);
    const char *path = id == TASK_NONE ? NULL : find_path(graph, id);
    if (path && !strstr(err->message, path))
        error_prefix(err, "%s", path);
    return status;
}
