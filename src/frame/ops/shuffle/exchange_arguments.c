#include "frame/ops/shuffle/exchange_arguments.h"

bool read_order(dk_value value, struct ordering *out)
{
    size_t nbytes = 0;
    const char *text = value.kind == DK_KIND_TEXT ? dk_value_data(value, &nbytes) : NULL;
    if (nbytes < 2 || nbytes > ORDERING_MAX || (text[0] != 'f' && text[0] != 'l'))
        return false;
    *out = (struct ordering){.nkeys = (int32_t)nbytes - 1, .missing_first = text[0] == 'f'};
    for (int32_t i = 0; i < out->nkeys; i++) {
        if (text[i + 1] != '+' && text[i + 1] != '-')
            return false;
        out->descends[i] = text[i + 1] == '-';
    }
    return true;
}

bool read_sorted_labels(dk_value value, enum sorted_labels *out)
{
    if (value.kind != DK_KIND_INT || value.as.integer < SORTED_LABELS ||
        value.as.integer > SORTED_KEY)
        return false;
    *out = (enum sorted_labels)value.as.integer;
    return true;
}

bool has_keys(dk_value value, const struct ordering *ordering)
{
    return value.kind == DK_KIND_TABLE && value.as.table->ncolumns >= ordering->nkeys;
}

/* Those without a column of ordinals are behind rows that are equal to them. */
bool read_bounds(dk_value value, const struct ordering *ordering, dk_value rows, struct bounds *out)
{
    if (!has_keys(value, ordering) || !has_keys(rows, ordering))
        return false;
    const dk_table *table = value.as.table;
    *out = (struct bounds){.count = table->nrows, .keys = table->columns};
    for (int32_t i = 0; i < ordering->nkeys; i++)
        if (table->columns[i]->view.type != rows.as.table->columns[i]->view.type)
            return false;
    if (table->ncolumns == ordering->nkeys)
        return true;
    out->ordinals = table->columns[ordering->nkeys]->view.data;
    return table->columns[ordering->nkeys]->view.type == DK_INT64;
}
