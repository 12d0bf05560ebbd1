/* Messages to the scheduler, and questions to it and to workers, one or several at a time: the
 * loop's thread sends them, who asks waits for the answers. */
#include "base/error.h"
#include "node/client/recovery.h"

/* A question may fail before the stream does: it is repeated a few times, after a pause. */
#define REPEATS_MAX    5
#define REPEAT_PAUSE_S 0.2

struct sending {
    struct command command;
    const struct wire_value *message;
    const struct wire_value *brief;
    uint64_t session;
};

/* What was let go of before goes first: it may be wanted again by this message. */
static void run_send(dk_client *client, struct command *command)
{
    struct sending *sending = (struct sending *)command;
    dk_error err = {0};
    futures_flush(client);
    bool is_brief = sending->brief && sending->session == client->nsessions;
    dk_status status = recovery_send_as(client, sending->message,
                                        is_brief ? sending->brief : sending->message, &err);
    client_done(client, command, status, &err);
}

dk_status client_send_brief(dk_client *client, const struct wire_value *message,
                            const struct wire_value *brief, uint64_t session, dk_error *err)
{
    struct sending sending = {{.run = run_send}, message, brief, session};
    return client_run(client, &sending.command, err);
}

dk_status client_send(dk_client *client, const struct wire_value *message, dk_error *err)
{
    return client_send_brief(client, message, NULL, 0, err);
}

/* Questions that are on their way together. */
struct asking {
    struct command command;
    struct client_question *questions;
    size_t count;
    size_t npending; /* answers and loans; the loop's thread */
};

static void end_part(void *self)
{
    struct client_question *question = self;
    if (--question->asking->npending == 0)
        client_done(question->client, &question->asking->command, DK_OK, NULL);
}

static void end_question(struct client_question *question, const dk_error *why)
{
    question->call = NULL;
    if (why)
        question->why = *why;
    end_part(question);
}

static void on_answer(void *self, struct message *answer, const dk_error *why)
{
    struct client_question *question = self;
    question->has_answer = answer;
    if (answer)
        question->answer = *answer;
    if (answer && question->answered)
        question->answered(question->self, &answer->root);
    end_question(question, why);
}

static dk_status ask_one(dk_client *client, struct client_question *question, dk_error *err)
{
    struct pool_question asked = {.message = question->message,
                                  .timeout_ms = question->timeout_ms,
                                  .confirms = question->confirms,
                                  .answered = on_answer,
                                  .self = question};
    asked.address = question->worker ? *question->worker : client->address;
    if (question->lends) {
        asked.loan = (struct loan){end_part, question};
        question->asking->npending++;
    }
    if (question->worker)
        return pool_ask(client->pool, &asked, &question->call, err);
    return client_ask_in_words(client, &asked, &question->call, err);
}

static void run_ask(dk_client *client, struct command *command)
{
    struct asking *asking = (struct asking *)command;
    size_t count = asking->npending = asking->count;
    for (size_t i = 0; i < count; i++) { /* the last one's end may be that of all of them */
        struct client_question *question = &asking->questions[i];
        dk_error err = {0};
        question->client = client;
        question->asking = asking;
        if (ask_one(client, question, &err) != DK_OK)
            end_question(question, &err);
    }
}

/* Takes questions back. They have begun by now, as commands are run in order. */
struct taking_back {
    struct command command;
    struct asking *asking;
};

static void run_take_back(dk_client *client, struct command *command)
{
    struct asking *asking = ((struct taking_back *)command)->asking;
    for (size_t i = 0; i < asking->count; i++) {
        struct client_question *question = &asking->questions[i];
        if (!question->call)
            continue;
        pool_cancel(question->call);
        end_question(question, &(dk_error){.status = DK_ECANCELED});
    }
    client_done(client, command, DK_OK, NULL);
}

/* The lock is held. */
static void take_back(dk_client *client, struct asking *asking)
{
    struct taking_back back = {.command = {.run = run_take_back, .is_own = true}, .asking = asking};
    client_begin(client, &back.command, NULL);
    while (!back.command.is_done || !asking->command.is_done) /* a loan ends with its connection */
        pthread_cond_wait(&client->changed, &client->lock);
}

/* ---- waiting for answers ---- */

/* A sign of life that the scheduler is asked for shortly before a time is over that it keeps, too.
 * A living one may say a little late that it is; one that has stopped is not waited for. */
struct pulse {
    struct asking asking;
    struct client_question question;
    struct wire_entry op;
    struct wire_value message;
    bool is_asked;
};

#define LATE_S 2.0

static void ask_for_life(dk_client *client, struct pulse *pulse)
{
    pulse->op = (struct wire_entry){wire_text("op"), wire_text("echo")};
    pulse->message = wire_map(&pulse->op, 1);
    pulse->question.message = &pulse->message;
    pulse->asking =
        (struct asking){.command.run = run_ask, .questions = &pulse->question, .count = 1};
    pulse->is_asked = true;
    client_begin(client, &pulse->asking.command, NULL);
}

static void end_pulse(dk_client *client, struct pulse *pulse)
{
    if (pulse->is_asked && !pulse->asking.command.is_done)
        take_back(client, &pulse->asking);
    if (pulse->question.has_answer)
        message_deinit(&pulse->question.answer);
}

/* The time of `limit` is over. Returns whether there is more. */
static bool wait_longer(dk_client *client, struct pulse *pulse, struct wait_limit *limit)
{
    if (!limit->is_shared)
        return false;
    if (!pulse->is_asked) {
        ask_for_life(client, pulse);
        limit_extend(limit, CLIENT_PULSE_S);
        return true;
    }
    limit->is_shared = false;
    limit_extend(limit, LATE_S);
    return pulse->asking.command.is_done && pulse->question.has_answer;
}

/* The lock is held. */
static dk_status wait_for_answers(dk_client *client, struct asking *asking, struct wait_limit limit,
                                  dk_error *err)
{
    struct pulse pulse = {.is_asked = false};
    dk_status status = DK_OK;
    while (!asking->command.is_done && status == DK_OK) {
        status = client_check(client, err); /* the answer may depend on what was told before */
        if (status == DK_OK)
            status = limit_wait(client, &limit, err);
        if (status == DK_ETIMEDOUT && wait_longer(client, &pulse, &limit)) {
            status = DK_OK;
            if (err)
                *err = (dk_error){0};
        }
    }
    if (status != DK_OK)
        take_back(client, asking);
    end_pulse(client, &pulse);
    return status == DK_OK ? asking->command.status : status;
}

/* The lock is held. */
static dk_status wait_for_connection(dk_client *client, const struct wait_limit *limit,
                                     dk_error *err)
{
    while (client->state == CLIENT_RECONNECTING)
        DK_TRY(limit_wait(client, limit, err));
    return client_check(client, err);
}

dk_status client_ask_each(dk_client *client, struct client_question *questions, size_t count,
                          const struct wait_limit *limit, dk_error *err)
{
    struct asking asking = {.command.run = run_ask, .questions = questions, .count = count};
    dk_error why = {0};
    pthread_mutex_lock(&client->lock);
    dk_status status = count ? wait_for_connection(client, limit, err) : DK_OK;
    if (status == DK_OK && count) {
        client_begin(client, &asking.command, &why);
        status = wait_for_answers(client, &asking, *limit, err);
    }
    pthread_mutex_unlock(&client->lock);
    if (why.status != DK_OK && why.status == status && err)
        *err = why;
    return status;
}

/* A question that was answered while it was taken back counts as answered. */
static dk_status ask_once(dk_client *client, const struct wire_value *message,
                          const struct wait_limit *limit, struct message *answer, bool *has_answer,
                          dk_error *err)
{
    struct client_question question = {.message = message};
    question.lends = client->scheduler.dialect != DIALECT_2022 && /* whose messages are rewritten */
                     wire_text_is(wire_find(message, "op"), "scatter");
    dk_status status = client_ask_each(client, &question, 1, limit, err);
    *has_answer = question.has_answer;
    if (question.has_answer)
        *answer = question.answer;
    bool is_answered = question.has_answer && question.why.status == DK_OK;
    if (is_answered)
        return DK_OK;
    if (status == DK_OK && err)
        *err = question.why;
    return status == DK_OK ? question.why.status : status;
}

static bool is_idempotent(const struct wire_value *message)
{
    static const char *const ops[] = {"gather", "who_has", "has_what", "identity",
                                      "ncores", "nbytes",  "scatter",  "processing",
                                      "retry",  "logs",    "versions", "worker_logs"};
    for (size_t i = 0; i < sizeof(ops) / sizeof(*ops); i++)
        if (wire_text_is(wire_find(message, "op"), ops[i]))
            return true;
    return false;
}

/* The attempts to ask a question in one session with a scheduler. */
struct attempts {
    uint64_t session;
    int count;
};

/* After a connection has failed: false if the scheduler is alive, so that waiting does not help. */
static bool may_ask_again(dk_client *client, struct attempts *attempts)
{
    dk_wait_options patience = {.timeout_s = REPEAT_PAUSE_S, .has_timeout = true};
    struct wait_limit pause = limit_begin(&patience);
    pthread_mutex_lock(&client->lock);
    if (attempts->session != client->nsessions)
        *attempts = (struct attempts){.session = client->nsessions};
    while (client->state == CLIENT_OPEN && limit_wait(client, &pause, NULL) == DK_OK)
        continue;
    bool may = client->state == CLIENT_RECONNECTING ||
               (client->state == CLIENT_OPEN && attempts->count++ < REPEATS_MAX);
    pthread_mutex_unlock(&client->lock);
    return may;
}

dk_status client_ask_all(dk_client *client, const struct wire_value *message,
                         const struct wait_limit *limit, struct message *answer, bool *has_answer,
                         dk_error *err)
{
    struct attempts attempts = {0};
    dk_error why = {0};
    dk_status status;
    do
        status = ask_once(client, message, limit, answer, has_answer, &why);
    while (status == DK_EIO && !*has_answer && client->recovery.is_enabled &&
           is_idempotent(message) && may_ask_again(client, &attempts));
    if (status != DK_OK && err)
        *err = why;
    return status;
}

dk_status client_ask(dk_client *client, const struct wire_value *message,
                     const struct wait_limit *limit, struct message *answer, dk_error *err)
{
    bool has_answer;
    dk_status status = client_ask_all(client, message, limit, answer, &has_answer, err);
    if (status != DK_OK && has_answer)
        message_deinit(answer);
    return status;
}
