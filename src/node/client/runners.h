/* Which workers of a scheduler in Python run the tasks of a client. */
#ifndef NODE_CLIENT_RUNNERS_H
#define NODE_CLIENT_RUNNERS_H

#include "node/client/client.h"

/* Whether client_check_runners() has seen a worker of cdask's. If not, Dask's run the tasks. */
bool client_has_native_workers(dk_client *client);

#endif
