#include "io/parquet/partition_keys.h"

bool parquet_is_constant(const struct source *self, int32_t column)
{
    const struct parquet_source *source = (const struct parquet_source *)self;
    return column >= 0 && source->columns[column].place == PLACE_PATH;
}

dk_status parquet_constants(const struct source *self, int32_t column, struct vec *out)
{
    const struct parquet_source *source = (const struct parquet_source *)self;
    struct vec one;
    dk_status status = DK_OK;
    vec_init(&one, source->memory, out->type);
    for (int32_t i = 0; i < source->npartitions && status == DK_OK; i++) {
        int32_t file = source->partitions[i].file - source->first_file;
        status = parquet_load_key(&source->columns[column], &source->files[file], 1, &one);
        struct view view = vec_view(&one);
        if (status == DK_OK)
            status = vec_append_view(out, &view);
    }
    vec_deinit(&one);
    return status;
}

dk_status parquet_truncate_partitions(struct parquet_source *source, const bool *are_excluded,
                                      int64_t nrows)
{
    struct parquet_partition *partitions =
        arena_alloc(&source->arena, (size_t)source->npartitions * sizeof(*partitions));
    if (!partitions)
        return DK_ENOMEM;
    for (int32_t i = 0; i < source->npartitions; i++) {
        partitions[i] = source->partitions[i];
        if (are_excluded[i] && partitions[i].end - partitions[i].begin > nrows)
            partitions[i].end = partitions[i].begin + nrows;
    }
    source->partitions = partitions;
    return DK_OK;
}
