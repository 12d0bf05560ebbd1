#include "cli/why.h"

#include <stdio.h>

#include "cli/ask.h"

static const char usage[] =
    "Usage: cdask why [OPTION]... ADDRESS KEY\n"
    "Ask cdask's scheduler at ADDRESS why the task KEY waits, runs where it does, was computed "
    "again\n"
    "or is gone: what it waits for, and what was decided about it lately.\n"
    "KEY is as the dashboard and logs show it: inc-1, or \"('read-csv', 0)\" in quotes.\n"
    "\n" ASK_USAGE;

static int show(const struct ask *ask, const struct wire_value *answer)
{
    struct text text;
    struct wire_bytes told;
    if (!wire_read_text(answer, &told))
        return ask_complain(ask, "the scheduler answers with something other than a string");
    text_init(&text, ask->memory);
    ask_put_foreign(&text, told, true);
    int failed = text_status(&text) != DK_OK;
    if (failed)
        ask_complain(ask, dk_status_text(DK_ENOMEM));
    else
        fwrite(text.data, 1, text.length, stdout);
    text_deinit(&text);
    return failed;
}

static int ask_why(struct ask *ask)
{
    struct wire_entry entries[] = {{wire_text("op"), wire_text("why")},
                                   {wire_text("text"), wire_text(ask->key)}};
    struct wire_value question = wire_map(entries, 2);
    struct message answer;
    dk_error err = {0};
    if (ask_question(ask, &question, &answer, &err) != DK_OK)
        return ask_complain(ask, err.message);
    int failed = show(ask, &answer.root);
    message_deinit(&answer);
    return failed;
}

int why_command(dk_context *host, int argc, char **argv)
{
    struct ask ask = {.name = "why", .usage = usage, .takes_key = true};
    (void)host;
    return ask_command(&ask, argc, argv, ask_why);
}
