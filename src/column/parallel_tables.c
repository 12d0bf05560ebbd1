#include "column/parallel_tables.h"

struct making {
    table_maker *make;
    void *arg;
    dk_table **tables;
};

static dk_status make_part(void *self, size_t i, dk_error *err)
{
    const struct making *making = self;
    return making->make(making->arg, i, &making->tables[i], err);
}

dk_status table_make_in_parts(struct memory *memory, const struct parallel *parallel, size_t count,
                              table_maker *make, void *arg, dk_table **out, dk_error *err)
{
    struct making making = {make, arg, memory_calloc(memory, count * sizeof(dk_table *))};
    if (!making.tables)
        return error_nomem(err);
    dk_status status = parallel_run(parallel, count, make_part, &making, err);
    if (status == DK_OK)
        status = table_concat_with(
            memory, (struct concat_options){parallel, NULL, !making.tables[0]->index},
            making.tables, count, out, err);
    for (size_t i = 0; i < count; i++)
        dk_table_unref(making.tables[i]);
    memory_free(memory, making.tables, count * sizeof(dk_table *));
    return status;
}

bool table_has_categories(const dk_table *table)
{
    bool has = table->index && table->index->view.type == DK_CATEGORY;
    for (int32_t i = 0; i < table->ncolumns; i++)
        has |= table->columns[i]->view.type == DK_CATEGORY;
    return has;
}
