/* Parameters: TYPE; WIDE, what it is added and multiplied in, so that integers wrap; CUMULATE, the
 * name of the function; STEP and RUN, those of its parts; MISSING(value), whether it is NaN. */

static inline TYPE STEP(enum cumulation how, TYPE so_far, TYPE value)
{
    switch (how) {
    case CUM_SUM:
        return (TYPE)((WIDE)so_far + (WIDE)value);
    case CUM_PROD:
        return (TYPE)((WIDE)so_far * (WIDE)value);
    case CUM_MAX:
        return value > so_far ? value : so_far;
    case CUM_MIN:
    case CUM_COUNT_OF:
        break;
    }
    return value < so_far ? value : so_far;
}

/* `how` is a constant wherever this is put. */
static inline __attribute__((always_inline)) bool RUN(enum cumulation how, const struct view *in,
                                                      bool started, TYPE *state, TYPE *out)
{
    const TYPE *values = in->data;
    TYPE so_far = *state;
    for (int64_t i = 0; i < in->nrows; i++) {
        TYPE value = values[i];
        bool missing = MISSING(value) || view_is_null(in, i);
        if (!missing) {
            so_far = started ? STEP(how, so_far, value) : value;
            started = true;
        }
        if (out)
            out[i] = missing ? value : so_far;
    }
    *state = so_far;
    return started;
}

static bool CUMULATE(enum cumulation how, const struct view *in, bool started, void *state,
                     void *out)
{
    switch (how) {
    case CUM_SUM:
        return RUN(CUM_SUM, in, started, state, out);
    case CUM_PROD:
        return RUN(CUM_PROD, in, started, state, out);
    case CUM_MAX:
        return RUN(CUM_MAX, in, started, state, out);
    case CUM_MIN:
    case CUM_COUNT_OF:
        break;
    }
    return RUN(CUM_MIN, in, started, state, out);
}

#undef TYPE
#undef WIDE
#undef CUMULATE
#undef STEP
#undef RUN
#undef MISSING
