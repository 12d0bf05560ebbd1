#include "frame/write/folders.h"

#include "column/nullable.h"
#include "frame/expr/logical.h"
#include "frame/write/key_groups.h"

struct splitting {
    const struct write_plan *plan;
    const dk_table *table;
    dk_table *values; /* the table without the keys */
    folder_writer *write;
    void *self;
};

/* Folders do not record what backs a column. */
dk_type folders_key_type(const struct col *key)
{
    return type_base(key->type) == DK_CATEGORY ? DK_CATEGORY : type_without_arrow(key->type);
}

const struct view *folders_key(const struct write_plan *plan, const dk_table *table, size_t key)
{
    return &table->columns[(size_t)table->ncolumns - plan->keys.count + key]->view;
}

bool folders_may_spell(dk_type type)
{
    return type == DK_INT64 || type == DK_FLOAT64 || type == DK_BOOL;
}

static dk_type type_of_values(const struct write_plan *plan, const dk_table *table, size_t key)
{
    bool is_spelled =
        folders_may_spell(plan->key_types[key]) && folders_key(plan, table, key)->type == DK_TEXT;
    return is_spelled ? DK_TEXT : plan->key_types[key];
}

dk_status folders_check_keys(const struct write_plan *plan, const dk_table *table, dk_error *err)
{
    bool fits = (size_t)table->ncolumns >= plan->keys.count &&
                strlen(plan->nullables) > (size_t)table->ncolumns;
    for (size_t i = 0; fits && i < plan->keys.count; i++)
        fits = hive_check_key(plan->keys.names[i], plan->key_types[i], NULL) == DK_OK &&
               type_base(type_of_values(plan, table, i)) ==
                   type_base(folders_key(plan, table, i)->type);
    return fits ? DK_OK : task_wrong_arguments("frame.write", err);
}

static dk_status put_folder(const struct splitting *splitting, int64_t row, struct writer *out,
                            dk_error *err)
{
    const struct write_plan *plan = splitting->plan;
    for (size_t i = 0; i < plan->keys.count; i++) {
        DK_TRY(hive_put_folder(out, plan->keys.names[i], type_of_values(plan, splitting->table, i),
                               folders_key(plan, splitting->table, i), row, err));
        writer_u8(out, '/');
    }
    writer_u8(out, 0);
    return out->failed ? error_nomem(err) : DK_OK;
}

/* Rows that are taken lose their logical types, which the library's writer needs. */
static dk_status take_group(const struct splitting *splitting, const int64_t *rows, int64_t nrows,
                            dk_table **out, dk_error *err)
{
    const struct write_plan *plan = splitting->plan;
    dk_table *taken = NULL;
    DK_TRY(table_take(splitting->values, 0, rows, nrows, plan->file.no_index, &taken, err));
    dk_status status = logical_types_apply(plan->types, taken, out);
    dk_table_unref(taken);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status write_group(const struct splitting *splitting, const int64_t *rows, int64_t nrows,
                             dk_error *err)
{
    struct writer folder;
    dk_table *group = NULL;
    writer_init(&folder, splitting->table->memory);
    dk_status status = put_folder(splitting, rows[0], &folder, err);
    if (status == DK_OK && nrows < splitting->table->nrows)
        status = take_group(splitting, rows, nrows, &group, err);
    if (status == DK_OK)
        status = splitting->write(splitting->self, group ? group : splitting->values,
                                  folder.bytes.data, err);
    dk_table_unref(group);
    writer_deinit(&folder);
    return status;
}

dk_status folders_write(struct write_job *job, dk_table *table, folder_writer *write, void *self,
                        dk_error *err)
{
    struct splitting splitting = {&job->plan, table, NULL, write, self};
    int32_t nkeys = (int32_t)job->plan.keys.count;
    struct key_groups groups;
    DK_TRY(key_groups_find(table, nkeys, &job->arena, &groups, err));
    if (table_new_indexed(table->memory, table->nrows, table->ncolumns - nkeys,
                          (const char *const *)table->names, table->columns, table->index_fields,
                          table->index, false, &splitting.values) != DK_OK)
        return error_nomem(err);
    dk_status status = DK_OK;
    for (int64_t i = 0, begin = 0; i < groups.count && status == DK_OK; begin = groups.ends[i++])
        status = write_group(&splitting, groups.rows + begin, groups.ends[i] - begin, err);
    dk_table_unref(splitting.values);
    return status;
}
