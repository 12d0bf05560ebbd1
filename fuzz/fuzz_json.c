/* Any bytes, read as JSON lines with blocks of several sizes, which must give the same rows, as
 * many of them, or an error each. The first byte chooses the size and the types. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/json_line.h"
#include "column/vec.h"
#include "io/json.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

#define COLUMNS_MAX 16

/* How many rows the file has, with all columns read; -1: an error. */
static int64_t read_rows(struct memory *memory, const struct source *source)
{
    const struct source_type *type = source->type;
    int32_t columns[COLUMNS_MAX], ncolumns = type->ncolumns(source);
    struct vec vecs[COLUMNS_MAX];
    int64_t total = 0, nrows = 0;
    dk_status status = DK_OK;
    ncolumns = ncolumns > COLUMNS_MAX ? COLUMNS_MAX : ncolumns;
    for (int32_t i = 0; i < ncolumns; i++) {
        columns[i] = i;
        vec_init(&vecs[i], memory, type->column(source, i, NULL));
    }
    for (int32_t block = 0; block < type->npartitions(source) && status == DK_OK; block++) {
        struct source_scan *scan = NULL;
        status = type->open(memory, source, block, columns, ncolumns, &scan, NULL);
        while (status == DK_OK) {
            status = type->next(scan, 100, &nrows, NULL);
            if (status != DK_OK || !nrows)
                break;
            status = type->load(scan, 0, ncolumns, NULL, nrows, vecs, NULL);
            total += nrows;
        }
        if (scan)
            type->close(scan);
    }
    for (int32_t i = 0; i < ncolumns; i++)
        vec_deinit(&vecs[i]);
    return status == DK_OK ? total : -1;
}

static int64_t read_file(struct memory *memory, const char *path, int64_t blocksize, uint8_t choice)
{
    struct source *source = NULL;
    static const char *const logical[] = {"decimal(20, 2)", "datetime64[us][wide]", "time", "uuid"};
    const dk_column_type all = {NULL, dk_type_named(logical[choice >> 1 & 3])};
    dk_json_options options = {.dtype = &all,
                               .ndtype = choice >> 6 == 3,
                               .blocksize = blocksize,
                               .compression = "none",
                               .nested = choice & 1};
    if (json_source_open(memory, NULL, &path, 1, &options, &source, NULL) != DK_OK)
        return -1;
    int64_t nrows = read_rows(memory, source);
    source_unref(source);
    return nrows;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    char path[64];
    int fd = nbytes > 1 ? memfd_create("fuzz", MFD_CLOEXEC) : -1;
    struct memory *memory = fd >= 0 ? memory_new(NULL, 256 << 20) : NULL;
    if (!memory)
        return 0;
    if (write(fd, bytes + 1, nbytes - 1) != (ssize_t)nbytes - 1)
        abort();
    snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
    (void)json_is_valid((const char *)bytes + 1, nbytes - 1);
    int64_t whole = read_file(memory, path, -1, bytes[0]);
    int64_t parts = read_file(memory, path, 1 + bytes[0], bytes[0]);
    close(fd);
    if (whole != parts || memory_use(memory).current != 0)
        abort();
    memory_close(memory);
    return 0;
}
