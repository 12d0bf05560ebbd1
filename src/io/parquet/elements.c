#include "io/parquet/elements.h"

#include <string.h>

#include "base/utf8.h"
#include "column/kernels/temporal/zone.h"
#include "io/parquet/hive.h"

/* The fewest bytes that these take, so that a count that lies claims no memory. */
#define ELEMENT_NBYTES_MIN 3
#define GROUP_NBYTES_MIN   6
#define CHUNK_NBYTES_MIN   12

/* ---- the schema ---- */

/* What older writers say instead of a logical type, by its number. */
static void take_converted(struct parquet_element *element, int64_t type)
{
    static const struct parquet_element known[] = {
        [0] = {.meaning = MEANS_TEXT},
        [1] = {.meaning = MEANS_OTHER, .container = CONTAINER_MAP},
        [2] = {.meaning = MEANS_OTHER, .container = CONTAINER_MAP},
        [3] = {.meaning = MEANS_OTHER, .container = CONTAINER_LIST},
        [4] = {.meaning = MEANS_TEXT},
        [5] = {.meaning = MEANS_DECIMAL},
        [6] = {.meaning = MEANS_DATE},
        [7] = {.meaning = MEANS_TIME, .unit_ns = 1000000},
        [8] = {.meaning = MEANS_TIME, .unit_ns = 1000},
        [9] = {.meaning = MEANS_TIMESTAMP, .unit_ns = 1000000},
        [10] = {.meaning = MEANS_TIMESTAMP, .unit_ns = 1000},
        [11] = {.meaning = MEANS_INTEGER, .width = 8, .is_unsigned = true},
        [12] = {.meaning = MEANS_INTEGER, .width = 16, .is_unsigned = true},
        [13] = {.meaning = MEANS_INTEGER, .width = 32, .is_unsigned = true},
        [14] = {.meaning = MEANS_INTEGER, .width = 64, .is_unsigned = true},
        [15] = {.meaning = MEANS_INTEGER, .width = 8},
        [16] = {.meaning = MEANS_INTEGER, .width = 16},
        [17] = {.meaning = MEANS_INTEGER, .width = 32},
        [18] = {.meaning = MEANS_INTEGER, .width = 64},
        [19] = {.meaning = MEANS_TEXT, .is_json = true},
    };
    bool is_known = type >= 0 && type < (int64_t)(sizeof(known) / sizeof(*known));
    const struct parquet_element *found = is_known ? &known[type] : &known[1];
    element->meaning = found->meaning;
    element->container = is_known ? found->container : CONTAINER_NONE;
    element->unit_ns = found->unit_ns;
    element->width = found->width;
    element->is_unsigned = found->is_unsigned;
    element->is_json = found->is_json;
}

static int64_t take_unit(struct cursor *in, const struct thrift_field *unit)
{
    static const int64_t units[] = {0, 1000000, 1000, 1};
    struct thrift_field field = {0};
    int64_t found = 0;
    if (!thrift_struct(in, unit))
        return 0;
    while (thrift_next(in, &field)) {
        found = field.id < 4 ? units[field.id] : 0;
        thrift_skip(in, &field);
    }
    return found;
}

/* The parameters of a logical type mean something for each alone. */
static void take_parameters(struct cursor *in, struct parquet_element *element)
{
    struct thrift_field field = {0};
    bool is_time = element->meaning == MEANS_TIME || element->meaning == MEANS_TIMESTAMP;
    while (thrift_next(in, &field)) {
        if (element->meaning == MEANS_DECIMAL && field.id == 1)
            element->scale = thrift_size(in, &field);
        else if (element->meaning == MEANS_DECIMAL && field.id == 2)
            element->ndigits = thrift_size(in, &field);
        else if (element->meaning == MEANS_INTEGER && field.id == 1)
            element->width = thrift_size(in, &field);
        else if (element->meaning == MEANS_INTEGER && field.id == 2)
            element->is_unsigned = !thrift_bool(in, &field);
        else if (is_time && field.id == 1)
            element->zone = thrift_bool(in, &field) ? zone_called("UTC", 3) : 0;
        else if (is_time && field.id == 2)
            element->unit_ns = take_unit(in, &field);
        else
            thrift_skip(in, &field);
    }
}

static void take_logical(struct cursor *in, const struct thrift_field *type,
                         struct parquet_element *element)
{
    static const uint8_t meanings[] = {
        [0] = MEANS_OTHER,     [1] = MEANS_TEXT,    [2] = MEANS_OTHER,    [3] = MEANS_OTHER,
        [4] = MEANS_TEXT,      [5] = MEANS_DECIMAL, [6] = MEANS_DATE,     [7] = MEANS_TIME,
        [8] = MEANS_TIMESTAMP, [9] = MEANS_OTHER,   [10] = MEANS_INTEGER, [11] = MEANS_NOTHING,
        [12] = MEANS_TEXT,     [13] = MEANS_OTHER,  [14] = MEANS_UUID,    [15] = MEANS_HALF};
    struct thrift_field field = {0};
    if (!thrift_struct(in, type))
        return;
    while (thrift_next(in, &field)) {
        size_t id = (size_t)field.id;
        /* Types of later versions of the format mean what they say to who knows them. */
        element->has_unknown_type = id >= sizeof(meanings);
        element->meaning =
            element->has_unknown_type ? MEANS_ITSELF : (enum parquet_meaning)meanings[id];
        element->is_json = id == 12;
        element->container = id == 2 ? CONTAINER_MAP : id == 3 ? CONTAINER_LIST : CONTAINER_NONE;
        if (thrift_struct(in, &field))
            take_parameters(in, element);
    }
}

static dk_status take_name(struct parquet_footer *footer, struct cursor *in,
                           const struct thrift_field *field, const char **out)
{
    size_t nbytes = 0;
    const char *name = thrift_binary(in, field, &nbytes);
    if (!name || memchr(name, 0, nbytes) || !text_is_utf8(name, nbytes)) {
        in->overrun = true;
        return DK_OK;
    }
    *out = arena_text(&footer->arena, name, nbytes);
    return *out ? DK_OK : DK_ENOMEM;
}

/* Whether values that lie so can mean this. */
static bool is_sound(const struct parquet_element *element)
{
    enum parquet_physical physical = element->physical;
    switch (element->meaning) {
    case MEANS_TEXT:
        return physical == PARQUET_BYTES;
    case MEANS_INTEGER:
        return element->width == 64
                   ? physical == PARQUET_INT64
                   : physical == PARQUET_INT32 &&
                         (element->width == 8 || element->width == 16 || element->width == 32);
    case MEANS_DECIMAL:
        return physical == PARQUET_INT32 || physical == PARQUET_INT64 ||
               physical == PARQUET_BYTES || (physical == PARQUET_FIXED && element->length <= 16);
    case MEANS_DATE:
        return physical == PARQUET_INT32;
    case MEANS_TIME:
        return element->unit_ns &&
               physical == (element->unit_ns == 1000000 ? PARQUET_INT32 : PARQUET_INT64);
    case MEANS_TIMESTAMP:
        return element->unit_ns && physical == PARQUET_INT64;
    case MEANS_HALF:
        return physical == PARQUET_FIXED && element->length == 2;
    case MEANS_UUID:
        return physical == PARQUET_FIXED && element->length == 16;
    case MEANS_ITSELF:
    case MEANS_NOTHING:
    case MEANS_OTHER:
        break;
    }
    return true;
}

static dk_status take_element(struct parquet_footer *footer, struct cursor *in,
                              struct parquet_element *element)
{
    struct thrift_field field = {0};
    bool is_logical = false;
    element->bytes.data = in->at;
    while (thrift_next(in, &field)) {
        switch (field.id) {
        case 1:
            element->physical = (enum parquet_physical)thrift_size(in, &field);
            break;
        case 2:
            element->length = thrift_size(in, &field);
            break;
        case 3:
            element->repetition = (enum parquet_repetition)thrift_size(in, &field);
            break;
        case 4:
            DK_TRY(take_name(footer, in, &field, &element->name));
            break;
        case 5:
            element->nchildren = thrift_size(in, &field);
            break;
        case 6:
            if (!is_logical)
                take_converted(element, thrift_int(in, &field));
            else
                thrift_skip(in, &field);
            break;
        case 7:
            element->scale = thrift_size(in, &field);
            break;
        case 8:
            element->ndigits = thrift_size(in, &field);
            break;
        case 9:
            element->field_id = (int32_t)thrift_int(in, &field);
            element->has_field_id = true;
            break;
        case 10:
            is_logical = true;
            take_logical(in, &field, element);
            break;
        default:
            thrift_skip(in, &field);
        }
    }
    element->bytes.nbytes = in->overrun ? 0 : (size_t)(in->at - element->bytes.data);
    if (!element->name || element->physical > PARQUET_FIXED ||
        element->repetition > PARQUET_REPEATED)
        in->overrun = true;
    if (element->physical == PARQUET_FIXED && !element->length && !element->nchildren)
        in->overrun = true;
    if (!is_sound(element) || (element->nchildren && element->meaning == MEANS_NOTHING))
        element->meaning = MEANS_OTHER;
    /* The converted type may have said so, and a logical type that is sound something else. */
    if (element->physical != PARQUET_INT32 && element->physical != PARQUET_INT64)
        element->is_unsigned = false;
    return DK_OK;
}

static dk_status take_schema(struct parquet_footer *footer, struct cursor *in,
                             const struct thrift_field *field)
{
    size_t count = thrift_list(in, field, THRIFT_STRUCT, ELEMENT_NBYTES_MIN);
    struct parquet_element *elements =
        arena_calloc(&footer->arena, count * sizeof(*footer->elements));
    if (!elements)
        return DK_ENOMEM;
    in->overrun |= footer->elements != NULL; /* row groups have the chunks of the first schema */
    footer->elements = elements;
    for (size_t i = 0; i < count && !in->overrun; i++) {
        DK_TRY(take_element(footer, in, &elements[i]));
        footer->nchunks += i && elements[i].nchildren == 0;
    }
    footer->nelements = (int32_t)count;
    return DK_OK;
}

/* ---- groups of rows ---- */

static struct parquet_bytes take_bytes(struct cursor *in, const struct thrift_field *field)
{
    struct parquet_bytes bytes = {0};
    bytes.data = thrift_binary(in, field, &bytes.nbytes);
    return bytes;
}

static bool are_same_bytes(struct parquet_bytes a, struct parquet_bytes b)
{
    return a.data && b.data && a.nbytes == b.nbytes && memcmp(a.data, b.data, a.nbytes) == 0;
}

struct parquet_statistics parquet_take_statistics(struct cursor *in,
                                                  const struct thrift_field *field)
{
    struct parquet_statistics out = {.null_count = -1};
    struct parquet_bytes deprecated_min = {0}, deprecated_max = {0};
    struct thrift_field member = {0};
    if (!thrift_struct(in, field))
        return out;
    while (thrift_next(in, &member)) {
        if (member.id == 1)
            deprecated_max = take_bytes(in, &member);
        else if (member.id == 2)
            deprecated_min = take_bytes(in, &member);
        else if (member.id == 3)
            out.null_count = thrift_int(in, &member);
        else if (member.id == 5)
            out.max = take_bytes(in, &member);
        else if (member.id == 6)
            out.min = take_bytes(in, &member);
        else if (member.id == 7 || member.id == 8)
            ++*(thrift_bool(in, &member) ? &out.nflags_exact : &out.nflags_inexact);
        else if (member.id == 9)
            out.has_nans = thrift_int(in, &member) != 0;
        else
            thrift_skip(in, &member);
    }
    out.in_current_fields = out.min.data || out.max.data;
    if (!out.in_current_fields) {
        out.min = deprecated_min;
        out.max = deprecated_max;
    }
    out.in_deprecated_fields =
        are_same_bytes(out.min, deprecated_min) && are_same_bytes(out.max, deprecated_max);
    return out;
}

static void take_column(struct cursor *in, struct parquet_chunk *chunk)
{
    struct thrift_field field = {0};
    int64_t dictionary = 0;
    while (thrift_next(in, &field)) {
        switch (field.id) {
        case 1:
            chunk->physical = (enum parquet_physical)thrift_size(in, &field);
            break;
        case 4:
            chunk->codec = thrift_size(in, &field);
            break;
        case 5:
            chunk->nvalues = thrift_int(in, &field);
            break;
        case 6:
            chunk->nbytes_expanded = thrift_int(in, &field);
            break;
        case 7:
            chunk->nbytes = thrift_int(in, &field);
            break;
        case 9:
            chunk->begin = thrift_int(in, &field);
            break;
        case 11:
            dictionary = thrift_int(in, &field);
            break;
        case 12:
            chunk->statistics = parquet_take_statistics(in, &field);
            break;
        case 14:
            chunk->filter = thrift_int(in, &field);
            break;
        default:
            thrift_skip(in, &field);
        }
    }
    chunk->has_dictionary = dictionary > 0;
    if (dictionary > 0 && dictionary < chunk->begin)
        chunk->begin = dictionary;
}

static void take_chunk(struct cursor *in, struct parquet_chunk *chunk)
{
    struct thrift_field field = {0};
    chunk->statistics.null_count = -1;
    while (thrift_next(in, &field)) {
        if (field.id == 3 && thrift_struct(in, &field))
            take_column(in, chunk);
        else if (field.id == 1)
            chunk->path = take_bytes(in, &field);
        else if (field.id == 4)
            chunk->page_places.begin = thrift_int(in, &field);
        else if (field.id == 5)
            chunk->page_places.nbytes = thrift_int(in, &field);
        else if (field.id == 6)
            chunk->page_bounds.begin = thrift_int(in, &field);
        else if (field.id == 7)
            chunk->page_bounds.nbytes = thrift_int(in, &field);
        else
            thrift_skip(in, &field);
    }
    /* Whether the values are where it says is found when they are read. */
    if (chunk->begin < 0 || chunk->nbytes < 0 || chunk->nvalues < 0 ||
        chunk->physical > PARQUET_FIXED)
        in->overrun = true;
}

static dk_status take_chunks(struct parquet_footer *footer, struct cursor *in,
                             const struct thrift_field *field, struct parquet_group *group)
{
    size_t count = thrift_list(in, field, THRIFT_STRUCT, CHUNK_NBYTES_MIN);
    if (count != (size_t)footer->nchunks) {
        in->overrun = true;
        return DK_OK;
    }
    struct parquet_chunk *chunks = arena_calloc(&footer->arena, count * sizeof(*chunks));
    if (!chunks)
        return DK_ENOMEM;
    group->chunks = chunks;
    for (size_t i = 0; i < count && !in->overrun; i++) {
        take_chunk(in, &chunks[i]);
        footer->is_summary |= chunks[i].path.nbytes > 0;
    }
    return DK_OK;
}

static dk_status take_group(struct parquet_footer *footer, struct cursor *in,
                            struct parquet_group *group)
{
    struct thrift_field field = {0};
    while (thrift_next(in, &field)) {
        if (field.id == 1)
            DK_TRY(take_chunks(footer, in, &field, group));
        else if (field.id == 2)
            group->nbytes = thrift_int(in, &field);
        else if (field.id == 3)
            group->nrows = thrift_int(in, &field);
        else
            thrift_skip(in, &field);
    }
    group->first_row = footer->nrows;
    if (group->nrows < 0 || group->nrows > PARQUET_ROWS_MAX - footer->nrows || !group->chunks)
        in->overrun = true;
    else
        footer->nrows += group->nrows;
    return DK_OK;
}

static dk_status take_groups(struct parquet_footer *footer, struct cursor *in,
                             const struct thrift_field *field)
{
    size_t count = thrift_list(in, field, THRIFT_STRUCT, GROUP_NBYTES_MIN);
    struct parquet_group *groups = arena_calloc(&footer->arena, count * sizeof(*groups));
    if (!groups)
        return DK_ENOMEM;
    in->overrun |= count && !footer->elements;
    footer->groups = groups;
    for (size_t i = 0; i < count && !in->overrun; i++)
        DK_TRY(take_group(footer, in, &groups[i]));
    footer->ngroups = (int32_t)count;
    return DK_OK;
}

/* ---- the rest ---- */

static bool is_key(struct parquet_bytes key, const char *name)
{
    return are_same_bytes(key, (struct parquet_bytes){name, strlen(name)});
}

static void take_pair(struct parquet_footer *footer, struct cursor *in, struct parquet_notes *notes)
{
    struct thrift_field field = {0};
    struct parquet_bytes key = {0}, value = {0};
    while (thrift_next(in, &field)) {
        if (field.id == 1)
            key = take_bytes(in, &field);
        else if (field.id == 2)
            value = take_bytes(in, &field);
        else
            thrift_skip(in, &field);
    }
    if (is_key(key, "pandas"))
        notes->pandas = value;
    else if (is_key(key, "ARROW:schema"))
        notes->arrow = value;
    else if (is_key(key, HIVE_ENTRY_KEY))
        footer->partitioning = value;
    else if (is_key(key, "org.apache.spark.version"))
        notes->spark.version = value;
    else if (is_key(key, "org.apache.spark.timeZone"))
        notes->spark.zone = value;
    else if (is_key(key, "org.apache.spark.legacyDateTime"))
        notes->spark.has_legacy_times = true;
    else if (is_key(key, "org.apache.spark.legacyINT96"))
        notes->spark.has_legacy_int96 = true;
}

static enum parquet_order take_order(struct cursor *in)
{
    struct thrift_field field = {0};
    enum parquet_order order = ORDER_UNKNOWN;
    while (thrift_next(in, &field)) {
        order = field.id == 1 ? ORDER_OF_TYPE : field.id == 2 ? ORDER_TOTAL : ORDER_UNKNOWN;
        thrift_skip(in, &field);
    }
    return order;
}

/* There is one for each leaf of the schema. In a list of another length nobody knows whose. */
static void take_orders(struct parquet_footer *footer, struct cursor *in,
                        const struct thrift_field *field)
{
    size_t count = thrift_list(in, field, THRIFT_STRUCT, 1);
    bool is_complete = count == (size_t)footer->nchunks;
    for (int32_t i = 1; i < footer->nelements; i++) {
        if (!footer->elements[i].nchildren)
            footer->elements[i].order = is_complete ? take_order(in) : ORDER_UNKNOWN;
    }
    for (size_t i = 0; i < count && !is_complete; i++)
        take_order(in);
}

dk_status parquet_elements_read(struct parquet_footer *footer, struct cursor *in,
                                struct parquet_notes *notes)
{
    struct thrift_field field = {0};
    while (thrift_next(in, &field)) {
        switch (field.id) {
        case 2:
            DK_TRY(take_schema(footer, in, &field));
            break;
        case 4:
            DK_TRY(take_groups(footer, in, &field));
            break;
        case 5:
            footer->npairs = thrift_list(in, &field, THRIFT_STRUCT, 1);
            footer->pairs = in->at;
            for (size_t i = 0; i < footer->npairs && !in->overrun; i++)
                take_pair(footer, in, notes);
            break;
        case 6:
            notes->created_by = take_bytes(in, &field);
            break;
        case 7:
            take_orders(footer, in, &field);
            break;
        default:
            thrift_skip(in, &field);
        }
    }
    return DK_OK;
}
