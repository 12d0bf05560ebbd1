/* Query 5 of TPC-H: the revenue that suppliers made in 1994 with customers of their own nation,
 * for each nation of Asia. Six tables are joined, then filtered and grouped.
 *
 *   cc tpch_q5.c $(pkg-config --cflags --libs cdask) && ./a.out FOLDER
 *
 * FOLDER has a folder of Parquet files for each table, such as build/bench-data/tpch-1 after
 * `build/venv/bin/python bench/run.py --rows tpch --scale 1`.
 */
#include <cdask/cdask.h>
#include <stdio.h>

static dk_frame read_table(dk_context *dk, const char *folder, const char *name)
{
    char path[4096];
    snprintf(path, sizeof path, "%s/%s", folder, name);
    return dk_read_parquet(dk, DK_NAMES(path), NULL);
}

static dk_frame join(dk_frame left, dk_frame right, dk_names left_on, dk_names right_on)
{
    return dk_merge(left, right, &(dk_merge_options){.left_on = left_on, .right_on = right_on});
}

int main(int argc, char **argv)
{
    if (argc != 2) {
        fprintf(stderr, "usage: %s FOLDER\n", argv[0]);
        return 2;
    }
    const char *folder = argv[1];
    dk_error err = {0};
    dk_context *dk = NULL;
    if (dk_open_with(NULL, &dk, &err) != DK_OK) {
        fprintf(stderr, "%s\n", err.message);
        return 1;
    }

    dk_frame df = read_table(dk, folder, "customer");
    df = join(df, read_table(dk, folder, "orders"), DK_NAMES("c_custkey"), DK_NAMES("o_custkey"));
    df = join(df, read_table(dk, folder, "lineitem"), DK_NAMES("o_orderkey"),
              DK_NAMES("l_orderkey"));
    df = join(df, read_table(dk, folder, "supplier"), DK_NAMES("l_suppkey", "c_nationkey"),
              DK_NAMES("s_suppkey", "s_nationkey"));
    df = join(df, read_table(dk, folder, "nation"), DK_NAMES("s_nationkey"),
              DK_NAMES("n_nationkey"));
    df = join(df, read_table(dk, folder, "region"), DK_NAMES("n_regionkey"),
              DK_NAMES("r_regionkey"));

    dk_frame date = dk_col(df, "o_orderdate");
    dk_frame in_1994 =
        dk_and(dk_ge(date, dk_text(dk, "1994-01-01")), dk_lt(date, dk_text(dk, "1995-01-01")));
    df = dk_filter(df, dk_and(dk_eq(dk_col(df, "r_name"), dk_text(dk, "ASIA")), in_1994));

    dk_frame paid = dk_sub(dk_int(dk, 1), dk_col(df, "l_discount"));
    df = dk_assign(df, "revenue", dk_mul(dk_col(df, "l_extendedprice"), paid));
    dk_frame nations =
        dk_sum(dk_groupby_column(dk_select(df, DK_NAMES("n_name", "revenue")), "n_name"));

    /* Any error of the lines above is reported here. */
    dk_sort_options largest_first = {.descending = (const bool[]){true}};
    dk_status status = dk_print(dk_sort_values(nations, DK_NAMES("revenue"), &largest_first));
    dk_close(dk);
    return status != DK_OK;
}
