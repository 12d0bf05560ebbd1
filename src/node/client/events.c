/* Events that others have logged at the scheduler, for those who want to hear of them at once. */
#include "base/error.h"
#include "node/client/answer.h"
#include "node/client/question_form.h"
#include "wire/box.h"

/* That nobody has taken yet: then the oldest go. */
#define NEVENTS_MAX 1000

dk_status dk_client_subscribe(dk_client *client, const char *topic, bool wants, dk_error *err)
{
    struct question_form form;
    if (strcmp(topic, "warn") == 0)
        client->warnings.is_subscribed = wants;
    question_begin(&form, client, wants ? "subscribe-topic" : "unsubscribe-topic", 2);
    wire_put(&form.fields, "topic", wire_text(topic));
    wire_put(&form.fields, "client", wire_text(client->name));
    return question_say(&form, err);
}

/* The lock is held. */
static struct wire_box *take_oldest(dk_client *client)
{
    struct wire_box **events = client->events.data;
    struct wire_box *oldest = events[0];
    memmove(events, events + 1, --client->events.count * sizeof(*events));
    return oldest;
}

static struct wire_box *box_as_told(dk_client *client, const struct wire_value *message)
{
    const struct wire_value *event = wire_find(message, "event");
    struct wire_entry fields[] = {{wire_text("topic"), wire_text("warn")},
                                  {wire_text("event"), event ? *event : wire_nil()},
                                  {wire_text("is_told"), wire_bool(true)}};
    struct wire_value marked = wire_map(fields, 3);
    return wire_box_new(client->memory, &marked);
}

dk_status events_take(dk_client *client, const struct wire_value *message)
{
    enum warning_fate fate = WARNING_PASSED;
    DK_TRY(client_warnings_take(client, message, &fate));
    if (fate == WARNING_DROPPED)
        return DK_OK;
    struct wire_box *box =
        fate == WARNING_TOLD ? box_as_told(client, message) : wire_box_new(client->memory, message);
    if (!box)
        return DK_ENOMEM;
    pthread_mutex_lock(&client->lock);
    if (client->events.count == NEVENTS_MAX)
        wire_box_unref(take_oldest(client));
    dk_status status = vector_append(&client->events, &box, 1);
    pthread_mutex_unlock(&client->lock);
    if (status != DK_OK)
        wire_box_unref(box);
    return status;
}

void events_deinit(dk_client *client)
{
    while (client->events.count)
        wire_box_unref(take_oldest(client));
    vector_deinit(&client->events);
}

static dk_status wait_for_event(dk_client *client, const struct wait_limit *limit, dk_error *err)
{
    dk_status status = DK_OK;
    while (status == DK_OK && !client->is_unwatched && !client->events.count) {
        status = client_check(client, err);
        if (status == DK_OK)
            status = limit_wait(client, limit, err);
    }
    if (status == DK_OK && client->is_unwatched)
        return error_set(err, DK_ECANCELED, "the client has stopped waiting for events");
    return status;
}

dk_status dk_client_next_event(dk_client *client, const dk_wait_options *options, dk_value *out,
                               dk_error *err)
{
    struct wire_box *event = NULL;
    struct wait_limit limit = limit_begin(options);
    pthread_mutex_lock(&client->lock);
    dk_status status = wait_for_event(client, &limit, err);
    if (status == DK_OK)
        event = take_oldest(client);
    pthread_mutex_unlock(&client->lock);
    if (event)
        status = answer_value(client->dk, &event->value, out, err);
    wire_box_unref(event);
    return status;
}
