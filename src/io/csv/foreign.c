#include "io/csv/foreign.h"

#include <string.h>

#define SPREADSHEET "a spreadsheet"
#define READ_EXCEL  "save it as CSV, or take it from pandas: from_pandas(pandas.read_excel(...))"

static const struct format {
    const char *magic;
    size_t nmagic;
    const char *name;
    const char *advice;
} FORMATS[] = {
    {"PAR1", 4, "a Parquet file", "read it by read_parquet()"},
    {"ARROW1\0\0", 8, "an Arrow (Feather) file", "read it by read_feather()"},
    {"\xff\xff\xff\xff", 4, "a stream of Arrow", "read it by read_feather()"},
    {"ORC", 3, "an ORC file", "read it by read_orc()"},
    {"\x89HDF\r\n\x1a\n", 8, "an HDF5 file", "read it by read_hdf()"},
    {"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", 8, SPREADSHEET, READ_EXCEL},
    {"SQLite format 3", 15, "a database of SQLite",
     "take its tables from pandas: from_pandas(pandas.read_sql(...))"},
    {"\x1f\x8b", 2, "compressed", "pass compression='gzip'"},
    {"\x28\xb5\x2f\xfd", 4, "compressed", "pass compression='zstd'"},
    {"\xfd"
     "7zXZ\0",
     6, "compressed", "pass compression='xz'"},
};

/* Texts have no such bytes: a header may begin with the word ORC. */
static bool has_controls(const char *first, size_t nfirst)
{
    for (size_t i = 0; i < nfirst; i++) {
        if ((unsigned char)first[i] < '\t')
            return true;
    }
    return false;
}

static bool is_tar(const char *first, size_t nfirst)
{
    return nfirst >= 262 && memcmp(first + 257, "ustar", 5) == 0;
}

dk_status csv_refuse_foreign(const char *path, const char *first, size_t nfirst, const char *wanted,
                             dk_error *err)
{
    if (!has_controls(first, nfirst))
        return DK_OK;
    if (is_tar(first, nfirst))
        return error_set(err, DK_EPARSE, "%s: the file is a tar archive, not %s: " CSV_TAR_ADVICE,
                         path, wanted);
    for (size_t i = 0; i < sizeof(FORMATS) / sizeof(*FORMATS); i++) {
        const struct format *format = &FORMATS[i];
        if (nfirst >= format->nmagic && memcmp(first, format->magic, format->nmagic) == 0)
            return error_set(err, DK_EPARSE, "%s: the file is %s, not %s: %s", path, format->name,
                             wanted, format->advice);
    }
    return DK_OK;
}

dk_status csv_refuse_spreadsheet(const char *path, const char *name, dk_error *err)
{
    if (strcmp(name, "[Content_Types].xml") != 0 && strcmp(name, "mimetype") != 0)
        return DK_OK;
    return error_set(err, DK_EPARSE, "%s: the file is %s, not text: %s", path, SPREADSHEET,
                     READ_EXCEL);
}
