/* Dask's settings for the scheduler that have no command-line option. */
#ifndef CLI_SCHEDULER_SETTINGS_H
#define CLI_SCHEDULER_SETTINGS_H

#include "node/scheduler/scheduler_node.h"
#include "node/settings.h"

#define SETTING_HTTP_ROUTES "distributed.scheduler.http.routes"
#define SETTING_REBALANCE   "distributed.worker.memory.rebalance"

/* Errors: DK_EINVAL; `err` names the setting and where it comes from. */
dk_status scheduler_settings_read(const struct settings *settings,
                                  struct scheduler_node_options *out, dk_error *err) DK_NODISCARD;

#endif
