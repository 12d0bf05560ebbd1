/* Learns from the newest metadata of an Iceberg table whether plain files are its rows. They are if
 * the schema has only gained fields, and the current snapshot has no delete files and as many files
 * and bytes as the folder. So no manifest is read. Source: the Iceberg table specification: "Table
 * Metadata", "Optional Snapshot Summary Fields". */
#include <string.h>

#include "io/fs/fs.h"
#include "io/glob.h"
#include "io/lakehouse/format.h"

#define DEPTH_MAX   64
#define OTHER_FILES "its folder has other files than its current snapshot"

/* v3.metadata.json or 00003-UUID.metadata.json, with .gz before or after the ending. */
static int64_t iceberg_version_of(const char *name)
{
    const char *digits = name + (*name == 'v');
    size_t ndigits = strspn(digits, "0123456789");
    const char *ending = digits + ndigits;
    if (digits == name && *ending == '-' && lake_is_uuid(ending + 1))
        ending += 1 + LAKE_UUID_NBYTES;
    else if (digits == name)
        return -1;
    if (strcmp(ending, ".metadata.json") != 0 && strcmp(ending, ".gz.metadata.json") != 0 &&
        strcmp(ending, ".metadata.json.gz") != 0)
        return -1;
    return lake_integer((struct json_value){.text = digits, .nbytes = (uint32_t)ndigits});
}

/* Only the tables of a catalog can move their metadata, and its names have a UUID. */
static int64_t moved_version_of(const char *name)
{
    return *name == 'v' ? -1 : iceberg_version_of(name);
}

static struct json_value current_snapshot(struct json_value metadata)
{
    struct json_value snapshot, wanted = json_member(metadata, "current-snapshot-id");
    struct json_line snapshots = json_items(json_member(metadata, "snapshots"));
    while (json_list_next(&snapshots, &snapshot)) {
        struct json_value id = json_member(snapshot, "snapshot-id");
        if (id.nbytes == wanted.nbytes && memcmp(id.text, wanted.text, id.nbytes) == 0)
            return snapshot;
    }
    return lake_object("", 0);
}

/* ---- schemas ---- */

static bool have_same(struct json_value a, struct json_value b, const char *name)
{
    struct json_value left = json_member(a, name), right = json_member(b, name);
    return left.nbytes == right.nbytes && memcmp(left.text, right.text, left.nbytes) == 0;
}

/* Finds the field with the id of `wanted`. Most are in their old order, so the search goes on where
 * the last one has ended, and begins again only once. */
static bool find_field(struct json_value fields, struct json_line *next, struct json_value wanted,
                       struct json_value *out)
{
    for (int round = 0; round < 2; round++, *next = json_items(fields)) {
        while (json_list_next(next, out)) {
            if (have_same(*out, wanted, "id"))
                return true;
        }
    }
    return false;
}

/* Whether all fields of the type `old` are in `now` under the same names. Leaves can only widen. */
static bool is_kept(struct json_value old, struct json_value now, int32_t depth)
{
    static const char *const parts[] = {"element", "key", "value"};
    struct json_value field, same, fields = json_member(now, "fields");
    if (old.kind != JSON_NESTED || depth == DEPTH_MAX)
        return old.kind != JSON_NESTED;
    for (size_t i = 0; i < sizeof(parts) / sizeof(*parts); i++) {
        if (!is_kept(json_member(old, parts[i]), json_member(now, parts[i]), depth + 1))
            return false;
    }
    struct json_line next = json_items(fields), olds = json_items(json_member(old, "fields"));
    while (json_list_next(&olds, &field)) {
        if (!find_field(fields, &next, field, &same) || !have_same(field, same, "name") ||
            !is_kept(json_member(field, "type"), json_member(same, "type"), depth + 1))
            return false;
    }
    return true;
}

/* In a file without the field, its rows have that value and no null. */
static bool has_initial_default(struct json_value schema)
{
    static const char key[] = "\"initial-default\"";
    for (size_t i = 0; i + strlen(key) <= schema.nbytes; i++) {
        if (memcmp(schema.text + i, key, strlen(key)) == 0)
            return true;
    }
    return false;
}

/* Files may have any schema that the table ever had. Their ids count from 0, so one that has been
 * removed leaves a gap. */
static bool has_only_gained_fields(struct json_value metadata)
{
    struct json_value schema, current = lake_object("", 0), all = json_member(metadata, "schemas");
    int64_t count = 0, last = -1, wanted = lake_integer(json_member(metadata, "current-schema-id"));
    for (struct json_line schemas = json_items(all); json_list_next(&schemas, &schema); count++) {
        int64_t id = lake_integer(json_member(schema, "schema-id"));
        last = id > last ? id : last;
        current = id == wanted ? schema : current;
    }
    if (count == 1)
        return wanted == 0;
    if (last != count - 1 || current.kind == JSON_NULL || has_initial_default(current))
        return false;
    for (struct json_line schemas = json_items(all); json_list_next(&schemas, &schema);) {
        if (!is_kept(schema, current, 0))
            return false;
    }
    return true;
}

/* ---- the table ---- */

const char *iceberg_doubt(const char *text, size_t nbytes, int64_t nfiles, int64_t nbytes_files)
{
    struct json_value metadata = lake_object(text, nbytes);
    int64_t version = lake_integer(json_member(metadata, "format-version"));
    if (version < 1 || version > 3)
        return "its metadata is compressed, damaged or of an unknown version";
    struct json_value snapshot = current_snapshot(metadata);
    if (snapshot.kind == JSON_NULL)
        return OTHER_FILES;
    struct json_value summary = json_member(snapshot, "summary");
    int64_t ndata = lake_integer(json_member(summary, "total-data-files"));
    int64_t ndeletes = lake_integer(json_member(summary, "total-delete-files"));
    int64_t nbytes_data = lake_integer(json_member(summary, "total-files-size"));
    if (ndata < 0 || ndeletes < 0 || nbytes_data < 0)
        return "its current snapshot does not count its files";
    if (ndeletes)
        return "delete files hide some of the rows";
    if (ndata != nfiles || nbytes_data != nbytes_files)
        return OTHER_FILES;
    return has_only_gained_fields(metadata) ? NULL : "its columns have changed";
}

static dk_status count_data_files(const struct lake_table *table, struct arena *arena,
                                  int64_t *nfiles, int64_t *nbytes, dk_error *err)
{
    struct vector found;
    struct fs_path log;
    fs_join(&log, table->root, table->format->log);
    vector_init(&found, arena->memory, sizeof(struct data_file));
    dk_status status = data_files_find(arena, &table->root, 1, DK_NAMES(".parquet"), &found, err);
    for (size_t i = 0; i < found.count; i++) {
        const struct data_file *file = (const struct data_file *)found.data + i;
        if (fs_below(log.text, file->path))
            continue;
        *nfiles += 1;
        *nbytes += file->nbytes;
    }
    vector_deinit(&found);
    return status == DK_ENOFILE ? DK_OK : status;
}

static dk_status iceberg_verify(struct lake_table *table, struct arena *arena,
                                const struct vector *log, dk_error *err)
{
    const struct data_file *first = log->data, *newest = first + log->count - 1;
    const char *name = fs_name(newest->path);
    int64_t nfiles = 0, nbytes = 0;
    char *text = NULL;
    /* Racing commits, or a table that was dropped and created again. */
    if ((newest > first &&
         iceberg_version_of(fs_name(newest[-1].path)) == iceberg_version_of(name)) ||
        (*name == 'v') != (*fs_name(first->path) == 'v')) {
        table->doubt = "only its catalog knows its current version";
        return DK_OK;
    }
    DK_TRY(lake_read_log(arena, newest, 1, &text, err));
    DK_TRY(count_data_files(table, arena, &nfiles, &nbytes, err));
    table->doubt = iceberg_doubt(text, (size_t)newest->nbytes, nfiles, nbytes);
    for (size_t i = 0; !table->doubt && i < table->files.count; i++) {
        const char *file = ((const struct lake_file *)table->files.data)[i].name;
        if (fs_below(table->format->log, file) || !glob_has_ending(DK_NAMES(".parquet"), file))
            table->doubt = OTHER_FILES; /* it was not counted */
    }
    return DK_OK;
}

const struct lake_format iceberg_format = {"an Iceberg table", "iceberg", "metadata",
                                           iceberg_version_of, iceberg_verify};
const struct lake_format moved_iceberg_format = {"an Iceberg table", "iceberg", NULL,
                                                 moved_version_of, iceberg_verify};
