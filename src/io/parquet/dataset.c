#include "io/parquet/dataset.h"

#include <errno.h>
#include <stdlib.h>

#include "io/files.h"
#include "io/glob.h"
#include "io/lakehouse/guard.h"
#include "io/remote/listing.h"
#include "io/remote/storage.h"

bool parquet_is_dataset_member(const char *name, bool is_folder)
{
    const char *ending = strrchr(name, '.');
    if (is_folder)
        return strchr(name, '=') != NULL;
    return ending &&
           (!strcmp(ending, ".parquet") || !strcmp(ending, ".parq") || !strcmp(ending, ".pq"));
}

/* A pipe or a broken link beside the data is no reason to wait or fail. */
bool parquet_has_magic(struct memory *memory, const char *path)
{
    char magic[4] = {0};
    struct fs_path resolved;
    enum fs_kind kind = FS_NONE;
    dk_storage *storage = NULL;
    const dk_storage_request request = {
        .operation = DK_STORAGE_READ, .url = path, .bytes = magic, .nbytes = sizeof(magic)};
    bool is_read = fs_is_url(path) ? storage_find(memory, &storage, NULL) == DK_OK &&
                                         storage_call(storage, &request, NULL) == DK_OK
                                   : fs_resolve(path, &resolved, &kind) == 0 && kind == FS_FILE &&
                                         fs_read(path, 0, magic, sizeof(magic)) == 0;
    return is_read && memcmp(magic, "PAR1", sizeof(magic)) == 0;
}

static int compare_files(const void *a, const void *b)
{
    return data_names_compare(((const struct dataset_file *)a)->name,
                              ((const struct dataset_file *)b)->name);
}

void parquet_dataset_sort(struct vector *files)
{
    if (files->count)
        qsort(files->data, files->count, sizeof(struct dataset_file), compare_files);
}

dk_status parquet_dataset_list(struct arena *arena, const char *folder, struct vector *files,
                               dk_error *err)
{
    struct vector found; /* of struct data_file if it is remote, else of paths */
    struct vector others;
    bool is_remote = fs_is_url(folder);
    if (!is_remote && fs_stat(folder).kind == FS_NONE)
        return DK_OK;
    vector_init(&found, arena->memory, is_remote ? sizeof(struct data_file) : sizeof(const char *));
    vector_init(&others, arena->memory, sizeof(const char *));
    dk_status status = (is_remote ? remote_glob_folder : glob_folder)(
        arena, folder, DK_NAMES(""), &found, is_remote ? &others : NULL, err);
    if (status == DK_OK)
        status = lake_check_partitions(&others, err);
    vector_deinit(&others);
    for (size_t i = 0; i < found.count && status == DK_OK; i++) {
        const char *path = is_remote ? ((const struct data_file *)found.data)[i].path
                                     : ((const char *const *)found.data)[i];
        struct dataset_file file = {fs_below(folder, path), path};
        /* A file with the ending counts even if it is damaged, which its footer then reports. */
        bool counts = file.name && (parquet_is_dataset_member(fs_name(path), false) ||
                                    parquet_has_magic(arena->memory, path));
        if (counts && vector_append(files, &file, 1) != DK_OK)
            status = error_nomem(err);
    }
    vector_deinit(&found);
    parquet_dataset_sort(files);
    return status;
}

struct parts {
    struct arena *arena;
    struct vector *files;
};

/* Returns 0 or ENOMEM. */
static int add_part(const struct parts *parts, const char *path)
{
    if (strncmp(fs_name(path), "part.", 5) != 0)
        return 0;
    if (!(path = arena_strdup(parts->arena, path)))
        return ENOMEM;
    const struct dataset_file file = {fs_name(path), path};
    return vector_append(parts->files, &file, 1) == DK_OK ? 0 : ENOMEM;
}

static int visit_part(void *self, const struct fs_entry *entry)
{
    if (!*entry->relative)
        return 0;
    return entry->info.kind == FS_FOLDER ? FS_SKIP : add_part(self, entry->path);
}

static dk_status list_remote_parts(const struct parts *parts, const char *folder, dk_error *err)
{
    struct vector found;
    struct fs_path prefix;
    vector_init(&found, parts->arena->memory, sizeof(struct data_file));
    dk_status status =
        remote_list_prefix(parts->arena, fs_join(&prefix, folder, "part."), &found, err);
    for (size_t i = 0; i < found.count && status == DK_OK; i++) {
        const struct data_file *file = &((const struct data_file *)found.data)[i];
        if (file->nbytes >= 0 && add_part(parts, file->path) != 0)
            status = error_nomem(err);
    }
    vector_deinit(&found);
    return status;
}

dk_status parquet_dataset_list_parts(struct arena *arena, const char *folder, struct vector *files,
                                     dk_error *err)
{
    struct parts parts = {arena, files};
    if (fs_is_url(folder))
        return list_remote_parts(&parts, folder, err);
    int error = fs_walk(folder, visit_part, &parts);
    if (error == ENOMEM)
        return error_nomem(err);
    /* One may have the right to add files to a folder, but not to list it. */
    return error && error != EACCES ? error_errno(err, error, folder) : DK_OK;
}

const char *parquet_part_name(struct fs_path *out, const char *prefix, int64_t number)
{
    return fs_format(out, "%spart.%lld.parquet", prefix, (long long)number);
}

/* What follows `word` and a number at the start of `name`; "" if it starts otherwise. */
static const char *after_numbered(const char *name, const char *word)
{
    const char *digits = strncmp(name, word, strlen(word)) == 0 ? name + strlen(word) : "";
    size_t ndigits = strspn(digits, "0123456789");
    return ndigits && ndigits < 18 ? digits + ndigits : "";
}

static bool is_piece_ending(const char *ending)
{
    return strcmp(after_numbered(ending, ".piece-"), ".parquet") == 0;
}

const char *parquet_first_piece(struct fs_path *out, const char *path)
{
    const char *ending = after_numbered(fs_name(path), "part.");
    return is_piece_ending(ending) ? fs_format(out, "%.*s.parquet", (int)(ending - path), path)
                                   : NULL;
}

int64_t parquet_part_number(const char *name)
{
    const char *ending = after_numbered(name, "part.");
    return strcmp(ending, ".parquet") == 0 || is_piece_ending(ending) ? strtoll(name + 5, NULL, 10)
                                                                      : -1;
}

const struct dataset_file *parquet_dataset_last(const struct vector *files, int64_t *next_number)
{
    const struct dataset_file *all = files->data, *last = NULL;
    int64_t greatest = -1;
    for (size_t i = 0; i < files->count; i++) {
        int64_t number = parquet_part_number(fs_name(all[i].name));
        if (number >= greatest) {
            greatest = number;
            last = &all[i];
        }
    }
    if (next_number)
        *next_number = greatest + 1;
    return last;
}

static dk_status read_footer(struct memory *memory, struct footer_cache *cache, const char *path,
                             bool as_opened, struct parquet_footer **out, dk_error *err)
{
    struct arena arena;
    struct data_file file;
    struct fs_input input = FS_INPUT_CLOSED;
    arena_init(&arena, memory);
    dk_status status =
        (as_opened ? data_file_stat_as_opened : data_file_stat)(&arena, path, &file, err);
    if (status == DK_OK)
        status = data_file_open(&file, &input, err);
    if (status == DK_OK)
        status = parquet_footer_read_cached(memory, cache, input, file.nbytes, path, out, err);
    fs_input_close(&input);
    arena_deinit(&arena);
    return status;
}

dk_status parquet_footer_of(struct memory *memory, const char *path, struct parquet_footer **out,
                            dk_error *err)
{
    return read_footer(memory, NULL, path, false, out, err);
}

dk_status parquet_footer_as_opened(struct memory *memory, struct footer_cache *cache,
                                   const char *path, struct parquet_footer **out, dk_error *err)
{
    return read_footer(memory, cache, path, true, out, err);
}

dk_status parquet_find_footer(struct word file, struct word *out, dk_error *err)
{
    enum { END_NBYTES = 8 }; /* the length of the footer, and the mark */
    uint32_t length = 0;
    if (file.nbytes > END_NBYTES && memcmp(file.bytes + file.nbytes - 4, "PAR1", 4) == 0)
        memcpy(&length, file.bytes + file.nbytes - END_NBYTES, sizeof(length));
    if (!length || length > file.nbytes - END_NBYTES)
        return error_set(err, DK_EPARSE, "the schema is not a Parquet file");
    *out = (struct word){file.bytes + file.nbytes - END_NBYTES - length, length};
    return DK_OK;
}
