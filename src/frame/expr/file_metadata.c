/* The functions of cdask/file_metadata.h. */
#include <cdask/file_metadata.h>

#include "frame/expr/build.h"
#include "frame/expr/unset.h"
#include "graph/value.h"
#include "io/ipc/export_schema.h"
#include "io/parquet/dataset.h"
#include "io/parquet/export_schema.h"

dk_status dk_parquet_schema(dk_context *dk, const char *path, struct ArrowSchema *out,
                            int64_t *nrows, dk_error *err)
{
    struct parquet_footer *footer = NULL;
    if (!dk || !path || !out || !nrows)
        return error_set(err, DK_EINVAL,
                         "parquet_schema: the context, the path, `out` or `nrows` is NULL");
    DK_TRY(parquet_footer_as_opened(dk->memory, dk->expressions->footers, path, &footer, err));
    *nrows = footer->nrows;
    dk_status status = parquet_export_schema(footer, out);
    parquet_footer_free(footer);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status dk_arrow_schema(dk_context *dk, const char *path, struct ArrowSchema *out, int64_t *nrows,
                          dk_error *err)
{
    if (!dk || !path || !out || !nrows)
        return error_set(err, DK_EINVAL,
                         "arrow_schema: the context, the path, `out` or `nrows` is NULL");
    return ipc_export_schema(dk->memory, path, out, nrows, err);
}

static dk_status summarize_files(const struct vector *files, dk_value *out, dk_error *err)
{
    struct writer all, common;
    writer_init(&all, files->memory);
    writer_init(&common, files->memory);
    dk_status status = parquet_summarize(files, &all, &common, err);
    if (status == DK_OK &&
        value_bytes(files->memory, all.bytes.data, all.bytes.count, out) != DK_OK)
        status = error_nomem(err);
    writer_deinit(&all);
    writer_deinit(&common);
    return status;
}

dk_status dk_parquet_summary(dk_context *dk, dk_names paths, dk_names names, dk_value *out,
                             dk_error *err)
{
    struct vector files;
    if (!dk || !out)
        return error_set(err, DK_EINVAL, "parquet_summary: the context or `out` is NULL");
    DK_TRY(check_texts(paths, "parquet_summary: path", err));
    DK_TRY(check_texts(names, "parquet_summary: name", err));
    if (!paths.count || paths.count != names.count)
        return error_set(err, DK_EINVAL,
                         "parquet_summary: %zu names for %zu paths: pass at least one path, and a "
                         "name for each",
                         names.count, paths.count);
    vector_init(&files, dk->memory, sizeof(struct dataset_file));
    dk_status status = DK_OK;
    for (size_t i = 0; i < paths.count && status == DK_OK; i++)
        status = vector_append(&files, &(struct dataset_file){names.names[i], paths.names[i]}, 1);
    status = status == DK_OK ? summarize_files(&files, out, err) : error_nomem(err);
    vector_deinit(&files);
    return status;
}
