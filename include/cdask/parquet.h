/* Options for reading and writing Parquet files. All zero: the defaults. */
#ifndef CDASK_PARQUET_H
#define CDASK_PARQUET_H

#include <cdask/csv.h>

#ifdef __cplusplus
extern "C" {
#endif

/* How dk_read_parquet() reads files. */
typedef struct dk_parquet_options {
    dk_names columns; /* to read, in this order; none: all */
    /* The column that becomes the index. NULL: what the index was when pandas or Dask wrote the
     * files. */
    const char *index;
    bool index_off;      /* no column becomes the index: the rows are numbered */
    dk_names categories; /* text columns to read as categories, besides those that pandas had so */
    /* Bytes per partition, as the values lie in the files before they are compressed. 0: min(64 MB,
     * memory / cores / 10); -1: one partition per file. */
    int64_t blocksize;
    int32_t row_groups; /* of the files in each partition; 0: as many as fit into `blocksize` */
    /* How the names of files in a folder end; none: ".parquet", ".parq" or ".pq". */
    dk_names extensions;
    /* Find the divisions by the least and greatest label of each group of rows. They stay unknown
     * if the index is no column of the files, if labels are missing, or if groups overlap. Rows
     * that turn out not to be sorted within a group are an error. */
    bool calculate_divisions;
    /* Put neighbouring files into one partition: there are as many as all groups of rows would make
     * if they were in one file. */
    bool aggregate_files;
    /* Ask each file what it has. Otherwise the file _metadata of a folder is asked about those that
     * have not changed since. */
    bool ignore_metadata;
    /* What to read of files in folders such as year=2024/: the name of such a folder, and a value
     * it may have, one after another. Other files are not even asked what they have; none: all are.
     * Names that no folder has make no difference. */
    dk_names folders;
    uint64_t reserved[16];
} dk_parquet_options;

/* How dk_to_parquet() and dk_table_to_parquet() write files. */
typedef struct dk_to_parquet_options {
    const char *compression; /* "snappy", "zstd", "gzip", "lz4" or "none"; NULL: "snappy" */
    bool no_index;           /* leave out the index */
    int64_t row_group_size;  /* rows of a group at most; 0: 131,072 */
    dk_names names;          /* of the files, one for each partition; none: "part.0.parquet" ... */
    int32_t first_number;    /* of these names */
    dk_names metadata;       /* written beside the columns: keys, each with its value behind it */
    uint64_t reserved[16];
} dk_to_parquet_options;

#ifdef __cplusplus
}
#endif
#endif
