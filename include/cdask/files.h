/* Options for writing rows into files of any format.
 *
 * The extension of a path, in upper or lower case, selects the format: ".csv" or ".txt", ".tsv"
 * (with tabs), ".json" (an object in each line, as ".jsonl" and ".ndjson"), ".parquet", ".arrow" or
 * ".feather", and ".arrows" (Arrow's stream). The extension of a text format may be followed by
 * ".gz", ".zst" or ".zip".
 *
 * Every write is staged and then committed, so that a failure or a crash leaves the old rows or the
 * new ones: docs/reference/writing.md has the protocol. Links are followed, a replaced file keeps
 * its permissions, and pipes and devices are written directly. */
#ifndef CDASK_FILES_H
#define CDASK_FILES_H

#include <cdask/csv.h>
#include <cdask/value.h>

#ifdef __cplusplus
extern "C" {
#endif

/* How dk_to_file(), dk_to_files() and dk_table_to_file() write. All zero: the defaults. */
typedef struct dk_file_options {
    const char *format; /* "csv", "tsv", "json", "parquet", "arrow", "arrows"; NULL: by extension */
    /* Parquet: "snappy", "zstd", "gzip", "lz4" or "none"; Arrow: "lz4", "zstd" or "none"; CSV and
     * JSON: "gzip", "zstd", "zip" or "none". NULL: the first one of these, and for CSV and JSON the
     * one that the extension names. */
    const char *compression;
    dk_names metadata;  /* Parquet: key-value metadata: each key is followed by its value */
    bool no_index;      /* do not write the index */
    int64_t group_rows; /* Parquet, Arrow: rows per row group or record batch; 0: 131,072 */
    char sep;           /* CSV: separator of fields; 0: ',' */
    bool no_header;     /* CSV: leave out the names of the columns */
    const char *na_rep; /* CSV: the string for missing values; NULL: "" */
    /* JSON: maximum digits after the point, up to 15; 0: as many as are needed to read the same
     * number back. */
    int32_t double_precision;
    bool force_ascii; /* JSON: characters beyond ASCII, and slashes, are written as escapes */
    /* JSON: "s", "ms", "us" or "ns" writes timestamps as numbers in this unit since 1970; NULL: as
     * strings. */
    const char *date_unit;
    /* dk_to_file(): called when the rows of `done` partitions are written, with `progress_self`. */
    void (*progress)(void *self, int32_t done, int32_t npartitions);
    void *progress_self;
    /* "w" (NULL) replaces a file, "x" fails if there is one, "a" appends to CSV or JSON. */
    const char *mode;
    /* A registered task function that formats the rows instead of the library; dk_table_to_file()
     * does not take one. It is called as encoder(encoder_argument, rows, partition, path, metadata,
     * precisions) and returns bytes, which are written as they are, or compressed by `compression`.
     * `path` is bytes, `metadata` a list of bytes, and `precisions` null or, if `format` is "csv",
     * a string. That string gives all partitions of a file the same timestamp format. It has one
     * character for each index level that is written and each column: 'D' (days), 's', 'm', 'u',
     * 'n' (seconds to nanoseconds) or '-'. The argument is borrowed. */
    const char *encoder;
    dk_value encoder_argument;
    bool make_folders; /* the commit makes the folders that are missing */
    /* dk_to_files() refuses to leave an input file beside the new ones if its name differs from
     * theirs only in numbers, or if both are ORC files. This field says when to check. 0: if there
     * are several paths; positive: also for one path; negative: never. An input file is one that a
     * reader reads, or that a table of dk_from_table() lists in the first value of a column
     * "cdask.files", each path ended by a zero byte. A function that reads files can declare them
     * this way. INT64_MIN is for files that may also be written one by one: it gives DK_ENOTSUP if
     * one of them may be an input of another one's partition. */
    int64_t check_inputs;
    uint64_t reserved[10];
} dk_file_options;

#ifdef __cplusplus
}
#endif
#endif
