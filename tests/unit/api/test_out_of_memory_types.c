/* Every allocation fails once with decimals, wide times and binary values, which stay exact. */
#include "out_of_memory.h"

static dk_status read_strings(dk_context *dk, dk_frame *out)
{
    static const char *const prices[] = {"0.10", NULL, "-12345678901234567890.25", "0.10"};
    static const char *const days[] = {"9999-12-31", "2024-02-29", NULL, "0001-01-01"};
    const dk_array arrays[] = {{.name = "price", .type = DK_TEXT, .values = prices},
                               {.name = "day", .type = DK_TEXT, .values = days}};
    dk_table *table = NULL;
    DK_TRY(dk_table_from_arrays(dk, arrays, 2, 4, &table, NULL));
    *out = dk_from_table(dk, table, 2);
    dk_table_unref(table);
    return built(*out);
}

static dk_frame price_of(dk_frame df)
{
    return dk_astype(dk_col(df, "price"), dk_type_decimal(25, 2));
}

static dk_frame day_of(dk_frame df)
{
    return dk_astype(dk_col(df, "day"), dk_type_named("date[wide]"));
}

static void check_decimal(const dk_table *table, const void *wanted)
{
    char digits[DK_DECIMAL_TEXT_MAX];
    dk_type type = dk_table_logical_type(table, 0);
    assert_int_equal(dk_type_precision(type), 38);
    assert_int_equal(dk_type_scale(type), 3);
    assert_int_equal(dk_table_decimal(table, 0, 0, digits), strlen(wanted));
    assert_string_equal(digits, wanted);
    assert_true(dk_table_float(table, 0, 0) == strtod(wanted, NULL));
}

static dk_status summed(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(read_strings(dk, &df));
    dk_frame scaled = dk_mul(dk_neg(price_of(df)), dk_decimal(dk, "1.5"));
    DK_TRY(compute_checked(dk_sum(scaled), check_decimal, "18518518351851851835.075"));
    return refused(built(dk_decimal(dk, "1.2.3")), DK_EPARSE);
}

static dk_status compared(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(read_strings(dk, &df));
    dk_frame price = price_of(df), day = day_of(df);
    dk_frame is_small = dk_call("isin", (dk_frame[]){price, dk_float(dk, 0.1)}, 2);
    dk_frame is_late = dk_gt(day, dk_text(dk, "2300-01-01"));
    is_late = dk_and(is_late, dk_eq(dk_dt(day, "year"), dk_int(dk, 9999)));
    assert_int_equal(dk_type_narrow(dk_type_named("date[wide]")), dk_type_named("date"));
    return compute_rows(dk_filter(price, dk_and(is_small, is_late)), 1);
}

static dk_status through_arrow(dk_context *dk, dk_table *table)
{
    struct ArrowSchema schema;
    struct ArrowArray array;
    dk_table *back = NULL;
    char *printed = NULL;
    DK_TRY(dk_table_to_arrow(table, &schema, &array, NULL));
    assert_string_equal(schema.children[0]->format, "d:25,2");
    DK_TRY(dk_table_from_arrow(dk, &schema, &array, NULL, &back, NULL));
    dk_status status = dk_table_format(back, NULL, &printed, NULL);
    if (status == DK_OK)
        assert_true(strstr(printed, "-12345678901234567890.25") && strstr(printed, "9999-12-31") &&
                    strstr(printed, "b'2024-02-29'"));
    dk_text_free(printed);
    dk_table_unref(back);
    return status;
}

static dk_status exported(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    dk_table *table = NULL, *typed = NULL;
    DK_TRY(read_strings(dk, &df));
    const dk_frame columns[] = {price_of(df), day_of(df), dk_col(df, "day")};
    DK_TRY(compute(dk_to_frame(columns, DK_NAMES("price", "day", "bytes")), &table));
    dk_status status = dk_table_with_type(table, 2, "binary", &typed, NULL);
    if (status == DK_OK)
        status = through_arrow(dk, typed);
    dk_table_unref(typed);
    dk_table_unref(table);
    return status;
}

static dk_status parsed(dk_context *dk, struct trial *trial)
{
    (void)trial;
    static const char csv[] = "price,day\n0.125,31.12.9999\n,01.02.2024\n\"1.5\",01.01.0001\n";
    const dk_column_type types[] = {{"price", dk_type_decimal(20, 3)},
                                    {"day", dk_type_named("date[wide]")}};
    dk_frame df = dk_read_csv_bytes(dk, "a.csv", csv, strlen(csv),
                                    &(dk_csv_options){.dtype = types, .ndtype = 2});
    dk_frame late = dk_filter(df, dk_gt(dk_col(df, "day"), dk_text(dk, "9999-12-30")));
    return compute_checked(dk_sum(dk_col(late, "price")), check_decimal, "0.125");
}

static dk_status found_bytes(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(read_strings(dk, &df));
    dk_frame bytes = dk_astype(dk_col(df, "price"), dk_type_named("binary[pyarrow]"));
    DK_TRY(compute_rows(dk_filter(bytes, dk_lt(bytes, dk_binary(dk, "0.10\0", 5))), 3));
    DK_TRY(compute_rows(dk_filter(bytes, dk_ne(bytes, dk_binary(dk, "0.10", 4))), 1));
    DK_TRY(built(dk_string(dk, "a\0b", 3)));
    return refused(built(dk_binary(dk, NULL, 1)), DK_EINVAL);
}

static dk_status moved_dates(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(read_strings(dk, &df));
    dk_frame days = dk_astype(day_of(df), dk_type_named("date32"));
    df = dk_assign(df, "day", dk_astype(days, dk_type_named("date[wide]")));
    df = dk_concat((dk_frame[]){dk_concat((dk_frame[]){df, df}, 2, NULL), df}, 2, NULL);
    df = dk_drop_duplicates(df, DK_NAMES("day"), DK_KEEP_FIRST, true);
    df = dk_merge(df, df, &(dk_merge_options){.on = DK_NAMES("day", "price")});
    df = dk_filter(df, dk_gt(dk_col(df, "day"), dk_text(dk, "2024-01-01")));
    dk_frame last = dk_astype(dk_text(dk, "9999-12-31"), dk_type_named("date[wide]"));
    df = dk_filter(df, dk_call("isin", (dk_frame[]){dk_col(df, "day"), last}, 2));
    return compute_rows(dk_max(dk_groupby_column(df, "price")), 1);
}

static dk_status known_categories(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    dk_table *table = NULL;
    dk_type_info info;
    DK_TRY(read_strings(dk, &df));
    dk_frame days = dk_astype(dk_col(df, "day"), DK_CATEGORY);
    DK_TRY(dk_compute(days, NULL, &table));
    days = dk_with_categories(days, table, DK_CATEGORIES_RECODED);
    dk_table_unref(table);
    DK_TRY(built(days));
    dk_type_describe(dk, dk_frame_column_dtype(days, 0), &info);
    assert_int_equal(info.id, DK_ID_CATEGORY);
    DK_TRY(dk_type_categories(dk, info.marked, &table, NULL));
    dk_table_unref(table);
    DK_TRY(compute_rows(dk_filter(days, dk_eq(days, dk_text(dk, "never"))), 0));
    return compute_rows(dk_concat((dk_frame[]){df, dk_assign(df, "known", days)}, 2, NULL), 8);
}

static dk_status made_types(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    dk_type type, again;
    dk_value description;
    DK_TRY(dk_type_make(dk, DK_ID_PERIOD, "D", 1, &type, NULL));
    assert_int_equal(type, 0x24004); /* as in released pickles */
    DK_TRY(dk_type_make(dk, DK_ID_EXTENSION, "a\0b", 3, &type, NULL));
    DK_TRY(dk_type_make(dk, DK_ID_EXTENSION, "a\0b", 3, &again, NULL));
    assert_int_equal(type, again);
    DK_TRY(read_strings(dk, &df));
    DK_TRY(dk_frame_description(dk_astype(dk_col(df, "day"), type), &description, NULL));
    dk_value_unref(description);
    return refused(dk_type_make(dk, DK_ID_NUMBER, "", 0, &type, NULL), DK_EINVAL);
}

static const struct scenario scenarios[] = {
    {"known_categories", known_categories},
    {"made_types", made_types},
    {"found_bytes", found_bytes},
    {"summed", summed},
    {"compared", compared},
    {"exported", exported},
    {"parsed", parsed},
    {"moved_dates", moved_dates},
};

int main(void)
{
    return run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
}
