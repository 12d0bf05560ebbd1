#include "frame/exec/counted_loads.h"

enum { USES_VALIDITY = 1, USES_VALUES = 2 };

static void mark_sink_uses(const struct sink *sink, uint8_t *uses)
{
    const struct agg_spec *specs = sink->specs.data;
    const int32_t *registers = sink->registers.data;
    int32_t index = sink->grouped ? sink->key : sink->index;
    if (index != NO_REGISTER)
        uses[index] |= USES_VALUES;
    for (size_t i = 0; !sink->grouped && i < sink->registers.count; i++)
        uses[registers[i]] |= USES_VALUES;
    for (size_t i = 0; sink->grouped && i < sink->specs.count; i++) {
        if (specs[i].agg == AGG_SIZE)
            continue;
        uses[registers[specs[i].input]] |= specs[i].agg == AGG_COUNT ? USES_VALIDITY : USES_VALUES;
        if (agg_takes_two(specs[i].agg))
            uses[registers[specs[i].other]] |= USES_VALUES;
    }
}

dk_status counted_loads_omit_values(const struct morsel *morsel, dk_error *err)
{
    const struct program *program = morsel->program;
    const struct source_type *type = morsel->input->source->type;
    size_t nbytes = program->registers.count + program->loads.count;
    if (!type->omit_values)
        return DK_OK;
    uint8_t *uses = memory_calloc(program->memory, nbytes);
    if (!uses)
        return error_nomem(err);
    uint8_t *load_uses = uses + program->registers.count;
    for (size_t i = 0; i < program->sinks.count; i++)
        mark_sink_uses(program_sink(program, i), uses);
    for (size_t i = program->steps.count; i-- > 0;) {
        const struct step *step = &program_steps(program)[i];
        for (int32_t k = 0; k < step->ninputs; k++)
            uses[step->inputs[k]] |= step->kind == STEP_TAKE ? uses[step->out] : USES_VALUES;
        if (step->kind == STEP_LOAD)
            load_uses[step->number] |= uses[step->out];
    }
    for (size_t i = 0; i < program->loads.count; i++) {
        if (load_uses[i] == USES_VALIDITY)
            type->omit_values(morsel->scan, (int32_t)i);
    }
    memory_free(program->memory, uses, nbytes);
    return DK_OK;
}
