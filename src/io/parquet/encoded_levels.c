#include "io/parquet/encoded_levels.h"

#include "column/kernels/cast/category.h"

bool parquet_bound_is_encoded(struct parquet_bytes bound)
{
    const int64_t offsets[2] = {0, (int64_t)bound.nbytes};
    const struct view entry = {.type = DK_TEXT, .nrows = 1, .data = bound.data, .offsets = offsets};
    return bound.data && !category_has_texts(&entry);
}

enum level_form parquet_level_form(const struct parquet_footer *footer,
                                   const struct parquet_field *field)
{
    for (int32_t i = 0; field && !field->is_nested && i < footer->ngroups; i++) {
        const struct parquet_chunk *chunk = &footer->groups[i].chunks[field->chunk];
        if (!chunk->nvalues || chunk->statistics.null_count == chunk->nvalues)
            continue;
        bool is_encoded = footer->labels.ncolumns > 1 && field->element->is_category &&
                          parquet_bound_is_encoded(chunk->statistics.min);
        return is_encoded ? LEVEL_FORM_ENCODED : LEVEL_FORM_PLAIN;
    }
    return LEVEL_FORM_UNKNOWN;
}

dk_status parquet_decode_unmarked(dk_table *rows, const char *marks, dk_table **out)
{
    DK_TRY(category_plain_table(rows, out));
    for (int32_t i = 0; *out != rows && marks && marks[i] && i < rows->ncolumns; i++) {
        if (marks[i] != LEVEL_STAYS_ENCODED)
            continue;
        column_unref((*out)->columns[i]); /* the table is new, so nobody else sees it */
        (*out)->columns[i] = column_ref(rows->columns[i]);
    }
    return DK_OK;
}
