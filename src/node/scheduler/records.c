/* What people ask after a run, or in its midst: what ran when, why a task is where it is, and a
 * report of it all as one file.
 *
 * Source: distributed.scheduler.Scheduler (get_task_stream, get_story, performance_report). */
#include <math.h>

#include "base/error.h"
#include "base/time.h"
#include "core/scheduler/overview.h"
#include "core/scheduler/why.h"
#include "node/page_report.h"
#include "node/scheduler/asking.h"
#include "node/scheduler/survey.h"
#include "wire/json.h"

/* So long a report waits for the profiles of workers. */
#define PROFILE_MS 10000

static void answer_text(struct asking *asking, struct text *text)
{
    asking->builder.failed |= text->failed;
    asking_answer(asking, (struct wire_value){WIRE_TEXT,
                                              (uint32_t)text->length,
                                              {.bytes = text->data ? text->data : ""}});
    text_deinit(text);
}

/* ---- what ran when ---- */

/* Seconds since 1970, or a text as "10 s": so long ago. NAN: nothing is said. */
static double read_time(const struct wire_value *value, dk_error *err)
{
    double seconds = NAN;
    if (!value || value->kind == WIRE_NIL || decode_seconds(value, &seconds, err) != DK_OK)
        return NAN;
    return value->kind == WIRE_TEXT ? time_wall_s() - seconds : seconds;
}

void scheduler_get_task_stream(void *self, struct request *request)
{
    struct asking asking;
    asking_begin(&asking, self, request);
    struct history_choice choice = {.count = -1, .first = -1};
    choice.start_s = read_time(wire_find(asking.message, "start"), &asking.err);
    choice.stop_s = read_time(wire_find(asking.message, "stop"), &asking.err);
    (void)wire_read_int(wire_find(asking.message, "count"), &choice.count);
    (void)wire_read_int(wire_find(asking.message, "start_index"), &choice.first);
    asking_answer(&asking, sched_list_history(asking.node->sched, &asking.builder, &choice));
}

void scheduler_get_task_stream_index(void *self, struct request *request)
{
    struct asking asking;
    asking_begin(&asking, self, request);
    asking_answer(&asking, wire_int(sched_history_count(asking.node->sched)));
}

/* {"now", "cluster", "troubles"}: what `cdask top` shows. */
void scheduler_overview(void *self, struct request *request)
{
    struct asking asking;
    asking_begin(&asking, self, request);
    struct wire_filling map = wire_begin_map(&asking.builder, 3);
    wire_put(&map, "now", wire_float(time_wall_s()));
    wire_put(&map, "cluster", sched_describe_overview(asking.node->sched, &asking.builder));
    wire_put(&map, "troubles", sched_list_troubles(asking.node->sched, &asking.builder));
    asking_answer(&asking, wire_end_map(&map));
}

/* ---- why ---- */

/* {"key": a key, or "text": as people copy it} */
void scheduler_why(void *self, struct request *request)
{
    struct asking asking;
    struct text text;
    struct wire_bytes key;
    const char *shown = NULL;
    asking_begin(&asking, self, request);
    struct decoder *decoder = &asking.decoding.decoder;
    text_init(&text, asking.node->memory);
    dk_status status = decode_text(decoder, wire_find(asking.message, "text"), &shown);
    if (status == DK_OK && shown) {
        status = sched_read_key(asking.node->sched, shown, decoder->scratch, &asking.err);
        key = (struct wire_bytes){decoder->scratch->data, decoder->scratch->count};
    } else if (status == DK_OK) {
        status = decode_key(decoder, wire_find(asking.message, "key"), &key);
    }
    if (status == DK_OK)
        (void)sched_why(asking.node->sched, key, &text);
    answer_text(&asking, &text);
}

void scheduler_get_story(void *self, struct request *request)
{
    struct asking asking;
    struct key_list keys = {0};
    asking_begin(&asking, self, request);
    (void)!decode_keys(&asking.decoding.decoder, wire_find(asking.message, "keys_or_stimuli"),
                       &keys);
    asking_answer(&asking, sched_story(asking.node->sched, &keys, &asking.builder));
}

/* ---- the report ---- */

static void put_logs(struct scheduler_node *node, struct text *out)
{
    text_puts(out, ",\n[\"log\",");
    logs_write_json(&node->logs, out);
    text_putc(out, ']');
}

static void put_tasks(const struct scheduler_node *node, uint64_t place, struct text *out)
{
    for (bool has_more = true; has_more;) {
        size_t length = out->length;
        text_puts(out, ",\n[\"tasks\",");
        has_more = sched_write_history(node->sched, &place, out) && !out->failed;
        if (has_more)
            text_putc(out, ']');
        else
            out->length = length;
    }
}

/* What workers have answered who keep one. */
static void put_profiles(const struct survey *survey, struct text *out)
{
    for (uint32_t i = 0; i < survey->count; i++) {
        const struct survey_answer *answer = &survey->answers[i];
        const struct wire_value *slices =
            survey_has_answer(answer) ? wire_find(&answer->message.root, "slices") : NULL;
        struct wire_value worker = wire_text(answer->worker);
        if (!slices || slices->kind != WIRE_ARRAY || !slices->count)
            continue;
        text_puts(out, ",\n[\"profile\",{\"worker\":");
        wire_write_json(out, &worker);
        text_puts(out, ",\"slices\":");
        wire_write_json(out, slices);
        text_puts(out, "}]");
    }
}

static void put_heading(const struct survey *survey, double start_s, struct text *out)
{
    const struct wire_value nothing = wire_nil();
    const struct wire_value *code = wire_find(&survey->question.root, "code");
    text_puts(out, "[[\"about\",");
    live_write_about(survey->node, out);
    double dropped_s = sched_history_dropped_s(survey->node->sched);
    text_printf(out,
                "],\n[\"report\",{\"start\":%.6f,\"stop\":%.6f,\"missing\":%.6f,\"code\":", start_s,
                time_wall_s(), dropped_s > start_s ? dropped_s : 0);
    wire_write_json(out, code && code->kind == WIRE_TEXT ? code : &nothing);
    text_puts(out, "}],\n[\"gone\",");
    sched_write_gone(survey->node->sched, out);
    text_puts(out, "],\n[\"overview\",");
    live_write_overview(survey->node, out);
    text_putc(out, ']');
}

static double start_of(const struct survey *survey)
{
    double start_s = read_time(wire_find(&survey->question.root, "start"), NULL);
    return start_s > 0 ? start_s : 0;
}

static void finish_report(struct survey *survey)
{
    struct text recorded, document;
    struct scheduler_node *node = survey->node;
    text_init(&recorded, node->memory);
    text_init(&document, node->memory);
    put_heading(survey, start_of(survey), &recorded);
    put_tasks(node, sched_history_place(node->sched, start_of(survey)), &recorded);
    put_profiles(survey, &recorded);
    put_logs(node, &recorded);
    text_puts(&recorded, "]");
    page_write_report(&recorded, &document);
    text_deinit(&recorded);
    struct wire_value reply = {WIRE_TEXT, (uint32_t)document.length, {.bytes = document.data}};
    if (document.failed)
        request_fail(survey->request, &(dk_error){.status = DK_ENOMEM, .message = "out of memory"});
    else
        request_reply(survey->request, &reply);
    text_deinit(&document);
    survey_free(survey);
}

/* {"start": seconds since 1970, "code": what was run}: the report as a text. */
void scheduler_performance_report(void *self, struct request *request)
{
    struct scheduler_node *node = self;
    struct survey *survey =
        survey_new(node, request, sched_nworkers(node->sched) + 1, finish_report);
    if (!survey)
        return;
    struct wire_entry fields[] = {
        {wire_text("op"), wire_text("profile_since")},
        {wire_text("start"), wire_float(start_of(survey) > 0 ? start_of(survey) : 1)}};
    struct wire_value question = wire_map(fields, 2);
    survey->timeout_ms = PROFILE_MS;
    scheduler_ask_all(survey, false, &question);
}
