/* A map output holds a large dictionary once, and each of its shards gets it back. */
#include "support/failing.h"

#include <stdio.h>

#include "column/vec.h"
#include "frame/ops/shuffle/shard_codec.h"

/* The bucket without rows has a shard, too, which is the smallest. */
enum { NROWS = 10, NBUCKETS = 4, HOME = 1, NCATEGORIES = 300, CATEGORY_NBYTES = 12 };
static const int64_t starts[NBUCKETS + 1] = {0, 4, 4, 5, NROWS};

static dk_status make_dictionary(struct memory *memory, struct column **out)
{
    struct vec strings;
    vec_init(&strings, memory, DK_TEXT);
    dk_status status = vec_reset(&strings, 0);
    for (int i = NCATEGORIES; status == DK_OK && i > 0; i--) {
        char string[32];
        snprintf(string, sizeof(string), "category %03d", i);
        status = vec_append_text(&strings, string, CATEGORY_NBYTES);
    }
    if (status == DK_OK)
        status = vec_freeze(&strings, out);
    if (status == DK_OK)
        (*out)->is_ordered = true;
    vec_deinit(&strings);
    return status;
}

/* Row `i` has the code `i`. */
static dk_status encode(struct memory *memory, dk_value *out)
{
    struct vec codes;
    struct column *column = NULL;
    dk_table *table = NULL;
    vec_init(&codes, memory, DK_CATEGORY);
    dk_status status = vec_reset(&codes, NROWS);
    for (int32_t i = 0; status == DK_OK && i < NROWS; i++)
        ((int32_t *)codes.data)[i] = i;
    if (status == DK_OK)
        status = make_dictionary(memory, &codes.dictionary);
    if (status == DK_OK)
        status = vec_freeze(&codes, &column);
    if (status == DK_OK)
        status = table_new(memory, NROWS, 1, NULL, &column, NULL, NULL, false, &table);
    if (status == DK_OK)
        status = shards_encode(&(struct bucketed){table, starts}, 1, NBUCKETS, false, out, NULL);
    dk_table_unref(table);
    column_unref(column);
    vec_deinit(&codes);
    return status;
}

struct source {
    struct memory *memory;
    dk_value output;
    int nfetches;
};

static dk_status cut(const struct source *source, int64_t from, int64_t to, dk_value *out)
{
    struct map_output output;
    const char *data = NULL;
    size_t nbytes = 0;
    assert_true(map_output_read(source->output, &output));
    assert_true(map_output_range(&output, from, to, &data, &nbytes));
    assert_true(output.nbytes < (size_t)2 * NCATEGORIES * (CATEGORY_NBYTES + sizeof(int64_t)));
    return bytes_within(source->memory, source->output, data, nbytes, out);
}

static dk_status fetch(void *self, const struct shard_header *header, dk_value *out, dk_error *err)
{
    struct source *source = self;
    (void)err;
    assert_int_equal(header->home, HOME);
    source->nfetches++;
    return cut(source, HOME, HOME + 1, out);
}

static dk_status decode(struct source *source, int64_t from, bool can_fetch)
{
    struct shard_decoder decoder;
    struct vector tables;
    dk_value shards;
    DK_TRY(cut(source, from, NBUCKETS, &shards));
    shard_decoder_init(&decoder, source->memory);
    decoder.fetch = can_fetch ? fetch : NULL;
    decoder.self = source;
    vector_init(&tables, source->memory, sizeof(dk_value));
    dk_status status = shards_decode(&decoder, shards, &tables, NULL);
    shard_decoder_deinit(&decoder);
    int64_t row = starts[from];
    for (size_t i = 0; i < tables.count; i++) {
        dk_table *table = ((dk_value *)tables.data)[i].as.table;
        const struct view *view = &table->columns[0]->view;
        assert_int_equal(view->dictionary->view.nrows, NCATEGORIES);
        assert_true(view->dictionary->is_ordered);
        assert_true(!table->nrows || *(const int32_t *)view->data == row);
        row += table->nrows;
        dk_table_unref(table);
    }
    assert_true(status != DK_OK || (row == NROWS && (int64_t)tables.count == NBUCKETS - from));
    vector_deinit(&tables);
    dk_value_unref(shards);
    return status;
}

static dk_status there_and_back(struct memory *memory)
{
    struct source source = {.memory = memory};
    DK_TRY(encode(memory, &source.output));
    dk_status status = decode(&source, 0, true);
    if (status == DK_OK)
        status = decode(&source, HOME, true);
    assert_true(status != DK_OK || source.nfetches == 1);
    dk_value_unref(source.output);
    return status;
}

static void test_each_allocation_fails(void **state)
{
    (void)state;
    fail_each_allocation(there_and_back);
}

static void test_codes_without_their_dictionary_are_refused(void **state)
{
    (void)state;
    struct source source = {.memory = memory_new(NULL, 0)};
    assert_int_equal(encode(source.memory, &source.output), DK_OK);
    assert_int_equal(decode(&source, HOME + 1, false), DK_EPARSE);
    dk_value_unref(source.output);
    assert_int_equal(memory_use(source.memory).current, 0);
    memory_close(source.memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_allocation_fails),
        cmocka_unit_test(test_codes_without_their_dictionary_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
