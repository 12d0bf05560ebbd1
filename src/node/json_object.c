#include "node/json_object.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <yaml.h>

#include "base/error.h"
#include "base/vector.h"

struct reader {
    struct arena *arena;
    yaml_parser_t parser;
    yaml_event_t event;
    dk_error *err;
};

static dk_status advance(struct reader *reader)
{
    yaml_event_delete(&reader->event);
    if (yaml_parser_parse(&reader->parser, &reader->event) == 1)
        return DK_OK;
    if (reader->parser.error == YAML_MEMORY_ERROR)
        return DK_ENOMEM;
    return error_set(reader->err, DK_EPARSE, "invalid JSON: %s",
                     reader->parser.problem ? reader->parser.problem : "?");
}

static dk_status require(const struct reader *reader, yaml_event_type_t type)
{
    return reader->event.type == type
               ? DK_OK
               : error_set(reader->err, DK_EPARSE,
                           "expected one JSON object of strings, numbers and arrays of them");
}

static dk_status expect(struct reader *reader, yaml_event_type_t type)
{
    DK_TRY(advance(reader));
    return require(reader, type);
}

static struct wire_value unquoted_value(const char *word)
{
    char *end;
    errno = 0;
    long long integer = strtoll(word, &end, 10);
    if (end != word && !*end && !errno)
        return wire_int(integer);
    return strcmp(word, "null") == 0 ? wire_nil() : wire_text(word);
}

static dk_status read_scalar(struct reader *reader, struct wire_value *out)
{
    DK_TRY(require(reader, YAML_SCALAR_EVENT));
    size_t length = reader->event.data.scalar.length;
    char *text = arena_text(reader->arena, (const char *)reader->event.data.scalar.value, length);
    if (!text)
        return DK_ENOMEM;
    *out = reader->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE
               ? unquoted_value(text)
               : (struct wire_value){WIRE_TEXT, (uint32_t)length, {.bytes = text}};
    return DK_OK;
}

/* Reads elements until the event `end`, and copies them into the arena. */
static dk_status read_elements(struct reader *reader, yaml_event_type_t end, size_t element_nbytes,
                               dk_status (*read)(struct reader *reader, void *element), void **out,
                               uint32_t *count)
{
    struct vector elements;
    dk_status status;
    vector_init(&elements, reader->arena->memory, element_nbytes);
    while ((status = advance(reader)) == DK_OK && reader->event.type != end) {
        void *element = vector_push(&elements);
        DK_TRY_OUT(element ? read(reader, element) : DK_ENOMEM);
    }
    DK_TRY_OUT(status);
    *count = (uint32_t)elements.count;
    *out = arena_alloc(reader->arena, elements.count * element_nbytes);
    if (!*out)
        status = DK_ENOMEM;
    else if (elements.count)
        memcpy(*out, elements.data, elements.count * element_nbytes);
out:
    vector_deinit(&elements);
    return status;
}

static dk_status read_item(struct reader *reader, void *item)
{
    return read_scalar(reader, item);
}

static dk_status read_member(struct reader *reader, void *element)
{
    struct wire_entry *member = element;
    void *items = NULL;
    uint32_t count = 0;
    DK_TRY(read_scalar(reader, &member->key));
    DK_TRY(advance(reader));
    if (reader->event.type == YAML_MAPPING_START_EVENT) {
        member->value = wire_map(NULL, 0);
        return expect(reader, YAML_MAPPING_END_EVENT);
    }
    if (reader->event.type != YAML_SEQUENCE_START_EVENT)
        return read_scalar(reader, &member->value);
    DK_TRY(read_elements(reader, YAML_SEQUENCE_END_EVENT, sizeof(struct wire_value), read_item,
                         &items, &count));
    member->value = wire_array(items, count);
    return DK_OK;
}

static dk_status read_document(struct reader *reader, struct wire_value *out)
{
    void *members = NULL;
    uint32_t count = 0;
    DK_TRY(expect(reader, YAML_STREAM_START_EVENT));
    DK_TRY(expect(reader, YAML_DOCUMENT_START_EVENT));
    DK_TRY(expect(reader, YAML_MAPPING_START_EVENT));
    DK_TRY(read_elements(reader, YAML_MAPPING_END_EVENT, sizeof(struct wire_entry), read_member,
                         &members, &count));
    *out = wire_map(members, count);
    DK_TRY(expect(reader, YAML_DOCUMENT_END_EVENT));
    return expect(reader, YAML_STREAM_END_EVENT);
}

dk_status json_object_read(struct arena *arena, struct wire_bytes json, struct wire_value *out,
                           dk_error *err)
{
    struct reader reader = {.arena = arena, .err = err};
    if (yaml_parser_initialize(&reader.parser) != 1)
        return error_nomem(err);
    yaml_parser_set_input_string(
        &reader.parser, (const unsigned char *)(json.nbytes ? json.data : ""), json.nbytes);
    dk_status status = read_document(&reader, out);
    yaml_event_delete(&reader.event);
    yaml_parser_delete(&reader.parser);
    return status == DK_ENOMEM ? error_nomem(err) : status;
}
