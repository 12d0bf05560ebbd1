#include "io/parquet/dataset.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "io/files.h"
#include "io/fs/fs.h"
#include "io/glob.h"

bool parquet_is_dataset_member(const char *name, bool is_folder)
{
    const char *ending = strrchr(name, '.');
    if (is_folder)
        return strchr(name, '=') != NULL;
    return ending &&
           (!strcmp(ending, ".parquet") || !strcmp(ending, ".parq") || !strcmp(ending, ".pq"));
}

/* A file with the ending counts even if it is damaged, which reading its footer then reports. */
static bool is_parquet(const char *path)
{
    char mark[4];
    if (parquet_is_dataset_member(fs_name(path), false))
        return true;
    return fs_stat(path).kind != FS_STREAM && fs_read(path, 0, mark, sizeof(mark)) == 0 &&
           memcmp(mark, "PAR1", sizeof(mark)) == 0;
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
    struct vector paths;
    if (fs_stat(folder).kind == FS_NONE)
        return DK_OK;
    vector_init(&paths, arena->memory, sizeof(const char *));
    dk_status status = glob_folder(arena, folder, DK_NAMES(""), &paths, NULL, err);
    for (size_t i = 0; i < paths.count && status == DK_OK; i++) {
        const char *path = ((const char *const *)paths.data)[i];
        struct dataset_file file = {fs_below(folder, path), path};
        if (file.name && is_parquet(path) && vector_append(files, &file, 1) != DK_OK)
            status = error_nomem(err);
    }
    vector_deinit(&paths);
    parquet_dataset_sort(files);
    return status;
}

/* The N of part.N.parquet, else -1. */
static int64_t number_of(const char *name)
{
    const char *digits = strncmp(name, "part.", 5) == 0 ? name + 5 : "";
    size_t ndigits = strspn(digits, "0123456789");
    return ndigits && ndigits < 18 && strcmp(digits + ndigits, ".parquet") == 0
               ? strtoll(digits, NULL, 10)
               : -1;
}

const struct dataset_file *parquet_dataset_last(const struct vector *files, int64_t *next_number)
{
    const struct dataset_file *all = files->data, *last = NULL;
    int64_t greatest = -1;
    for (size_t i = 0; i < files->count; i++) {
        int64_t number = number_of(fs_name(all[i].name));
        if (number >= greatest) {
            greatest = number;
            last = &all[i];
        }
    }
    if (next_number)
        *next_number = greatest + 1;
    return last;
}

dk_status parquet_footer_of(struct memory *memory, const char *path, struct parquet_footer **out,
                            dk_error *err)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return error_errno(err, errno, path);
    dk_status status = parquet_footer_read(memory, fd, lseek(fd, 0, SEEK_END), path, out, err);
    close(fd);
    return status;
}
