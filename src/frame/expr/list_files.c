/* What the readers know of their files, for callers that read some columns themselves. */
#include "frame/expr/build.h"
#include "frame/expr/build_source.h"
#include "frame/expr/unset.h"
#include "io/files.h"
#include "io/parquet.h"

dk_status dk_list_files(dk_context *dk, dk_names paths, dk_names extensions,
                        void (*found)(void *self, const char *path), void *self, dk_error *err)
{
    struct arena arena;
    struct vector files;
    if (!dk || !found)
        return error_set(err, DK_EINVAL, "list_files: the context or the callback is NULL");
    DK_TRY(check_texts(paths, "list_files: path", err));
    DK_TRY(check_texts(extensions, "list_files: extension", err));
    arena_init(&arena, dk->memory);
    vector_init(&files, dk->memory, sizeof(struct data_file));
    dk_status status = data_files_find(&arena, paths.names, paths.count, extensions, &files, err);
    for (size_t i = 0; i < files.count && status == DK_OK; i++)
        found(self, ((const struct data_file *)files.data)[i].path);
    vector_deinit(&files);
    arena_deinit(&arena);
    return status;
}

dk_status dk_parquet_keys(dk_context *dk, dk_names paths, const dk_parquet_options *options,
                          dk_table **out, dk_type *types, dk_error *err)
{
    if (!dk || !out || !types)
        return error_set(err, DK_EINVAL, "parquet_keys: the context, `out` or `types` is NULL");
    DK_TRY(check_parquet_arguments(paths, options, err));
    return parquet_keys_read(dk->memory, paths, options, out, types, err);
}

const char *dk_frame_partition_file(dk_frame frame, int32_t partition, int64_t *first_row,
                                    int64_t *nrows)
{
    const struct rowset *rows = frame_check(frame, NULL) == DK_OK ? frame.expression->rows : NULL;
    if (!rows || rows->kind != ROWS_SOURCE || !rows->source->type->rows_of || partition < 0 ||
        partition >= rows->npartitions || !first_row || !nrows)
        return NULL;
    return rows->source->type->rows_of(rows->source, partition, first_row, nrows);
}
