#include "frame/ops/make_table.h"

#include "base/error.h"

/* `columns` is scratch. */
static dk_status make_into(const dk_table *like, struct column *index, int32_t ncolumns,
                           column_maker *make, const void *self, struct column **columns,
                           dk_table **out, dk_error *err)
{
    for (int32_t i = 0; i < ncolumns; i++)
        DK_TRY(make(self, i, &columns[i], err));
    int64_t nrows = like->nrows;
    if (ncolumns)
        nrows = columns[0]->view.nrows;
    else if (index)
        nrows = index->view.nrows;
    const char *const *names = (const char *const *)like->names;
    dk_status status =
        table_new_indexed(like->memory, nrows, ncolumns, ncolumns <= like->ncolumns ? names : NULL,
                          columns, index ? like->index_fields : INDEX_UNNAMED, index, false, out);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status make_table(const dk_table *like, struct column *index, int32_t ncolumns,
                     column_maker *make, const void *self, dk_table **out, dk_error *err)
{
    size_t nbytes = (size_t)ncolumns * sizeof(struct column *);
    struct column **columns = memory_calloc(like->memory, nbytes);
    if (!columns)
        return error_nomem(err);
    dk_status status = make_into(like, index, ncolumns, make, self, columns, out, err);
    for (int32_t i = 0; i < ncolumns; i++)
        column_unref(columns[i]);
    memory_free(like->memory, columns, nbytes);
    return status;
}
