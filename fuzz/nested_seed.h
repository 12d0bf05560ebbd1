/* A nested column for the files that fuzzers damage. */
#ifndef FUZZ_NESTED_SEED_H
#define FUZZ_NESTED_SEED_H

#include "column/nested/annotation.h"
#include "io/json/nested.h"

#define SEED_ROWS_MAX 64

/* Replaces `*column` by as many rows of a struct with lists. */
static inline dk_status make_nested(struct column **column)
{
    static const char name[] = "struct<a: int64, l: list<list<double>>, m: map<string, bool>>";
    static const char rows[][80] = {
        /* with room behind, as the JSON reader has */
        "{\"a\":1,\"l\":[[1.5,null],[],null],\"m\":[{\"key\":\"k\",\"value\":true}]}",
        "{\"l\":[],\"m\":[]}", "{\"a\":7,\"l\":[[2,3,4,5,6,7,8,9,10]]}"};
    struct json_value values[SEED_ROWS_MAX];
    struct nested_type type;
    struct arena arena;
    struct vec vec;
    int64_t nrows = (*column)->view.nrows;
    arena_init(&arena, (*column)->memory);
    vec_init(&vec, arena.memory, CONTAINER_TYPE);
    for (int64_t i = 0; i < nrows; i++)
        values[i] = (struct json_value){rows[i % 3], (uint32_t)strlen(rows[i % 3]),
                                        i % 4 ? JSON_NESTED : JSON_NULL, false};
    column_unref(*column);
    *column = NULL;
    dk_status status = nested_type_parse(&arena, name, &type, NULL);
    if (status == DK_OK) {
        type.children[2].kind = NESTED_LIST; /* which is stored as a map is */
        status = json_convert_nested(&type, values, 1, NULL, nrows, &vec,
                                     &(struct json_faults){.misfit = {0}});
    }
    if (status == DK_OK)
        status = vec_freeze(&vec, column);
    vec_deinit(&vec);
    arena_deinit(&arena);
    return status == DK_OK ? column_annotate_nested(column, name, strlen(name)) : status;
}

#endif
