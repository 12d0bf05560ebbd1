/* One column of one file, row by row: pages, levels and values put together. */
#ifndef IO_PARQUET_READER_H
#define IO_PARQUET_READER_H

#include "column/dictionary.h"
#include "column/logical/decimal.h"
#include "io/parquet/values.h"

/* The most rows that are asked for at a time. */
#define PARQUET_BATCH 16384

/* Room for the rows at hand, which the columns share that a thread loads. */
struct parquet_room {
    uint8_t there[PARQUET_BATCH / 8 + 8];  /* which rows have a value */
    uint8_t chosen[PARQUET_BATCH / 8 + 8]; /* the same of those that are wanted */
    uint32_t codes[PARQUET_BATCH + PARQUET_SLACK / 4];
    uint32_t places[PARQUET_BATCH];
    char fixed[PARQUET_BATCH * 16 + PARQUET_SLACK];
    char gathered[PARQUET_BATCH * 16 + PARQUET_SLACK];
    char spread[PARQUET_BATCH * 16 + PARQUET_SLACK]; /* values on their way to their rows */
    struct word words[PARQUET_BATCH];
};

/* The different values of a chunk, as those of the column. */
struct parquet_dictionary {
    struct parquet_page page; /* where it is; `is_dictionary` is false: there is none */
    bool is_read;
    uint32_t count;
    struct parquet_buffer fixed; /* or the page that the words lie in */
    bool has_far_times;          /* PARQUET_FAR_TIME or a far date: an error, if a row needs it */
    char far_time[12];           /* one of these, as in the file */
    struct vec texts;
    struct parquet_buffer words; /* struct word */
    struct parquet_buffer codes; /* of a category: the number of each among `known` */
    struct column *column;       /* the values, once rows were given as codes; else NULL */
};

struct parquet_reader {
    struct memory *memory;
    struct parquet_room *room; /* borrowed, as the codecs are: who loads rows sets both */
    const char *name;
    dk_type type;                          /* which may be a logical one */
    dk_type stored;                        /* of the vecs */
    const struct parquet_element *element; /* NULL: the file does not have the column */
    int32_t place;                         /* of its chunk in each group */
    struct parquet_pages pages;
    int64_t row;   /* of the group: the next one */
    int64_t nrows; /* of the group */
    int64_t left;  /* rows of the page at hand that are left */
    struct parquet_page page;
    bool is_loaded; /* it is open, or it would be passed over */
    bool has_levels;
    bool refuses_far_dates; /* date32 outside the range of nanoseconds */
    bool reads_nat;         /* the lowest int64 is a missing value, as in pandas */
    bool is_only_counted;   /* nobody needs its values */
    bool omits_values;      /* rows get their validity, and zeros or empty strings */
    bool omits_pages;       /* the same in a chunk without nulls, which is not read at all */
    uint8_t max_definition;
    uint8_t max_repetition;
    struct parquet_runs levels;
    struct parquet_runs repetitions;
    struct parquet_nested_reader *nested; /* the scan's, which reads in its place; NULL: none */
    struct parquet_values values;
    struct parquet_dictionary dictionary;
    bool decodes_entries;      /* as in struct parquet_column */
    struct word_set known;     /* of a category: its words so far, */
    struct column *categories; /* as vecs get them */
    struct vec *codes;         /* gets the codes of the rows that are being loaded; NULL: nothing */
};

/* `field` NULL: all values are missing. */
void parquet_reader_init(struct parquet_reader *reader, struct memory *memory, const char *name,
                         dk_type type, const struct parquet_field *field);
void parquet_reader_deinit(struct parquet_reader *reader);
/* Gives back what it has read ahead. It has to begin with a chunk then. */
void parquet_reader_rest(struct parquet_reader *reader);
/* Begins with the chunk of another group of `nrows` rows. */
void parquet_reader_begin(struct parquet_reader *reader, const struct parquet_chunk *chunk,
                          int64_t nrows, int64_t last);

/* Fills `out` with the rows `rows[0 .. nrows)`, which ascend and count from row `first` of the
 * group on, or (`rows` NULL) all `nrows` from there on. No row is asked for that lies before one of
 * the last call.   Errors: as parquet_pages_load(), with a text that goes on from the column's
 * name. */
dk_status parquet_reader_load(struct parquet_reader *reader, int64_t first, const int32_t *rows,
                              int64_t nrows, struct vec *out, dk_error *err) DK_NODISCARD;
/* The same as load_codes() of io/source.h does it. */
dk_status parquet_reader_load_codes(struct parquet_reader *reader, int64_t first,
                                    const int32_t *rows, int64_t nrows, struct vec *out,
                                    struct vec *codes, dk_error *err) DK_NODISCARD;
/* Puts all `nrows` rows from `first` on behind those that `out` has, which has no categories. */
dk_status parquet_reader_append(struct parquet_reader *reader, int64_t first, int64_t nrows,
                                struct vec *out, dk_error *err) DK_NODISCARD;
/* Adds the categories that loading the rows from `first` to before `end` would add. */
dk_status parquet_reader_add_categories(struct parquet_reader *reader, int64_t first, int64_t end,
                                        dk_error *err) DK_NODISCARD;

/* ---- for the leaves of nested columns ---- */

/* The next levels of a page, at most PARQUET_BATCH, after the values of all earlier ones. */
dk_status parquet_reader_levels(struct parquet_reader *reader, uint8_t *repetitions,
                                uint8_t *definitions, int64_t *count, dk_error *err) DK_NODISCARD;
/* Appends the next `count` values of that page to `out`; NULL: skips them. */
dk_status parquet_reader_dense(struct parquet_reader *reader, int64_t count, struct vec *out,
                               dk_error *err) DK_NODISCARD;

#endif
