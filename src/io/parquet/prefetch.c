#include "io/parquet/prefetch.h"

#include "io/parquet/bounds.h"
#include "io/parquet/convert.h"
#include "io/parquet/snapshot.h"
#include "io/remote/remote_file.h"

#define BATCH_NBYTES ((int64_t)2 << 20)
/* What pages.c reads for the header of a page, be it the last and a short one. */
#define HEADER_NBYTES 1024
/* Of small files a scan requests only so many, the farthest: earlier scans have done the others. */
#define NEWEST_PARTITIONS 8

/* Walks the row groups of a partition. */
struct walk {
    const struct parquet_prefetch *prefetch;
    const struct parquet_file *file;
    const struct parquet_footer *footer;
    int32_t group;
    int64_t begin; /* rows */
    int64_t end;
    bool is_shared; /* another partition has rows of the batch */
    struct vector ranges;
};

/* NULL: the file does not have the column. */
static const struct parquet_field *field_of(const struct walk *walk, int32_t number)
{
    const struct parquet_prefetch *prefetch = walk->prefetch;
    const struct parquet_column *column = &prefetch->source->columns[prefetch->columns[number]];
    return parquet_place_of(column, walk->file) == PLACE_FILE
               ? parquet_field_of(walk->footer, column)
               : NULL;
}

struct walked_group {
    const struct walk *walk;
    const struct parquet_group *group;
};

static int64_t excluded_by(void *self, const struct source_condition *condition)
{
    const struct walked_group *at = self;
    const struct parquet_prefetch *prefetch = at->walk->prefetch;
    const struct parquet_field *field = field_of(at->walk, condition->column);
    dk_type type = prefetch->source->columns[prefetch->columns[condition->column]].type;
    if (!field || field->is_nested || field->element->meaning == MEANS_NOTHING ||
        field->element->meaning == MEANS_OTHER || !parquet_converts(field->element, type) ||
        parquet_chunk_may_fulfil(at->walk->footer->writer_faults, field->element, type,
                                 &at->group->chunks[field->chunk], condition))
        return 0;
    return at->group->nrows;
}

static bool is_excluded(const struct walk *walk, const struct parquet_group *group)
{
    return conditions_count_excluded(walk->prefetch->conditions, walk->prefetch->nconditions,
                                     excluded_by, &(struct walked_group){walk, group}) > 0;
}

/* Returns the bytes that it has added. */
static int64_t add_range(struct walk *walk, int64_t begin, int64_t nbytes, int64_t slack)
{
    bool is_valid = begin > 0 && nbytes > 0 && nbytes <= walk->file->nbytes;
    struct byte_range *range = is_valid ? vector_push(&walk->ranges) : NULL;
    if (range)
        *range = (struct byte_range){begin, nbytes + slack};
    return range ? nbytes : 0;
}

/* Of an excluded row group, the scan reads only the categories. */
static int64_t add_group(struct walk *walk, const struct parquet_group *group)
{
    const struct parquet_prefetch *prefetch = walk->prefetch;
    const struct parquet_footer *footer = walk->footer;
    int64_t nbytes = 0;
    bool is_skipped = is_excluded(walk, group);
    for (int32_t i = 0; i < prefetch->ncolumns; i++) {
        if (is_skipped && prefetch->source->columns[prefetch->columns[i]].type != DK_CATEGORY)
            continue;
        const struct parquet_field *field = field_of(walk, i);
        bool is_last = field == footer->fields + footer->nfields - 1;
        int32_t end = !field ? 0 : is_last ? footer->nchunks : field[1].chunk;
        for (int32_t k = field ? field->chunk : 0; k < end; k++)
            nbytes +=
                add_range(walk, group->chunks[k].begin, group->chunks[k].nbytes, HEADER_NBYTES);
    }
    return nbytes;
}

static bool has_group(const struct walk *walk)
{
    return walk->group < walk->footer->ngroups &&
           walk->footer->groups[walk->group].first_row < walk->end;
}

/* Fills `ranges` with the next batch, and returns its bytes. */
static int64_t plan_batch(struct walk *walk)
{
    int64_t nbytes = 0;
    walk->ranges.count = 0;
    walk->is_shared = false;
    for (; has_group(walk) && nbytes < BATCH_NBYTES; walk->group++) {
        const struct parquet_group *group = &walk->footer->groups[walk->group];
        int64_t nadded = group->nrows ? add_group(walk, group) : 0;
        if (!nadded)
            continue;
        nbytes += nadded;
        walk->is_shared |=
            group->first_row < walk->begin || group->first_row + group->nrows > walk->end;
    }
    return nbytes;
}

/* False: its footer has not been read. Pruning leaves a partition one row at most, which the filter
 * drops before it needs a chunk. */
static bool enter_partition(struct walk *walk, const struct parquet_source *source, int32_t number)
{
    const struct parquet_partition *rows = &source->partitions[number];
    walk->file = &source->files[rows->file - source->first_file];
    walk->footer = atomic_load(&walk->file->footer);
    walk->begin = rows->begin;
    walk->end = rows->end - rows->begin > 1 ? rows->end : 0;
    for (walk->group = 0; walk->footer && has_group(walk); walk->group++) {
        const struct parquet_group *group = &walk->footer->groups[walk->group];
        if (group->first_row + group->nrows > rows->begin)
            break;
    }
    return walk->footer != NULL;
}

/* For a partition whose footer has not been read. Returns the bytes that it has requested. */
static int64_t prefetch_footer(const struct walk *walk, const struct parquet_source *source,
                               int32_t partition)
{
    const struct parquet_prefetch *prefetch = walk->prefetch;
    const struct data_file file = parquet_data_file(walk->file);
    bool is_needed = source->snapshot && file.remote &&
                     snapshot_needs_file(source, partition, prefetch->columns, prefetch->ncolumns);
    return is_needed ? remote_prefetch_tail(&file) : 0;
}

/* Returns the room that is left, which is negative if it was too small. The scan plans the same
 * batches, and so finds them in the cache. */
static int64_t prefetch_partition(struct walk *walk, int64_t room)
{
    const struct data_file file = parquet_data_file(walk->file);
    while (has_group(walk) && (room -= plan_batch(walk)) >= 0)
        remote_prefetch(&file, walk->ranges.data, walk->ranges.count);
    return room;
}

int64_t parquet_prefetch_scan(const struct source *self, const struct source_request *request,
                              int64_t room)
{
    const struct parquet_source *source = (const struct parquet_source *)self;
    const struct parquet_prefetch prefetch = {.source = source,
                                              .columns = request->columns,
                                              .ncolumns = request->ncolumns,
                                              .conditions = request->conditions,
                                              .nconditions = request->nconditions};
    struct walk walk = {.prefetch = &prefetch};
    if (!enter_partition(&walk, source, request->partition))
        return prefetch_footer(&walk, source, request->partition);
    if (!walk.file->remote)
        return 0;
    vector_init(&walk.ranges, source->memory, sizeof(struct byte_range));
    int64_t left = prefetch_partition(&walk, room);
    vector_deinit(&walk.ranges);
    return room - left;
}

static void prefetch_later_partitions(struct walk *walk, int64_t room)
{
    const struct parquet_source *own = walk->prefetch->source;
    struct parquet_source *whole = own->whole;
    if (!whole || !whole->nbegun)
        return;
    int32_t first = own->files->first_partition + walk->prefetch->partition;
    int32_t count = remote_ahead_partitions(own->files->remote, first, &whole->nscans);
    for (int32_t i = first + 1; i <= first + count && i < whole->npartitions; i++) {
        bool is_small = whole->files[whole->partitions[i].file].nbytes <= REMOTE_TAIL_NBYTES;
        /* Tasks run in any order: another thread may have read it, and dropped its bytes. */
        bool has_begun = atomic_load(&whole->nbegun[i]) >= atomic_load(&whole->nbegun[first]);
        if (has_begun || (is_small && i <= first + count - NEWEST_PARTITIONS))
            continue;
        if (!enter_partition(walk, whole, i))
            room -= prefetch_footer(walk, whole, i);
        else if (walk->file->remote)
            room = prefetch_partition(walk, room);
        if (room < 0)
            return;
    }
}

/* Returns the bytes of the batches after the one at hand. */
static int64_t drop_batches(struct parquet_prefetch *prefetch, int32_t group)
{
    int32_t count = 0;
    int64_t nbytes = 0;
    remote_file_release(prefetch->file, group);
    for (int32_t i = 0; i < prefetch->nbatches; i++) {
        if (prefetch->batches[i].last_group < group)
            continue;
        nbytes += count ? prefetch->batches[i].nbytes : 0;
        prefetch->batches[count++] = prefetch->batches[i];
    }
    prefetch->nbatches = count;
    return nbytes;
}

void parquet_prefetch_group(struct parquet_prefetch *prefetch, int32_t group)
{
    struct walk walk = {.prefetch = prefetch};
    if (!prefetch->file || group == prefetch->group ||
        !enter_partition(&walk, prefetch->source, prefetch->partition))
        return;
    int64_t room = remote_ahead_nbytes(walk.file->remote) - drop_batches(prefetch, group);
    /* The first rows may be all that is wanted, unless the scan has gone beyond them. */
    bool is_first = prefetch->group < 0 && !walk.file->first_partition && !prefetch->partition;
    const struct parquet_source *whole = prefetch->source->whole;
    if (prefetch->group < 0 && whole && whole->nbegun)
        atomic_fetch_add(&whole->nbegun[walk.file->first_partition + prefetch->partition], 1);
    prefetch->group = group;
    walk.group = group > prefetch->next_group ? group : prefetch->next_group;
    bool had_groups = has_group(&walk);
    vector_init(&walk.ranges, prefetch->source->memory, sizeof(struct byte_range));
    while (has_group(&walk) && prefetch->nbatches < PREFETCH_BATCHES_MAX &&
           (!prefetch->nbatches || (room > 0 && !is_first))) {
        int64_t nbytes = plan_batch(&walk);
        remote_file_expect(prefetch->file, walk.ranges.data, walk.ranges.count, walk.group - 1,
                           walk.is_shared);
        room -= prefetch->nbatches ? nbytes : 0;
        prefetch->batches[prefetch->nbatches].last_group = walk.group - 1;
        prefetch->batches[prefetch->nbatches++].nbytes = nbytes;
    }
    prefetch->next_group = walk.group;
    if (had_groups && !has_group(&walk))
        prefetch_later_partitions(&walk, room);
    vector_deinit(&walk.ranges);
}

void parquet_prefetch_footers(const struct parquet_source *source, int32_t number)
{
    const struct remote_object *remote = source->files[number].remote;
    int64_t most = remote ? remote_ahead_nbytes(remote) / REMOTE_TAIL_NBYTES : 0;
    int64_t last = number + (most < REMOTE_AHEAD_FILES ? most : REMOTE_AHEAD_FILES);
    for (int64_t i = number ? last : 1; most && i <= last && i < source->nfiles; i++) {
        const struct data_file file = parquet_data_file(&source->files[i]);
        if (file.remote && !parquet_has_logged_rows(&source->files[i]))
            remote_prefetch_tail(&file);
    }
}
