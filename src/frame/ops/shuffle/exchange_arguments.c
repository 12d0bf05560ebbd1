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
