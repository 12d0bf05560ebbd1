#include "frame/ops/named_errors.h"

#include <string.h>

#include "frame/plan/emission.h"

struct origin_names names_of_keys(const struct regroup_job *job, int32_t input, int32_t first,
                                  int32_t count)
{
    struct origin_names names = {0};
    for (int32_t i = first; i < first + count; i++)
        origin_names_add(&names, job->regroup->inputs[input]->columns[i]);
    return names;
}

static dk_status push_string(struct regroup_job *job, const char *string)
{
    dk_value value = dk_value_null();
    DK_TRY(dk_value_text(job->emission->lowering->dk, string, strlen(string), &value));
    return regroup_push(job, value);
}

dk_status regroup_add_named(struct regroup_job *job, const char *part, int64_t number,
                            const char *function, struct origin_names names, dk_task_id *out)
{
    dk_error ending = {0};
    if (!names.count)
        return regroup_add(job, part, number, function, out);
    origin_names_report(&names, &ending);
    DK_TRY(push_string(job, function));
    DK_TRY(push_string(job, ending.message));
    return regroup_add(job, part, number, "frame.named", out);
}
