#include "base/untold.h"

#include <stdbool.h>
#include <string.h>

static bool has_text(const struct untold_texts *texts, const char *text)
{
    for (size_t at = 0; at < texts->nbytes; at += strlen(texts->bytes + at) + 1) {
        if (strcmp(texts->bytes + at, text) == 0)
            return true;
    }
    return false;
}

static void add_text(struct untold_texts *texts, const char *text)
{
    size_t nbytes = strlen(text) + 1;
    if (nbytes > sizeof(texts->bytes) - texts->nbytes) {
        texts->nlost++;
        return;
    }
    memcpy(texts->bytes + texts->nbytes, text, nbytes);
    texts->nbytes += nbytes;
}

void untold_keep(void *self, const char *text)
{
    struct untold *untold = self;
    pthread_mutex_lock(&untold->lock);
    if (!has_text(&untold->texts, text))
        add_text(&untold->texts, text);
    pthread_mutex_unlock(&untold->lock);
}

void untold_take(struct untold *untold, struct untold_texts *out)
{
    pthread_mutex_lock(&untold->lock);
    *out = untold->texts;
    untold->texts.nbytes = untold->texts.nlost = 0;
    pthread_mutex_unlock(&untold->lock);
}
