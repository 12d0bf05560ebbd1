/* Replays a Delta log to learn whether plain files are the table's rows.
 * Source: PROTOCOL.md of Delta Lake: "Delta Log Entries", "Actions", "Action Reconciliation". */
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "io/fs/fs.h"
#include "io/lakehouse/format.h"
#include "io/parquet/hive.h"

#define VERSION_DIGITS 20
#define BATCH_COMMITS  64
#define PART_DIGITS    10
#define DAMAGED        "its log is damaged"
#define INCOMPLETE     "its log has neither all commits nor a classic checkpoint in their place"

/* An add or a remove. */
struct file_action {
    const char *name;
    int64_t version;
    int64_t nbytes;
    bool is_added;
    bool is_read;
    const char *doubt;
};

struct replay {
    struct arena *arena;
    struct vector actions; /* of struct file_action */
    struct text scratch;
    bool is_out_of_memory;
    int64_t version;
    struct vector columns;   /* of struct token: their names, sorted */
    int64_t columns_version; /* of the last commit that has dropped one */
    const char *protocol_doubt;
    const char *metadata_doubt;
    bool has_sidecars;
    bool is_damaged;
};

static int64_t delta_version_of(const char *name)
{
    if (strspn(name, "0123456789") != VERSION_DIGITS || name[VERSION_DIGITS] != '.')
        return -1;
    int64_t version = lake_integer((struct json_value){.text = name, .nbytes = VERSION_DIGITS});
    return version < INT64_MAX ? version : -1; /* so that there is a next one */
}

/* ---- actions ---- */

/* Good until the next call. */
static struct word unescaped(struct replay *replay, struct json_value string)
{
    replay->scratch.length = 0;
    replay->is_damaged |= string.kind != JSON_TEXT || !json_unescape(&string, &replay->scratch);
    return (struct word){replay->scratch.length ? replay->scratch.data : "",
                         replay->scratch.length};
}

static struct word decoded(struct replay *replay, struct word escaped)
{
    struct word word = hive_unescape(replay->arena, escaped);
    replay->is_out_of_memory |= !word.bytes;
    return word.bytes ? word : (struct word){"", 0};
}

static bool has_key_folder(struct replay *replay, const char *path, struct json_value key,
                           struct json_value value)
{
    struct hive_folder folder;
    while (hive_next_folder(&path, &folder)) {
        if (word_compare(decoded(replay, folder.name), unescaped(replay, key)) != 0)
            continue;
        if (value.kind == JSON_NULL || !value.nbytes)
            return !folder.value.nbytes || hive_is_missing(folder.value);
        return word_compare(decoded(replay, folder.value), unescaped(replay, value)) == 0;
    }
    return false;
}

static const char *doubt_of_add(struct replay *replay, struct json_value add, const char *name)
{
    struct json_value key, value;
    if (json_member(add, "deletionVector").kind != JSON_NULL)
        return "deletion vectors hide some of the rows";
    struct json_line values = json_items(json_member(add, "partitionValues"));
    while (json_line_next(&values, &key, &value)) {
        if (!has_key_folder(replay, name, key, value))
            return "its partition values are not those of its folders";
    }
    return NULL;
}

static void apply_file(struct replay *replay, struct json_value file, bool is_added)
{
    const char *name = decoded(replay, unescaped(replay, json_member(file, "path"))).bytes;
    const struct file_action action = {.name = name,
                                       .version = replay->version,
                                       .nbytes = lake_integer(json_member(file, "size")),
                                       .is_added = is_added,
                                       .doubt = is_added ? doubt_of_add(replay, file, name) : NULL};
    replay->is_out_of_memory |= vector_append(&replay->actions, &action, 1) != DK_OK;
}

/* These features change no rows by themselves: their use shows in other actions. */
static const char *doubt_of_protocol(struct json_value protocol)
{
    static const char *const known[] = {"columnMapping",      "deletionVectors", "timestampNtz",
                                        "typeWidening",       "v2Checkpoint",    "variantType",
                                        "vacuumProtocolCheck"};
    struct json_value feature;
    int64_t version = lake_integer(json_member(protocol, "minReaderVersion"));
    bool is_known = version >= 1 && version <= 3;
    struct json_line features = json_items(json_member(protocol, "readerFeatures"));
    while (is_known && json_list_next(&features, &feature)) {
        is_known = false;
        for (size_t i = 0; i < sizeof(known) / sizeof(*known); i++)
            is_known |= lake_equals(feature, known[i]);
    }
    return is_known ? NULL : "it needs reader features that cdask does not know";
}

static int compare_tokens(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct token));
}

/* Takes `names`. */
static void replace_columns(struct replay *replay, struct vector names)
{
    const struct token *before = replay->columns.data;
    if (names.count)
        qsort(names.data, names.count, sizeof(*before), compare_tokens);
    for (size_t i = 0; i < replay->columns.count; i++) {
        if (!names.count ||
            !bsearch(&before[i], names.data, names.count, sizeof(*before), compare_tokens))
            replay->columns_version = replay->version;
    }
    vector_deinit(&replay->columns);
    replay->columns = names;
}

/* Columns may be added and types widened, as between the files of any dataset. */
static void apply_metadata(struct replay *replay, struct json_value metadata)
{
    struct json_value field;
    struct vector names;
    struct word string = unescaped(replay, json_member(metadata, "schemaString"));
    struct json_value schema = lake_object(string.bytes, string.nbytes);
    struct json_line fields = json_items(json_member(schema, "fields"));
    vector_init(&names, replay->arena->memory, sizeof(struct token));
    while (json_list_next(&fields, &field)) {
        struct json_value name = json_member(field, "name");
        struct token token = token_of(name.text, name.nbytes);
        replay->is_out_of_memory |= vector_append(&names, &token, 1) != DK_OK;
    }
    replay->is_damaged |= fields.fault != NULL;
    replace_columns(replay, names);
    struct json_value mode =
        json_member(json_member(metadata, "configuration"), "delta.columnMapping.mode");
    bool is_mapped = mode.kind != JSON_NULL && !lake_equals(mode, "none");
    replay->metadata_doubt = is_mapped ? "it uses column mapping" : NULL;
}

static void apply_line(void *self, const char *line, size_t nbytes)
{
    struct replay *replay = self;
    struct json_value name, action;
    struct json_line members = json_items(lake_object(line, nbytes));
    while (json_line_next(&members, &name, &action)) {
        if (action.kind == JSON_NULL)
            continue;
        if (lake_equals(name, "add") || lake_equals(name, "remove"))
            apply_file(replay, action, lake_equals(name, "add"));
        else if (lake_equals(name, "metaData"))
            apply_metadata(replay, action);
        else if (lake_equals(name, "protocol"))
            replay->protocol_doubt = doubt_of_protocol(action);
        else if (lake_equals(name, "sidecar"))
            replay->has_sidecars = true;
    }
    replay->is_damaged |= members.fault != NULL;
}

static void apply_commit(struct replay *replay, const char *text, size_t nbytes)
{
    for (size_t at = 0; at < nbytes;) {
        const char *end = memchr(text + at, '\n', nbytes - at);
        size_t length = end ? (size_t)(end - text) - at : nbytes - at;
        if (length > (text[at] == '\r'))
            apply_line(replay, text + at, length);
        at += length + 1;
    }
    replay->version++;
}

/* ---- the verdict ---- */

static int compare_action_names(const void *a, const void *b)
{
    return strcmp(((const struct file_action *)a)->name, ((const struct file_action *)b)->name);
}

/* A commit that changes a deletion vector removes the file and adds it again, in any order. */
static int compare_actions(const void *a, const void *b)
{
    const struct file_action *left = a, *right = b;
    int order = compare_action_names(a, b);
    if (!order)
        order = (left->version > right->version) - (left->version < right->version);
    return order ? order : left->is_added - right->is_added;
}

/* Keeps the last action of each file. */
static void reconcile_actions(struct vector *actions)
{
    struct file_action *all = actions->data;
    size_t count = 0;
    if (actions->count)
        qsort(all, actions->count, sizeof(*all), compare_actions);
    for (size_t i = 0; i < actions->count; i++) {
        if (i + 1 == actions->count || compare_action_names(&all[i], &all[i + 1]) != 0)
            all[count++] = all[i];
    }
    actions->count = count;
}

static const char *doubt_of_file(const struct replay *replay, const struct lake_file *file)
{
    const struct vector *actions = &replay->actions;
    struct file_action *action =
        actions->count ? bsearch(&(struct file_action){.name = file->name}, actions->data,
                                 actions->count, sizeof(*action), compare_action_names)
                       : NULL;
    if (!action || (action->is_added && action->nbytes != file->nbytes))
        return "some of the files were never committed to it";
    if (!action->is_added)
        return "some of the files were removed from it";
    action->is_read = true;
    return action->version < replay->columns_version ? "its columns have changed" : action->doubt;
}

static const char *doubt_of_table(struct replay *replay, const struct lake_table *table)
{
    const char *doubt = replay->is_damaged       ? DAMAGED
                        : replay->has_sidecars   ? INCOMPLETE
                        : replay->protocol_doubt ? replay->protocol_doubt
                                                 : replay->metadata_doubt;
    reconcile_actions(&replay->actions);
    for (size_t i = 0; !doubt && i < table->files.count; i++)
        doubt = doubt_of_file(replay, (const struct lake_file *)table->files.data + i);
    for (size_t i = 0; !doubt && i < replay->actions.count; i++) {
        const struct file_action *action = (const struct file_action *)replay->actions.data + i;
        bool is_absolute = *action->name == '/' || strstr(action->name, ":/");
        if (action->is_added && !action->is_read && (table->is_whole || is_absolute))
            doubt = "it has further files, which are missing or elsewhere";
    }
    return doubt;
}

static void replay_init(struct replay *replay, struct arena *arena)
{
    *replay = (struct replay){.arena = arena, .protocol_doubt = DAMAGED, .metadata_doubt = DAMAGED};
    vector_init(&replay->actions, arena->memory, sizeof(struct file_action));
    vector_init(&replay->columns, arena->memory, sizeof(struct token));
    text_init(&replay->scratch, arena->memory);
}

static dk_status replay_finish(struct replay *replay, struct lake_table *table, dk_status status,
                               dk_error *err)
{
    if (status == DK_OK && (replay->is_out_of_memory || replay->scratch.failed))
        status = error_nomem(err);
    if (status == DK_OK)
        table->doubt = doubt_of_table(replay, table);
    text_deinit(&replay->scratch);
    vector_deinit(&replay->columns);
    vector_deinit(&replay->actions);
    return status;
}

dk_status delta_verify_commit(struct lake_table *table, struct arena *arena, const char *text,
                              size_t nbytes)
{
    struct replay replay;
    replay_init(&replay, arena);
    apply_commit(&replay, text, nbytes);
    return replay_finish(&replay, table, DK_OK, NULL);
}

/* ---- the log ---- */

static dk_status apply_commits(struct replay *replay, const struct data_file *commits, size_t count,
                               dk_error *err)
{
    struct arena arena;
    char *texts[BATCH_COMMITS];
    arena_init(&arena, replay->arena->memory);
    dk_status status = lake_read_log(&arena, commits, count, texts, err);
    for (size_t i = 0; i < count && status == DK_OK; i++)
        apply_commit(replay, texts[i], (size_t)commits[i].nbytes);
    arena_deinit(&arena);
    return status;
}

static int64_t version_of_file(const struct data_file *file)
{
    return delta_version_of(fs_name(file->path));
}

static bool is_commit(const struct data_file *file)
{
    return strcmp(fs_name(file->path) + VERSION_DIGITS, ".json") == 0;
}

/* How many files its checkpoint has: N.checkpoint.parquet or N.checkpoint.PART.COUNT.parquet.
 * Less than 1: it is another file. */
static int64_t count_parts(const struct data_file *file)
{
    static const char prefix[] = ".checkpoint.";
    const char *rest = fs_name(file->path) + VERSION_DIGITS;
    if (strncmp(rest, prefix, strlen(prefix)) != 0)
        return 0;
    rest += strlen(prefix);
    if (strcmp(rest, "parquet") == 0)
        return 1;
    if (strspn(rest, "0123456789.") != 2 * (size_t)(PART_DIGITS + 1) ||
        strcmp(rest + 2 * (size_t)(PART_DIGITS + 1), "parquet") != 0)
        return 0;
    return lake_integer((struct json_value){.text = rest + PART_DIGITS + 1, .nbytes = PART_DIGITS});
}

static bool are_of_one_checkpoint(const struct data_file *a, const struct data_file *b)
{
    return version_of_file(a) == version_of_file(b) && count_parts(a) == count_parts(b);
}

/* A file of the newest complete checkpoint from `version` on; NULL: there is none. */
static const struct data_file *find_checkpoint(const struct vector *log, int64_t version)
{
    const struct data_file *files = log->data;
    for (size_t i = log->count; i-- > 0 && version_of_file(&files[i]) >= version;) {
        int64_t nmissing = count_parts(&files[i]);
        if (nmissing < 1)
            continue;
        for (size_t k = 0; k <= i; k++)
            nmissing -= are_of_one_checkpoint(&files[i], &files[k]);
        if (nmissing <= 0)
            return &files[i];
    }
    return NULL;
}

static dk_status apply_checkpoint(struct replay *replay, const struct vector *log,
                                  const struct data_file *checkpoint, dk_error *err)
{
    const struct data_file *files = log->data;
    replay->version = version_of_file(checkpoint);
    for (size_t i = 0; i < log->count; i++) {
        if (!are_of_one_checkpoint(checkpoint, &files[i]))
            continue;
        dk_status status =
            delta_read_checkpoint(replay->arena->memory, &files[i], apply_line, replay, err);
        if (status != DK_OK && status != DK_ENOMEM && status != DK_ECANCELED)
            error_prefix(err, "the checkpoint of a Delta Lake table cannot be read");
        DK_TRY(status);
    }
    replay->version++;
    return DK_OK;
}

/* The version from which on no commit is missing, less one. */
static int64_t last_missing_commit(const struct vector *log)
{
    const struct data_file *files = log->data;
    int64_t version = version_of_file(&files[log->count - 1]);
    for (size_t i = log->count; i-- > 0;)
        version -= is_commit(&files[i]) && version_of_file(&files[i]) == version;
    return version;
}

/* A checkpoint is needed only after a cleanup of the log. Compacted files repeat the commits. */
static dk_status delta_verify(struct lake_table *table, struct arena *arena,
                              const struct vector *log, dk_error *err)
{
    struct data_file *files = log->data;
    int64_t missing = last_missing_commit(log);
    const struct data_file *checkpoint = missing < 0 ? NULL : find_checkpoint(log, missing);
    if (missing >= 0 && !checkpoint) {
        table->doubt = INCOMPLETE;
        return DK_OK;
    }
    struct replay replay;
    size_t count = 0;
    replay_init(&replay, arena);
    dk_status status = checkpoint ? apply_checkpoint(&replay, log, checkpoint, err) : DK_OK;
    for (size_t i = 0; i < log->count; i++) {
        if (is_commit(&files[i]) && version_of_file(&files[i]) >= replay.version)
            files[count++] = files[i];
    }
    for (size_t at = 0; at < count && status == DK_OK; at += BATCH_COMMITS)
        status = apply_commits(&replay, files + at,
                               count - at < BATCH_COMMITS ? count - at : BATCH_COMMITS, err);
    return replay_finish(&replay, table, status, err);
}

const struct lake_format delta_format = {"a Delta Lake table", "delta", "_delta_log",
                                         delta_version_of, delta_verify};
