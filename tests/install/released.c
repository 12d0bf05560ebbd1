/* A program as it could be written for the releases: structures are initialised by position, with
 * the members that they had then. It is C and C++. */
#include <cdask/cdask.h>
#include <stdio.h>
#include <string.h>

#define CHECK(condition) (nwrong += !(condition) && puts(#condition) >= 0)

static int nwrong;
static const dk_names none = {NULL, 0};

static void members_of_e2558cf(void)
{
    static const dk_fork_hooks hooks = {NULL, NULL, NULL, NULL, NULL};
    static volatile int cancel;
    dk_value raised = dk_value_null();
    dk_error error;

    dk_options options = {NULL, 1000, "sync", 3, &hooks};
    CHECK(options.memory_limit == 1000 && options.num_workers == 3 && options.fork_hooks == &hooks);
    dk_draw_options draw = {"order", "LR", true};
    CHECK(strcmp(draw.direction, "LR") == 0 && draw.full_keys && !draw.all_tasks);
    dk_client_options client = {"here", 2, NULL, NULL, NULL, true, DK_DIRECT_NO, &cancel};
    CHECK(client.no_default && client.direct_to_workers == DK_DIRECT_NO &&
          client.cancel == &cancel);
    dk_compute_options compute = {
        "sync", NULL, {2, NULL, 0, NULL, &cancel, true, &raised, NULL, NULL}, &error};
    CHECK(compute.run.no_fuse && compute.run.raised == &raised && compute.error == &error);
}

static void members_of_40090d64(void)
{
    dk_window window = {5, NULL, 2, true, "both"};
    CHECK(window.min_periods == 2 && window.center && strcmp(window.closed, "both") == 0);
    dk_merge_options merge = {"left", none, none, none, true, false,
                              "_a",   "_b", NULL, NULL, true, 7};
    CHECK(merge.left_index && merge.exchange && merge.npartitions == 7);
}

/* The library reads such a structure as it did. */
static void read_with_options(void)
{
    const char rows[] = "a;b\n1;2\n3;4\n";
    dk_csv_options csv = {none,  NULL, 0,  none, none,  false, none,
                          false, ';',  -1, NULL, false, 0,     true};
    dk_context *dk = dk_open(NULL);
    dk_frame frame = dk_read_csv_bytes(dk, "rows", rows, strlen(rows), &csv);
    CHECK(dk_frame_ncolumns(frame) == 2 && dk_frame_column_type(frame, 1) == DK_FLOAT64);
    dk_close(dk);
}

int main(void)
{
    members_of_e2558cf();
    members_of_40090d64();
    read_with_options();
    return nwrong;
}
