/* The bounds of values of VALUE_T, which are STORED_T in the file. */
static void BOUNDS_NAME(find, VALUE_T)(const struct view *rows, struct parquet_bounds *out)
{
    const VALUE_T *values = rows->data;
    VALUE_T least = 0, greatest = 0;
    int64_t i = 0;
#ifdef IS_FLOAT
    while (i < rows->nrows && (isnan(values[i]) || view_is_null(rows, i)))
        i++;
#else
    while (i < rows->nrows && view_is_null(rows, i))
        i++;
#endif
    if (i == rows->nrows)
        return;
    least = greatest = values[i];
    /* What compares false, as NaN does, changes nothing. */
    for (; i < rows->nrows; i++) {
        if (rows->validity && view_is_null(rows, i))
            continue;
        least = values[i] < least ? values[i] : least;
        greatest = values[i] > greatest ? values[i] : greatest;
    }
    STORED_T bounds[2] = {least, greatest};
#ifdef IS_FLOAT
    /* Which of both zeros it is nobody knows. */
    bounds[0] = bounds[0] == 0 ? (STORED_T)-0.0 : bounds[0];
    bounds[1] = bounds[1] == 0 ? (STORED_T)0.0 : bounds[1];
#endif
    memcpy(out->least, &bounds[0], sizeof(STORED_T));
    memcpy(out->greatest, &bounds[1], sizeof(STORED_T));
    out->nleast = out->ngreatest = sizeof(STORED_T);
    out->are_known = true;
}

static void BOUNDS_NAME(widen, VALUE_T)(struct parquet_bounds *bounds,
                                        const struct parquet_bounds *more)
{
    STORED_T least, greatest, other_least, other_greatest;
    memcpy(&least, bounds->least, sizeof(least));
    memcpy(&greatest, bounds->greatest, sizeof(greatest));
    memcpy(&other_least, more->least, sizeof(least));
    memcpy(&other_greatest, more->greatest, sizeof(greatest));
    if (other_least < least)
        memcpy(bounds->least, &other_least, sizeof(least));
    if (other_greatest > greatest)
        memcpy(bounds->greatest, &other_greatest, sizeof(greatest));
}
#undef VALUE_T
#undef STORED_T
#undef IS_FLOAT
