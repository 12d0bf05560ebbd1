/* Any bytes, as the description of a timeseries: they are refused, or its first rows can be
 * generated. */
#include <stdlib.h>

#include "base/memory.h"
#include "io/timeseries.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

static void generate(struct memory *memory, const struct source *source, int32_t column)
{
    const struct source_type *type = source->type;
    struct source_scan *scan = NULL;
    struct vec vec;
    int64_t nrows = 0;
    vec_init(&vec, memory, type->column(source, column, NULL));
    if (type->open(memory, source, 0, &column, 1, &scan, NULL) != DK_OK ||
        type->next(scan, 16, &nrows, NULL) != DK_OK ||
        type->load(scan, 0, 1, NULL, nrows, &vec, NULL) != DK_OK || nrows < 1 || vec.nrows != nrows)
        abort();
    type->close(scan);
    vec_deinit(&vec);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    struct memory *memory = memory_new(NULL, 0);
    struct cursor cursor = {(const char *)bytes, (const char *)bytes + nbytes, false};
    struct source *source = NULL;
    if (timeseries_rows.get(memory, &cursor, &source, NULL) == DK_OK) {
        for (int32_t i = 0; i < source->type->ncolumns(source); i++)
            generate(memory, source, i);
        source_unref(source);
    }
    memory_close(memory);
    return 0;
}
