#include <string.h>

#include "column/joining.h"
#include "column/table.h"

static dk_status check_column(const dk_table *first, const dk_table *table, int32_t i,
                              dk_error *err)
{
    const char *name = first->names[i] ? first->names[i] : "";
    const char *other = table->names[i] ? table->names[i] : "";
    if (strcmp(name, other) != 0) {
        return error_set(
            err, DK_ETYPE,
            "cannot concatenate: column %d is '%s' in one partition and '%s' in another", i + 1,
            name, other);
    }
    dk_type type = first->columns[i]->view.type;
    dk_type found = table->columns[i]->view.type;
    if (type == found)
        return DK_OK;
    return error_set(err, DK_ETYPE,
                     "cannot concatenate: column '%s' is %s in one partition and %s in another",
                     name, dk_type_name(type), dk_type_name(found));
}

dk_status table_check_alike(const dk_table *first, const dk_table *table, dk_error *err)
{
    if (table->ncolumns != first->ncolumns) {
        return error_set(err, DK_ETYPE, "cannot concatenate: partitions of %d and %d columns",
                         first->ncolumns, table->ncolumns);
    }
    if (table_index_storage(table) != table_index_storage(first)) {
        return error_set(
            err, DK_ETYPE, "cannot concatenate: the index is %s in one partition and %s in another",
            dk_type_name(table_index_storage(first)), dk_type_name(table_index_storage(table)));
    }
    for (int32_t i = 0; i < first->ncolumns; i++)
        DK_TRY(check_column(first, table, i, err));
    return DK_OK;
}

/* Several tables that become one. */
struct table_joining {
    struct memory *memory;
    const struct table_owner *owner; /* NULL: the tables stay */
    dk_table *const *tables;
    size_t ntables;
    bool keeps_index;
    struct column **labels;   /* of each table; NULL once they are copied */
    struct column **pieces;   /* scratch: a column of each table */
    struct joining *joinings; /* one a column, and one for the labels */
    struct column **columns;  /* what they become */
    size_t nbegun;            /* joinings that have to be ended */
    size_t nbytes_let_go;     /* since the system got the memory of what was let go */
};

/* What was copied gives its pages to what is still to be copied, by way of the system, each time it
 * is so much. New pages cost several times as much where a virtual machine has to ask for them. */
#define GIVE_BACK_NBYTES ((size_t)16 << 20)

static dk_status begin_columns(struct table_joining *joining)
{
    size_t ncolumns = (size_t)joining->tables[0]->ncolumns;
    for (size_t t = 0; joining->keeps_index && t < joining->ntables; t++) {
        joining->labels[t] = table_index_column(joining->tables[t]);
        if (!joining->labels[t])
            return DK_ENOMEM;
    }
    for (; joining->nbegun < ncolumns + joining->keeps_index; joining->nbegun++) {
        size_t i = joining->nbegun;
        for (size_t t = 0; t < joining->ntables; t++)
            joining->pieces[t] = i < ncolumns ? joining->tables[t]->columns[i] : joining->labels[t];
        dk_status status = joining_begin(&joining->joinings[i], joining->memory, joining->pieces,
                                         joining->ntables);
        if (status != DK_OK) {
            joining->nbegun++;
            return status;
        }
    }
    return DK_OK;
}

/* The names of the result are the first table's, so that one stays. */
static void let_go(struct table_joining *joining, size_t table)
{
    column_unref(joining->labels[table]);
    joining->labels[table] = NULL;
    if (!joining->owner || !table)
        return;
    joining->nbytes_let_go += (size_t)dk_table_nbytes(joining->tables[table]);
    joining->owner->let_go(joining->owner->self, table);
    if (joining->nbytes_let_go < GIVE_BACK_NBYTES)
        return;
    (void)memory_give_back(joining->memory);
    joining->nbytes_let_go = 0;
}

static dk_status add_tables(struct table_joining *joining)
{
    size_t ncolumns = (size_t)joining->tables[0]->ncolumns;
    for (size_t t = 0; t < joining->ntables; t++) {
        for (size_t i = 0; i < ncolumns; i++)
            DK_TRY(joining_add(&joining->joinings[i], joining->tables[t]->columns[i]));
        if (joining->keeps_index)
            DK_TRY(joining_add(&joining->joinings[ncolumns], joining->labels[t]));
        let_go(joining, t);
    }
    return DK_OK;
}

static dk_status join_tables(struct table_joining *joining, dk_table **out, dk_error *err)
{
    const dk_table *first = joining->tables[0];
    int64_t nrows = 0;
    for (size_t t = 0; t < joining->ntables; t++)
        nrows += joining->tables[t]->nrows;
    dk_status status = begin_columns(joining);
    if (status == DK_OK)
        status = add_tables(joining);
    for (size_t i = 0; i < joining->nbegun; i++)
        status = joining_end(&joining->joinings[i], status, &joining->columns[i], err);
    if (status != DK_OK) /* which nothing has told yet if no column was begun */
        return joining->nbegun ? status : error_nomem(err);
    status = table_new(joining->memory, nrows, first->ncolumns, (const char *const *)first->names,
                       joining->columns, joining->keeps_index ? first->index_name : NULL,
                       joining->columns[first->ncolumns], first->is_series, out);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static void free_columns(struct memory *memory, struct column **columns, size_t count)
{
    for (size_t i = 0; columns && i < count; i++)
        column_unref(columns[i]);
    memory_free(memory, columns, count * sizeof(struct column *));
}

static dk_status concat_tables(struct memory *memory, const struct table_owner *owner,
                               dk_table *const *tables, size_t ntables, bool keeps_index,
                               dk_table **out, dk_error *err)
{
    if (ntables == 1) {
        *out = dk_table_ref(tables[0]);
        return DK_OK;
    }
    for (size_t t = 1; t < ntables; t++)
        DK_TRY(table_check_alike(tables[0], tables[t], err));
    size_t ncolumns = (size_t)tables[0]->ncolumns + 1;
    struct table_joining joining = {
        .memory = memory,
        .owner = owner,
        .tables = tables,
        .ntables = ntables,
        .keeps_index = keeps_index,
        .labels = memory_calloc(memory, ntables * sizeof(struct column *)),
        .pieces = memory_alloc(memory, ntables * sizeof(struct column *)),
        .joinings = memory_alloc(memory, ncolumns * sizeof(struct joining)),
        .columns = memory_calloc(memory, ncolumns * sizeof(struct column *)),
    };
    dk_status status = joining.labels && joining.pieces && joining.joinings && joining.columns
                           ? join_tables(&joining, out, err)
                           : error_nomem(err);
    free_columns(memory, joining.columns, ncolumns);
    free_columns(memory, joining.labels, ntables);
    memory_free(memory, joining.pieces, ntables * sizeof(struct column *));
    memory_free(memory, joining.joinings, ncolumns * sizeof(struct joining));
    return status;
}

dk_status table_concat_from(struct memory *memory, const struct table_owner *owner,
                            dk_table *const *tables, size_t ntables, dk_table **out, dk_error *err)
{
    return concat_tables(memory, owner, tables, ntables, true, out, err);
}

dk_status table_concat_values(struct memory *memory, const struct table_owner *owner,
                              dk_table *const *tables, size_t ntables, dk_table **out,
                              dk_error *err)
{
    return concat_tables(memory, owner, tables, ntables, false, out, err);
}

dk_status table_concat(struct memory *memory, dk_table *const *tables, size_t ntables,
                       dk_table **out, dk_error *err)
{
    return table_concat_from(memory, NULL, tables, ntables, out, err);
}
