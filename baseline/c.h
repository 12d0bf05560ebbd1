/* soname: libcdask.so.1 */
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define ARROW_C_DATA_INTERFACE
#define ARROW_C_STREAM_INTERFACE
#define ARROW_FLAG_DICTIONARY_ORDERED 1
#define ARROW_FLAG_MAP_KEYS_SORTED 4
#define ARROW_FLAG_NULLABLE 2
#define DK_API
#define DK_DECIMAL_TEXT_MAX 48
#define DK_ERROR_KEY_MAX 128
#define DK_ERROR_MESSAGE_MAX 1024
#define DK_LAYER_NDIM_MAX 64
#define DK_NAMES(...)
#define DK_NDARRAY_NDIM_MAX 8
#define DK_NODISCARD
#define DK_NO_INDEX INT64_MIN
#define DK_NUMBERS(...)
#define DK_PARQUET_KEYS_MAX 64
#define DK_PART_SHARED_NBYTES 262144
#define DK_PRINTF(fmt,args)
#define DK_REPORT_TEXT_MAX 256
#define DK_STATUS_LIST(X)
#define DK_TYPE_LIST(X)

typedef struct dk_annotations {
    int64_t priority;
    int32_t retries;
    const char *const *workers;
    size_t nworkers;
    bool allow_other_workers;
    const char *const *resources;
    const double *amounts;
    size_t nresources;
    double time_limit_s;
    uint64_t reserved[7];
} dk_annotations;
typedef enum dk_status {
    DK_OK = 0,
    DK_ENOMEM = -1,
    DK_EINVAL = -2,
    DK_EIO = -3,
    DK_ENOFILE = -4,
    DK_EPARSE = -5,
    DK_ETYPE = -6,
    DK_ECOLUMN = -7,
    DK_EKEY = -8,
    DK_ENOTSUP = -9,
    DK_ECANCELED = -10,
    DK_ETASK = -11,
    DK_ECRASH = -12,
    DK_ECYCLE = -13,
    DK_EOVERFLOW = -14,
    DK_EALIGN = -15,
    DK_ETIMEDOUT = -16,
} dk_status;
typedef struct dk_error {
    dk_status status;
    int64_t line;
    char key[128];
    char message[1024];
} dk_error;
const char *dk_version(void);
const char *dk_status_text(dk_status status);
const char *dk_status_name(dk_status status);
typedef struct dk_allocator {
    void *(*resize)(void *self, void *ptr, size_t old_nbytes, size_t new_nbytes);
    void *self;
} dk_allocator;
typedef struct dk_memory_use {
    int64_t current;
    int64_t peak;
    int64_t limit;
    int64_t blocks;
    int64_t budget;
    int64_t on_disk;
    int64_t put_on_disk;
    uint64_t reserved[8];
} dk_memory_use;
typedef struct dk_context dk_context;
typedef struct dk_fork_hooks {
    int (*lock)(void);
    void (*before)(void);
    void (*in_parent)(void);
    void (*in_child)(void);
    void (*unlock)(int locked);
} dk_fork_hooks;
typedef struct dk_warnings {
    void (*warn)(void *self, const char *text);
    void *self;
} dk_warnings;
typedef struct dk_options {
    const dk_allocator *allocator;
    int64_t memory_limit;
    const char *scheduler;
    int32_t num_workers;
    const dk_fork_hooks *fork_hooks;
    const dk_warnings *warnings;
    int64_t memory_budget;
    const char *spill_folder;
    const char *dashboard_address;
    uint64_t reserved[16];
} dk_options;
dk_status dk_open_with(const dk_options *options, dk_context **out, dk_error *err);
dk_context *dk_open(const dk_options *options);
void dk_close(dk_context *dk);
dk_memory_use dk_context_memory(const dk_context *dk);
dk_status dk_set_memory_budget(dk_context *dk, const char *budget, const char *folder, dk_error *err);
int32_t dk_cpu_count(void);
typedef enum dk_type {
    DK_BOOL = 0,
    DK_INT8 = 1,
    DK_INT16 = 2,
    DK_INT32 = 3,
    DK_INT64 = 4,
    DK_UINT64 = 5,
    DK_FLOAT32 = 6,
    DK_FLOAT64 = 7,
    DK_TIMESTAMP = 8,
    DK_DURATION = 9,
    DK_TEXT = 10,
    DK_CATEGORY = 11,
    DK_UINT8 = 12,
    DK_UINT16 = 13,
    DK_UINT32 = 14,
    DK_TYPE_COUNT = 15,
} dk_type;
typedef struct dk_table dk_table;
const char *dk_type_name(dk_type type);
dk_type dk_type_named(const char *name);
dk_type dk_type_base(dk_type type);
dk_table *dk_table_ref(dk_table *table);
void dk_table_unref(dk_table *table);
int64_t dk_table_nrows(const dk_table *table);
int32_t dk_table_ncolumns(const dk_table *table);
bool dk_table_is_series(const dk_table *table);
int64_t dk_table_nbytes(const dk_table *table);
const char *dk_table_column_name(const dk_table *table, int32_t i);
dk_type dk_table_column_type(const dk_table *table, int32_t i);
dk_type dk_table_column_dtype(const dk_table *table, int32_t i);
int32_t dk_table_find_column(const dk_table *table, const char *name);
const char *dk_table_index_name(const dk_table *table);
dk_type dk_table_index_type(const dk_table *table);
dk_type dk_table_index_dtype(const dk_table *table);
int32_t dk_table_index_nlevels(const dk_table *table);
dk_status dk_table_index_levels(dk_table *table, dk_table **out, dk_error *err);
bool dk_table_is_missing(const dk_table *table, int32_t column, int64_t row);
double dk_table_float(const dk_table *table, int32_t column, int64_t row);
int64_t dk_table_int(const dk_table *table, int32_t column, int64_t row);
const char *dk_table_text(const dk_table *table, int32_t column, int64_t row, size_t *nbytes);
typedef struct dk_print_options {
    int32_t max_rows;
    int32_t min_rows;
    int32_t width;
    uint64_t reserved[16];
} dk_print_options;
dk_status dk_table_format(const dk_table *table, const dk_print_options *options, char **out, dk_error *err);
void dk_text_free(char *text);
typedef struct dk_array {
    const char *name;
    dk_type type;
    const void *values;
    const bool *missing;
} dk_array;
dk_status dk_table_from_arrays(dk_context *dk, const dk_array *arrays, int32_t narrays, int64_t nrows, dk_table **out, dk_error *err);
const void *dk_table_values(const dk_table *table, int32_t column, dk_type type);
struct ArrowSchema {
    const char *format;
    const char *name;
    const char *metadata;
    int64_t flags;
    int64_t n_children;
    struct ArrowSchema **children;
    struct ArrowSchema *dictionary;
    void (*release)(struct ArrowSchema *);
    void *private_data;
};
struct ArrowArray {
    int64_t length;
    int64_t null_count;
    int64_t offset;
    int64_t n_buffers;
    int64_t n_children;
    const void **buffers;
    struct ArrowArray **children;
    struct ArrowArray *dictionary;
    void (*release)(struct ArrowArray *);
    void *private_data;
};
dk_status dk_table_to_arrow(dk_table *table, struct ArrowSchema *schema, struct ArrowArray *array, dk_error *err);
dk_status dk_table_move_to_arrow(dk_table *table, struct ArrowSchema *schema, struct ArrowArray *array, dk_error *err);
dk_status dk_table_from_arrow(dk_context *dk, struct ArrowSchema *schema, struct ArrowArray *array, const char *index, dk_table **out, dk_error *err);
dk_status dk_table_from_arrow_exact(dk_context *dk, struct ArrowSchema *schema, struct ArrowArray *array, const char *index, dk_table **out, dk_error *err);
typedef struct dk_names {
    const char *const *names;
    size_t count;
} dk_names;
typedef struct dk_numbers {
    const int64_t *numbers;
    size_t count;
} dk_numbers;
typedef enum dk_bad_lines {
    DK_BAD_LINES_ERROR = 0,
    DK_BAD_LINES_SKIP = 1,
    DK_BAD_LINES_WARN = 2,
} dk_bad_lines;
typedef enum dk_bad_files {
    DK_BAD_FILES_ERROR = 0,
    DK_BAD_FILES_WARN = 1,
} dk_bad_files;
typedef struct dk_column_type {
    const char *name;
    dk_type type;
} dk_column_type;
typedef struct dk_csv_options {
    dk_names parse_dates;
    const dk_column_type *dtype;
    size_t ndtype;
    dk_names usecols;
    dk_names names;
    bool header;
    dk_names na_values;
    bool keep_default_na_off;
    char sep;
    int64_t blocksize;
    const char *include_path_column;
    bool infer_all;
    int64_t sample;
    bool assume_missing;
    dk_numbers parse_dates_at;
    int64_t skiprows;
    int64_t header_row;
    bool no_header;
    bool index_col_off;
    dk_bad_lines on_bad_lines;
    dk_numbers usecols_at;
    bool usecols_none;
    bool dayfirst;
    const char *date_format;
    dk_names date_format_columns;
    dk_names date_formats;
    const char *encoding;
    const char *encoding_errors;
    const char *compression;
    char decimal;
    const char *thousands;
    dk_names true_values;
    dk_names false_values;
    dk_names na_columns;
    char quotechar;
    bool quoting_off;
    bool doublequote_off;
    char escapechar;
    char comment;
    bool skipinitialspace;
    bool skip_blank_lines_off;
    dk_numbers skiplines;
    const char *sep_pattern;
    bool sep_find;
    bool return_is_text;
    dk_type date_type;
    uint64_t on_bad_files;
    uint64_t reserved[15];
} dk_csv_options;
typedef struct dk_to_csv_options {
    char sep;
    bool no_header;
    bool no_index;
    const char *na_rep;
    uint64_t reserved[16];
} dk_to_csv_options;
typedef struct dk_arrow_options {
    const char *index;
    bool index_off;
    int64_t blocksize;
    bool wide_times;
    uint64_t on_bad_files;
    uint64_t reserved[14];
} dk_arrow_options;
typedef enum dk_kind {
    DK_KIND_NULL = 0,
    DK_KIND_BOOL = 1,
    DK_KIND_INT = 2,
    DK_KIND_FLOAT = 3,
    DK_KIND_TEXT = 4,
    DK_KIND_BYTES = 5,
    DK_KIND_LIST = 6,
    DK_KIND_MAP = 7,
    DK_KIND_TABLE = 8,
    DK_KIND_OBJECT = 9,
    DK_KIND_TASK = 10,
} dk_kind;
typedef struct dk_value {
    dk_kind kind;
    union { bool boolean; int64_t integer; double real; struct dk_block *block; dk_table *table; uint32_t task; } as;
} dk_value;
static inline dk_value dk_value_null(void);
static inline dk_value dk_value_bool(bool boolean);
static inline dk_value dk_value_int(int64_t integer);
static inline dk_value dk_value_float(double real);
static inline dk_value dk_value_table(dk_table *table);
dk_status dk_value_text(dk_context *dk, const char *text, size_t nbytes, dk_value *out);
dk_status dk_value_bytes(dk_context *dk, const void *bytes, size_t nbytes, dk_value *out);
dk_status dk_value_lent(dk_context *dk, dk_kind kind, const void *data, size_t nbytes, void (*release)(void *self), void *self, dk_value *out);
dk_status dk_value_list(dk_context *dk, const dk_value *items, size_t count, dk_value *out);
dk_status dk_value_map(dk_context *dk, const dk_value *items, size_t count, dk_value *out);
typedef struct dk_part {
    const void *data;
    size_t nbytes;
} dk_part;
typedef struct dk_parts dk_parts;
dk_status dk_parts_add(dk_parts *parts, const void *data, size_t nbytes, void (*release)(void *self), void *self);
typedef struct dk_object_type {
    const char *name;
    void (*free)(void *object);
    dk_status (*pack)(dk_context *dk, void *object, dk_value *bytes, dk_error *err);
    dk_status (*unpack)(dk_context *dk, const void *bytes, size_t nbytes, void **object, dk_error *err);
    int64_t (*nbytes)(void *object);
    bool is_pickle;
    dk_status (*pack_parts)(dk_context *dk, void *object, dk_parts *parts, dk_error *err);
    dk_status (*unpack_parts)(dk_context *dk, const dk_part *parts, size_t nparts, void **object, dk_error *err);
    void (*describe)(dk_context *dk, void *object, dk_value *out);
    uint64_t reserved[8];
} dk_object_type;
dk_status dk_value_object(dk_context *dk, const dk_object_type *type, void *object, dk_value *out);
dk_status dk_register_type(dk_context *dk, const dk_object_type *type, dk_error *err);
dk_value dk_value_ref(dk_value value);
void dk_value_unref(dk_value value);
const char *dk_value_data(dk_value value, size_t *nbytes);
const dk_value *dk_value_items(dk_value value, size_t *count);
dk_value dk_value_find(dk_value map, const char *key);
void *dk_value_as_object(dk_value value, const dk_object_type *type);
int64_t dk_value_nbytes(dk_value value);
const char *dk_kind_name(dk_kind kind);
typedef struct dk_file_options {
    const char *format;
    const char *compression;
    dk_names metadata;
    bool no_index;
    int64_t group_rows;
    char sep;
    bool no_header;
    const char *na_rep;
    int32_t double_precision;
    bool force_ascii;
    const char *date_unit;
    void (*progress)(void *self, int32_t done, int32_t npartitions);
    void *progress_self;
    const char *mode;
    const char *encoder;
    dk_value encoder_argument;
    bool make_folders;
    int64_t check_inputs;
    uint64_t reserved[10];
} dk_file_options;
typedef struct dk_task dk_task;
typedef dk_status (*dk_function)(dk_task *task, const dk_value *args, size_t nargs, dk_value *result, dk_error *err);
dk_context *dk_task_context(const dk_task *task);
void *dk_task_user(const dk_task *task);
void *dk_task_caller(const dk_task *task);
bool dk_task_is_cancelled(const dk_task *task);
const char *dk_task_worker(const dk_task *task);
const char *dk_task_worker_name(const dk_task *task);
uint32_t dk_task_worker_nthreads(const dk_task *task);
const char *dk_task_scheduler(const dk_task *task);
const char *dk_task_folder(const dk_task *task);
void dk_task_release_argument(dk_task *task, const dk_value *argument);
void dk_task_secede(const dk_task *task);
void dk_task_rejoin(const dk_task *task);
void dk_task_reschedule(dk_task *task);
dk_status dk_task_raise(dk_task *task, const void *exception, size_t nexception, const void *traceback, size_t ntraceback);
dk_status dk_task_trace(dk_task *task, const char *text);
dk_status dk_register(dk_context *dk, const char *name, dk_function function, void *user, dk_error *err);
typedef struct dk_key {
    const char *name;
    int64_t index;
} dk_key;
static inline dk_key dk_key_text(const char *name);
static inline dk_key dk_key_at(const char *name, int64_t index);
typedef struct dk_task_id {
    uint32_t id;
} dk_task_id;
static inline dk_value dk_value_task(dk_task_id task);
typedef struct dk_graph dk_graph;
dk_status dk_graph_new(dk_context *dk, dk_graph **out);
void dk_graph_free(dk_graph *graph);
dk_status dk_graph_task(dk_graph *graph, dk_key key, dk_task_id *out);
dk_status dk_graph_add(dk_graph *graph, dk_key key, const char *function, const dk_value *args, size_t nargs, dk_task_id *out, dk_error *err);
dk_status dk_graph_annotate(dk_graph *graph, dk_task_id task, const dk_annotations *annotations);
size_t dk_graph_ntasks(const dk_graph *graph);
const char *dk_graph_function(const dk_graph *graph, dk_task_id task);
bool dk_graph_has_effects(const dk_graph *graph, dk_task_id task);
size_t dk_graph_needed(const dk_graph *graph, dk_task_id task, dk_task_id *out, size_t max);
void dk_graph_key_text(const dk_graph *graph, dk_task_id task, char out[128]);
typedef struct dk_task_event {
    const dk_graph *graph;
    dk_task_id task;
    const char *function;
    int32_t worker;
    int64_t start_ns;
    int64_t end_ns;
    dk_status status;
    int64_t result_nbytes;
    uint32_t nusers;
    dk_value result;
    int64_t divisible_ns;
    int64_t longest_parts_ns;
    uint64_t reserved[2];
} dk_task_event;
typedef struct dk_callbacks {
    void (*start)(void *self, const dk_graph *graph, size_t ntasks);
    void (*pretask)(void *self, const dk_task_event *event);
    void (*posttask)(void *self, const dk_task_event *event);
    void (*finish)(void *self, const dk_graph *graph, dk_status status);
    void *self;
} dk_callbacks;
typedef struct dk_early_error {
    void (*failed)(void *self, const dk_error *err);
    void (*warn)(void *self, const char *text);
    void *self;
    uint64_t reserved[4];
} dk_early_error;
typedef struct dk_profile dk_profile;
typedef struct dk_get_options {
    int32_t num_workers;
    const dk_callbacks *callbacks;
    size_t ncallbacks;
    struct dk_profile *profile;
    const volatile int *cancel;
    bool no_fuse;
    dk_value *raised;
    struct dk_client *client;
    const struct dk_submit_options *submit;
    void *caller;
    double timeout_s;
    const dk_early_error *early_error;
    uint64_t reserved[14];
} dk_get_options;
typedef dk_status (*dk_get)(dk_context *dk, const dk_graph *graph, const dk_task_id *keys, size_t nkeys, const dk_get_options *options, dk_value *results, dk_error *err);
dk_status dk_get_sync(dk_context *dk, const dk_graph *graph, const dk_task_id *keys, size_t nkeys, const dk_get_options *options, dk_value *results, dk_error *err);
dk_status dk_get_threads(dk_context *dk, const dk_graph *graph, const dk_task_id *keys, size_t nkeys, const dk_get_options *options, dk_value *results, dk_error *err);
dk_status dk_get_processes(dk_context *dk, const dk_graph *graph, const dk_task_id *keys, size_t nkeys, const dk_get_options *options, dk_value *results, dk_error *err);
dk_status dk_find_scheduler(const char *name, dk_get *out, dk_error *err);
const char *dk_scheduler_name(dk_get get);
dk_status dk_graph_order(const dk_graph *graph, const dk_task_id *keys, size_t nkeys, dk_task_id *order, size_t *count, dk_error *err);
dk_status dk_graph_to_dot(const dk_graph *graph, const dk_task_id *keys, size_t nkeys, char **out, dk_error *err);
typedef struct dk_json_options {
    const dk_column_type *dtype;
    size_t ndtype;
    int64_t blocksize;
    int64_t sample;
    const char *compression;
    dk_type date_type;
    uint64_t nested;
    uint64_t on_bad_files;
    uint64_t reserved[14];
} dk_json_options;
typedef struct dk_parquet_options {
    dk_names columns;
    const char *index;
    bool index_off;
    dk_names categories;
    int64_t blocksize;
    int32_t row_groups;
    dk_names extensions;
    bool calculate_divisions;
    bool aggregate_files;
    bool ignore_metadata;
    dk_names folders;
    dk_names key_types;
    dk_names key_folders;
    bool keys_off;
    dk_names files;
    bool logical_types;
    bool wide_times;
    bool (*folder_filter)(void *self, const char *const *keys, size_t count);
    void *filter_self;
    dk_names filter_keys;
    bool plain_times_and_uuids;
    uint64_t on_bad_files;
    uint64_t reserved[2];
} dk_parquet_options;
typedef enum dk_summary {
    DK_SUMMARY_KEEP = 0,
    DK_SUMMARY_WRITE = 1,
    DK_SUMMARY_NONE = 2,
} dk_summary;
typedef struct dk_to_parquet_options {
    const char *compression;
    bool no_index;
    int64_t row_group_size;
    dk_names names;
    int32_t first_number;
    dk_names metadata;
    dk_names partition_on;
    bool append;
    bool overwrite;
    bool ignore_divisions;
    dk_summary summary;
    dk_status (*name_function)(void *self, int64_t number, void *name, size_t room);
    void *name_self;
    const char *encoder;
    dk_value encoder_argument;
    uint64_t reserved[8];
} dk_to_parquet_options;
typedef struct dk_frame {
    dk_context *dk;
    const struct dk_expression *expression;
} dk_frame;
void dk_forget(dk_frame frame);
dk_frame dk_read_csv(dk_context *dk, const char *path, const dk_csv_options *options);
dk_frame dk_read_csv_list(dk_context *dk, dk_names paths, const dk_csv_options *options);
dk_frame dk_read_csv_bytes(dk_context *dk, const char *name, const void *bytes, size_t nbytes, const dk_csv_options *options);
dk_frame dk_read_json(dk_context *dk, dk_names paths, const dk_json_options *options);
dk_frame dk_read_parquet(dk_context *dk, dk_names paths, const dk_parquet_options *options);
dk_frame dk_read_arrow(dk_context *dk, dk_names paths, const dk_arrow_options *options);
dk_status dk_list_files(dk_context *dk, dk_names paths, dk_names extensions, void (*found)(void *self, const char *path), void *self, dk_error *err);
dk_status dk_parquet_keys(dk_context *dk, dk_names paths, const dk_parquet_options *options, dk_table **out, dk_type *types, dk_error *err);
const char *dk_frame_partition_file(dk_frame frame, int32_t partition, int64_t *first_row, int64_t *nrows);
dk_frame dk_from_table(dk_context *dk, dk_table *table, int32_t npartitions);
dk_frame dk_bool(dk_context *dk, bool value);
dk_frame dk_int(dk_context *dk, int64_t value);
dk_frame dk_uint(dk_context *dk, uint64_t value);
dk_frame dk_float(dk_context *dk, double value);
dk_frame dk_text(dk_context *dk, const char *value);
dk_frame dk_timestamp(dk_context *dk, int64_t ns);
dk_frame dk_duration(dk_context *dk, int64_t ns);
dk_frame dk_col(dk_frame frame, const char *name);
dk_frame dk_select(dk_frame frame, dk_names names);
dk_frame dk_assign(dk_frame frame, const char *name, dk_frame series);
dk_frame dk_to_frame(const dk_frame *series, dk_names names);
dk_frame dk_rename(dk_frame series, const char *name);
dk_frame dk_filter(dk_frame frame, dk_frame mask);
dk_frame dk_call(const char *function, const dk_frame *inputs, size_t ninputs);
const char *dk_function_parameters(const char *function);
dk_frame dk_add(dk_frame a, dk_frame b);
dk_frame dk_sub(dk_frame a, dk_frame b);
dk_frame dk_mul(dk_frame a, dk_frame b);
dk_frame dk_div(dk_frame a, dk_frame b);
dk_frame dk_floordiv(dk_frame a, dk_frame b);
dk_frame dk_mod(dk_frame a, dk_frame b);
dk_frame dk_pow(dk_frame a, dk_frame b);
dk_frame dk_eq(dk_frame a, dk_frame b);
dk_frame dk_ne(dk_frame a, dk_frame b);
dk_frame dk_lt(dk_frame a, dk_frame b);
dk_frame dk_le(dk_frame a, dk_frame b);
dk_frame dk_gt(dk_frame a, dk_frame b);
dk_frame dk_ge(dk_frame a, dk_frame b);
dk_frame dk_and(dk_frame a, dk_frame b);
dk_frame dk_or(dk_frame a, dk_frame b);
dk_frame dk_xor(dk_frame a, dk_frame b);
dk_frame dk_neg(dk_frame x);
dk_frame dk_abs(dk_frame x);
dk_frame dk_not(dk_frame x);
dk_frame dk_isna(dk_frame x);
dk_frame dk_notna(dk_frame x);
dk_frame dk_astype(dk_frame x, dk_type type);
dk_frame dk_dt_round(dk_frame series, const char *freq);
dk_frame dk_dt_floor(dk_frame series, const char *freq);
dk_frame dk_dt_ceil(dk_frame series, const char *freq);
dk_frame dk_dt(dk_frame series, const char *field);
dk_frame dk_groupby(dk_frame frame, dk_frame key);
dk_frame dk_groupby_column(dk_frame frame, const char *key);
dk_frame dk_groupby_keys(dk_frame frame, const dk_frame *keys, size_t nkeys, bool keep_missing);
dk_frame dk_sum(dk_frame x);
dk_frame dk_min(dk_frame x);
dk_frame dk_max(dk_frame x);
dk_frame dk_mean(dk_frame x);
dk_frame dk_count(dk_frame x);
dk_frame dk_first(dk_frame x);
dk_frame dk_last(dk_frame x);
dk_frame dk_std(dk_frame x);
dk_frame dk_var(dk_frame x);
dk_frame dk_nunique(dk_frame x);
dk_frame dk_prod(dk_frame x);
dk_frame dk_median(dk_frame x);
dk_frame dk_quantile(dk_frame x, double part);
dk_frame dk_cov(dk_frame x, const char *a, const char *b);
dk_frame dk_corr(dk_frame x, const char *a, const char *b);
dk_frame dk_own_corr(dk_frame x, const char *a, const char *b, bool second);
dk_frame dk_size(dk_frame x);
dk_frame dk_aggregate(dk_frame x, const char *name);
dk_frame dk_index(dk_frame frame);
dk_frame dk_index_level(dk_frame frame, int32_t i);
dk_frame dk_multi_index(dk_frame keys, const dk_frame *levels, size_t nlevels);
dk_frame dk_partitions(dk_frame frame, const int32_t *numbers, size_t count);
dk_frame dk_limit(dk_frame frame, int64_t n, int32_t npartitions);
dk_frame dk_repartition(dk_frame frame, int32_t npartitions);
dk_frame dk_coalesce(dk_frame frame);
dk_frame dk_loc(dk_frame frame, dk_frame label);
dk_frame dk_loc_range(dk_frame frame, dk_frame first, dk_frame last);
dk_frame dk_loc_list(dk_frame frame, const dk_table *labels);
dk_frame dk_delayed(dk_context *dk, const char *function, const dk_value *args, size_t nargs);
dk_frame dk_delayed_annotated(dk_context *dk, const char *function, const dk_value *args, size_t nargs, const dk_annotations *annotations);
dk_value dk_lazy(dk_frame frame);
dk_frame dk_map_partitions(dk_frame frame, const char *function, const dk_value *args, size_t nargs, dk_table *meta);
dk_frame dk_map_numbered_partitions(dk_frame frame, const char *function, const dk_value *args, size_t nargs, dk_table *meta);
dk_frame dk_map_rows(dk_frame frame, const char *function, const dk_value *args, size_t nargs, dk_table *meta);
dk_frame dk_map_batches(dk_frame frame, const char *function, const dk_value *args, size_t nargs, dk_table *meta);
dk_frame dk_map_with_pushdown(dk_frame frame, const char *function, const dk_value *args, size_t nargs, dk_table *meta);
const dk_error *dk_frame_error(dk_frame frame);
bool dk_frame_is_too_deep(dk_frame frame);
int32_t dk_frame_npartitions(dk_frame frame);
dk_status dk_frame_divisions(dk_frame frame, dk_table **out, dk_error *err);
int32_t dk_frame_ncolumns(dk_frame frame);
const char *dk_frame_column_name(dk_frame frame, int32_t i);
dk_type dk_frame_column_type(dk_frame frame, int32_t i);
dk_type dk_frame_column_dtype(dk_frame frame, int32_t i);
typedef enum dk_nulls {
    DK_NULLS_NONE = 0,
    DK_NULLS_UNKNOWN = 1,
    DK_NULLS_LIKELY = 2,
    DK_NULLS_ALL = 3,
} dk_nulls;
dk_nulls dk_frame_column_nulls(dk_frame frame, int32_t i);
typedef enum dk_axis_property {
    DK_COLUMNS_NAMES = 0,
    DK_COLUMNS_DTYPE = 1,
    DK_INDEX_DTYPE = 2,
    DK_INDEX_FREQUENCY = 3,
} dk_axis_property;
dk_frame dk_with_axis_property(dk_frame frame, dk_axis_property property, const char *value);
const char *dk_frame_axis_property(dk_frame frame, dk_axis_property property);
int32_t dk_frame_index_nlevels(dk_frame frame);
const char *dk_frame_index_name(dk_frame frame);
dk_type dk_frame_index_type(dk_frame frame);
dk_type dk_frame_index_dtype(dk_frame frame);
bool dk_frame_has_row_numbers(dk_frame frame);
bool dk_frame_has_effects(dk_frame frame);
bool dk_frames_have_same_rows(dk_frame a, dk_frame b);
bool dk_frames_share_partitions(dk_frame a, dk_frame b);
dk_status dk_frame_format(dk_frame frame, char **out, dk_error *err);
dk_status dk_explain(const dk_frame *frames, size_t nframes, char **out, dk_error *err);
dk_status dk_disable_optimizer_rules(dk_context *dk, const char *rules, dk_error *err);
typedef struct dk_compute_options {
    const char *scheduler;
    dk_get get;
    dk_get_options run;
    dk_error *error;
    bool commits_last;
    uint64_t reserved[15];
} dk_compute_options;
dk_status dk_compute(dk_frame frame, const dk_compute_options *options, dk_table **out);
dk_status dk_compute_many(const dk_frame *frames, size_t nframes, const dk_compute_options *options, dk_table **out);
dk_status dk_compute_values(const dk_frame *frames, size_t nframes, const dk_compute_options *options, dk_value *out);
dk_status dk_persist(const dk_frame *frames, size_t nframes, const dk_compute_options *options, dk_frame *out);
dk_status dk_frame_graph_with(const dk_frame *frames, size_t nframes, const dk_compute_options *options, dk_graph **out, dk_task_id *keys);
dk_status dk_frame_description(dk_frame frame, dk_value *out, dk_error *err);
dk_frame dk_adopt(dk_context *dk, dk_value description, dk_table *divisions, const dk_value *results, size_t nresults);
dk_status dk_explain_analyze(const dk_frame *frames, size_t nframes, const dk_compute_options *options, char **out);
dk_status dk_explain_with(const dk_frame *frames, size_t nframes, const dk_compute_options *options, char **out);
dk_status dk_head(dk_frame frame, int64_t n, const dk_compute_options *options, dk_table **out);
dk_status dk_head_partitions(dk_frame frame, int64_t n, int32_t npartitions, const dk_compute_options *options, dk_table **out);
dk_status dk_tail(dk_frame frame, int64_t n, int32_t npartitions, const dk_compute_options *options, dk_table **out);
dk_status dk_print(dk_frame frame);
dk_status dk_frame_graph(const dk_frame *frames, size_t nframes, dk_graph **out, dk_task_id *keys, dk_error *err);
dk_frame dk_to_parquet(dk_frame frame, const char *folder, const dk_to_parquet_options *options);
dk_status dk_table_to_parquet(dk_table *table, const char *path, const dk_to_parquet_options *options, dk_error *err);
dk_status dk_to_file(dk_frame frame, const char *path, const dk_file_options *options, const dk_compute_options *compute, int64_t *nrows, dk_error *err);
dk_frame dk_to_files(dk_frame frame, dk_names paths, const dk_file_options *options);
dk_status dk_table_to_file(dk_table *table, const char *path, const dk_file_options *options, dk_error *err);
dk_status dk_table_to_csv(const dk_table *table, const char *path, const dk_to_csv_options *options, dk_error *err);
dk_status dk_stage_file(dk_context *dk, const char *path, const char *id, const char *begin, char **out, dk_error *err);
dk_status dk_commit_file(dk_context *dk, const char *path, const char *id, bool publish, dk_error *err);
dk_frame dk_cumsum(dk_frame x);
dk_frame dk_cumprod(dk_frame x);
dk_frame dk_cummax(dk_frame x);
dk_frame dk_cummin(dk_frame x);
dk_frame dk_ffill(dk_frame x, int64_t limit);
dk_frame dk_bfill(dk_frame x, int64_t limit);
dk_frame dk_shift(dk_frame x, int64_t periods);
dk_frame dk_shift_labels(dk_frame x, int64_t periods, const char *freq);
dk_frame dk_diff(dk_frame x, int64_t periods);
dk_frame dk_pct_change(dk_frame x, int64_t periods);
typedef struct dk_window {
    int64_t rows;
    const char *time;
    int64_t min_periods;
    bool center;
    const char *closed;
    uint64_t reserved[4];
} dk_window;
dk_frame dk_rolling(dk_frame x, const dk_window *window, const char *aggregate);
dk_frame dk_rolling_by(dk_frame x, dk_frame times, const dk_window *window, const char *aggregate);
dk_frame dk_rolling_runs(dk_frame x, dk_frame keys, dk_frame times, const dk_window *window, const char *aggregate);
dk_frame dk_neighbours(dk_frame x, int64_t amount, bool is_time);
typedef struct dk_resample_options {
    const char *closed;
    const char *label;
    const char *origin;
    int64_t offset_ns;
    const char *on;
    uint64_t reserved[16];
} dk_resample_options;
dk_frame dk_resample(dk_frame frame, const char *rule, const dk_resample_options *options);
struct ArrowArrayStream {
    int (*get_schema)(struct ArrowArrayStream *, struct ArrowSchema *out);
    int (*get_next)(struct ArrowArrayStream *, struct ArrowArray *out);
    const char *(*get_last_error)(struct ArrowArrayStream *);
    void (*release)(struct ArrowArrayStream *);
    void *private_data;
};
dk_status dk_to_arrow_stream(dk_frame frame, const dk_compute_options *options, struct ArrowArrayStream *out);
bool dk_arrow_is_writable(const struct ArrowArray *column);
void *dk_arrow_writable_bools(const struct ArrowArray *column);
dk_status dk_parts_copy(dk_parts *parts, const void *data, size_t nbytes);
dk_value dk_part_owner(const dk_part *parts, size_t nparts, size_t index);
dk_frame dk_null_origin(dk_frame series);
dk_frame dk_with_sampled_numbers(dk_frame frame);
int dk_has_unchecked_dates(dk_frame frame);
typedef enum dk_file_format {
    DK_FORMAT_CSV = 0,
    DK_FORMAT_JSON = 1,
    DK_FORMAT_PARQUET = 2,
    DK_FORMAT_ARROW = 3,
    DK_FORMAT_TEXT = 4,
} dk_file_format;
dk_status dk_list_intact_files(dk_context *dk, dk_names paths, dk_file_format format, const void *options, void (*found)(void *self, const char *path), void *self, dk_error *err);
void dk_digest(const void *data, size_t nbytes, char out[33]);
void dk_thread_run(dk_value work);
dk_status dk_task_stop_status(const dk_task *task, dk_error *err);
void dk_task_stopped_at(const dk_task *task, const char *place);
bool dk_task_run_clock(const dk_task *task, bool runs);
void dk_end_idle_threads(dk_context *dk);
typedef struct dk_client dk_client;
void dk_client_await_graphs(struct dk_client *client);
typedef struct dk_future dk_future;
void dk_futures_release(struct dk_future *const *futures, size_t nfutures);
bool dk_futures_retain(struct dk_future *const *futures, size_t nfutures);
int dk_main(dk_context *host, int argc, char **argv);
typedef struct dk_random_column {
    const char *name;
    dk_type type;
    double mean;
    dk_names choices;
    uint64_t reserved[8];
} dk_random_column;
typedef struct dk_timeseries_options {
    const int64_t *divisions;
    size_t ndivisions;
    int64_t step_ns;
    dk_type index_type;
    uint64_t seed;
    const dk_random_column *columns;
    size_t ncolumns;
    uint64_t reserved[16];
} dk_timeseries_options;
dk_frame dk_timeseries(dk_context *dk, const dk_timeseries_options *options);
dk_status dk_serve_dashboard(dk_context *dk, const char *address, dk_error *err);
const char *dk_dashboard_link(const dk_context *dk);
typedef struct dk_progress dk_progress;
typedef struct dk_progress_options {
    double minimum_s;
    double dt_s;
    int32_t width;
    bool force;
    uint64_t reserved[16];
} dk_progress_options;
dk_status dk_progress_new(dk_context *dk, int fd, const dk_progress_options *options, dk_progress **out, dk_error *err);
void dk_progress_free(dk_progress *progress);
dk_callbacks dk_progress_callbacks(dk_progress *progress);
void dk_progress_update(dk_progress *progress, size_t ndone);
typedef struct dk_profile_line {
    const char *name;
    bool is_kernel;
    int64_t calls;
    int64_t total_ns;
    int64_t self_ns;
    int64_t wait_ns;
    int64_t nrows;
    int64_t nbytes;
    uint64_t reserved[2];
} dk_profile_line;
typedef struct dk_profile_summary {
    double wall_s;
    double user_s;
    double system_s;
    double busy_s;
    double utilisation;
    int32_t num_workers;
    int64_t ntasks;
    bool is_incomplete;
    uint64_t reserved[8];
} dk_profile_summary;
dk_status dk_profile_new(dk_context *dk, dk_profile **out);
void dk_profile_free(dk_profile *profile);
size_t dk_profile_lines(const dk_profile *profile, dk_profile_line *lines, size_t nlines);
dk_profile_summary dk_profile_sum(const dk_profile *profile);
dk_status dk_profile_text(const dk_profile *profile, char **out);
typedef struct dk_recorder dk_recorder;
typedef struct dk_task_record {
    const char *key;
    const char *function;
    int32_t worker;
    dk_status status;
    int64_t start_ns;
    int64_t end_ns;
    int64_t result_nbytes;
    uint64_t reserved[2];
} dk_task_record;
dk_status dk_recorder_new(dk_context *dk, dk_recorder **out);
void dk_recorder_free(dk_recorder *recorder);
dk_callbacks dk_recorder_callbacks(dk_recorder *recorder);
size_t dk_recorder_count(const dk_recorder *recorder);
dk_task_record dk_recorder_at(const dk_recorder *recorder, size_t i);
int64_t dk_recorder_ndropped(const dk_recorder *recorder);
dk_status dk_recorder_csv(const dk_recorder *recorder, char **out);
dk_status dk_recorder_json(const dk_recorder *recorder, char **out);
typedef struct dk_resources dk_resources;
typedef struct dk_resource_reading {
    int64_t time_ns;
    double cpu_percent;
    int64_t rss_nbytes;
    int64_t ledger_nbytes;
    int32_t nchildren;
    uint64_t reserved[2];
} dk_resource_reading;
dk_status dk_resources_start(dk_context *dk, double dt_s, dk_resources **out, dk_error *err);
void dk_resources_stop(dk_resources *resources);
void dk_resources_free(dk_resources *resources);
size_t dk_resources_count(const dk_resources *resources);
dk_resource_reading dk_resources_at(const dk_resources *resources, size_t i);
dk_status dk_resources_csv(const dk_resources *resources, char **out);
typedef struct dk_stacks dk_stacks;
dk_status dk_stacks_start(dk_context *dk, double dt_s, int32_t max_samples, dk_stacks **out, dk_error *err);
void dk_stacks_stop(dk_stacks *stacks);
void dk_stacks_free(dk_stacks *stacks);
size_t dk_stacks_count(const dk_stacks *stacks);
size_t dk_stacks_ndropped(const dk_stacks *stacks);
dk_status dk_stacks_text(const dk_stacks *stacks, char **out);
dk_status dk_stacks_folded(const dk_stacks *stacks, char **out);
typedef struct dk_report {
    double wall_s;
    double user_s;
    double system_s;
    int64_t ntasks;
    int64_t read_nbytes;
    int64_t peak_rss_nbytes;
    int64_t peak_ledger_nbytes;
    struct { dk_context *context; int64_t wall_ns; int64_t user_ns; int64_t system_ns; int64_t read_nbytes; int64_t put_on_disk; } begin;
    int64_t put_on_disk_nbytes;
    uint64_t reserved[8];
} dk_report;
void dk_report_begin(dk_context *dk, dk_report *report);
void dk_report_end(dk_report *report);
dk_callbacks dk_report_callbacks(dk_report *report);
void dk_report_text(const dk_report *report, char out[256]);
typedef struct dk_draw_options {
    const char *color;
    const char *direction;
    bool full_keys;
    bool all_tasks;
    uint64_t reserved[16];
} dk_draw_options;
dk_status dk_graph_draw(const dk_graph *graph, const dk_task_id *keys, size_t nkeys, const dk_draw_options *options, char **out, dk_error *err);
dk_status dk_draw_dot(const char *dot, const char *path, dk_error *err);
dk_status dk_draw_timeline(const dk_recorder *recorder, const dk_resources *resources, const char *path, dk_error *err);
typedef enum dk_keep {
    DK_KEEP_FIRST = 0,
    DK_KEEP_LAST = 1,
    DK_KEEP_NONE = 2,
    DK_KEEP_ALL = 3,
} dk_keep;
dk_frame dk_drop_duplicates(dk_frame frame, dk_names by, dk_keep keep, bool ignore_index);
dk_frame dk_duplicated(dk_frame frame, dk_names by, dk_keep keep);
typedef struct dk_value_counts_options {
    bool keep_missing;
    bool no_sort;
    bool ascending;
    bool normalize;
    uint64_t reserved[16];
} dk_value_counts_options;
dk_frame dk_value_counts(dk_frame series, const dk_value_counts_options *options);
dk_frame dk_mode(dk_frame series, bool keep_missing);
dk_frame dk_category_source(dk_frame series);
dk_frame dk_nlargest(dk_frame frame, int64_t n, dk_names by, dk_keep keep);
dk_frame dk_nsmallest(dk_frame frame, int64_t n, dk_names by, dk_keep keep);
typedef struct dk_cluster dk_cluster;
typedef struct dk_cluster_options {
    int32_t nworkers;
    int32_t nthreads;
    int64_t memory_limit;
    bool no_workers;
    const char *host;
    int32_t port;
    const char *dashboard_address;
    void (*lost)(void *self, const char *why);
    void *self;
    const char *tls_ca_file;
    const char *tls_cert;
    const char *tls_key;
    uint64_t owner_only;
    const char *tls_min_version;
    const char *tls_max_version;
    const char *tls_ciphers;
    uint64_t reserved[9];
} dk_cluster_options;
dk_status dk_cluster_open(dk_context *dk, const dk_cluster_options *options, dk_cluster **out, dk_error *err);
void dk_cluster_close(dk_cluster *cluster);
const char *dk_cluster_address(const dk_cluster *cluster);
const char *dk_cluster_dashboard(const dk_cluster *cluster);
typedef struct dk_worker_options {
    const char *address;
    const char *name;
    const char *host;
    int32_t port;
    int32_t nthreads;
    int64_t memory_limit;
    const char *local_directory;
    double death_timeout_s;
    const char *tls_ca_file;
    const char *tls_cert;
    const char *tls_key;
    int stop_fd;
    bool no_shared_memory;
    void (*log)(void *self, const char *level, const char *name, const char *text);
    uint64_t owner_only;
    const char *tls_min_version;
    const char *tls_max_version;
    const char *tls_ciphers;
    uint64_t reserved[12];
} dk_worker_options;
dk_status dk_worker_run(dk_context *dk, const dk_worker_options *options, dk_error *err);
void dk_worker_log(dk_context *dk, const char *level, const char *text);
bool dk_worker_warn(const char *text, const char *classes);
typedef enum dk_direct {
    DK_DIRECT_AUTO = 0,
    DK_DIRECT_YES = 1,
    DK_DIRECT_NO = 2,
} dk_direct;
typedef struct dk_client_options {
    const char *address;
    double timeout_s;
    const char *tls_ca_file;
    const char *tls_cert;
    const char *tls_key;
    bool no_default;
    dk_direct direct_to_workers;
    const volatile int *cancel;
    const char *scheduler_file;
    const char *tls_min_version;
    const char *tls_max_version;
    const char *tls_ciphers;
    uint64_t reserved[13];
} dk_client_options;
dk_status dk_client_open(dk_context *dk, const dk_client_options *options, dk_client **out, dk_error *err);
void dk_client_disconnect(dk_client *client);
void dk_client_close(dk_client *client);
const char *dk_client_address(const dk_client *client);
bool dk_client_is_connected(dk_client *client);
bool dk_client_is_reconnecting(dk_client *client);
const char *dk_client_id(const dk_client *client);
typedef struct dk_wait_options {
    double timeout_s;
    bool has_timeout;
    const volatile int *cancel;
    uint64_t reserved[16];
} dk_wait_options;
dk_status dk_client_ask(dk_client *client, dk_value message, const dk_wait_options *options, dk_value *answer, dk_error *err);
dk_status dk_client_say(dk_client *client, dk_value message, dk_error *err);
dk_status dk_client_restart(dk_client *client, double timeout_s, bool wait_for_workers, const dk_wait_options *options, dk_error *err);
typedef enum dk_future_status {
    DK_FUTURE_PENDING = 0,
    DK_FUTURE_FINISHED = 1,
    DK_FUTURE_ERROR = 2,
    DK_FUTURE_CANCELLED = 3,
} dk_future_status;
typedef struct dk_submit_options {
    const char *key;
    bool as_named;
    dk_annotations annotations;
    uint64_t reserved[16];
} dk_submit_options;
dk_status dk_client_submit(dk_client *client, const char *function, const dk_value *args, size_t nargs, dk_future *const *futures, size_t nfutures, const dk_submit_options *options, dk_future **out, dk_error *err);
dk_status dk_client_map(dk_client *client, const char *function, const dk_value *args, size_t count, const dk_submit_options *options, dk_future **out, dk_error *err);
dk_status dk_client_scatter(dk_client *client, dk_value value, bool broadcast, dk_future **out, dk_error *err);
dk_status dk_client_gather(dk_client *client, dk_future *const *futures, size_t nfutures, dk_value *results, dk_error *err);
dk_status dk_client_gather_with(dk_client *client, dk_future *const *futures, size_t nfutures, dk_direct direct, const dk_wait_options *options, dk_value *results, dk_error *err);
dk_status dk_client_compute(dk_client *client, const dk_graph *graph, const dk_task_id *keys, size_t nkeys, const dk_submit_options *options, const dk_wait_options *wait, dk_future **out, dk_error *err);
dk_status dk_graph_futures(const dk_graph *graph, dk_future **out, size_t *count);
dk_status dk_future_kept(const dk_future *future, dk_value *out);
dk_status dk_client_future(dk_client *client, dk_value key, dk_future **out, dk_error *err);
dk_client *dk_future_client(const dk_future *future);
dk_future_status dk_future_state(const dk_future *future);
dk_status dk_future_type(const dk_future *future, dk_value *out);
dk_status dk_future_wait(dk_future *future, double timeout_s, dk_error *err);
dk_status dk_client_wait(dk_client *client, dk_future *const *futures, size_t nfutures, const dk_wait_options *options, dk_error *err);
dk_status dk_future_result(dk_future *future, dk_value *result, dk_error *err);
const char *dk_future_key(const dk_future *future);
dk_status dk_future_name(const dk_future *future, dk_value *out);
bool dk_future_raised(const dk_future *future, dk_value *out);
void dk_future_watch(dk_future *future, int64_t token);
dk_status dk_client_next_done(dk_client *client, const dk_wait_options *options, int64_t *token, dk_error *err);
void dk_client_end_watch(dk_client *client);
dk_status dk_client_fire_and_forget(dk_client *client, dk_future *future, dk_error *err);
typedef struct dk_cancel_options {
    bool force;
    const char *reason;
    const char *msg;
    bool interrupt;
    uint64_t reserved[15];
} dk_cancel_options;
dk_status dk_future_cancel(dk_future *future, const dk_cancel_options *options, dk_error *err);
dk_status dk_future_retry(dk_future *future, dk_error *err);
void dk_future_free(dk_future *future);
dk_status dk_client_scheduler_info(dk_client *client, dk_value *out, dk_error *err);
dk_status dk_client_nthreads(dk_client *client, dk_value *out, dk_error *err);
dk_status dk_client_who_has(dk_client *client, dk_future *const *futures, size_t nfutures, dk_value *out, dk_error *err);
dk_status dk_client_has_what(dk_client *client, const char *const *workers, size_t nworkers, dk_value *out, dk_error *err);
dk_status dk_client_scheduler_logs(dk_client *client, int64_t nlines, dk_value *out, dk_error *err);
dk_status dk_client_worker_logs(dk_client *client, int64_t nlines, const char *const *workers, size_t nworkers, bool of_nannies, dk_value *out, dk_error *err);
dk_status dk_client_task_stream(dk_client *client, double start_s, double stop_s, dk_value *out, dk_error *err);
dk_status dk_client_save_report(dk_client *client, double start_s, const char *code, const char *path, dk_error *err);
dk_status dk_client_story(dk_client *client, dk_future *const *futures, size_t nfutures, dk_value *out, dk_error *err);
dk_status dk_client_why(dk_client *client, const char *key, dk_value *out, dk_error *err);
dk_status dk_client_subscribe(dk_client *client, const char *topic, bool wants, dk_error *err);
dk_status dk_client_next_event(dk_client *client, const dk_wait_options *options, dk_value *out, dk_error *err);
dk_status dk_client_retire_workers(dk_client *client, const char *const *workers, size_t nworkers, dk_value *out, dk_error *err);
dk_status dk_client_run(dk_client *client, const char *function, const dk_value *args, size_t nargs, const char *const *workers, size_t nworkers, dk_value *out, dk_error *err);
dk_status cdask_preload(dk_context *dk);
dk_status dk_client_upload_file(dk_client *client, const char *path, dk_error *err);
dk_status dk_client_publish(dk_client *client, const char *name, dk_future *const *futures, size_t nfutures, bool replaces, dk_error *err);
dk_status dk_client_unpublish(dk_client *client, const char *name, dk_error *err);
dk_status dk_client_datasets(dk_client *client, dk_value *out, dk_error *err);
dk_status dk_client_dataset(dk_client *client, const char *name, dk_future **out, size_t room, size_t *count, dk_error *err);
dk_status dk_get_distributed(dk_context *dk, const dk_graph *graph, const dk_task_id *keys, size_t nkeys, const dk_get_options *options, dk_value *results, dk_error *err);
typedef struct dk_dropna_options {
    dk_names subset;
    const char *how;
    int64_t thresh;
    uint64_t reserved[16];
} dk_dropna_options;
dk_frame dk_dropna(dk_frame frame, const dk_dropna_options *options);
dk_frame dk_isin(dk_frame series, dk_frame values);
dk_frame dk_string(dk_context *dk, const char *value, size_t nbytes);
typedef struct dk_variable {
    const char *name;
    const dk_frame *values;
    size_t nvalues;
    bool is_list;
} dk_variable;
dk_frame dk_query(dk_frame frame, const char *condition, const dk_variable *variables, size_t nvariables);
dk_frame dk_eval(dk_frame frame, const char *expression, const dk_variable *variables, size_t nvariables);
dk_frame dk_col_at(dk_frame frame, int32_t position);
void dk_frame_columns(dk_frame frame, const char **names, dk_type *dtypes);
const char *dk_build_id(void);
const char *dk_python_entry(void);
typedef struct dk_external_scheduler {
    dk_get get;
    const int32_t *nthreads;
    const int64_t *memory_limits;
    size_t nworkers;
    uint64_t stores_shards;
    dk_get persist;
    uint64_t reserved[6];
} dk_external_scheduler;
dk_status dk_get_external(dk_context *dk, const dk_graph *graph, const dk_task_id *keys, size_t nkeys, const dk_get_options *options, dk_value *results, dk_error *err);
dk_key dk_graph_key(const dk_graph *graph, dk_task_id task);
const dk_value *dk_graph_arguments(const dk_graph *graph, dk_task_id task, size_t *count);
const dk_annotations *dk_graph_annotations(const dk_graph *graph, dk_task_id task);
double dk_graph_estimated_rows(const dk_graph *graph, dk_task_id task);
dk_status dk_run_function(dk_context *dk, const char *function, const dk_value *args, size_t nargs, dk_value *result, dk_error *err);
dk_status dk_run_packed_task(dk_context *dk, dk_part task, const dk_value *inputs, size_t ninputs, dk_value *result, dk_error *err);
void dk_keep_freed_memory(dk_context *dk, int64_t nbytes);
typedef struct dk_packed dk_packed;
dk_status dk_value_pack(dk_context *dk, dk_value value, dk_packed **out, dk_error *err);
const dk_part *dk_packed_parts(const dk_packed *packed, size_t *count);
void dk_packed_free(dk_packed *packed);
dk_status dk_value_unpack(dk_context *dk, const dk_part *parts, size_t nparts, dk_value *out, dk_error *err);
dk_status dk_set_resident_limit(dk_context *dk, int64_t nbytes, const char *folder, dk_error *err);
int64_t dk_trim_resident_memory(dk_context *dk);
dk_status dk_value_buffer(dk_context *dk, size_t nbytes, void **data, dk_value *out, dk_error *err);
typedef struct dk_spilled dk_spilled;
dk_status dk_value_spill(dk_context *dk, dk_value value, dk_spilled **out, dk_error *err);
dk_status dk_value_unspill(dk_context *dk, dk_spilled *spilled, dk_value *out, dk_error *err);
void dk_spilled_free(dk_spilled *spilled);
dk_status dk_parquet_schema(dk_context *dk, const char *path, struct ArrowSchema *out, int64_t *nrows, dk_error *err);
dk_status dk_arrow_schema(dk_context *dk, const char *path, struct ArrowSchema *out, int64_t *nrows, dk_error *err);
dk_status dk_parquet_summary(dk_context *dk, dk_names paths, dk_names names, dk_value *out, dk_error *err);
dk_frame dk_cumcount(dk_frame groups, bool from_end);
dk_frame dk_may_be_top(dk_frame groups, int64_t count);
dk_frame dk_transform(dk_frame groups, dk_frame aggregates);
dk_frame dk_transform_rolling(dk_frame groups, const dk_window *window, const char *aggregate, double parameter);
typedef struct dk_ewm_options {
    double com;
    int64_t min_periods;
    bool recursive;
    bool ignore_na;
    bool bias;
    bool refill_weight;
    uint64_t reserved[4];
} dk_ewm_options;
dk_frame dk_transform_ewm(dk_frame groups, const dk_ewm_options *options, const char *aggregate);
dk_frame dk_expanding_runs(dk_frame x, dk_frame keys, int64_t min_periods, const char *aggregate, double ddof);
dk_frame dk_ewm_runs(dk_frame x, dk_frame keys, const dk_ewm_options *options, const char *aggregate);
dk_frame dk_gather_groups(dk_frame frame, dk_frame key, bool sorted);
dk_frame dk_return_rows(dk_frame made, dk_frame frame);
typedef struct dk_interrupt {
    int place;
} dk_interrupt;
dk_status dk_interrupt_begin(volatile int *cancel, dk_interrupt *watch, dk_error *err);
void dk_interrupt_end(dk_interrupt *watch);
typedef struct dk_merge_options {
    const char *how;
    dk_names on;
    dk_names left_on;
    dk_names right_on;
    bool left_index;
    bool right_index;
    const char *left_suffix;
    const char *right_suffix;
    const char *indicator;
    const char *validate;
    bool exchange;
    int32_t npartitions;
    uint64_t reserved[16];
} dk_merge_options;
dk_frame dk_merge(dk_frame left, dk_frame right, const dk_merge_options *options);
typedef struct dk_merge_asof_options {
    const char *on;
    const char *left_on;
    const char *right_on;
    bool left_index;
    bool right_index;
    dk_names by;
    dk_names left_by;
    dk_names right_by;
    const char *left_suffix;
    const char *right_suffix;
    const char *direction;
    bool no_exact_matches;
    const char *tolerance;
    uint64_t reserved[16];
} dk_merge_asof_options;
dk_frame dk_merge_asof(dk_frame left, dk_frame right, const dk_merge_asof_options *options);
typedef struct dk_concat_options {
    bool side_by_side;
    bool inner;
    bool ignore_index;
    uint64_t reserved[16];
} dk_concat_options;
dk_frame dk_concat(const dk_frame *frames, size_t count, const dk_concat_options *options);
typedef struct dk_layer_axis {
    int64_t stride;
    int64_t count;
    int64_t width;
    int64_t length;
} dk_layer_axis;
dk_status dk_layer_inputs(const dk_layer_axis *axes, size_t naxes, const int64_t *positions, size_t count, int64_t *ends, int64_t *chunks, dk_error *err);
typedef struct dk_layer {
    const char *function;
    dk_value common;
    size_t count;
    const int64_t *positions;
    const int64_t *ends;
    uint64_t reserved[4];
} dk_layer;
dk_status dk_graph_add_layer(dk_graph *graph, const char *name, const dk_layer *layer, const int64_t *inputs, dk_error *err);
void dk_delayed_layer(dk_context *dk, const dk_layer *layer, const dk_frame *inputs, dk_frame *out);
void dk_forget_all(const dk_frame *frames, size_t count);
typedef struct dk_ndarray {
    const void *data;
    dk_type type;
    int32_t ndim;
    int64_t shape[8];
    int64_t strides[8];
} dk_ndarray;
dk_status dk_ndarray_sum(const dk_ndarray *values, uint32_t axes, bool skip_nan, dk_type type, void *sums, int64_t *counts, void *squares, dk_error *err);
dk_status dk_ndarray_extreme(const dk_ndarray *values, uint32_t axes, bool skip_nan, bool is_max, void *extremes, dk_error *err);
dk_status dk_ndarray_quantile_bounds(dk_context *dk, const dk_ndarray *values, uint32_t axes, const double *quantiles, int32_t nquantiles, void *lower, void *upper, int64_t *counts, dk_error *err);
dk_status dk_ndarray_histogram(const dk_ndarray *values, const double *edges, int32_t nbins, int64_t *counts, dk_error *err);
dk_status dk_ndarray_where(const dk_ndarray *condition, const dk_ndarray *x, const dk_ndarray *y, void *out, dk_error *err);
dk_status dk_ndarray_decompress(dk_context *dk, const char *codec, const void *data, size_t nbytes, void *out, size_t nout, dk_error *err);
dk_status dk_ndarray_decompress_file(dk_context *dk, const char *codec, int fd, void *out, size_t nout, dk_error *err);
typedef struct dk_ndarray_allocator {
    void *self;
    void *(*allocate)(void *self, size_t nbytes);
    void *(*allocate_zeros)(void *self, size_t count, size_t width);
    void *(*resize)(void *self, void *data, size_t nbytes);
    void (*release)(void *self, void *data, size_t nbytes);
} dk_ndarray_allocator;
dk_status dk_ndarray_allocator_new(dk_context *dk, const dk_ndarray_allocator *fallback, dk_ndarray_allocator *out, dk_error *err);
void dk_ndarray_allocator_free(const dk_ndarray_allocator *allocator);
dk_type dk_type_nested(dk_context *dk, const char *name);
const char *dk_type_nested_name(dk_context *dk, dk_type type);
const char *dk_table_nested_type(const dk_table *table, int32_t column);
dk_frame dk_explode(dk_frame frame, dk_names columns, bool drop_empty);
typedef struct dk_repartition_options {
    int32_t npartitions;
    const dk_table *divisions;
    const char *freq;
    const char *partition_size;
    bool force;
    const dk_compute_options *compute;
    uint64_t reserved[16];
} dk_repartition_options;
dk_frame dk_repartition_by(dk_frame frame, const dk_repartition_options *options);
dk_frame dk_shuffle_by_number(dk_frame frame, const char *column, int32_t npartitions);
dk_frame dk_with_divisions(dk_frame frame, dk_table *divisions);
dk_frame dk_with_checked_divisions(dk_frame frame, dk_table *divisions);
dk_frame dk_memory_usage(dk_frame frame, bool with_index);
dk_frame dk_memory_usage_per_partition(dk_frame frame, bool with_index);
dk_frame dk_sample(dk_frame frame, double from, double to, uint64_t seed);
typedef int32_t dk_step_kind;
enum {
    DK_STEP_MAP = 1,
    DK_STEP_CALL_WHERE = 2,
    DK_STEP_GROUPBY = 3,
    DK_STEP_OPERATOR = 4,
    DK_STEP_ANY_MAP = 5,
};
int32_t dk_frame_depth(dk_frame frame, dk_step_kind kind);
dk_frame dk_annotate_map(dk_frame mapped, const dk_annotations *annotations);
typedef struct dk_plot_options {
    const char *title;
    dk_names columns;
    const char *x;
    const char *x_label;
    const char *y_label;
    int32_t width;
    int32_t height;
    uint64_t reserved[16];
} dk_plot_options;
dk_status dk_table_plot(const dk_table *table, const char *path, const dk_plot_options *options, dk_error *err);
dk_status dk_plot(dk_frame frame, const char *path, const dk_plot_options *options);
typedef struct dk_melt_options {
    dk_names id_vars;
    dk_names value_vars;
    const char *var_name;
    const char *value_name;
    uint64_t reserved[16];
} dk_melt_options;
dk_frame dk_melt(dk_frame frame, const dk_melt_options *options);
typedef struct dk_pivot_options {
    dk_frame keys;
    dk_names names;
    dk_frame fill_value;
    bool is_sorted;
    const dk_compute_options *compute;
    uint64_t reserved[16];
} dk_pivot_options;
dk_frame dk_pivot(dk_frame values, dk_frame columns, const dk_pivot_options *options);
dk_frame dk_pivot_table(dk_frame frame, dk_names index, const char *columns, const char *values, const char *aggfunc, const dk_pivot_options *options);
typedef struct dk_job dk_job;
typedef struct dk_job_options {
    void (*report)(void *self, const char *line);
    void *self;
    uint64_t reserved[6];
} dk_job_options;
dk_status dk_job_begin(dk_context *dk, const char *folder, const dk_job_options *options, dk_job **out, dk_error *err);
void dk_job_end(dk_job *job, bool is_finished);
bool dk_job_is_resumed(const dk_job *job);
typedef enum dk_job_unit {
    DK_JOB_CALLS = 0,
    DK_JOB_PARTITIONS = 1,
    DK_JOB_CHUNKS = 2,
} dk_job_unit;
void dk_job_count(dk_job *job, dk_job_unit unit, int64_t nreused, int64_t ntotal);
typedef enum dk_job_topic {
    DK_JOB_COMPUTING_AGAIN = 0,
    DK_JOB_NOT_RECORDED = 1,
} dk_job_topic;
void dk_job_explain(dk_job *job, dk_job_topic topic, const char *cause);
typedef struct dk_record_key {
    uint8_t identity[16];
    uint32_t kind;
} dk_record_key;
typedef struct dk_record {
    int64_t nbytes;
    int64_t run;
    uint64_t place[4];
} dk_record;
dk_status dk_job_find(dk_job *job, const dk_record_key *key, void *to, size_t capacity, dk_record *out, dk_error *err);
size_t dk_job_list(dk_job *job, uint32_t kind, void *identities, size_t capacity);
const void *dk_job_ticket(const dk_job *job, size_t *nbytes);
dk_status dk_record_write(dk_context *dk, const void *ticket, size_t nticket, const dk_record_key *key, const void *bytes, size_t nbytes, bool is_durable, dk_error *err);
dk_status dk_record_read(dk_context *dk, const void *ticket, size_t nticket, const dk_record *record, void *to, dk_error *err);
typedef enum dk_writer {
    DK_WRITER_MAIN = 0,
    DK_WRITER_THREAD = 1,
    DK_WRITER_TASK = 2,
} dk_writer;
typedef struct dk_call_site {
    uint64_t call;
    uint64_t program;
} dk_call_site;
typedef struct dk_identifier {
    int32_t (*begin)(void *self);
    bool (*identify)(void *self, const dk_value *value, void *identity);
    void *self;
    void (*locate)(void *self, dk_call_site *site);
    uint64_t reserved[3];
} dk_identifier;
dk_status dk_frame_identity(dk_frame frame, const dk_identifier *identifier, void *identity, dk_error *err);
dk_status dk_job_set_identifier(dk_context *dk, const dk_identifier *identifier, dk_error *err);
typedef struct dk_table_write {
    const char *table;
    const char *options;
    bool adds;
    bool clears;
    int32_t (*has_commit)(void *self, const char *id, const char *witness);
    void *self;
    bool is_committed;
    char id[17];
    uint64_t reserved[4];
} dk_table_write;
dk_status dk_table_write_begin(dk_frame rows, dk_table_write *write, dk_error *err);
typedef enum dk_table_event {
    DK_TABLE_COMMITTING = 0,
    DK_TABLE_COMMITTED = 1,
    DK_TABLE_FAILED = 2,
} dk_table_event;
dk_status dk_table_write_note(dk_context *dk, const char *id, dk_table_event event, const char *witness, dk_error *err);
typedef struct dk_frame_task {
    dk_frame frame;
    dk_task_id task;
} dk_frame_task;
typedef dk_status (*dk_rewriter)(dk_graph *graph, const dk_task_id *keys, size_t nkeys, const dk_frame_task *frames, size_t nframes, const dk_get_options *options);
void dk_job_set_rewriter(dk_job *job, dk_rewriter rewriter);
void dk_graph_replace_call(dk_graph *graph, dk_task_id task, dk_value first, bool keeps_others);
typedef struct dk_snapshot {
    const char *name;
    const char *location;
    const struct ArrowSchema *schema;
    const dk_table *files;
    int64_t blocksize;
    bool wide_times;
    bool ignores_case;
    const char *version;
    uint64_t reserved[7];
} dk_snapshot;
dk_frame dk_read_snapshot(dk_context *dk, const dk_snapshot *snapshot);
dk_status dk_frame_versions(dk_frame frame, char **out, dk_error *err);
bool dk_frame_index_is_positional(dk_frame frame);
typedef struct dk_data_file_options {
    const char *compression;
    int64_t row_group_size;
    dk_names partition_by;
    const void *schema;
    size_t schema_nbytes;
    const char *write_id;
    uint64_t reserved[7];
} dk_data_file_options;
dk_frame dk_write_data_files(dk_frame frame, const char *folder, const dk_data_file_options *options);
typedef struct dk_set_index_options {
    bool keep_column;
    bool is_sorted;
    bool no_sort;
    int32_t npartitions;
    dk_table *divisions;
    const dk_compute_options *compute;
    bool keys_may_change;
    bool is_lazy;
    uint64_t reserved[15];
} dk_set_index_options;
dk_frame dk_set_index(dk_frame frame, dk_frame labels, const dk_set_index_options *options);
dk_frame dk_set_index_column(dk_frame frame, const char *name, const dk_set_index_options *options);
dk_frame dk_reset_index(dk_frame frame, bool drop);
typedef struct dk_sort_options {
    const bool *descending;
    bool missing_first;
    bool ignore_index;
    int32_t npartitions;
    uint64_t reserved[16];
} dk_sort_options;
dk_frame dk_sort_values(dk_frame frame, dk_names by, const dk_sort_options *options);
dk_frame dk_sort_index(dk_frame frame, const dk_sort_options *options);
typedef struct dk_describe_options {
    const double *percentiles;
    size_t npercentiles;
    dk_names percentile_names;
    bool as_row;
    bool categorical;
    uint64_t reserved[15];
} dk_describe_options;
dk_frame dk_describe(dk_frame x, const dk_describe_options *options);
typedef struct dk_rank_options {
    const char *method;
    const char *na_option;
    bool descending;
    bool pct;
    uint64_t reserved[16];
} dk_rank_options;
dk_frame dk_rank(dk_frame x, const dk_rank_options *options);
dk_frame dk_idxmax(dk_frame x);
dk_frame dk_idxmin(dk_frame x);
typedef struct dk_storage dk_storage;
dk_status dk_storage_open(dk_context *dk, dk_names options, dk_storage **out, dk_error *err);
dk_status dk_storage_begin(dk_storage *storage, const volatile int *cancel, dk_error *err);
void dk_storage_end(void);
dk_storage *dk_storage_current(void);
typedef enum dk_storage_operation {
    DK_STORAGE_STAT = 0,
    DK_STORAGE_LIST = 1,
    DK_STORAGE_LIST_ALL = 2,
    DK_STORAGE_READ = 3,
    DK_STORAGE_WRITE = 4,
    DK_STORAGE_BEGIN_UPLOAD = 5,
    DK_STORAGE_UPLOAD_PART = 6,
    DK_STORAGE_END_UPLOAD = 7,
    DK_STORAGE_ABORT_UPLOAD = 8,
    DK_STORAGE_COPY = 9,
    DK_STORAGE_REMOVE = 10,
    DK_STORAGE_CREDENTIALS = 11,
} dk_storage_operation;
typedef struct dk_storage_entry {
    const char *name;
    const char *version;
    int64_t nbytes;
    int64_t mtime_ns;
    bool has_no_ranges;
    uint64_t reserved[4];
} dk_storage_entry;
typedef struct dk_storage_request {
    dk_storage_operation operation;
    const char *url;
    const char *argument;
    int64_t offset;
    int64_t nbytes;
    void *bytes;
    int32_t part;
    bool is_exclusive;
    dk_status (*found)(void *self, const dk_storage_entry *entry);
    void *self;
    bool as_opened;
    const char *if_version;
    uint64_t reserved[2];
} dk_storage_request;
dk_status dk_storage_call(dk_storage *storage, const dk_storage_request *request, dk_error *err);
typedef dk_status (*dk_storage_driver)(const char *file_system, const dk_storage_request *request, dk_error *err);
dk_status dk_set_storage_driver(dk_context *dk, dk_storage_driver driver, dk_error *err);
dk_status dk_recover(dk_context *dk, const char *folder, dk_error *err);
typedef struct dk_traffic {
    int64_t nrequests;
    int64_t nbytes_read;
    int64_t nbytes_written;
} dk_traffic;
dk_traffic dk_context_traffic(const dk_context *dk);
dk_type dk_type_decimal(int32_t precision, int32_t scale);
int32_t dk_type_precision(dk_type type);
int32_t dk_type_scale(dk_type type);
dk_type dk_type_narrow(dk_type type);
dk_frame dk_decimal(dk_context *dk, const char *text);
dk_frame dk_binary(dk_context *dk, const void *bytes, size_t nbytes);
dk_type dk_table_logical_type(const dk_table *table, int32_t column);
size_t dk_table_decimal(const dk_table *table, int32_t column, int64_t row, char *out);
dk_status dk_table_with_type(dk_table *table, int32_t column, const char *type, dk_table **out, dk_error *err);
typedef enum dk_type_id {
    DK_ID_UNKNOWN = 0,
    DK_ID_BOOL = 1,
    DK_ID_NUMBER = 2,
    DK_ID_STRING = 3,
    DK_ID_CATEGORY = 4,
    DK_ID_TIMESTAMP = 5,
    DK_ID_DURATION = 6,
    DK_ID_DATE = 7,
    DK_ID_WIDE_TIME = 8,
    DK_ID_TIME_OF_DAY = 9,
    DK_ID_BYTES = 10,
    DK_ID_DECIMAL = 11,
    DK_ID_PERIOD = 12,
    DK_ID_NESTED = 13,
    DK_ID_OBJECT = 14,
    DK_ID_EXTENSION = 15,
} dk_type_id;
typedef enum dk_backend {
    DK_BACKEND_NUMPY = 0,
    DK_BACKEND_NULLABLE = 1,
    DK_BACKEND_ARROW = 2,
} dk_backend;
typedef struct dk_type_info {
    dk_type_id id;
    dk_backend backend;
    dk_type marked;
    dk_type unmarked;
    const void *parameters;
    size_t nbytes;
    uint64_t digest;
    bool is_declared;
    uint64_t reserved[4];
} dk_type_info;
void dk_type_describe(dk_context *dk, dk_type type, dk_type_info *out);
dk_status dk_type_make(dk_context *dk, dk_type_id id, const void *parameters, size_t nbytes, dk_type *out, dk_error *err);
typedef enum dk_categories {
    DK_CATEGORIES_RECODED = 0,
    DK_CATEGORIES_PRESENT = 1,
    DK_CATEGORIES_DECLARED = 2,
} dk_categories;
dk_frame dk_with_categories(dk_frame series, const dk_table *like, dk_categories how);
dk_frame dk_category_origin(dk_frame series);
dk_status dk_type_categories(dk_context *dk, dk_type type, dk_table **out, dk_error *err);
