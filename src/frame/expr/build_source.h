/* Reading files for who writes them again. */
#ifndef FRAME_EXPR_BUILD_SOURCE_H
#define FRAME_EXPR_BUILD_SOURCE_H

#include <cdask/frame.h>

struct source;

/* The frame of a source whose partitions are read. Takes the source; the expressions are locked. */
dk_frame frame_of_source(dk_context *dk, struct source *source);

/* dk_read_csv_list(), but whole numbers stay whole where some are missing. */
dk_frame read_csv_whole(dk_context *dk, dk_names paths, const dk_csv_options *options);

/* Refuses lists with NULL in them, and pairs that lack their second half.   Errors: DK_EINVAL. */
dk_status check_parquet_arguments(dk_names paths, const dk_parquet_options *options,
                                  dk_error *err) DK_NODISCARD;

#endif
