#include "frame/write/inputs.h"

#include <stdlib.h>

#include "frame/ops/operator.h"
#include "frame/persisted.h"
#include "frame/write/origins.h"
#include "io/commit/unstaged.h"
#include "io/parquet.h"
#include "io/parquet/dataset.h"

struct search {
    const struct write_plan *plan;
    struct fs_path folder; /* without links */
    dk_names written;
    bool is_replaced; /* the files of the current source are like the written ones */
    struct arena arena;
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
        /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): strspn() stops at the end. */
        if (*a != *b || !*a)
            return *a == *b;
    }
}

/* A folder of ORC files is read as a whole, whatever they are called. */
static bool is_orc(const char *name)
{
    const char *ending = strrchr(name, '.');
    return ending && strcmp(ending, ".orc") == 0;
}

bool sorted_names_have(dk_names names, const char *name)
{
    return names.count && bsearch(&name, names.names, names.count, sizeof(name), compare_strings);
}

/* ---- finding ---- */

static dk_status add_file(void *self, const char *path)
{
    struct search *search = self;
    const char *name = fs_below(search->folder.text, path);
    const char *first = search->written.count ? search->written.names[0] : "";
    if (!name)
        return DK_OK;
    search->is_replaced |= sorted_names_have(search->written, name) || are_alike(first, name) ||
                           (is_orc(first) && is_orc(name));
    name = arena_strdup(&search->arena, name);
    return name ? vector_append(&search->inputs, &name, 1) : DK_ENOMEM;
}

static dk_status add_source(void *self, struct source *source)
{
    struct search *search = self;
    size_t before = search->inputs.count;
    bool is_dataset = search->plan->kind == WRITE_DATASET;
    if (is_dataset && source->type != &parquet_files)
        return origins_are_hidden(source)
                   ? vector_append(&search->inputs, &(const char *){INPUTS_UNKNOWN}, 1)
                   : DK_OK;
    search->is_replaced = is_dataset;
    DK_TRY(origins_visit_files(source, add_file, search));
    if (!search->is_replaced)
        search->inputs.count = before;
    return DK_OK;
}

dk_status inputs_find(dk_frame frame, const struct write_plan *plan, const char **names,
                      size_t count, dk_value *out, dk_error *err)
{
    struct memory *memory = frame.dk->memory;
    struct search search = {.plan = plan, .written = sorted(names, count)};
    enum fs_kind kind = FS_NONE;
    bool may_double = !plan->append && !plan->overwrite && plan->kind != WRITE_FILE &&
                      plan->file.check_inputs >= 0 &&
                      !(plan->file.mode && *plan->file.mode == 'a') &&
                      fs_resolve(plan->target, &search.folder, &kind) == 0 &&
                      (kind == FS_FOLDER || plan->storage);
    arena_init(&search.arena, memory);
    vector_init(&search.inputs, memory, sizeof(const char *));
    dk_status status = may_double ? origins_visit_sources(frame, add_source, &search) : DK_OK;
    if (status == DK_OK)
        status = strings_value(memory, sorted(search.inputs.data, search.inputs.count), out);
    vector_deinit(&search.inputs);
    arena_deinit(&search.arena);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- without staging ---- */

struct overlap {
    struct write_plan *plan;
    dk_names written;
    bool is_parquet; /* the current source */
    bool has_files;  /* the current source has named some */
    dk_error *err;
};

/* s3:// and s3a:// name the same objects. */
static const char *without_scheme(const char *path)
{
    return fs_is_url(path) ? strstr(path, "://") + 3 : path;
}

/* With partition_on the names are not known yet. A Parquet file that stays would double its rows.
 */
static bool is_replaced(const struct overlap *overlap, const char *path, bool may_be_parquet)
{
    const struct write_plan *plan = overlap->plan;
    const char *name = without_scheme(path);
    if (plan->kind == WRITE_DATASET && (name = fs_below(without_scheme(plan->target), name)))
        name = plan->keys.count ? fs_name(name) : name;
    return name &&
           (sorted_names_have(overlap->written, name) || (plan->keys.count && may_be_parquet));
}

/* Persisted rows live in memory only, so a failure would lose them with their files. */
static bool may_hide_replaced(const struct overlap *overlap, const struct source *source)
{
    const struct text *paths = persisted_files(source);
    if (!paths)
        return origins_are_hidden(source);
    for (size_t at = 0; at < paths->length; at += strlen(paths->data + at) + 1)
        if (is_replaced(overlap, paths->data + at, true))
            return true;
    return false;
}

static dk_status refuse_file(void *self, const char *path)
{
    struct overlap *overlap = self;
    overlap->has_files = true;
    if (!is_replaced(overlap, path, overlap->is_parquet))
        return DK_OK;
    return error_set(
        overlap->err, DK_EIO,
        "%s: Permission denied: without the rights to get and list objects, files are "
        "replaced one by one, and this one is an input of the write, so a failure would "
        "lose its rows. Nothing was changed: ask for those rights, or write to a new folder",
        path);
}

static dk_status refuse_source(void *self, struct source *source)
{
    struct overlap *overlap = self;
    overlap->is_parquet = source->type == &parquet_files;
    overlap->has_files = false;
    DK_TRY(origins_visit_files(source, refuse_file, overlap));
    /* Readers such as read_orc() are functions, too, but declare all that they read. */
    overlap->plan->has_hidden_inputs |= !overlap->has_files && may_hide_replaced(overlap, source);
    return DK_OK;
}

dk_status inputs_refuse_replaced(dk_frame frame, struct write_plan *plan, const char **names,
                                 size_t count, dk_error *err)
{
    const char **bare = memory_alloc(frame.dk->memory, (count + 1) * sizeof(*bare));
    if (!bare)
        return error_nomem(err);
    for (size_t i = 0; i < count; i++)
        bare[i] = without_scheme(names[i]);
    struct overlap overlap = {.plan = plan, .written = sorted(bare, count), .err = err};
    dk_status status = origins_visit_sources(frame, refuse_source, &overlap);
    memory_free(frame.dk->memory, bare, (count + 1) * sizeof(*bare));
    if (status == DK_OK && plan->has_hidden_inputs && !plan->keys.count)
        return unstaged_refuse_readable(plan->storage, plan->target, (dk_names){names, count}, err);
    return status == DK_ENOMEM ? error_nomem(err) : status;
}

/* ---- one by one ---- */

struct crossing {
    const char **by_partition;
    dk_names written; /* the same, sorted */
    size_t ninputs;
    bool has_written; /* an input is written, */
    bool has_moved;   /* and by a partition with another number */
};

static const char *real_name(const char *path, struct fs_path *room)
{
    enum fs_kind kind = FS_NONE;
    return without_scheme(fs_resolve(path, room, &kind) == 0 ? room->text : path);
}

static dk_status cross_file(void *self, const char *path)
{
    struct crossing *crossing = self;
    struct fs_path room;
    const char *name = real_name(path, &room);
    size_t at = crossing->ninputs++;
    if (sorted_names_have(crossing->written, name)) {
        crossing->has_written = true;
        crossing->has_moved |=
            at >= crossing->written.count || strcmp(crossing->by_partition[at], name) != 0;
    }
    return DK_OK;
}

static dk_status cross_source(void *self, struct source *source)
{
    return origins_visit_files(source, cross_file, self);
}

dk_status inputs_refuse_crossed(dk_frame frame, dk_names paths, struct arena *arena, dk_error *err)
{
    struct fs_path room;
    size_t count = paths.count;
    const char **names = arena_alloc(arena, 2 * count * sizeof(*names));
    if (!names)
        return error_nomem(err);
    for (size_t i = 0; i < count; i++)
        if (!(names[i] = names[count + i] = arena_strdup(arena, real_name(paths.names[i], &room))))
            return error_nomem(err);
    struct crossing crossing = {.by_partition = names, .written = sorted(names + count, count)};
    if (origins_visit_sources(frame, cross_source, &crossing) != DK_OK)
        return error_nomem(err);
    if (!crossing.has_written || (!crossing.has_moved && crossing.ninputs == count &&
                                  origins_are_apart(frame.expression, true)))
        return DK_OK;
    return error_set(err, DK_ENOTSUP,
                     "to_files: a file is an input of other partitions, so the files cannot be "
                     "written one by one: persist the rows first");
}

/* ---- checking ---- */

dk_status inputs_check(dk_value inputs, const struct write_plan *plan, const char **names,
                       size_t count, dk_error *err)
{
    dk_names written = sorted(names, count);
    const char *input = NULL;
    for (size_t i = 0; (input = string_at(inputs, i)); i++) {
        struct fs_path room;
        const char *first = plan->kind == WRITE_DATASET ? parquet_first_piece(&room, input) : NULL;
        if (strcmp(input, INPUTS_UNKNOWN) != 0 && !sorted_names_have(written, input) &&
            !(first && sorted_names_have(written, first)))
            return error_set(
                err, DK_EINVAL,
                "%s: the rows are read from this folder, and %s would stay beside the new files, "
                "which would duplicate its rows. Nothing was changed: %s",
                plan->target, input,
                plan->kind == WRITE_DATASET
                    ? "set overwrite to true to replace all that is in the folder, or set append "
                      "to true "
                      "to add to it, or write elsewhere"
                    : "write to another folder, or to the same files that are read");
    }
    return DK_OK;
}

static int compare_with_input(const void *name, const void *input)
{
    const dk_value *value = input;
    return strcmp(name, value->kind == DK_KIND_BYTES ? dk_value_data(*value, NULL) : "");
}

bool inputs_have(dk_value inputs, const char *name)
{
    size_t count = 0;
    const dk_value *items = dk_value_items(inputs, &count);
    return count && bsearch(name, items, count, sizeof(*items), compare_with_input);
}
