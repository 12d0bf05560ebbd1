/* The registers of a morsel, and running the steps on them. */
#ifndef FRAME_EXEC_STEPS_H
#define FRAME_EXEC_STEPS_H

#include "frame/exec/counters.h"
#include "frame/exec/pass.h"
#include "frame/exec/strips.h"

struct build_side;

struct selection {
    int64_t nrows;
    int32_t *rows;   /* of the parent domain; room for MORSEL_ROWS; NULL for domain 0 */
    bool is_all;     /* they are those of the parent, each once */
    bool is_counted; /* of a join: its pairs in the whole partition were found to fit */
    int32_t stage;   /* see program_stage() */
    int64_t nbefore; /* rows that it had in the partition so far */
    /* Of a domain that begins a stage: its first step, and the first STEP_EXPAND over its rows. */
    const struct step *first_step;
    const struct step *first_join;
};

/* What a call has made of a dictionary, which many morsels share. */
struct dictionary_call {
    struct column *dictionary; /* NULL: none */
    struct column *results;    /* one an entry; NULL: none yet, or they are in the register */
    int64_t nrows;             /* that have had this dictionary */
};

#define FINISHED_MAX 32

struct morsel {
    const struct program *program;
    const struct pass_input *input;
    struct source_scan *scan; /* whose batch the morsel is; borrowed, NULL: it is a table's */
    struct strips strips;
    struct counters counters; /* set by the pass */
    int32_t strip;            /* of its columns, which are those at hand */
    int64_t first_row;        /* of the partition */
    int64_t nrows;
    struct view *views;     /* one a register */
    struct column **wholes; /* one a register: the column whose rows it shows; NULL: none */
    struct vec *vecs;       /* one a register, for those that are computed */
    bool *ones;             /* one a register: it has one row, which stands for all */
    /* One a register: the step that would make the key of groups of several columns, if only groups
     * want it. They take the columns instead, and morsel_run() leaves it out. NULL: it is no such
     * key. */
    const struct step **joined;
    struct vec *loads;    /* one a column that is read, in the order of program->loads */
    struct vec **keepers; /* one a column that is read: the sink's vec, if that alone wants
                           * it and all its rows; NULL: it is read for the morsel */
    struct vec *codes;    /* one a column that is read, for dictionary_codes.h; zeros: it is
                           * always read as strings */
    bool *suits_codes;    /* one a register, for dictionary_codes.h, */
    struct vec *coded;    /* and its codes, if they are computed */
    int32_t *filtered;    /* one a register, for dictionary_filter.h */
    struct dictionary_call *calls; /* one a register, for both */
    struct vec *best_ranks; /* one a register, for the filters of top-ks; NULL: none has run */
    bool wants_strings;     /* a sink takes no more codes */
    struct view *seen;      /* one a column that is read: its rows, there or in the source */
    struct selection *selections; /* one a domain */
    const struct step **next;     /* one a step: what follows it in those lists, or NULL */
    int32_t *chosen;              /* scratch: rows of a domain as rows of the morsel */
    atomic_uchar *sightings;  /* in place of those of a program that jobs may share; else NULL */
    struct build_side *joins; /* one a join */
    int64_t *gathered;        /* scratch: rows of a build side; NULL without joins */
    const struct step *finished[FINISHED_MAX]; /* for call_where.h */
    int32_t nfinished;
};

dk_status morsel_init(struct morsel *morsel, const struct program *program,
                      const struct pass_input *input, dk_error *err) DK_NODISCARD;
void morsel_deinit(struct morsel *morsel);
/* Runs the steps of a stage: 0 on the rows that have been found or are the table's, any other on
 * the batch that its STEP_EXPAND has made. */
dk_status morsel_run(struct morsel *morsel, int32_t stage, const dk_task *task,
                     dk_error *err) DK_NODISCARD;

/* Runs the function of a call, with `first` in place of its first input. */
dk_status morsel_call(const struct morsel *morsel, const struct step *step,
                      const struct view *first, struct vec *out, dk_error *err) DK_NODISCARD;

static inline const struct step *morsel_next_step(const struct morsel *morsel,
                                                  const struct step *step)
{
    return morsel->next[step - program_steps(morsel->program)];
}

static inline const struct view *morsel_view(const struct morsel *morsel, int32_t reg)
{
    return &morsel->views[reg];
}

/* Whether sinks keep a register of this morsel: others are those of another strip. */
static inline bool morsel_keeps(const struct morsel *morsel, int32_t reg)
{
    return !morsel->strips.of_loads || strip_keeps(morsel->strip, morsel->strips.of_registers[reg]);
}

#endif
