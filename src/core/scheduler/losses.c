#include "core/scheduler/losses.h"

#include <stdio.h>
#include <string.h>

#include "core/scheduler/messages.h"
#include "core/scheduler/state.h"

#define RECENT_US 120000000 /* so long the page says it */

void sched_note_loss(struct sched *sched, struct wire_bytes key)
{
    struct losses *losses = &sched->losses;
    losses->count++;
    key_text(key, losses->keys[losses->count % LOSSES_NKEPT], LOSSES_KEY_MAX);
}

const char *sched_lost_key(const struct sched *sched, uint32_t loss)
{
    const struct losses *losses = &sched->losses;
    bool is_kept = loss && loss <= losses->count && losses->count - loss < LOSSES_NKEPT;
    return is_kept ? losses->keys[loss % LOSSES_NKEPT] : NULL;
}

void sched_warn_of_loss(struct sched *sched, struct wire_bytes key)
{
    char shown[LOSSES_KEY_MAX];
    struct losses *losses = &sched->losses;
    const char *lost = sched_lost_key(sched, losses->count);
    if (losses->ntold && losses->told[losses->ntold % LOSSES_NTOLD].at_us == sched->now_us)
        return;
    losses->ntold++;
    char *text = losses->told[losses->ntold % LOSSES_NTOLD].text;
    losses->told[losses->ntold % LOSSES_NTOLD].at_us = sched->now_us;
    key_text(key, shown, sizeof(shown));
    if (lost && strcmp(lost, shown) != 0)
        snprintf(text, sizeof(losses->told->text),
                 "Task '%s' can never run: it needs '%s', which is lost, and cannot be recomputed",
                 shown, lost);
    else
        snprintf(text, sizeof(losses->told->text),
                 "Task '%s' can never run: no client has defined it", shown);
    sched_tell_log(sched, text);
}

const char *sched_recent_loss(const struct sched *sched, uint32_t n)
{
    const struct losses *losses = &sched->losses;
    if (n >= LOSSES_NTOLD || n >= losses->ntold)
        return NULL;
    uint32_t place = (losses->ntold - n) % LOSSES_NTOLD;
    return sched->now_us - losses->told[place].at_us < RECENT_US ? losses->told[place].text : NULL;
}
