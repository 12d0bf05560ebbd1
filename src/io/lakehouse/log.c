/* Lists and reads the log of a table, and looks into its JSON. */
#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/json_line.h"
#include "io/fs/fs.h"
#include "io/glob.h"
#include "io/lakehouse/format.h"
#include "io/remote/listing.h"
#include "io/remote/transfers.h"

/* A large folder that is merely called "metadata" is given up after so many names. */
#define FOREIGN_NAMES_MAX 100
/* A table has few folders beside that of its data, and to look into one is a request. */
#define SIBLINGS_MAX 3

bool lake_is_uuid(const char *text)
{
    static const char shape[LAKE_UUID_NBYTES + 1] = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
    for (size_t i = 0; i < LAKE_UUID_NBYTES; i++) {
        if (!text[i] || !strchr(shape[i] == '-' ? "-" : "0123456789abcdefABCDEF", text[i]))
            return false;
    }
    return true;
}

/* Its slash follows a link. */
static const char *log_folder(struct fs_path *out, const struct lake_format *format,
                              const char *root)
{
    return fs_format(out, "%s%s%s/", root, *fs_name(root) ? "/" : "", format->log);
}

/* ---- whether there is a log ---- */

struct sample {
    const struct lake_format *format;
    bool is_log;
    int32_t nforeign;
};

static bool is_decided(const struct sample *sample)
{
    return sample->is_log || sample->nforeign == FOREIGN_NAMES_MAX;
}

/* Iceberg's manifests and statistics lie beside the versions, and may far outnumber them. */
static void sample_name(struct sample *sample, const char *name)
{
    sample->is_log = sample->format->version_of(name) >= 0;
    sample->nforeign +=
        *name != '.' && !glob_has_ending(DK_NAMES(".avro", ".stats", ".puffin"), name);
}

static dk_status sample_remote_entry(void *self, const dk_storage_entry *entry)
{
    if (entry->name && !is_decided(self))
        sample_name(self, entry->name);
    return is_decided(self) ? DK_ECANCELED : DK_OK;
}

static dk_status sample_local(struct sample *sample, const char *path, dk_error *err)
{
    DIR *folder = opendir(path);
    int error = errno;
    if (!folder) /* only the name of a Delta log says that it is one */
        return error != ENOENT && sample->format == &delta_format && fs_stat(path).kind == FS_FOLDER
                   ? error_errno(err, error, path)
                   : DK_OK;
    for (const struct dirent *entry; !is_decided(sample) && (entry = readdir(folder));)
        sample_name(sample, entry->d_name);
    closedir(folder);
    return DK_OK;
}

dk_status lake_has_log(dk_storage *storage, const struct lake_format *format, const char *root,
                       bool *out, dk_error *err)
{
    struct fs_path folder;
    struct sample sample = {.format = format};
    const dk_storage_request request = {.operation = DK_STORAGE_LIST,
                                        .url = log_folder(&folder, format, root),
                                        .found = sample_remote_entry,
                                        .self = &sample};
    dk_status status =
        storage ? storage_call(storage, &request, err) : sample_local(&sample, folder.text, err);
    *out = sample.is_log;
    return is_decided(&sample) ? DK_OK : status;
}

/* ---- a log under another name ---- */

struct siblings {
    char names[SIBLINGS_MAX][NAME_MAX + 1];
    int32_t count;
    int32_t nentries;
    bool are_too_many;
};

static void add_sibling(struct siblings *siblings, const char *name, bool is_folder)
{
    size_t length = strcspn(name, "/");
    bool is_data = length == strlen(ICEBERG_DATA) && memcmp(name, ICEBERG_DATA, length) == 0;
    bool may_be_log = is_folder && !is_data && length > strspn(name, ".") && length <= NAME_MAX;
    siblings->are_too_many |=
        ++siblings->nentries > FOREIGN_NAMES_MAX || (may_be_log && siblings->count == SIBLINGS_MAX);
    if (may_be_log && !siblings->are_too_many)
        memcpy(siblings->names[siblings->count++], name, length);
}

static dk_status add_remote_sibling(void *self, const dk_storage_entry *entry)
{
    struct siblings *siblings = self;
    if (entry->name)
        add_sibling(siblings, entry->name, entry->nbytes < 0);
    return siblings->are_too_many ? DK_ECANCELED : DK_OK;
}

static dk_status list_siblings(dk_storage *storage, const char *root, struct siblings *siblings,
                               dk_error *err)
{
    struct fs_path path;
    const dk_storage_request request = {.operation = DK_STORAGE_LIST,
                                        .url = fs_format(&path, "%s/", root),
                                        .found = add_remote_sibling,
                                        .self = siblings};
    if (storage)
        return storage_call(storage, &request, err);
    DIR *folder = opendir(root);
    if (!folder)
        return DK_OK;
    for (const struct dirent *entry; !siblings->are_too_many && (entry = readdir(folder));)
        add_sibling(siblings, entry->d_name, entry->d_type != DT_REG);
    closedir(folder);
    return DK_OK;
}

dk_status lake_find_moved_log(dk_storage *storage, const char *root, char name[NAME_MAX + 1],
                              dk_error *err)
{
    struct siblings siblings = {0};
    struct lake_format format = moved_iceberg_format;
    dk_status status = list_siblings(storage, root, &siblings, err);
    *name = 0;
    for (int32_t i = 0; status == DK_OK && !siblings.are_too_many && !*name && i < siblings.count;
         i++) {
        bool is_log = false;
        format.log = siblings.names[i];
        status = lake_has_log(storage, &format, root, &is_log, err);
        if (is_log)
            memcpy(name, siblings.names[i], NAME_MAX + 1);
    }
    return siblings.are_too_many ? DK_OK : status;
}

/* ---- its files ---- */

struct local_log {
    struct arena *arena;
    const struct lake_format *format;
    struct vector *files;
};

static int add_local_entry(void *self, const struct fs_entry *entry)
{
    const struct local_log *log = self;
    struct data_file file;
    if (!*entry->relative)
        return 0;
    if (entry->info.kind == FS_FOLDER)
        return FS_SKIP;
    if (log->format->version_of(fs_name(entry->path)) < 0)
        return 0;
    const char *path = arena_strdup(log->arena, entry->path);
    if (path && data_file_stat(log->arena, path, &file, NULL) != DK_OK)
        return 0; /* a cleanup has just removed it */
    return path && vector_append(log->files, &file, 1) == DK_OK ? 0 : ENOMEM;
}

static int compare_entries(const void *a, const void *b)
{
    return data_names_compare(((const struct data_file *)a)->path,
                              ((const struct data_file *)b)->path);
}

dk_status lake_list_log(struct arena *arena, const struct lake_format *format, const char *root,
                        struct vector *log, dk_error *err)
{
    struct fs_path folder;
    int error = 0;
    log_folder(&folder, format, root);
    if (fs_is_url(root))
        DK_TRY(remote_list_prefix(arena, folder.text, log, err));
    else
        error = fs_walk(folder.text, add_local_entry, &(struct local_log){arena, format, log});
    if (error)
        return error == ENOMEM ? error_nomem(err) : error_errno(err, error, folder.text);
    struct data_file *files = log->data;
    size_t count = 0;
    for (size_t i = 0; i < log->count; i++) {
        if (files[i].nbytes >= 0 && format->version_of(fs_name(files[i].path)) >= 0)
            files[count++] = files[i];
    }
    if ((log->count = count))
        qsort(files, count, sizeof(*files), compare_entries);
    return DK_OK;
}

struct reading {
    const struct data_file *files;
    char **texts;
};

static dk_status read_entry(void *self, size_t i, dk_error *err)
{
    const struct reading *reading = self;
    const struct data_file *file = &reading->files[i];
    const dk_storage_request request = {.operation = DK_STORAGE_READ,
                                        .url = file->path,
                                        .bytes = reading->texts[i],
                                        .nbytes = file->nbytes};
    if (file->remote)
        return storage_call(file->remote->storage, &request, err);
    int error = fs_read(file->path, 0, reading->texts[i], (size_t)file->nbytes);
    return error ? error_errno(err, error, file->path) : DK_OK;
}

dk_status lake_read_log(struct arena *arena, const struct data_file *files, size_t count,
                        char **texts, dk_error *err)
{
    struct reading reading = {files, texts};
    for (size_t i = 0; i < count; i++) {
        if (!(texts[i] = arena_alloc(arena, (size_t)files[i].nbytes)))
            return error_nomem(err);
    }
    if (count && files->remote)
        return transfers_for_each(files->remote->storage, count, read_entry, &reading, err);
    for (size_t i = 0; i < count; i++)
        DK_TRY(read_entry(&reading, i, err));
    return DK_OK;
}

/* ---- JSON ---- */

static const struct json_value json_null = {.text = "", .kind = JSON_NULL};

struct json_value lake_object(const char *text, size_t nbytes)
{
    struct json_value name, value;
    if (nbytes > UINT32_MAX || !json_is_valid(text, nbytes))
        return json_null;
    struct json_line members = {.at = text, .end = text + nbytes};
    while (json_line_next(&members, &name, &value))
        continue;
    return members.fault ? json_null
                         : (struct json_value){text, (uint32_t)nbytes, JSON_NESTED, false};
}

bool lake_equals(struct json_value value, const char *text)
{
    return value.nbytes == strlen(text) && memcmp(value.text, text, value.nbytes) == 0;
}

int64_t lake_integer(struct json_value value)
{
    int64_t number = 0;
    for (uint32_t i = 0; i < value.nbytes; i++) {
        int digit = value.text[i] - '0';
        if (digit < 0 || digit > 9 || number > (INT64_MAX - digit) / 10)
            return -1;
        number = number * 10 + digit;
    }
    return value.nbytes ? number : -1;
}
