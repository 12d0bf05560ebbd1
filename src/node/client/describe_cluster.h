/* The workers of a client's cluster, for the planner of dataframes. */
#ifndef NODE_CLIENT_DESCRIBE_CLUSTER_H
#define NODE_CLIENT_DESCRIBE_CLUSTER_H

#include "graph/cluster_shape.h"
#include "graph/context.h"

/* The context's `describe_cluster`. */
void client_describe_cluster(dk_context *dk, const dk_get_options *options,
                             struct cluster_shape *out);

#endif
