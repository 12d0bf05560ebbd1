/* A file for each partition. */
#include "frame/write/files.h"

#include "frame/expr/build.h"
#include "frame/expr/unset.h"
#include "frame/write/inputs.h"
#include "frame/write/rights.h"
#include "frame/write/tasks.h"
#include "frame/write/written.h"
#include "io/parquet/dataset.h"
#include "io/remote/storage.h"

/* The names of the files relative to the plan's folder; those elsewhere are left out. */
static const char **relative_names(const struct write_plan *plan, dk_names names,
                                   size_t npartitions, struct arena *arena, size_t *count)
{
    const char **relative = arena_alloc(arena, npartitions * sizeof(*relative));
    struct fs_path part;
    for (size_t i = 0; relative && i < npartitions; i++) {
        const char *name = NULL;
        if (plan->kind != WRITE_DATASET)
            name = fs_below(plan->target, names.names[i]);
        else if (names.count)
            name = names.names[i];
        else if (!(name = arena_strdup(
                       arena, parquet_part_name(&part, "", plan->first_number + (int64_t)i))))
            return NULL;
        if (name)
            relative[(*count)++] = name;
    }
    return relative;
}

/* With partition_on, only the commit knows which files there will be. */
static dk_status find_inputs(dk_frame frame, const struct write_plan *plan, dk_names names,
                             struct arena *arena, dk_value *out, dk_error *err)
{
    size_t count = 0, npartitions = (size_t)frame.expression->rows->npartitions;
    struct write_plan of_folder = *plan;
    struct fs_path folder;
    if (plan->kind == WRITE_FILE && plan->file.check_inputs > 0) {
        of_folder.kind = WRITE_FILES;
        of_folder.target = fs_parent(&folder, plan->target);
        plan = &of_folder;
    }
    const char **relative = relative_names(plan, names, npartitions, arena, &count);
    if (!relative)
        return error_nomem(err);
    DK_TRY(inputs_find(frame, plan, relative, count, out, err));
    return plan->keys.count ? DK_OK : inputs_check(*out, plan, relative, count, err);
}

/* A single file is replaced at once, when all its rows have been read. */
static dk_status check_unstaged(dk_frame frame, struct write_plan *plan, dk_names names,
                                struct arena *arena, dk_error *err)
{
    size_t count = 0, npartitions = (size_t)frame.expression->rows->npartitions;
    if (npartitions <= 1 && !plan->keys.count)
        return DK_OK;
    const char **written = relative_names(plan, names, npartitions, arena, &count);
    if (!written)
        return error_nomem(err);
    if (plan->kind != WRITE_DATASET) { /* whose files may be in several folders */
        count = names.count;
        memcpy(written, names.names, count * sizeof(*written));
    }
    return inputs_refuse_replaced(frame, plan, written, count, err);
}

/* `shared` are the commit's arguments. */
static dk_frame build_graph(dk_frame frame, const char *encoder, const dk_value *shared,
                            dk_table *staged_meta, dk_table *meta)
{
    dk_context *dk = frame.dk;
    const dk_value for_stage[] = {dk_value_ref(shared[COMMIT_PLAN]),
                                  dk_value_ref(shared[COMMIT_NAMES]),
                                  dk_value_ref(shared[COMMIT_ARGUMENT]), dk_value_null()};
    dk_frame staged = dk_map_numbered_partitions(frame, write_task_name(dk, TASK_STAGE, encoder),
                                                 for_stage, STAGE_NARGS - STAGE_PLAN, staged_meta);
    dk_frame all = dk_repartition(staged, 1);
    for (int i = COMMIT_PLAN; i < COMMIT_NARGS; i++)
        dk_value_ref(shared[i]);
    dk_frame written = dk_map_partitions(all, write_task_name(dk, TASK_COMMIT, encoder),
                                         shared + COMMIT_PLAN, COMMIT_NARGS - COMMIT_PLAN, meta);
    dk_forget(all);
    dk_forget(staged);
    dk_forget(written); /* which stays as long as the caller is building */
    return written;
}

dk_frame write_files(dk_frame frame, struct write_plan *plan, dk_names names,
                     dk_value encoder_argument, struct arena *arena)
{
    struct memory *memory = frame.dk->memory;
    dk_value shared[COMMIT_NARGS] = {[COMMIT_ARGUMENT] = dk_value_ref(encoder_argument)};
    dk_table *staged_meta = NULL, *meta = NULL;
    dk_error err = {0};
    dk_status status = find_inputs(frame, plan, names, arena, &shared[COMMIT_INPUTS], &err);
    if (status == DK_OK)
        status = rights_plan(plan, arena, &err);
    if (status == DK_OK && plan->is_unstaged)
        status = check_unstaged(frame, plan, names, arena, &err);
    if (status == DK_OK && (write_plan_put(plan, memory, &shared[COMMIT_PLAN]) != DK_OK ||
                            strings_value(memory, names, &shared[COMMIT_NAMES]) != DK_OK ||
                            written_table(memory, NULL, 0, true, &staged_meta) != DK_OK ||
                            written_table(memory, NULL, 0, false, &meta) != DK_OK))
        status = error_nomem(&err);
    dk_frame written =
        status == DK_OK ? build_graph(frame, write_plan_function(plan), shared, staged_meta, meta)
                        : frame_error(frame.dk, &err);
    for (int i = 0; i < COMMIT_NARGS; i++)
        dk_value_unref(shared[i]);
    dk_table_unref(staged_meta);
    dk_table_unref(meta);
    return written;
}

/* ---- dk_to_files ---- */

static dk_status check_files(dk_frame frame, dk_names paths, const dk_file_options *options,
                             dk_error *err)
{
    const struct target_type *type = NULL;
    DK_TRY(write_check_frame(frame, options->encoder, 0, err));
    DK_TRY(check_texts(paths, "to_files: path", err));
    DK_TRY(check_texts(options->metadata, "to_files: metadata", err));
    if (paths.count != (size_t)frame.expression->rows->npartitions)
        return error_set(err, DK_EINVAL, "to_files: there are %zu paths for %d partitions",
                         paths.count, (int)frame.expression->rows->npartitions);
    for (size_t i = 0; i < paths.count; i++) {
        DK_TRY(target_find(paths.names[i], options, &type, err));
        if (fs_is_url(paths.names[i]) != fs_is_url(paths.names[0]))
            return error_set(err, DK_EINVAL,
                             "to_files: %s and %s are on different file systems: write them "
                             "separately",
                             paths.names[0], paths.names[i]);
    }
    return DK_OK;
}

static bool is_stream(const char *path)
{
    struct fs_path resolved;
    enum fs_kind kind = FS_NONE;
    return fs_resolve(path, &resolved, &kind) == 0 && kind == FS_STREAM;
}

/* Makes the paths absolute, and finds the target: the folder of the first that is no stream. */
static dk_status place_files(dk_names *paths, struct write_plan *plan, struct arena *arena)
{
    struct fs_path path;
    size_t first = 0;
    const char **absolute = arena_alloc(arena, paths->count * sizeof(*absolute));
    if (!absolute)
        return DK_ENOMEM;
    for (size_t i = 0; i < paths->count; i++) {
        if (!(absolute[i] = arena_strdup(arena, fs_absolute(&path, paths->names[i]))))
            return DK_ENOMEM;
    }
    paths->names = absolute;
    while (first + 1 < paths->count && is_stream(absolute[first]))
        first++;
    bool is_one = first + 1 == paths->count;
    plan->kind = is_one ? WRITE_FILE : WRITE_FILES;
    plan->target =
        is_one ? absolute[first] : arena_strdup(arena, fs_parent(&path, absolute[first]));
    return plan->target ? DK_OK : DK_ENOMEM;
}

dk_frame dk_to_files(dk_frame frame, dk_names paths, const dk_file_options *options)
{
    static const dk_file_options defaults;
    NEED_FRAMES(frame);
    struct write_plan plan = {.file = options ? *options : defaults};
    struct arena arena;
    dk_error err = {0};
    arena_init(&arena, frame.dk->memory);
    building_begin(frame.dk);
    dk_status status = check_files(frame, paths, &plan.file, &err);
    if (status == DK_OK) {
        plan.target = paths.count ? paths.names[0] : "";
        status = write_plan_describe(&plan, frame, &arena, &err);
    }
    if (status == DK_OK && place_files(&paths, &plan, &arena) != DK_OK)
        status = error_nomem(&err);
    if (status == DK_OK && plan.file.check_inputs == INT64_MIN && paths.count > 1)
        status = inputs_refuse_crossed(frame, paths, &arena, &err);
    if (status == DK_OK && fs_is_url(plan.target))
        status = storage_find(arena.memory, &plan.storage, &err);
    dk_frame written = status == DK_OK
                           ? write_files(frame, &plan, paths, plan.file.encoder_argument, &arena)
                           : frame_error(frame.dk, &err);
    arena_deinit(&arena);
    return hand_out(written);
}
