/* The files, and what they say of themselves. */
#include <string.h>

#include "io/csv/name_map.h"
#include "io/fs/fs.h"
#include "io/parquet/plan.h"

static const char *const usual_endings[] = {".parquet", ".parq", ".pq"};

static dk_names endings_of(const dk_parquet_options *options)
{
    return options->extensions.count ? options->extensions : (dk_names){usual_endings, 3};
}

static dk_status keep_files(struct parquet_source *source, const struct vector *found,
                            dk_error *err)
{
    const struct data_file *files = found->data;
    source->files = arena_calloc(&source->arena, found->count * sizeof(*source->files));
    if (!source->files)
        return error_nomem(err);
    for (size_t i = 0; i < found->count; i++) {
        source->files[i].path = files[i].path;
        source->files[i].named = files[i].named;
        source->files[i].nbytes = files[i].nbytes;
        source->files[i].mtime_ns = files[i].mtime_ns;
    }
    source->nfiles = (int32_t)found->count;
    return DK_OK;
}

static bool are_usual(dk_names endings)
{
    for (size_t i = 0; i < endings.count; i++) {
        if (endings.count != 3 || strcmp(endings.names[i], usual_endings[i]) != 0)
            return false;
    }
    return true;
}

static bool has_magic(const char *path)
{
    char magic[4];
    return fs_read(path, 0, magic, sizeof(magic)) == 0 && memcmp(magic, "PAR1", sizeof(magic)) == 0;
}

/* `all` has the files with any ending. */
static dk_status count_skipped(struct parquet_source *source, const struct vector *all,
                               struct arena *scratch)
{
    struct name_map read;
    DK_TRY(name_map_init(&read, scratch, (size_t)source->nfiles));
    for (int32_t i = 0; i < source->nfiles; i++)
        *name_map_add(&read, source->files[i].path) = 1;
    for (size_t i = 0; i < all->count; i++) {
        const char *path = ((const struct data_file *)all->data)[i].path;
        if (name_map_get(&read, path) || !has_magic(path) || source->nskipped++)
            continue;
        source->first_skipped = arena_strdup(&source->arena, path);
        if (!source->first_skipped)
            return DK_ENOMEM;
    }
    return DK_OK;
}

/* Finds the Parquet files that were left out for their endings. */
static dk_status find_skipped(struct parquet_source *source, const char *const *paths,
                              size_t npaths, dk_error *err)
{
    struct arena scratch;
    struct vector all;
    arena_init(&scratch, source->memory);
    vector_init(&all, source->memory, sizeof(struct data_file));
    /* A pipe or a broken link beside the data is no reason to fail. */
    dk_status status = data_files_find(&scratch, paths, npaths, DK_NAMES(""), &all, NULL);
    if (status != DK_ENOMEM)
        status = count_skipped(source, &all, &scratch);
    vector_deinit(&all);
    arena_deinit(&scratch);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status parquet_find_files(struct parquet_source *source, const char *const *paths, size_t npaths,
                             const dk_parquet_options *options, dk_error *err)
{
    struct vector found;
    vector_init(&found, source->memory, sizeof(struct data_file));
    dk_status status =
        data_files_find(&source->arena, paths, npaths, endings_of(options), &found, err);
    if (status == DK_OK)
        status = keep_files(source, &found, err);
    if (status == DK_OK && are_usual(options->extensions))
        status = find_skipped(source, paths, npaths, err);
    vector_deinit(&found);
    return status;
}

dk_status parquet_file_open(const struct parquet_file *file, int *fd, dk_error *err)
{
    struct data_file known = {
        .path = file->path, .nbytes = file->nbytes, .mtime_ns = file->mtime_ns};
    return data_file_open(&known, fd, err);
}

dk_status parquet_file_footer(struct memory *memory, struct parquet_file *file, int fd,
                              const struct parquet_footer **out, dk_error *err)
{
    struct parquet_footer *known = atomic_load_explicit(&file->footer, memory_order_acquire);
    struct parquet_footer *read = NULL;
    if (!known) {
        DK_TRY(parquet_footer_read(memory, fd, file->nbytes, file->path, &read, err));
        if (read->is_summary) {
            parquet_footer_free(read);
            return error_set(err, DK_EINVAL,
                             "%s: its values are in other files: read the folder that has them",
                             file->path);
        }
        if (atomic_compare_exchange_strong(&file->footer, &known, read))
            known = read;
        else
            parquet_footer_free(read); /* another thread was faster */
    }
    *out = known;
    return DK_OK;
}
