#include "frame/write/inputs.h"

#include <stdlib.h>

#include "frame/ops/operator.h"
#include "io/parquet.h"

struct search {
    const struct write_plan *plan;
    struct fs_path folder; /* without links */
    dk_names written;
    struct arena arena;
    struct vector seen;   /* of const struct rowset * */
    struct vector inputs; /* of const char * */
};

static int compare_strings(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static dk_names sorted(const char **names, size_t count)
{
    if (count)
        qsort(names, count, sizeof(*names), compare_strings);
    return (dk_names){names, count};
}

/* Whether the names differ in their numbers at most, as those that one pattern makes and matches.
 */
static bool are_alike(const char *a, const char *b)
{
    for (;; a++, b++) {
        a += strspn(a, "0123456789");
        b += strspn(b, "0123456789");
        if (*a != *b || !*a)
            return *a == *b;
    }
}

static bool has_name(dk_names names, const char *name)
{
    return names.count && bsearch(&name, names.names, names.count, sizeof(name), compare_strings);
}

/* ---- finding ---- */

/* Files of one source mostly share their folder, which is resolved once. */
struct folders {
    struct fs_path named;
    struct fs_path resolved;
};

static const char *relative_name(const struct search *search, const char *path,
                                 struct folders *last, struct fs_path *room)
{
    enum fs_kind kind = FS_NONE;
    if (strcmp(fs_parent(room, path), last->named.text) != 0) {
        last->named = *room;
        if (fs_resolve(room->text, &last->resolved, &kind) != 0)
            last->resolved = *room;
    }
    return fs_below(search->folder.text, fs_join(room, last->resolved.text, fs_name(path)));
}

static dk_status add_source(struct search *search, struct source *source)
{
    struct folders last = {{""}, {""}};
    struct fs_path room;
    size_t before = search->inputs.count;
    bool is_dataset = search->plan->kind == WRITE_DATASET, is_replaced = false;
    int32_t nth = 0, npartitions = source->type->npartitions(source);
    if (!source_is_read(source) || !npartitions || (is_dataset && source->type != &parquet_files))
        return DK_OK;
    for (int32_t i = 0, end = source->type->file_of(source, npartitions - 1, &nth); i <= end; i++) {
        struct source *file = source->type->file(source, i);
        if (!file)
            return DK_ENOMEM;
        const char *name = relative_name(search, file->type->path(file), &last, &room);
        source_unref(file);
        if (!name)
            continue;
        is_replaced |= has_name(search->written, name) ||
                       (search->written.count && are_alike(search->written.names[0], name));
        if (!(name = arena_strdup(&search->arena, name)))
            return DK_ENOMEM;
        DK_TRY(vector_append(&search->inputs, &name, 1));
    }
    if (!is_dataset && !is_replaced)
        search->inputs.count = before;
    return DK_OK;
}

static dk_status reach(struct search *search, const struct rowset *rows)
{
    const struct rowset *const *seen = search->seen.data;
    for (size_t i = search->seen.count; rows && i-- > 0;) {
        if (seen[i] == rows)
            return DK_OK;
    }
    return rows ? vector_append(&search->seen, &rows, 1) : DK_OK;
}

static dk_status visit(struct search *search, const struct rowset *rows)
{
    DK_TRY(reach(search, rows->left));
    DK_TRY(reach(search, rows->right));
    for (size_t i = 0; rows->call && i < rows->call->nlazy; i++)
        DK_TRY(reach(search, rows->call->lazy[i]->rows));
    for (int32_t i = 0; rows->regroup && i < rows->regroup->ninputs; i++)
        DK_TRY(reach(search, rows->regroup->inputs[i]->rows));
    return rows->kind == ROWS_SOURCE ? add_source(search, rows->source) : DK_OK;
}

dk_status inputs_find(dk_frame frame, const struct write_plan *plan, const char **names,
                      size_t count, dk_value *out, dk_error *err)
{
    struct memory *memory = frame.dk->memory;
    struct search search = {.plan = plan, .written = sorted(names, count)};
    enum fs_kind kind = FS_NONE;
    bool may_double = !plan->append && !plan->overwrite && plan->kind != WRITE_FILE &&
                      !(plan->file.mode && *plan->file.mode == 'a') &&
                      fs_resolve(plan->target, &search.folder, &kind) == 0 && kind == FS_FOLDER;
    arena_init(&search.arena, memory);
    vector_init(&search.seen, memory, sizeof(const struct rowset *));
    vector_init(&search.inputs, memory, sizeof(const char *));
    dk_status status = may_double ? reach(&search, frame.expression->rows) : DK_OK;
    for (size_t i = 0; i < search.seen.count && status == DK_OK; i++)
        status = visit(&search, ((const struct rowset *const *)search.seen.data)[i]);
    if (status == DK_OK)
        status = strings_value(memory, (dk_names){search.inputs.data, search.inputs.count}, out);
    vector_deinit(&search.inputs);
    vector_deinit(&search.seen);
    arena_deinit(&search.arena);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- checking ---- */

dk_status inputs_check(dk_value inputs, const struct write_plan *plan, const char **names,
                       size_t count, dk_error *err)
{
    dk_names written = sorted(names, count);
    const char *input = NULL;
    for (size_t i = 0; (input = string_at(inputs, i)); i++) {
        if (!has_name(written, input))
            return error_set(
                err, DK_EINVAL,
                "%s: the rows are read from this folder, and %s would stay beside the "
                "new files, so that its rows were there twice. Nothing was changed: %s",
                plan->target, input,
                plan->kind == WRITE_DATASET
                    ? "set overwrite to true to replace all that is in the folder, or set append "
                      "to true "
                      "to add to it, or write elsewhere"
                    : "write to another folder, or to the same files that are read");
    }
    return DK_OK;
}
