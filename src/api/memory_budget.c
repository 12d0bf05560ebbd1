/* How much data a context keeps in memory, and where the rest goes. */
#include <cdask/context.h>

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "api/memory_budget.h"
#include "base/error.h"
#include "base/plain.h"
#include "base/quantity.h"
#include "frame/expr/expression.h"
#include "graph/context.h"
#include "platform/files.h"
#include "platform/machine.h"

/* Of the machine's or the container's memory. The rest is for other things that the process has,
 * and for pages of what is on disk. */
#define DEFAULT_PART 0.6

/* Who has named a folder hears at once that it is none. */
static dk_status check_folder(const char *folder, dk_error *err)
{
    struct stat status;
    int errnum = 0;
    if (stat(folder, &status) != 0 || access(folder, W_OK | X_OK) != 0)
        errnum = errno;
    else if (!S_ISDIR(status.st_mode))
        errnum = ENOTDIR;
    if (!errnum)
        return DK_OK;
    return error_set(err, DK_EIO, "%s: cannot spill to this folder: %s", folder,
                     plain_strerror(errnum));
}

static dk_status choose_folder(const char *given, const char **out, dk_error *err)
{
    const char *setting = getenv("CDASK_SPILL_FOLDER");
    bool is_given = given && *given, is_set = !is_given && setting && *setting;
    *out = is_given ? given : is_set ? setting : default_spill_folder();
    dk_status status = is_given || is_set ? check_folder(*out, err) : DK_OK;
    if (status != DK_OK && is_set)
        error_prefix(err, "CDASK_SPILL_FOLDER");
    return status;
}

static dk_status read_budget(const char *text, int64_t *out, dk_error *err)
{
    double nbytes = 0;
    if (plain_same(text, "none")) {
        *out = INT64_MAX;
        return DK_OK;
    }
    if (!quantity_parse_memory(text, &nbytes) || !(nbytes >= 1))
        return error_set(err, DK_EINVAL,
                         "expected an amount of memory such as 4GiB, a fraction such as 0.5, or "
                         "none, not '%s'",
                         text);
    *out = (int64_t)nbytes;
    return DK_OK;
}

static dk_status choose_budget(const char *given, int64_t *out, bool *is_asked_for, dk_error *err)
{
    const char *setting = getenv("CDASK_MEMORY_BUDGET");
    *is_asked_for = (given && *given) || (setting && *setting);
    if (given && *given)
        return read_budget(given, out, err);
    *out = (int64_t)(DEFAULT_PART * (double)machine_nbytes());
    if (!setting || !*setting)
        return DK_OK;
    dk_status status = read_budget(setting, out, err);
    if (status != DK_OK)
        error_prefix(err, "CDASK_MEMORY_BUDGET");
    return status;
}

static dk_status set_budget(dk_context *dk, int64_t nbytes, bool is_asked_for, const char *folder,
                            dk_error *err)
{
    const char *chosen = NULL;
    DK_TRY(choose_folder(folder, &chosen, err));
    int64_t before = memory_use(dk->memory).budget; /* 0: none */
    if (memory_set_budget(dk->memory, nbytes, is_asked_for, chosen) != DK_OK)
        return error_nomem(err);
    /* The caches cannot spill, and may have grown past the new budget. */
    if (!before || nbytes < before)
        expressions_clear_caches(dk->expressions);
    return DK_OK;
}

dk_status dk_set_memory_budget(dk_context *dk, const char *budget, const char *folder,
                               dk_error *err)
{
    int64_t nbytes = 0;
    bool is_asked_for = false;
    DK_TRY(choose_budget(budget, &nbytes, &is_asked_for, err));
    return set_budget(dk, nbytes, is_asked_for, folder, err);
}

dk_status memory_budget_open(dk_context *dk, const dk_options *options, dk_error *err)
{
    int64_t nbytes = options ? options->memory_budget : 0;
    const char *folder = options ? options->spill_folder : NULL;
    if (!nbytes)
        return dk_set_memory_budget(dk, NULL, folder, err);
    return set_budget(dk, nbytes < 0 ? INT64_MAX : nbytes, true, folder, err);
}
