/* What a client can ask after a run, or in its midst: what ran when, why a task is where it is, and
 * a report to keep. */
#include <errno.h>
#include <stdio.h>

#include "base/error.h"
#include "base/plain.h"
#include "node/client/question_form.h"

/* 0 is no bound. */
static struct wire_value time_or_nil(double seconds)
{
    return seconds > 0 ? wire_float(seconds) : wire_nil();
}

dk_status dk_client_task_stream(dk_client *client, double start_s, double stop_s, dk_value *out,
                                dk_error *err)
{
    struct question_form form;
    question_begin(&form, client, "get_task_stream", 2);
    wire_put(&form.fields, "start", time_or_nil(start_s));
    wire_put(&form.fields, "stop", time_or_nil(stop_s));
    return question_ask(&form, out, err);
}

dk_status dk_client_story(dk_client *client, dk_future *const *futures, size_t nfutures,
                          dk_value *out, dk_error *err)
{
    struct question_form form;
    question_begin(&form, client, "get_story", 1);
    wire_put(&form.fields, "keys_or_stimuli", question_keys(&form, futures, nfutures));
    return question_ask(&form, out, err);
}

dk_status dk_client_why(dk_client *client, const char *key, dk_value *out, dk_error *err)
{
    struct question_form form;
    question_begin(&form, client, "why", 1);
    wire_put(&form.fields, "text", wire_text(key));
    return question_ask(&form, out, err);
}

/* ---- the report ---- */

static dk_status write_file(const char *path, struct wire_bytes text, dk_error *err)
{
    FILE *file = fopen(path, "wbe");
    if (!file)
        return error_set(err, DK_EIO, "%s: cannot be written: %s", path, plain_strerror(errno));
    bool is_written = fwrite(text.data, 1, text.nbytes, file) == text.nbytes;
    is_written &= fclose(file) == 0;
    return is_written
               ? DK_OK
               : error_set(err, DK_EIO, "%s: cannot be written: %s", path, plain_strerror(errno));
}

dk_status dk_client_save_report(dk_client *client, double start_s, const char *code,
                                const char *path, dk_error *err)
{
    struct question_form form;
    struct message answer;
    struct wire_bytes text;
    question_begin(&form, client, "performance_report", 4);
    wire_put(&form.fields, "start", wire_float(start_s));
    wire_put(&form.fields, "last_count", wire_int(0));
    wire_put(&form.fields, "code", wire_text(code ? code : ""));
    wire_put(&form.fields, "mode", wire_nil());
    DK_TRY(question_receive(&form, &answer, err));
    dk_status status = wire_read_text(&answer.root, &text)
                           ? write_file(path, text, err)
                           : error_set(err, DK_EPARSE, "the scheduler's report is not a string");
    message_deinit(&answer);
    return status;
}
