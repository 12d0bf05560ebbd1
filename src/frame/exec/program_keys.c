#include "frame/exec/program_keys.h"

const struct step *sink_row_key(const struct program *program, const struct sink *sink)
{
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        if (step->kind == STEP_CALL && step->out == sink->key && step->function->joins_keys)
            return step;
    }
    return NULL;
}

struct sink_keys sink_keys_of(const struct program *program, const struct sink *sink)
{
    struct sink_keys keys = {.count = sink->key != NO_REGISTER, .registers = {sink->key}};
    const struct step *step = sink_row_key(program, sink);
    if (step && step->ninputs > 1 && !aggregation_sorts_all(&sink->grouped->aggregation)) {
        keys.count = step->ninputs;
        keys.keeps_missing = step->function->op;
        for (int32_t i = 0; i < keys.count; i++)
            keys.registers[i] = step->inputs[i];
    }
    for (int32_t i = 0; i < keys.count; i++) {
        dk_type type = program_type(program, keys.registers[i]);
        keys.types[i] = type == DK_CATEGORY ? DK_TEXT : type;
    }
    return keys;
}
