#include "column/estimates.h"

#include <math.h>

#include "base/hash.h"
#include "column/kernels/cast/convert.h"
#include "column/kernels/strings/words.h"

#define SAMPLE_ROWS  256
#define SAMPLE_SLOTS (4 * SAMPLE_ROWS)

double estimate_value(const struct view *view, int64_t row)
{
    double value = NAN;
    if ((type_is_number(view->type) || type_is_temporal(view->type)) && view_is_valid(view, row))
        convert_find(view->type, DK_FLOAT64)(
            (const char *)view->data + (size_t)row * type_nbytes(view->type), &value, 1);
    return value;
}

uint64_t hash_of_row(const struct view *view, int64_t row)
{
    size_t width = type_nbytes(view->type);
    if (!view_is_valid(view, row))
        return 0;
    if (view->type == CONTAINER_TYPE) /* which are no keys */
        return hash_u64((uint64_t)row);
    if (view->type != DK_TEXT && view->type != DK_CATEGORY)
        return hash_bytes((const char *)view->data + (size_t)row * width, width);
    struct word word = word_at(view, row);
    return hash_bytes(word.bytes, word.nbytes);
}

/* Returns whether `hash` is new. */
static bool add_hash(uint64_t slots[SAMPLE_SLOTS], uint64_t hash)
{
    size_t at = hash % SAMPLE_SLOTS;
    while (slots[at] && slots[at] != (hash | 1))
        at = (at + 1) % SAMPLE_SLOTS;
    bool is_new = !slots[at];
    slots[at] = hash | 1;
    return is_new;
}

/* A sample that mostly repeats itself has seen nearly all values. Otherwise it says nothing. */
struct column_estimate estimate_view(const struct view *view)
{
    struct column_estimate found = {NAN, NAN, 0, NAN};
    uint64_t slots[SAMPLE_SLOTS] = {0};
    int64_t count = view->nrows < SAMPLE_ROWS ? view->nrows : SAMPLE_ROWS;
    for (int64_t i = 0; i < count; i++) {
        int64_t row =
            count == view->nrows ? i : (int64_t)(hash_u64((uint64_t)i) >> 1) % view->nrows;
        double value = estimate_value(view, row);
        found.min = fmin(found.min, value);
        found.max = fmax(found.max, value);
        found.ndistinct += add_hash(slots, hash_of_row(view, row));
    }
    if (count < view->nrows && found.ndistinct > SAMPLE_ROWS / 2.0)
        found.ndistinct = NAN;
    return found;
}
