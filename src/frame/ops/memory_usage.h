/* The memory that partitions take. */
#ifndef FRAME_OPS_MEMORY_USAGE_H
#define FRAME_OPS_MEMORY_USAGE_H

#include <cdask/frame.h>

/* As dk_memory_usage_per_partition() with the index. Of a frame with one partition, the result may
 * have a row for each piece. */
dk_frame memory_usage_of_pieces(dk_frame frame);

#endif
