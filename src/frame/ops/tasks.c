#include "frame/ops/tasks.h"

#include "base/error.h"
#include "frame/exec/group_shuffle.h"
#include "frame/exec/join_build.h"
#include "frame/ops/distinct/partitioned_distinct.h"
#include "frame/ops/encoded_keys.h"
#include "frame/ops/explode.h"
#include "frame/ops/index/label_pieces.h"
#include "frame/ops/join/partitioned_join.h"
#include "frame/ops/repartition/even_partitions.h"
#include "frame/ops/sort/adaptive_partitions.h"
#include "frame/ops/sort/group_quantiles.h"
#include "frame/ops/sort/sorted_quantile.h"
#include "frame/ops/shuffle/reread.h"
#include "frame/ops/shuffle/return_trip.h"
#include "frame/ops/shuffle/shard_store.h"
#include "frame/ops/shuffle/shuffle_tasks.h"
#include "frame/ops/shuffle/staging.h"
#include "frame/ops/window/group_carry.h"
#include "frame/plan/build_sizes.h"
#include "frame/ops/tables/spread.h"
#include "graph/shards.h"

static const struct {
    const char *name;
    dk_function function;
} functions[] = {
    {"frame.slice", slice_rows},
    {"frame.limit", keep_first_rows},
    {"frame.loc", loc_rows},
    {"frame.look", look_for_label},
    {"frame.found", check_label},
    {"frame.among", rows_among},
    {"frame.listed", order_by_list},
    {"frame.count", count_rows},
    {"frame.number", number_rows},
    {"frame.places", add_places},
    {"frame.label", label_rows},
    {"frame.facts", learn_facts},
    {"frame.bounds", choose_bounds},
    {"frame.piece_bounds", choose_piece_bounds},
    {"frame.nbytes", measure_value},
    {"frame.count_parts", count_partitions_by_size},
    {"frame.hot", find_hot_keys},
    {"frame.tally", tally_hot_keys},
    {"frame.cells", cut_hot_keys},
    {"frame.split", split_partition},
    {"frame.reread", reread_partition},
    {"frame.reread_batch", reread_batch},
    {"frame.stage", stage_sampled_rows},
    {"frame.staged_facts", list_staged_facts},
    {"frame.staged_tallies", list_staged_tallies},
    {"frame.staged_split", split_staged_rows},
    {"frame.bundle", bundle_splits},
    {"frame.resplit", split_again},
    {"frame.gather", gather_parts},
    {"frame.sort", sort_partition},
    {"frame.carried", compute_carried},
    {"frame.carry", next_carry},
    {"frame.rolling", compute_rolling},
    {"frame.bins", complete_range},
    {"frame.between", rows_between},
    {"frame.sample", sample_rows},
    {"frame.explode", explode_rows},
    {"frame.memory", measure_partition},
    {"frame.encode_keys", encode_group_keys},
    {"frame.decode_keys", decode_group_keys},
    {JOIN_BUILD_TASK, build_hash_join},
    {"frame.key_filter", build_key_filter},
    {"frame.near", rows_near},
    {"frame.few", index_few},
    {"frame.meeting", keep_meeting},
    {"frame.once", check_once},
    {"frame.gather_once", gather_and_check_once},
    {"frame.all_once", check_all_once},
    {"frame.ascending", check_ascending},
    {"frame.asof", join_nearest},
    {"frame.join", join_rows},
    {"frame.join_sorted", join_sorted_rows},
    {"frame.distinct", keep_distinct},
    {"frame.top", keep_top},
    {"frame.ordinals", number_for_marks},
    {"frame.spread", spread_rows},
    {"frame.marks", mark_duplicates},
    {"frame.by_group", compute_groups},
    {"frame.carried_groups", compute_carried_groups},
    {"frame.group_carry", next_group_carry},
    {"frame.index_by_position", index_by_position},
    {"frame.tops", mark_tops},
    {"frame.deal", deal_rows},
    {"frame.collect", collect_part},
    {"frame.return", return_part},
    {BARRIER_TASK, list_map_outputs},
    {RESTARTING_BARRIER_TASK, list_map_outputs},
    {"frame.slice_shards", slice_map_output},
    {"frame.merge_shards", merge_map_outputs},
    {STORE_SHARDS_TASK, store_shards},
    {MERGE_DIRECTORIES_TASK, merge_directories},
    {PUBLISH_DIRECTORY_TASK, publish_directory},
    {"frame.restore", restore_rows},
    {"frame.shard_groups", shard_groups},
    {"frame.finish_bucket", finish_bucket},
    {"frame.build_size", measure_build_side},
    {"frame.check_build_size", check_build_size},
    {"frame.shard_join", shard_join_side},
    {"frame.join_buckets", join_buckets},
    {"frame.gather_and_join", gather_and_join},
    {"frame.shard_distinct", shard_distinct_rows},
    {"frame.distinct_bucket", reduce_distinct_bucket},
    {"frame.row_offsets", sum_row_counts},
    {"frame.shard_evenly", shard_evenly},
    {"frame.count_present", count_present},
    {"frame.around_quantile", take_around_quantile},
    {"frame.interpolate_quantile", interpolate_quantile},
    {"frame.group_edges", find_group_edges},
    {"frame.group_quantiles", take_group_quantiles},
};

dk_status rows_register(dk_context *dk, dk_error *err)
{
    for (size_t i = 0; i < sizeof(functions) / sizeof(functions[0]); i++)
        DK_TRY(dk_register(dk, functions[i].name, functions[i].function, NULL, err));
    return DK_OK;
}
