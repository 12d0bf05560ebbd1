#include "compression/stream.h"

#include <string.h>

#define HEAD_NBYTES 16

void *compression_alloc(void *memory, size_t nbytes)
{
    if (nbytes > SIZE_MAX - HEAD_NBYTES)
        return NULL;
    char *block = memory_alloc(memory, nbytes + HEAD_NBYTES);
    if (!block)
        return NULL;
    memcpy(block, &nbytes, sizeof nbytes);
    return block + HEAD_NBYTES;
}

void compression_free(void *memory, void *block)
{
    if (!block)
        return;
    char *start = (char *)block - HEAD_NBYTES;
    size_t nbytes;
    memcpy(&nbytes, start, sizeof nbytes);
    memory_free(memory, start, nbytes + HEAD_NBYTES);
}

static dk_status stored_step(void *state, struct stream_step *step, bool *is_open,
                             const char **fault)
{
    size_t n = step->nin < step->nout ? step->nin : step->nout;
    (void)state;
    (void)fault;
    memcpy(step->out, step->in, n);
    stream_step_advance(step, n, n);
    *is_open = false;
    return DK_OK;
}

const struct stream_codec stream_stored = {.name = "zip", .step = stored_step};

static dk_status begin_state(struct decompressor *decompressor)
{
    const struct stream_codec *codec = decompressor->codec;
    void *state = memory_calloc(decompressor->memory, codec->nbytes);
    if (!state || codec->begin(state, decompressor->memory) != DK_OK) {
        memory_free(decompressor->memory, state, codec->nbytes);
        return DK_ENOMEM;
    }
    decompressor->state = state;
    return DK_OK;
}

dk_status decompressor_step(struct decompressor *decompressor, struct stream_step *step)
{
    const struct stream_codec *codec = decompressor->codec;
    if (!step->nin && !decompressor->is_open)
        return DK_OK;
    if (!decompressor->state && codec->begin)
        DK_TRY(begin_state(decompressor));
    return codec->step(decompressor->state, step, &decompressor->is_open, &decompressor->fault);
}

void decompressor_deinit(struct decompressor *decompressor)
{
    if (!decompressor->state)
        return;
    decompressor->codec->end(decompressor->state);
    memory_free(decompressor->memory, decompressor->state, decompressor->codec->nbytes);
}

dk_status decompress_exactly(struct memory *memory, const struct stream_codec *codec,
                             const char *from, size_t nfrom, char *to, size_t nto)
{
    struct decompressor decompressor = {.memory = memory, .codec = codec};
    struct stream_step step = {.in = from, .nin = nfrom, .nout = nto, .is_last = true};
    dk_status status = DK_OK;
    step.out = to;
    while (status == DK_OK && (step.nout || decompressor.is_open)) {
        size_t nbefore = step.nin + step.nout;
        status = decompressor_step(&decompressor, &step);
        if (status == DK_OK && step.nin + step.nout == nbefore)
            status = DK_EPARSE;
    }
    decompressor_deinit(&decompressor);
    return status;
}
