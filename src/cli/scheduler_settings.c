#include "cli/scheduler_settings.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"

static bool lists_route(const struct settings *settings, const char *module)
{
    const struct setting *all = settings->all.data;
    for (size_t i = 0; i < settings->all.count; i++)
        if (settings_same_name(all[i].name, SETTING_HTTP_ROUTES, false) &&
            strcmp(all[i].value, module) == 0)
            return true;
    return false;
}

static dk_status refuse_setting(const struct setting *setting, const char *expected, dk_error *err)
{
    return error_set(err, DK_EINVAL, "%s (%s): expected %s, not '%s'", setting->name, setting->from,
                     expected, setting->value);
}

static dk_status read_fraction(const struct setting *setting, double *out, dk_error *err)
{
    char *end;
    if (!setting)
        return DK_OK;
    *out = strtod(setting->value, &end);
    return !*end && *out >= 0 && *out <= 1 ? DK_OK
                                           : refuse_setting(setting, "a number from 0 to 1", err);
}

static dk_status read_measure(const struct setting *setting, enum sched_measure *out, dk_error *err)
{
    static const char *const names[] = {[SCHED_OPTIMISTIC] = "optimistic",
                                        [SCHED_PROCESS] = "process",
                                        [SCHED_MANAGED] = "managed",
                                        [SCHED_MANAGED_TOTAL] = "managed_total"};
    if (!setting)
        return DK_OK;
    for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
        if (strcmp(setting->value, names[i]) == 0) {
            *out = (enum sched_measure)i;
            return DK_OK;
        }
    return refuse_setting(setting, "optimistic, process, managed or managed_total", err);
}

dk_status scheduler_settings_read(const struct settings *settings,
                                  struct scheduler_node_options *out, dk_error *err)
{
    struct sched_rebalance *rebalance = &out->core.rebalance;
    out->has_http_api = lists_route(settings, "distributed.http.scheduler.api");
    *rebalance = SCHED_REBALANCE_DEFAULTS;
    DK_TRY(read_measure(settings_find(settings, SETTING_REBALANCE ".measure"), &rebalance->measure,
                        err));
    DK_TRY(read_fraction(settings_find(settings, SETTING_REBALANCE ".sender-min"),
                         &rebalance->sender_min, err));
    DK_TRY(read_fraction(settings_find(settings, SETTING_REBALANCE ".recipient-max"),
                         &rebalance->recipient_max, err));
    return read_fraction(settings_find(settings, SETTING_REBALANCE ".sender-recipient-gap"),
                         &rebalance->gap, err);
}
