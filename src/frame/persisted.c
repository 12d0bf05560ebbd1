#include "frame/persisted.h"

#include <cdask/value.h>

#include "column/table.h"

struct persisted_rows {
    struct source source;
    struct memory *memory;
    dk_value results;
    uint64_t number;
    dk_table *divisions;
    struct text versions;
    struct text files;
    int64_t expected_nrows;
    struct numbering numbering;
    enum variation variation;
    bool is_guess;
    bool knows_files;
    bool index_counts_rows;
    bool index_is_positional;
    bool may_exceed_divisions;
};

static const struct persisted_rows *results_of(const struct source *self)
{
    return (const struct persisted_rows *)self;
}

static void free_results(struct source *self)
{
    struct persisted_rows *source = (struct persisted_rows *)self;
    dk_value_unref(source->results);
    dk_table_unref(source->divisions);
    text_deinit(&source->versions);
    text_deinit(&source->files);
    memory_free(source->memory, source, sizeof(*source));
}

static struct token token_of_results(const struct source *self)
{
    return token_of(&results_of(self)->number, sizeof(uint64_t));
}

static int32_t count_results(const struct source *self)
{
    size_t count = 0;
    dk_value_items(results_of(self)->results, &count);
    return (int32_t)count;
}

static int64_t count_rows(const struct source *self)
{
    int64_t nrows = 0;
    size_t count = 0;
    const dk_value *items = dk_value_items(results_of(self)->results, &count);
    for (size_t i = 0; i < count; i++)
        nrows += items[i].kind == DK_KIND_TABLE ? items[i].as.table->nrows : 0;
    return nrows ? nrows : results_of(self)->expected_nrows;
}

static void explain_results(const struct source *self, struct text *out)
{
    text_printf(out, "%d partitions", count_results(self));
}

static dk_status give_divisions(const struct source *self, dk_table **out, dk_error *err)
{
    (void)err;
    dk_table *divisions = results_of(self)->divisions;
    *out = divisions ? dk_table_ref(divisions) : NULL;
    return DK_OK;
}

/* What is kept on a cluster is not looked at. */
static bool is_complete(const struct source *self, int32_t column)
{
    size_t count = 0;
    const dk_value *items = dk_value_items(results_of(self)->results, &count);
    for (size_t i = 0; i < count; i++) {
        if (items[i].kind != DK_KIND_TABLE || column >= items[i].as.table->ncolumns ||
            view_count_missing(&items[i].as.table->columns[column]->view) > 0)
            return false;
    }
    return true;
}

static dk_status give_result(const struct source *self, int32_t number, int64_t *first_label,
                             dk_value *out)
{
    size_t count = 0;
    *first_label = 0;
    *out = dk_value_ref(dk_value_items(results_of(self)->results, &count)[number]);
    return DK_OK;
}

static const struct source_type persisted_results = {
    .name = "persisted",
    .label = "persisted",
    .rows = "the persisted partitions",
    .free = free_results,
    .token = token_of_results,
    .npartitions = count_results,
    .nrows = count_rows,
    .explain = explain_results,
    .divisions = give_divisions,
    .is_complete = is_complete,
    .partition = give_result,
};

struct source *persisted_source(struct memory *memory, dk_value results, uint64_t number,
                                dk_table *divisions)
{
    struct persisted_rows *source = memory_alloc(memory, sizeof(*source));
    if (!source) {
        dk_value_unref(results);
        dk_table_unref(divisions);
        return NULL;
    }
    source_init(&source->source, &persisted_results);
    source->memory = memory;
    source->results = results;
    source->number = number;
    source->divisions = divisions;
    source->expected_nrows = 0;
    source->variation = VARIES_TOGETHER;
    source->numbering = (struct numbering){.kind = NUMBERING_NONE};
    source->is_guess = false;
    source->index_counts_rows = false;
    source->index_is_positional = false;
    text_init(&source->versions, memory);
    text_init(&source->files, memory);
    source->knows_files = false;
    source->may_exceed_divisions = true;
    return &source->source;
}

void persisted_expect_rows(struct source *source, int64_t nrows, bool is_guess)
{
    ((struct persisted_rows *)source)->expected_nrows = nrows;
    ((struct persisted_rows *)source)->is_guess = is_guess;
}

bool source_is_persisted(const struct source *source)
{
    return source->type == &persisted_results;
}

bool persisted_rows_are_guessed(const struct source *source)
{
    return source_is_persisted(source) && results_of(source)->is_guess;
}

void persisted_expect_row_numbers(struct source *source, bool counts_rows)
{
    ((struct persisted_rows *)source)->index_counts_rows = counts_rows;
}

bool persisted_index_counts_rows(const struct source *source)
{
    return source->type == &persisted_results && results_of(source)->index_counts_rows;
}

void persisted_set_provenance(struct source *source, bool index_is_positional, struct text versions)
{
    ((struct persisted_rows *)source)->index_is_positional = index_is_positional;
    ((struct persisted_rows *)source)->versions = versions;
}

void persisted_set_numbering(struct source *source, struct numbering numbering)
{
    ((struct persisted_rows *)source)->numbering = numbering;
}

struct numbering persisted_numbering(const struct source *source)
{
    return source_is_persisted(source) ? results_of(source)->numbering
                                       : (struct numbering){.kind = NUMBERING_NONE};
}

bool persisted_index_is_positional(const struct source *source)
{
    return source_is_persisted(source) && results_of(source)->index_is_positional;
}

const char *persisted_versions(const struct source *source)
{
    return source_is_persisted(source) ? results_of(source)->versions.data : NULL;
}

void persisted_set_files(struct source *source, struct text paths)
{
    ((struct persisted_rows *)source)->files = paths;
    ((struct persisted_rows *)source)->knows_files = true;
}

const struct text *persisted_files(const struct source *source)
{
    return source_is_persisted(source) && results_of(source)->knows_files
               ? &results_of(source)->files
               : NULL;
}

void persisted_trust_divisions(struct source *source)
{
    ((struct persisted_rows *)source)->may_exceed_divisions = false;
}

bool persisted_may_exceed_divisions(const struct source *source)
{
    return source_is_persisted(source) && results_of(source)->may_exceed_divisions;
}

void persisted_expect_variation(struct source *source, enum variation variation)
{
    ((struct persisted_rows *)source)->variation = variation;
}

enum variation persisted_variation(const struct source *source)
{
    return source_is_persisted(source) ? results_of(source)->variation : VARIES_NEVER;
}
