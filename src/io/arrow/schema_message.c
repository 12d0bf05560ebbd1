#include "io/arrow/schema_message.h"

#include "column/kernels/temporal/zone.h"
#include "io/arrow/flat.h"

enum { VERSION_5 = 4, TYPE_LARGE_UTF8 = 20 };

/* The numbers of the types in Arrow's schema, and their one or two parameters. That of times is the
 * unit, from seconds on. */
static const struct {
    uint8_t number;
    uint8_t nparameters;
    int32_t parameters[2];
} types[DK_TYPE_COUNT] = {
    [DK_BOOL] = {6, 0, {0}},       [DK_INT8] = {2, 2, {8, 1}},    [DK_INT16] = {2, 2, {16, 1}},
    [DK_INT32] = {2, 2, {32, 1}},  [DK_INT64] = {2, 2, {64, 1}},  [DK_UINT8] = {2, 2, {8, 0}},
    [DK_UINT16] = {2, 2, {16, 0}}, [DK_UINT32] = {2, 2, {32, 0}}, [DK_UINT64] = {2, 2, {64, 0}},
    [DK_FLOAT32] = {3, 1, {1}},    [DK_FLOAT64] = {3, 1, {2}},    [DK_TIMESTAMP] = {10, 1, {0}},
    [DK_DURATION] = {18, 1, {0}},  [DK_TEXT] = {5, 0, {0}},
};

static uint32_t put_type(struct writer *out, dk_type type)
{
    static const uint8_t sizes[] = {4, 4};
    uint32_t places[2];
    dk_type base = type_base(type);
    uint32_t table = flat_table(out, sizes, types[base].nparameters + !!type_zone(type), places);
    for (int i = 0; i < types[base].nparameters; i++)
        flat_set(out, places[i], types[base].parameters[i]);
    if (type_is_temporal(type))
        flat_set(out, places[0], UNIT_S - type_unit(type));
    if (type_zone(type))
        flat_refer(out, places[1], flat_text(out, zone_arrow_name(type_zone(type))));
    return table;
}

/* Categories have a dictionary, whose number is that of the column. */
static uint32_t put_dictionary(struct writer *out, int32_t number, bool is_ordered)
{
    static const uint8_t sizes[] = {8, 4, 4};
    uint32_t places[3];
    uint32_t table = flat_table(out, sizes, 3, places);
    flat_set(out, places[0], number);
    flat_set(out, places[2], is_ordered);
    flat_refer(out, places[1], put_type(out, DK_INT32));
    return table;
}

static uint32_t put_field(struct writer *out, const struct arrow_field *field, int32_t number)
{
    enum { NAME, IS_NULLABLE, TYPE_NUMBER, TYPE, DICTIONARY, CHILDREN, COUNT };
    const uint8_t sizes[COUNT] = {4, 4, 4, 4, field->type == DK_CATEGORY ? 4 : 0, 4};
    uint32_t places[COUNT];
    uint32_t table = flat_table(out, sizes, COUNT, places);
    flat_set(out, places[IS_NULLABLE], 1);
    dk_type type = field->type == DK_CATEGORY ? field->values : field->type;
    flat_set(out, places[TYPE_NUMBER],
             field->is_long && type == DK_TEXT ? TYPE_LARGE_UTF8 : types[type_base(type)].number);
    flat_refer(out, places[NAME], flat_text(out, field->name));
    flat_refer(out, places[TYPE], put_type(out, type));
    if (field->type == DK_CATEGORY)
        flat_refer(out, places[DICTIONARY], put_dictionary(out, number, field->is_ordered));
    flat_refer(out, places[CHILDREN], flat_list(out, 0));
    return table;
}

static void put_pair(struct writer *out, uint32_t place, const char *key, const char *value)
{
    static const uint8_t sizes[] = {4, 4};
    uint32_t pair[2];
    flat_refer(out, place, flat_table(out, sizes, 2, pair));
    flat_refer(out, pair[0], flat_text(out, key));
    flat_refer(out, pair[1], flat_text(out, value));
}

uint32_t arrow_begin_message(struct writer *out, int32_t kind, int64_t nbody)
{
    static const uint8_t sizes[] = {4, 4, 4, 8};
    uint32_t places[4];
    writer_u32(out, UINT32_MAX);
    writer_u32(out, 0); /* the length of what follows */
    writer_u32(out, 0); /* where its outermost table is */
    flat_refer(out, 8, flat_table(out, sizes, nbody ? 4 : 3, places));
    flat_set(out, places[0], VERSION_5);
    flat_set(out, places[1], kind);
    if (nbody)
        flat_set_long(out, places[3], nbody);
    return places[2];
}

void arrow_end_message(struct writer *out)
{
    while (out->bytes.count % 8 && !out->failed)
        writer_u8(out, 0);
    flat_set(out, 4, (int32_t)out->bytes.count - 8);
}

uint32_t arrow_put_fields(struct writer *out, const struct arrow_field *fields, int32_t count,
                          const char *pandas)
{
    const uint8_t sizes[] = {0, 4, pandas ? 4 : 0};
    uint32_t schema[3];
    uint32_t table = flat_table(out, sizes, 3, schema);
    uint32_t list = flat_list(out, (uint32_t)count);
    flat_refer(out, schema[1], list);
    for (int32_t i = 0; i < count; i++)
        flat_refer(out, list + 4 + 4 * (uint32_t)i, put_field(out, &fields[i], i));
    if (pandas) {
        uint32_t pairs = flat_list(out, 1);
        flat_refer(out, schema[2], pairs);
        put_pair(out, pairs + 4, "pandas", pandas);
    }
    return table;
}

void arrow_put_schema(struct writer *out, const struct arrow_field *fields, int32_t count,
                      const char *pandas)
{
    uint32_t header = arrow_begin_message(out, MESSAGE_SCHEMA, 0);
    flat_refer(out, header, arrow_put_fields(out, fields, count, pandas));
    arrow_end_message(out);
}
