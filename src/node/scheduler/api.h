/* The HTTP API under /api/v1, with which the Kubernetes operator scales a cluster.
 *
 * Source: distributed.http.scheduler.api. */
#ifndef NODE_SCHEDULER_API_H
#define NODE_SCHEDULER_API_H

#include "node/http.h"

/* Pages whose `self` is the scheduler's node. */
void api_write_version(void *self, struct text *out);
void api_write_workers(void *self, struct text *out);
void api_write_adaptive_target(void *self, struct text *out);
void api_write_idleness(void *self, struct text *out);
void api_retire_workers(void *self, struct wire_bytes body, struct http_call *call);

#endif
