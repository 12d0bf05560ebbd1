"""The C API, name for name: what include/cdask/*.h declares and documents, as ctypes sees it.

tools/generate_abi.py writes this file. Do not edit it: change the headers or tools/abi_facts.py.

The functions of `keep` hold the GIL, and those of `release` let it go. A `const char *` result arrives as bytes, or None.
"""
import ctypes
from ctypes import (CFUNCTYPE, POINTER, Structure, Union, c_bool, c_char, c_char_p, c_double, c_int, c_int32, c_int64, c_size_t,
                    c_uint32, c_uint64, c_uint8, c_void_p)

from . import _library

PATH = _library.find()
release = ctypes.CDLL(PATH)  # for us alone: others in this process may call other functions by the same names
keep = ctypes.PyDLL(PATH, handle=release._handle)
text_out = POINTER(c_char_p)  # the library's string: dk_text_free() takes what was filled in


def functions(library, **prototypes):
    """Defines functions of `library` by name: the type of the result, then those of the arguments."""
    for name, (result, *arguments) in prototypes.items():
        try:
            function = library[name]
        except AttributeError:
            raise ImportError(f"{PATH} is of another version: it has no {name}()") from None
        function.restype, function.argtypes = result, arguments
        globals()[name] = function


# annotations.h

class dk_annotations(Structure):
    _fields_ = [("priority", c_int64), ("retries", c_int32), ("workers", POINTER(c_char_p)), ("nworkers", c_size_t),
                ("allow_other_workers", c_bool), ("resources", POINTER(c_char_p)), ("amounts", POINTER(c_double)),
                ("nresources", c_size_t), ("time_limit_s", c_double), ("reserved", c_uint64 * 7)]


# status.h

DK_ERROR_MESSAGE_MAX = 1024
DK_ERROR_KEY_MAX = 128
(DK_OK, DK_ENOMEM, DK_EINVAL, DK_EIO, DK_ENOFILE, DK_EPARSE, DK_ETYPE, DK_ECOLUMN, DK_EKEY, DK_ENOTSUP, DK_ECANCELED, DK_ETASK,
 DK_ECRASH, DK_ECYCLE, DK_EOVERFLOW, DK_EALIGN, DK_ETIMEDOUT) = range(0, -17, -1)
dk_status = c_int


class dk_error(Structure):
    _fields_ = [("status", dk_status), ("line", c_int64), ("key", c_char * 128), ("message", c_char * 1024)]


error_p = POINTER(dk_error)
functions(
    keep,
    dk_version=(c_char_p,),
    dk_status_text=(c_char_p, dk_status),
    dk_status_name=(c_char_p, dk_status),
)

# memory.h

class dk_allocator(Structure):
    _fields_ = [("resize", CFUNCTYPE(c_void_p, c_void_p, c_void_p, c_size_t, c_size_t)), ("self", c_void_p)]


class dk_memory_use(Structure):
    _fields_ = [("current", c_int64), ("peak", c_int64), ("limit", c_int64), ("blocks", c_int64), ("budget", c_int64),
                ("on_disk", c_int64), ("put_on_disk", c_int64), ("reserved", c_uint64 * 8)]


# context.h

class dk_context(Structure):
    pass


context_p = POINTER(dk_context)


class dk_fork_hooks(Structure):
    _fields_ = [("lock", CFUNCTYPE(c_int)), ("before", CFUNCTYPE(None)), ("in_parent", CFUNCTYPE(None)),
                ("in_child", CFUNCTYPE(None)), ("unlock", CFUNCTYPE(None, c_int))]


class dk_warnings(Structure):
    _fields_ = [("warn", CFUNCTYPE(None, c_void_p, c_char_p)), ("self", c_void_p)]


class dk_options(Structure):
    _fields_ = [("allocator", POINTER(dk_allocator)), ("memory_limit", c_int64), ("scheduler", c_char_p),
                ("num_workers", c_int32), ("fork_hooks", POINTER(dk_fork_hooks)), ("warnings", POINTER(dk_warnings)),
                ("memory_budget", c_int64), ("spill_folder", c_char_p), ("dashboard_address", c_char_p),
                ("reserved", c_uint64 * 16)]


functions(
    keep,
    dk_context_memory=(dk_memory_use, context_p),
    dk_set_memory_budget=(dk_status, context_p, c_char_p, c_char_p, error_p),
    dk_cpu_count=(c_int32,),
)
functions(
    release,
    dk_open_with=(dk_status, POINTER(dk_options), POINTER(context_p), error_p),
    dk_open=(context_p, POINTER(dk_options)),
    dk_close=(None, context_p),
)

# table.h

(DK_BOOL, DK_INT8, DK_INT16, DK_INT32, DK_INT64, DK_UINT64, DK_FLOAT32, DK_FLOAT64, DK_TIMESTAMP, DK_DURATION, DK_TEXT,
 DK_CATEGORY, DK_UINT8, DK_UINT16, DK_UINT32, DK_TYPE_COUNT) = range(0, 16)
dk_type = c_int


class dk_table(Structure):
    pass


table_p = POINTER(dk_table)


class dk_print_options(Structure):
    _fields_ = [("max_rows", c_int32), ("min_rows", c_int32), ("width", c_int32), ("reserved", c_uint64 * 16)]


functions(
    keep,
    dk_type_name=(c_char_p, dk_type),
    dk_type_named=(dk_type, c_char_p),
    dk_type_base=(dk_type, dk_type),
    dk_table_ref=(table_p, table_p),
    dk_table_nrows=(c_int64, table_p),
    dk_table_ncolumns=(c_int32, table_p),
    dk_table_is_series=(c_bool, table_p),
    dk_table_nbytes=(c_int64, table_p),
    dk_table_column_name=(c_char_p, table_p, c_int32),
    dk_table_column_type=(dk_type, table_p, c_int32),
    dk_table_column_dtype=(dk_type, table_p, c_int32),
    dk_table_find_column=(c_int32, table_p, c_char_p),
    dk_table_index_name=(c_char_p, table_p),
    dk_table_index_type=(dk_type, table_p),
    dk_table_index_dtype=(dk_type, table_p),
    dk_table_index_nlevels=(c_int32, table_p),
    dk_table_is_missing=(c_bool, table_p, c_int32, c_int64),
    dk_table_float=(c_double, table_p, c_int32, c_int64),
    dk_table_int=(c_int64, table_p, c_int32, c_int64),
    dk_table_text=(c_void_p, table_p, c_int32, c_int64, POINTER(c_size_t)),
    dk_text_free=(None, c_char_p),
)
functions(
    release,
    dk_table_unref=(None, table_p),
    dk_table_index_levels=(dk_status, table_p, POINTER(table_p), error_p),
    dk_table_format=(dk_status, table_p, POINTER(dk_print_options), text_out, error_p),
)

# arrays.h

class dk_array(Structure):
    _fields_ = [("name", c_char_p), ("type", dk_type), ("values", c_void_p), ("missing", POINTER(c_bool))]


functions(
    keep,
    dk_table_values=(c_void_p, table_p, c_int32, dk_type),
)
functions(
    release,
    dk_table_from_arrays=(dk_status, context_p, POINTER(dk_array), c_int32, c_int64, POINTER(table_p), error_p),
)

# arrow.h

ARROW_FLAG_DICTIONARY_ORDERED = 1
ARROW_FLAG_NULLABLE = 2
ARROW_FLAG_MAP_KEYS_SORTED = 4


class ArrowSchema(Structure):
    pass


ArrowSchema._fields_ = [("format", c_char_p), ("name", c_char_p), ("metadata", c_char_p), ("flags", c_int64),
                        ("n_children", c_int64), ("children", POINTER(POINTER(ArrowSchema))),
                        ("dictionary", POINTER(ArrowSchema)), ("release", CFUNCTYPE(None, POINTER(ArrowSchema))),
                        ("private_data", c_void_p)]


class ArrowArray(Structure):
    pass


ArrowArray._fields_ = [("length", c_int64), ("null_count", c_int64), ("offset", c_int64), ("n_buffers", c_int64),
                       ("n_children", c_int64), ("buffers", POINTER(c_void_p)), ("children", POINTER(POINTER(ArrowArray))),
                       ("dictionary", POINTER(ArrowArray)), ("release", CFUNCTYPE(None, POINTER(ArrowArray))),
                       ("private_data", c_void_p)]
functions(
    release,
    dk_table_to_arrow=(dk_status, table_p, POINTER(ArrowSchema), POINTER(ArrowArray), error_p),
    dk_table_move_to_arrow=(dk_status, table_p, POINTER(ArrowSchema), POINTER(ArrowArray), error_p),
    dk_table_from_arrow=(dk_status, context_p, POINTER(ArrowSchema), POINTER(ArrowArray), c_char_p, POINTER(table_p), error_p),
    dk_table_from_arrow_exact=(dk_status, context_p, POINTER(ArrowSchema), POINTER(ArrowArray), c_char_p, POINTER(table_p),
                               error_p),
)

# csv.h

class dk_names(Structure):
    _fields_ = [("names", POINTER(c_char_p)), ("count", c_size_t)]


class dk_numbers(Structure):
    _fields_ = [("numbers", POINTER(c_int64)), ("count", c_size_t)]


(DK_BAD_LINES_ERROR, DK_BAD_LINES_SKIP, DK_BAD_LINES_WARN) = range(0, 3)
dk_bad_lines = c_int
(DK_BAD_FILES_ERROR, DK_BAD_FILES_WARN) = range(0, 2)
dk_bad_files = c_int


class dk_column_type(Structure):
    _fields_ = [("name", c_char_p), ("type", dk_type)]


class dk_csv_options(Structure):
    _fields_ = [("parse_dates", dk_names), ("dtype", POINTER(dk_column_type)), ("ndtype", c_size_t), ("usecols", dk_names),
                ("names", dk_names), ("header", c_bool), ("na_values", dk_names), ("keep_default_na_off", c_bool),
                ("sep", c_char), ("blocksize", c_int64), ("include_path_column", c_char_p), ("infer_all", c_bool),
                ("sample", c_int64), ("assume_missing", c_bool), ("parse_dates_at", dk_numbers), ("skiprows", c_int64),
                ("header_row", c_int64), ("no_header", c_bool), ("index_col_off", c_bool), ("on_bad_lines", dk_bad_lines),
                ("usecols_at", dk_numbers), ("usecols_none", c_bool), ("dayfirst", c_bool), ("date_format", c_char_p),
                ("date_format_columns", dk_names), ("date_formats", dk_names), ("encoding", c_char_p),
                ("encoding_errors", c_char_p), ("compression", c_char_p), ("decimal", c_char), ("thousands", c_char_p),
                ("true_values", dk_names), ("false_values", dk_names), ("na_columns", dk_names), ("quotechar", c_char),
                ("quoting_off", c_bool), ("doublequote_off", c_bool), ("escapechar", c_char), ("comment", c_char),
                ("skipinitialspace", c_bool), ("skip_blank_lines_off", c_bool), ("skiplines", dk_numbers),
                ("sep_pattern", c_char_p), ("sep_find", c_bool), ("return_is_text", c_bool), ("date_type", dk_type),
                ("on_bad_files", c_uint64), ("reserved", c_uint64 * 15)]


class dk_to_csv_options(Structure):
    _fields_ = [("sep", c_char), ("no_header", c_bool), ("no_index", c_bool), ("na_rep", c_char_p), ("reserved", c_uint64 * 16)]


# arrow_files.h

class dk_arrow_options(Structure):
    _fields_ = [("index", c_char_p), ("index_off", c_bool), ("blocksize", c_int64), ("wide_times", c_bool),
                ("on_bad_files", c_uint64), ("reserved", c_uint64 * 14)]


# value.h

(DK_KIND_NULL, DK_KIND_BOOL, DK_KIND_INT, DK_KIND_FLOAT, DK_KIND_TEXT, DK_KIND_BYTES, DK_KIND_LIST, DK_KIND_MAP, DK_KIND_TABLE,
 DK_KIND_OBJECT, DK_KIND_TASK) = range(0, 11)
dk_kind = c_int


class dk_block(Structure):
    pass


class dk_value_as(Union):
    _fields_ = [("boolean", c_bool), ("integer", c_int64), ("real", c_double), ("block", POINTER(dk_block)), ("table", table_p),
                ("task", c_uint32)]


class dk_value(Structure):
    """The union is kept as its bits, since ctypes passes no union by value; `as_` looks into it."""

    _fields_ = [("kind", dk_kind), ("bits", c_uint64)]

    @property
    def as_(self):
        return dk_value_as.from_buffer(self, dk_value.bits.offset)


value_p = POINTER(dk_value)


def dk_value_null():
    return dk_value()


def dk_value_bool(boolean):
    return dk_value(DK_KIND_BOOL, bool(boolean))


def dk_value_int(integer):
    return dk_value(DK_KIND_INT, integer)


def dk_value_float(real):
    value = dk_value(DK_KIND_FLOAT)
    value.as_.real = real
    return value


def dk_value_table(table):
    value = dk_value(DK_KIND_TABLE)
    value.as_.table = table
    return value


class dk_part(Structure):
    _fields_ = [("data", c_void_p), ("nbytes", c_size_t)]


class dk_parts(Structure):
    pass


class dk_object_type(Structure):
    _fields_ = [("name", c_char_p), ("free", CFUNCTYPE(None, c_void_p)),
                ("pack", CFUNCTYPE(dk_status, context_p, c_void_p, value_p, error_p)),
                ("unpack", CFUNCTYPE(dk_status, context_p, c_void_p, c_size_t, POINTER(c_void_p), error_p)),
                ("nbytes", CFUNCTYPE(c_int64, c_void_p)), ("is_pickle", c_bool),
                ("pack_parts", CFUNCTYPE(dk_status, context_p, c_void_p, POINTER(dk_parts), error_p)),
                ("unpack_parts", CFUNCTYPE(dk_status, context_p, POINTER(dk_part), c_size_t, POINTER(c_void_p), error_p)),
                ("describe", CFUNCTYPE(None, context_p, c_void_p, value_p)), ("reserved", c_uint64 * 8)]


functions(
    keep,
    dk_value_text=(dk_status, context_p, c_char_p, c_size_t, value_p),
    dk_value_bytes=(dk_status, context_p, c_void_p, c_size_t, value_p),
    dk_value_lent=(dk_status, context_p, dk_kind, c_void_p, c_size_t, CFUNCTYPE(None, c_void_p), c_void_p, value_p),
    dk_value_list=(dk_status, context_p, value_p, c_size_t, value_p),
    dk_value_map=(dk_status, context_p, value_p, c_size_t, value_p),
    dk_parts_add=(dk_status, POINTER(dk_parts), c_void_p, c_size_t, CFUNCTYPE(None, c_void_p), c_void_p),
    dk_value_object=(dk_status, context_p, POINTER(dk_object_type), c_void_p, value_p),
    dk_register_type=(dk_status, context_p, POINTER(dk_object_type), error_p),
    dk_value_ref=(dk_value, dk_value),
    dk_value_data=(c_void_p, dk_value, POINTER(c_size_t)),
    dk_value_items=(value_p, dk_value, POINTER(c_size_t)),
    dk_value_find=(dk_value, dk_value, c_char_p),
    dk_value_as_object=(c_void_p, dk_value, POINTER(dk_object_type)),
    dk_value_nbytes=(c_int64, dk_value),
    dk_kind_name=(c_char_p, dk_kind),
)
functions(
    release,
    dk_value_unref=(None, dk_value),
)

# files.h

class dk_file_options(Structure):
    _fields_ = [("format", c_char_p), ("compression", c_char_p), ("metadata", dk_names), ("no_index", c_bool),
                ("group_rows", c_int64), ("sep", c_char), ("no_header", c_bool), ("na_rep", c_char_p),
                ("double_precision", c_int32), ("force_ascii", c_bool), ("date_unit", c_char_p),
                ("progress", CFUNCTYPE(None, c_void_p, c_int32, c_int32)), ("progress_self", c_void_p), ("mode", c_char_p),
                ("encoder", c_char_p), ("encoder_argument", dk_value), ("make_folders", c_bool), ("check_inputs", c_int64),
                ("reserved", c_uint64 * 10)]


# graph.h

DK_NO_INDEX = -9223372036854775808


class dk_task(Structure):
    pass


task_p = POINTER(dk_task)
dk_function = CFUNCTYPE(dk_status, task_p, value_p, c_size_t, value_p, error_p)


class dk_key(Structure):
    _fields_ = [("name", c_char_p), ("index", c_int64)]


def dk_key_text(name):
    return dk_key(name, DK_NO_INDEX)


def dk_key_at(name, index):
    return dk_key(name, index)


class dk_task_id(Structure):
    _fields_ = [("id", c_uint32)]


task_id_p = POINTER(dk_task_id)


def dk_value_task(task):
    return dk_value(DK_KIND_TASK, task.id)


class dk_graph(Structure):
    pass


graph_p = POINTER(dk_graph)


class dk_task_event(Structure):
    _fields_ = [("graph", graph_p), ("task", dk_task_id), ("function", c_char_p), ("worker", c_int32), ("start_ns", c_int64),
                ("end_ns", c_int64), ("status", dk_status), ("result_nbytes", c_int64), ("nusers", c_uint32),
                ("result", dk_value), ("divisible_ns", c_int64), ("longest_parts_ns", c_int64), ("reserved", c_uint64 * 2)]


class dk_callbacks(Structure):
    _fields_ = [("start", CFUNCTYPE(None, c_void_p, graph_p, c_size_t)),
                ("pretask", CFUNCTYPE(None, c_void_p, POINTER(dk_task_event))),
                ("posttask", CFUNCTYPE(None, c_void_p, POINTER(dk_task_event))),
                ("finish", CFUNCTYPE(None, c_void_p, graph_p, dk_status)), ("self", c_void_p)]


class dk_early_error(Structure):
    _fields_ = [("failed", CFUNCTYPE(None, c_void_p, error_p)), ("warn", CFUNCTYPE(None, c_void_p, c_char_p)), ("self", c_void_p),
                ("reserved", c_uint64 * 4)]


class dk_profile(Structure):
    pass


profile_p = POINTER(dk_profile)


class dk_client(Structure):
    pass


client_p = POINTER(dk_client)


class dk_submit_options(Structure):
    pass


class dk_get_options(Structure):
    _fields_ = [("num_workers", c_int32), ("callbacks", POINTER(dk_callbacks)), ("ncallbacks", c_size_t), ("profile", profile_p),
                ("cancel", POINTER(c_int)), ("no_fuse", c_bool), ("raised", value_p), ("client", client_p),
                ("submit", POINTER(dk_submit_options)), ("caller", c_void_p), ("timeout_s", c_double),
                ("early_error", POINTER(dk_early_error)), ("reserved", c_uint64 * 14)]


dk_get = CFUNCTYPE(dk_status, context_p, graph_p, task_id_p, c_size_t, POINTER(dk_get_options), value_p, error_p)
dk_get_sync = dk_get(("dk_get_sync", release))
dk_get_threads = dk_get(("dk_get_threads", release))
dk_get_processes = dk_get(("dk_get_processes", release))
functions(
    keep,
    dk_task_context=(context_p, task_p),
    dk_task_user=(c_void_p, task_p),
    dk_task_caller=(c_void_p, task_p),
    dk_task_is_cancelled=(c_bool, task_p),
    dk_task_worker=(c_char_p, task_p),
    dk_task_worker_name=(c_char_p, task_p),
    dk_task_worker_nthreads=(c_uint32, task_p),
    dk_task_scheduler=(c_char_p, task_p),
    dk_task_folder=(c_char_p, task_p),
    dk_task_release_argument=(None, task_p, value_p),
    dk_task_raise=(dk_status, task_p, c_void_p, c_size_t, c_void_p, c_size_t),
    dk_task_trace=(dk_status, task_p, c_char_p),
    dk_register=(dk_status, context_p, c_char_p, dk_function, c_void_p, error_p),
    dk_graph_new=(dk_status, context_p, POINTER(graph_p)),
    dk_graph_task=(dk_status, graph_p, dk_key, task_id_p),
    dk_graph_add=(dk_status, graph_p, dk_key, c_char_p, value_p, c_size_t, task_id_p, error_p),
    dk_graph_annotate=(dk_status, graph_p, dk_task_id, POINTER(dk_annotations)),
    dk_graph_ntasks=(c_size_t, graph_p),
    dk_graph_function=(c_char_p, graph_p, dk_task_id),
    dk_graph_has_effects=(c_bool, graph_p, dk_task_id),
    dk_graph_needed=(c_size_t, graph_p, dk_task_id, task_id_p, c_size_t),
    dk_graph_key_text=(None, graph_p, dk_task_id, c_char_p),
    dk_find_scheduler=(dk_status, c_char_p, POINTER(dk_get), error_p),
    dk_scheduler_name=(c_char_p, dk_get),
)
functions(
    release,
    dk_task_secede=(None, task_p),
    dk_task_rejoin=(None, task_p),
    dk_task_reschedule=(None, task_p),
    dk_graph_free=(None, graph_p),
    dk_graph_order=(dk_status, graph_p, task_id_p, c_size_t, task_id_p, POINTER(c_size_t), error_p),
    dk_graph_to_dot=(dk_status, graph_p, task_id_p, c_size_t, text_out, error_p),
)

# json.h

class dk_json_options(Structure):
    _fields_ = [("dtype", POINTER(dk_column_type)), ("ndtype", c_size_t), ("blocksize", c_int64), ("sample", c_int64),
                ("compression", c_char_p), ("date_type", dk_type), ("nested", c_uint64), ("on_bad_files", c_uint64),
                ("reserved", c_uint64 * 14)]


# parquet.h

DK_PARQUET_KEYS_MAX = 64


class dk_parquet_options(Structure):
    _fields_ = [("columns", dk_names), ("index", c_char_p), ("index_off", c_bool), ("categories", dk_names),
                ("blocksize", c_int64), ("row_groups", c_int32), ("extensions", dk_names), ("calculate_divisions", c_bool),
                ("aggregate_files", c_bool), ("ignore_metadata", c_bool), ("folders", dk_names), ("key_types", dk_names),
                ("key_folders", dk_names), ("keys_off", c_bool), ("files", dk_names), ("logical_types", c_bool),
                ("wide_times", c_bool), ("folder_filter", CFUNCTYPE(c_bool, c_void_p, POINTER(c_char_p), c_size_t)),
                ("filter_self", c_void_p), ("filter_keys", dk_names), ("plain_times_and_uuids", c_bool),
                ("on_bad_files", c_uint64), ("reserved", c_uint64 * 2)]


(DK_SUMMARY_KEEP, DK_SUMMARY_WRITE, DK_SUMMARY_NONE) = range(0, 3)
dk_summary = c_int


class dk_to_parquet_options(Structure):
    _fields_ = [("compression", c_char_p), ("no_index", c_bool), ("row_group_size", c_int64), ("names", dk_names),
                ("first_number", c_int32), ("metadata", dk_names), ("partition_on", dk_names), ("append", c_bool),
                ("overwrite", c_bool), ("ignore_divisions", c_bool), ("summary", dk_summary),
                ("name_function", CFUNCTYPE(dk_status, c_void_p, c_int64, c_void_p, c_size_t)), ("name_self", c_void_p),
                ("encoder", c_char_p), ("encoder_argument", dk_value), ("reserved", c_uint64 * 8)]


# frame.h

class dk_expression(Structure):
    pass


class dk_frame(Structure):
    _fields_ = [("dk", context_p), ("expression", POINTER(dk_expression))]


frame_p = POINTER(dk_frame)
of_frame = (dk_frame, dk_frame)
of_two_frames = (dk_frame, dk_frame, dk_frame)
(DK_NULLS_NONE, DK_NULLS_UNKNOWN, DK_NULLS_LIKELY, DK_NULLS_ALL) = range(0, 4)
dk_nulls = c_int
(DK_COLUMNS_NAMES, DK_COLUMNS_DTYPE, DK_INDEX_DTYPE, DK_INDEX_FREQUENCY) = range(0, 4)
dk_axis_property = c_int


class dk_compute_options(Structure):
    _fields_ = [("scheduler", c_char_p), ("get", dk_get), ("run", dk_get_options), ("error", error_p), ("commits_last", c_bool),
                ("reserved", c_uint64 * 15)]


compute_options_p = POINTER(dk_compute_options)
functions(
    keep,
    dk_forget=(None, dk_frame),
    dk_bool=(dk_frame, context_p, c_bool),
    dk_int=(dk_frame, context_p, c_int64),
    dk_uint=(dk_frame, context_p, c_uint64),
    dk_float=(dk_frame, context_p, c_double),
    dk_text=(dk_frame, context_p, c_char_p),
    dk_timestamp=(dk_frame, context_p, c_int64),
    dk_duration=(dk_frame, context_p, c_int64),
    dk_col=(dk_frame, dk_frame, c_char_p),
    dk_select=(dk_frame, dk_frame, dk_names),
    dk_assign=(dk_frame, dk_frame, c_char_p, dk_frame),
    dk_to_frame=(dk_frame, frame_p, dk_names),
    dk_rename=(dk_frame, dk_frame, c_char_p),
    dk_filter=of_two_frames,
    dk_call=(dk_frame, c_char_p, frame_p, c_size_t),
    dk_function_parameters=(c_char_p, c_char_p),
    dk_add=of_two_frames,
    dk_sub=of_two_frames,
    dk_mul=of_two_frames,
    dk_div=of_two_frames,
    dk_floordiv=of_two_frames,
    dk_mod=of_two_frames,
    dk_pow=of_two_frames,
    dk_eq=of_two_frames,
    dk_ne=of_two_frames,
    dk_lt=of_two_frames,
    dk_le=of_two_frames,
    dk_gt=of_two_frames,
    dk_ge=of_two_frames,
    dk_and=of_two_frames,
    dk_or=of_two_frames,
    dk_xor=of_two_frames,
    dk_neg=of_frame,
    dk_abs=of_frame,
    dk_not=of_frame,
    dk_isna=of_frame,
    dk_notna=of_frame,
    dk_astype=(dk_frame, dk_frame, dk_type),
    dk_dt_round=(dk_frame, dk_frame, c_char_p),
    dk_dt_floor=(dk_frame, dk_frame, c_char_p),
    dk_dt_ceil=(dk_frame, dk_frame, c_char_p),
    dk_dt=(dk_frame, dk_frame, c_char_p),
    dk_groupby=of_two_frames,
    dk_groupby_column=(dk_frame, dk_frame, c_char_p),
    dk_groupby_keys=(dk_frame, dk_frame, frame_p, c_size_t, c_bool),
    dk_sum=of_frame,
    dk_min=of_frame,
    dk_max=of_frame,
    dk_mean=of_frame,
    dk_count=of_frame,
    dk_first=of_frame,
    dk_last=of_frame,
    dk_std=of_frame,
    dk_var=of_frame,
    dk_nunique=of_frame,
    dk_prod=of_frame,
    dk_median=of_frame,
    dk_quantile=(dk_frame, dk_frame, c_double),
    dk_cov=(dk_frame, dk_frame, c_char_p, c_char_p),
    dk_corr=(dk_frame, dk_frame, c_char_p, c_char_p),
    dk_own_corr=(dk_frame, dk_frame, c_char_p, c_char_p, c_bool),
    dk_size=of_frame,
    dk_aggregate=(dk_frame, dk_frame, c_char_p),
    dk_index=of_frame,
    dk_index_level=(dk_frame, dk_frame, c_int32),
    dk_multi_index=(dk_frame, dk_frame, frame_p, c_size_t),
    dk_partitions=(dk_frame, dk_frame, POINTER(c_int32), c_size_t),
    dk_limit=(dk_frame, dk_frame, c_int64, c_int32),
    dk_repartition=(dk_frame, dk_frame, c_int32),
    dk_coalesce=of_frame,
    dk_loc=of_two_frames,
    dk_loc_range=(dk_frame, dk_frame, dk_frame, dk_frame),
    dk_loc_list=(dk_frame, dk_frame, table_p),
    dk_delayed=(dk_frame, context_p, c_char_p, value_p, c_size_t),
    dk_delayed_annotated=(dk_frame, context_p, c_char_p, value_p, c_size_t, POINTER(dk_annotations)),
    dk_lazy=(dk_value, dk_frame),
    dk_map_partitions=(dk_frame, dk_frame, c_char_p, value_p, c_size_t, table_p),
    dk_map_numbered_partitions=(dk_frame, dk_frame, c_char_p, value_p, c_size_t, table_p),
    dk_map_rows=(dk_frame, dk_frame, c_char_p, value_p, c_size_t, table_p),
    dk_map_batches=(dk_frame, dk_frame, c_char_p, value_p, c_size_t, table_p),
    dk_map_with_pushdown=(dk_frame, dk_frame, c_char_p, value_p, c_size_t, table_p),
    dk_frame_error=(error_p, dk_frame),
    dk_frame_is_too_deep=(c_bool, dk_frame),
    dk_frame_npartitions=(c_int32, dk_frame),
    dk_frame_ncolumns=(c_int32, dk_frame),
    dk_frame_column_name=(c_char_p, dk_frame, c_int32),
    dk_frame_column_type=(dk_type, dk_frame, c_int32),
    dk_frame_column_dtype=(dk_type, dk_frame, c_int32),
    dk_frame_column_nulls=(dk_nulls, dk_frame, c_int32),
    dk_with_axis_property=(dk_frame, dk_frame, dk_axis_property, c_char_p),
    dk_frame_axis_property=(c_char_p, dk_frame, dk_axis_property),
    dk_frame_index_nlevels=(c_int32, dk_frame),
    dk_frame_index_name=(c_char_p, dk_frame),
    dk_frame_index_type=(dk_type, dk_frame),
    dk_frame_index_dtype=(dk_type, dk_frame),
    dk_frame_has_row_numbers=(c_bool, dk_frame),
    dk_frame_has_effects=(c_bool, dk_frame),
    dk_frames_have_same_rows=(c_bool, dk_frame, dk_frame),
    dk_frames_share_partitions=(c_bool, dk_frame, dk_frame),
    dk_frame_format=(dk_status, dk_frame, text_out, error_p),
)
functions(
    release,
    dk_read_csv=(dk_frame, context_p, c_char_p, POINTER(dk_csv_options)),
    dk_read_csv_list=(dk_frame, context_p, dk_names, POINTER(dk_csv_options)),
    dk_read_csv_bytes=(dk_frame, context_p, c_char_p, c_void_p, c_size_t, POINTER(dk_csv_options)),
    dk_read_json=(dk_frame, context_p, dk_names, POINTER(dk_json_options)),
    dk_read_parquet=(dk_frame, context_p, dk_names, POINTER(dk_parquet_options)),
    dk_read_arrow=(dk_frame, context_p, dk_names, POINTER(dk_arrow_options)),
    dk_list_files=(dk_status, context_p, dk_names, dk_names, CFUNCTYPE(None, c_void_p, c_char_p), c_void_p, error_p),
    dk_parquet_keys=(dk_status, context_p, dk_names, POINTER(dk_parquet_options), POINTER(table_p), POINTER(dk_type), error_p),
    dk_frame_partition_file=(c_char_p, dk_frame, c_int32, POINTER(c_int64), POINTER(c_int64)),
    dk_from_table=(dk_frame, context_p, table_p, c_int32),
    dk_frame_divisions=(dk_status, dk_frame, POINTER(table_p), error_p),
    dk_explain=(dk_status, frame_p, c_size_t, text_out, error_p),
    dk_disable_optimizer_rules=(dk_status, context_p, c_char_p, error_p),
    dk_compute=(dk_status, dk_frame, compute_options_p, POINTER(table_p)),
    dk_compute_many=(dk_status, frame_p, c_size_t, compute_options_p, POINTER(table_p)),
    dk_compute_values=(dk_status, frame_p, c_size_t, compute_options_p, value_p),
    dk_persist=(dk_status, frame_p, c_size_t, compute_options_p, frame_p),
    dk_frame_graph_with=(dk_status, frame_p, c_size_t, compute_options_p, POINTER(graph_p), task_id_p),
    dk_frame_description=(dk_status, dk_frame, value_p, error_p),
    dk_adopt=(dk_frame, context_p, dk_value, table_p, value_p, c_size_t),
    dk_explain_analyze=(dk_status, frame_p, c_size_t, compute_options_p, text_out),
    dk_explain_with=(dk_status, frame_p, c_size_t, compute_options_p, text_out),
    dk_head=(dk_status, dk_frame, c_int64, compute_options_p, POINTER(table_p)),
    dk_head_partitions=(dk_status, dk_frame, c_int64, c_int32, compute_options_p, POINTER(table_p)),
    dk_tail=(dk_status, dk_frame, c_int64, c_int32, compute_options_p, POINTER(table_p)),
    dk_print=(dk_status, dk_frame),
    dk_frame_graph=(dk_status, frame_p, c_size_t, POINTER(graph_p), task_id_p, error_p),
    dk_to_parquet=(dk_frame, dk_frame, c_char_p, POINTER(dk_to_parquet_options)),
    dk_table_to_parquet=(dk_status, table_p, c_char_p, POINTER(dk_to_parquet_options), error_p),
    dk_to_file=(dk_status, dk_frame, c_char_p, POINTER(dk_file_options), compute_options_p, POINTER(c_int64), error_p),
    dk_to_files=(dk_frame, dk_frame, dk_names, POINTER(dk_file_options)),
    dk_table_to_file=(dk_status, table_p, c_char_p, POINTER(dk_file_options), error_p),
    dk_table_to_csv=(dk_status, table_p, c_char_p, POINTER(dk_to_csv_options), error_p),
    dk_stage_file=(dk_status, context_p, c_char_p, c_char_p, c_char_p, text_out, error_p),
    dk_commit_file=(dk_status, context_p, c_char_p, c_char_p, c_bool, error_p),
)

# series.h

class dk_window(Structure):
    _fields_ = [("rows", c_int64), ("time", c_char_p), ("min_periods", c_int64), ("center", c_bool), ("closed", c_char_p),
                ("reserved", c_uint64 * 4)]


class dk_resample_options(Structure):
    _fields_ = [("closed", c_char_p), ("label", c_char_p), ("origin", c_char_p), ("offset_ns", c_int64), ("on", c_char_p),
                ("reserved", c_uint64 * 16)]


functions(
    keep,
    dk_cumsum=of_frame,
    dk_cumprod=of_frame,
    dk_cummax=of_frame,
    dk_cummin=of_frame,
    dk_ffill=(dk_frame, dk_frame, c_int64),
    dk_bfill=(dk_frame, dk_frame, c_int64),
    dk_shift=(dk_frame, dk_frame, c_int64),
    dk_shift_labels=(dk_frame, dk_frame, c_int64, c_char_p),
    dk_diff=(dk_frame, dk_frame, c_int64),
    dk_pct_change=(dk_frame, dk_frame, c_int64),
    dk_rolling=(dk_frame, dk_frame, POINTER(dk_window), c_char_p),
    dk_rolling_by=(dk_frame, dk_frame, dk_frame, POINTER(dk_window), c_char_p),
    dk_rolling_runs=(dk_frame, dk_frame, dk_frame, dk_frame, POINTER(dk_window), c_char_p),
    dk_neighbours=(dk_frame, dk_frame, c_int64, c_bool),
    dk_resample=(dk_frame, dk_frame, c_char_p, POINTER(dk_resample_options)),
)

# arrow_stream.h

class ArrowArrayStream(Structure):
    pass


ArrowArrayStream._fields_ = [("get_schema", CFUNCTYPE(c_int, POINTER(ArrowArrayStream), POINTER(ArrowSchema))),
                             ("get_next", CFUNCTYPE(c_int, POINTER(ArrowArrayStream), POINTER(ArrowArray))),
                             ("get_last_error", CFUNCTYPE(c_char_p, POINTER(ArrowArrayStream))),
                             ("release", CFUNCTYPE(None, POINTER(ArrowArrayStream))), ("private_data", c_void_p)]
functions(
    keep,
    dk_arrow_is_writable=(c_bool, POINTER(ArrowArray)),
    dk_arrow_writable_bools=(c_void_p, POINTER(ArrowArray)),
)
functions(
    release,
    dk_to_arrow_stream=(dk_status, dk_frame, compute_options_p, POINTER(ArrowArrayStream)),
)

# binding.h

DK_PART_SHARED_NBYTES = 262144
(DK_FORMAT_CSV, DK_FORMAT_JSON, DK_FORMAT_PARQUET, DK_FORMAT_ARROW, DK_FORMAT_TEXT) = range(0, 5)
dk_file_format = c_int


class dk_future(Structure):
    pass


future_p = POINTER(dk_future)
functions(
    keep,
    dk_parts_copy=(dk_status, POINTER(dk_parts), c_void_p, c_size_t),
    dk_part_owner=(dk_value, POINTER(dk_part), c_size_t, c_size_t),
    dk_null_origin=of_frame,
    dk_with_sampled_numbers=of_frame,
    dk_has_unchecked_dates=(c_int, dk_frame),
    dk_task_stop_status=(dk_status, task_p, error_p),
    dk_task_stopped_at=(None, task_p, c_char_p),
    dk_task_run_clock=(c_bool, task_p, c_bool),
    dk_futures_release=(None, POINTER(future_p), c_size_t),
    dk_futures_retain=(c_bool, POINTER(future_p), c_size_t),
)
functions(
    release,
    dk_list_intact_files=(dk_status, context_p, dk_names, dk_file_format, c_void_p, CFUNCTYPE(None, c_void_p, c_char_p), c_void_p,
                          error_p),
    dk_digest=(None, c_void_p, c_size_t, c_char_p),
    dk_thread_run=(None, dk_value),
    dk_end_idle_threads=(None, context_p),
    dk_client_await_graphs=(None, client_p),
)

# command.h

functions(
    release,
    dk_main=(c_int, context_p, c_int, text_out),
)

# datasets.h

class dk_random_column(Structure):
    _fields_ = [("name", c_char_p), ("type", dk_type), ("mean", c_double), ("choices", dk_names), ("reserved", c_uint64 * 8)]


class dk_timeseries_options(Structure):
    _fields_ = [("divisions", POINTER(c_int64)), ("ndivisions", c_size_t), ("step_ns", c_int64), ("index_type", dk_type),
                ("seed", c_uint64), ("columns", POINTER(dk_random_column)), ("ncolumns", c_size_t), ("reserved", c_uint64 * 16)]


functions(
    keep,
    dk_timeseries=(dk_frame, context_p, POINTER(dk_timeseries_options)),
)

# diagnostics.h

DK_REPORT_TEXT_MAX = 256


class dk_progress(Structure):
    pass


progress_p = POINTER(dk_progress)


class dk_progress_options(Structure):
    _fields_ = [("minimum_s", c_double), ("dt_s", c_double), ("width", c_int32), ("force", c_bool), ("reserved", c_uint64 * 16)]


class dk_profile_line(Structure):
    _fields_ = [("name", c_char_p), ("is_kernel", c_bool), ("calls", c_int64), ("total_ns", c_int64), ("self_ns", c_int64),
                ("wait_ns", c_int64), ("nrows", c_int64), ("nbytes", c_int64), ("reserved", c_uint64 * 2)]


class dk_profile_summary(Structure):
    _fields_ = [("wall_s", c_double), ("user_s", c_double), ("system_s", c_double), ("busy_s", c_double),
                ("utilisation", c_double), ("num_workers", c_int32), ("ntasks", c_int64), ("is_incomplete", c_bool),
                ("reserved", c_uint64 * 8)]


class dk_recorder(Structure):
    pass


recorder_p = POINTER(dk_recorder)


class dk_task_record(Structure):
    _fields_ = [("key", c_char_p), ("function", c_char_p), ("worker", c_int32), ("status", dk_status), ("start_ns", c_int64),
                ("end_ns", c_int64), ("result_nbytes", c_int64), ("reserved", c_uint64 * 2)]


class dk_resources(Structure):
    pass


resources_p = POINTER(dk_resources)


class dk_resource_reading(Structure):
    _fields_ = [("time_ns", c_int64), ("cpu_percent", c_double), ("rss_nbytes", c_int64), ("ledger_nbytes", c_int64),
                ("nchildren", c_int32), ("reserved", c_uint64 * 2)]


class dk_stacks(Structure):
    pass


stacks_p = POINTER(dk_stacks)


class report_begin(Structure):
    _fields_ = [("context", context_p), ("wall_ns", c_int64), ("user_ns", c_int64), ("system_ns", c_int64),
                ("read_nbytes", c_int64), ("put_on_disk", c_int64)]


class dk_report(Structure):
    _fields_ = [("wall_s", c_double), ("user_s", c_double), ("system_s", c_double), ("ntasks", c_int64), ("read_nbytes", c_int64),
                ("peak_rss_nbytes", c_int64), ("peak_ledger_nbytes", c_int64), ("begin", report_begin),
                ("put_on_disk_nbytes", c_int64), ("reserved", c_uint64 * 8)]


report_p = POINTER(dk_report)


class dk_draw_options(Structure):
    _fields_ = [("color", c_char_p), ("direction", c_char_p), ("full_keys", c_bool), ("all_tasks", c_bool),
                ("reserved", c_uint64 * 16)]


functions(
    keep,
    dk_dashboard_link=(c_char_p, context_p),
    dk_progress_new=(dk_status, context_p, c_int, POINTER(dk_progress_options), POINTER(progress_p), error_p),
    dk_progress_free=(None, progress_p),
    dk_progress_callbacks=(dk_callbacks, progress_p),
    dk_progress_update=(None, progress_p, c_size_t),
    dk_profile_new=(dk_status, context_p, POINTER(profile_p)),
    dk_profile_free=(None, profile_p),
    dk_profile_lines=(c_size_t, profile_p, POINTER(dk_profile_line), c_size_t),
    dk_profile_sum=(dk_profile_summary, profile_p),
    dk_profile_text=(dk_status, profile_p, text_out),
    dk_recorder_new=(dk_status, context_p, POINTER(recorder_p)),
    dk_recorder_callbacks=(dk_callbacks, recorder_p),
    dk_recorder_count=(c_size_t, recorder_p),
    dk_recorder_at=(dk_task_record, recorder_p, c_size_t),
    dk_recorder_ndropped=(c_int64, recorder_p),
    dk_resources_count=(c_size_t, resources_p),
    dk_resources_at=(dk_resource_reading, resources_p, c_size_t),
    dk_stacks_count=(c_size_t, stacks_p),
    dk_stacks_ndropped=(c_size_t, stacks_p),
    dk_report_begin=(None, context_p, report_p),
    dk_report_end=(None, report_p),
    dk_report_callbacks=(dk_callbacks, report_p),
    dk_report_text=(None, report_p, c_char_p),
)
functions(
    release,
    dk_serve_dashboard=(dk_status, context_p, c_char_p, error_p),
    dk_recorder_free=(None, recorder_p),
    dk_recorder_csv=(dk_status, recorder_p, text_out),
    dk_recorder_json=(dk_status, recorder_p, text_out),
    dk_resources_start=(dk_status, context_p, c_double, POINTER(resources_p), error_p),
    dk_resources_stop=(None, resources_p),
    dk_resources_free=(None, resources_p),
    dk_resources_csv=(dk_status, resources_p, text_out),
    dk_stacks_start=(dk_status, context_p, c_double, c_int32, POINTER(stacks_p), error_p),
    dk_stacks_stop=(None, stacks_p),
    dk_stacks_free=(None, stacks_p),
    dk_stacks_text=(dk_status, stacks_p, text_out),
    dk_stacks_folded=(dk_status, stacks_p, text_out),
    dk_graph_draw=(dk_status, graph_p, task_id_p, c_size_t, POINTER(dk_draw_options), text_out, error_p),
    dk_draw_dot=(dk_status, c_char_p, c_char_p, error_p),
    dk_draw_timeline=(dk_status, recorder_p, resources_p, c_char_p, error_p),
)

# distinct.h

(DK_KEEP_FIRST, DK_KEEP_LAST, DK_KEEP_NONE, DK_KEEP_ALL) = range(0, 4)
dk_keep = c_int


class dk_value_counts_options(Structure):
    _fields_ = [("keep_missing", c_bool), ("no_sort", c_bool), ("ascending", c_bool), ("normalize", c_bool),
                ("reserved", c_uint64 * 16)]


functions(
    keep,
    dk_drop_duplicates=(dk_frame, dk_frame, dk_names, dk_keep, c_bool),
    dk_duplicated=(dk_frame, dk_frame, dk_names, dk_keep),
    dk_value_counts=(dk_frame, dk_frame, POINTER(dk_value_counts_options)),
    dk_mode=(dk_frame, dk_frame, c_bool),
    dk_category_source=of_frame,
    dk_nlargest=(dk_frame, dk_frame, c_int64, dk_names, dk_keep),
    dk_nsmallest=(dk_frame, dk_frame, c_int64, dk_names, dk_keep),
)

# distributed.h

class dk_cluster(Structure):
    pass


cluster_p = POINTER(dk_cluster)


class dk_cluster_options(Structure):
    _fields_ = [("nworkers", c_int32), ("nthreads", c_int32), ("memory_limit", c_int64), ("no_workers", c_bool),
                ("host", c_char_p), ("port", c_int32), ("dashboard_address", c_char_p),
                ("lost", CFUNCTYPE(None, c_void_p, c_char_p)), ("self", c_void_p), ("tls_ca_file", c_char_p),
                ("tls_cert", c_char_p), ("tls_key", c_char_p), ("owner_only", c_uint64), ("tls_min_version", c_char_p),
                ("tls_max_version", c_char_p), ("tls_ciphers", c_char_p), ("reserved", c_uint64 * 9)]


class dk_worker_options(Structure):
    _fields_ = [("address", c_char_p), ("name", c_char_p), ("host", c_char_p), ("port", c_int32), ("nthreads", c_int32),
                ("memory_limit", c_int64), ("local_directory", c_char_p), ("death_timeout_s", c_double),
                ("tls_ca_file", c_char_p), ("tls_cert", c_char_p), ("tls_key", c_char_p), ("stop_fd", c_int),
                ("no_shared_memory", c_bool), ("log", CFUNCTYPE(None, c_void_p, c_char_p, c_char_p, c_char_p)),
                ("owner_only", c_uint64), ("tls_min_version", c_char_p), ("tls_max_version", c_char_p), ("tls_ciphers", c_char_p),
                ("reserved", c_uint64 * 12)]


(DK_DIRECT_AUTO, DK_DIRECT_YES, DK_DIRECT_NO) = range(0, 3)
dk_direct = c_int


class dk_client_options(Structure):
    _fields_ = [("address", c_char_p), ("timeout_s", c_double), ("tls_ca_file", c_char_p), ("tls_cert", c_char_p),
                ("tls_key", c_char_p), ("no_default", c_bool), ("direct_to_workers", dk_direct), ("cancel", POINTER(c_int)),
                ("scheduler_file", c_char_p), ("tls_min_version", c_char_p), ("tls_max_version", c_char_p),
                ("tls_ciphers", c_char_p), ("reserved", c_uint64 * 13)]


class dk_wait_options(Structure):
    _fields_ = [("timeout_s", c_double), ("has_timeout", c_bool), ("cancel", POINTER(c_int)), ("reserved", c_uint64 * 16)]


wait_options_p = POINTER(dk_wait_options)
(DK_FUTURE_PENDING, DK_FUTURE_FINISHED, DK_FUTURE_ERROR, DK_FUTURE_CANCELLED) = range(0, 4)
dk_future_status = c_int
dk_submit_options._fields_ = [("key", c_char_p), ("as_named", c_bool), ("annotations", dk_annotations),
                              ("reserved", c_uint64 * 16)]


class dk_cancel_options(Structure):
    _fields_ = [("force", c_bool), ("reason", c_char_p), ("msg", c_char_p), ("interrupt", c_bool), ("reserved", c_uint64 * 15)]


dk_get_distributed = dk_get(("dk_get_distributed", release))
functions(
    keep,
    dk_cluster_address=(c_char_p, cluster_p),
    dk_cluster_dashboard=(c_char_p, cluster_p),
    dk_worker_log=(None, context_p, c_char_p, c_char_p),
    dk_worker_warn=(c_bool, c_char_p, c_char_p),
    dk_client_address=(c_char_p, client_p),
    dk_client_is_connected=(c_bool, client_p),
    dk_client_is_reconnecting=(c_bool, client_p),
    dk_client_id=(c_char_p, client_p),
    dk_future_state=(dk_future_status, future_p),
    dk_future_type=(dk_status, future_p, value_p),
    dk_future_key=(c_char_p, future_p),
    dk_future_name=(dk_status, future_p, value_p),
    dk_future_raised=(c_bool, future_p, value_p),
    dk_future_watch=(None, future_p, c_int64),
    dk_client_end_watch=(None, client_p),
)
functions(
    release,
    dk_cluster_open=(dk_status, context_p, POINTER(dk_cluster_options), POINTER(cluster_p), error_p),
    dk_cluster_close=(None, cluster_p),
    dk_worker_run=(dk_status, context_p, POINTER(dk_worker_options), error_p),
    dk_client_open=(dk_status, context_p, POINTER(dk_client_options), POINTER(client_p), error_p),
    dk_client_disconnect=(None, client_p),
    dk_client_close=(None, client_p),
    dk_client_ask=(dk_status, client_p, dk_value, wait_options_p, value_p, error_p),
    dk_client_say=(dk_status, client_p, dk_value, error_p),
    dk_client_restart=(dk_status, client_p, c_double, c_bool, wait_options_p, error_p),
    dk_client_submit=(dk_status, client_p, c_char_p, value_p, c_size_t, POINTER(future_p), c_size_t, POINTER(dk_submit_options),
                      POINTER(future_p), error_p),
    dk_client_map=(dk_status, client_p, c_char_p, value_p, c_size_t, POINTER(dk_submit_options), POINTER(future_p), error_p),
    dk_client_scatter=(dk_status, client_p, dk_value, c_bool, POINTER(future_p), error_p),
    dk_client_gather=(dk_status, client_p, POINTER(future_p), c_size_t, value_p, error_p),
    dk_client_gather_with=(dk_status, client_p, POINTER(future_p), c_size_t, dk_direct, wait_options_p, value_p, error_p),
    dk_client_compute=(dk_status, client_p, graph_p, task_id_p, c_size_t, POINTER(dk_submit_options), wait_options_p,
                       POINTER(future_p), error_p),
    dk_graph_futures=(dk_status, graph_p, POINTER(future_p), POINTER(c_size_t)),
    dk_future_kept=(dk_status, future_p, value_p),
    dk_client_future=(dk_status, client_p, dk_value, POINTER(future_p), error_p),
    dk_future_client=(client_p, future_p),
    dk_future_wait=(dk_status, future_p, c_double, error_p),
    dk_client_wait=(dk_status, client_p, POINTER(future_p), c_size_t, wait_options_p, error_p),
    dk_future_result=(dk_status, future_p, value_p, error_p),
    dk_client_next_done=(dk_status, client_p, wait_options_p, POINTER(c_int64), error_p),
    dk_client_fire_and_forget=(dk_status, client_p, future_p, error_p),
    dk_future_cancel=(dk_status, future_p, POINTER(dk_cancel_options), error_p),
    dk_future_retry=(dk_status, future_p, error_p),
    dk_future_free=(None, future_p),
    dk_client_scheduler_info=(dk_status, client_p, value_p, error_p),
    dk_client_nthreads=(dk_status, client_p, value_p, error_p),
    dk_client_who_has=(dk_status, client_p, POINTER(future_p), c_size_t, value_p, error_p),
    dk_client_has_what=(dk_status, client_p, POINTER(c_char_p), c_size_t, value_p, error_p),
    dk_client_scheduler_logs=(dk_status, client_p, c_int64, value_p, error_p),
    dk_client_worker_logs=(dk_status, client_p, c_int64, POINTER(c_char_p), c_size_t, c_bool, value_p, error_p),
    dk_client_task_stream=(dk_status, client_p, c_double, c_double, value_p, error_p),
    dk_client_save_report=(dk_status, client_p, c_double, c_char_p, c_char_p, error_p),
    dk_client_story=(dk_status, client_p, POINTER(future_p), c_size_t, value_p, error_p),
    dk_client_why=(dk_status, client_p, c_char_p, value_p, error_p),
    dk_client_subscribe=(dk_status, client_p, c_char_p, c_bool, error_p),
    dk_client_next_event=(dk_status, client_p, wait_options_p, value_p, error_p),
    dk_client_retire_workers=(dk_status, client_p, POINTER(c_char_p), c_size_t, value_p, error_p),
    dk_client_run=(dk_status, client_p, c_char_p, value_p, c_size_t, POINTER(c_char_p), c_size_t, value_p, error_p),
    dk_client_upload_file=(dk_status, client_p, c_char_p, error_p),
    dk_client_publish=(dk_status, client_p, c_char_p, POINTER(future_p), c_size_t, c_bool, error_p),
    dk_client_unpublish=(dk_status, client_p, c_char_p, error_p),
    dk_client_datasets=(dk_status, client_p, value_p, error_p),
    dk_client_dataset=(dk_status, client_p, c_char_p, POINTER(future_p), c_size_t, POINTER(c_size_t), error_p),
)

# expressions.h

class dk_dropna_options(Structure):
    _fields_ = [("subset", dk_names), ("how", c_char_p), ("thresh", c_int64), ("reserved", c_uint64 * 16)]


class dk_variable(Structure):
    _fields_ = [("name", c_char_p), ("values", frame_p), ("nvalues", c_size_t), ("is_list", c_bool)]


functions(
    keep,
    dk_dropna=(dk_frame, dk_frame, POINTER(dk_dropna_options)),
    dk_isin=of_two_frames,
    dk_string=(dk_frame, context_p, c_char_p, c_size_t),
    dk_query=(dk_frame, dk_frame, c_char_p, POINTER(dk_variable), c_size_t),
    dk_eval=(dk_frame, dk_frame, c_char_p, POINTER(dk_variable), c_size_t),
    dk_col_at=(dk_frame, dk_frame, c_int32),
    dk_frame_columns=(None, dk_frame, POINTER(c_char_p), POINTER(dk_type)),
)

# external.h

class dk_external_scheduler(Structure):
    _fields_ = [("get", dk_get), ("nthreads", POINTER(c_int32)), ("memory_limits", POINTER(c_int64)), ("nworkers", c_size_t),
                ("stores_shards", c_uint64), ("persist", dk_get), ("reserved", c_uint64 * 6)]


class dk_packed(Structure):
    pass


packed_p = POINTER(dk_packed)


class dk_spilled(Structure):
    pass


spilled_p = POINTER(dk_spilled)
dk_get_external = dk_get(("dk_get_external", release))
functions(
    keep,
    dk_build_id=(c_char_p,),
    dk_python_entry=(c_char_p,),
    dk_graph_key=(dk_key, graph_p, dk_task_id),
    dk_graph_arguments=(value_p, graph_p, dk_task_id, POINTER(c_size_t)),
    dk_graph_annotations=(POINTER(dk_annotations), graph_p, dk_task_id),
    dk_graph_estimated_rows=(c_double, graph_p, dk_task_id),
    dk_packed_parts=(POINTER(dk_part), packed_p, POINTER(c_size_t)),
    dk_packed_free=(None, packed_p),
)
functions(
    release,
    dk_run_function=(dk_status, context_p, c_char_p, value_p, c_size_t, value_p, error_p),
    dk_run_packed_task=(dk_status, context_p, dk_part, value_p, c_size_t, value_p, error_p),
    dk_keep_freed_memory=(None, context_p, c_int64),
    dk_value_pack=(dk_status, context_p, dk_value, POINTER(packed_p), error_p),
    dk_value_unpack=(dk_status, context_p, POINTER(dk_part), c_size_t, value_p, error_p),
    dk_set_resident_limit=(dk_status, context_p, c_int64, c_char_p, error_p),
    dk_trim_resident_memory=(c_int64, context_p),
    dk_value_buffer=(dk_status, context_p, c_size_t, POINTER(c_void_p), value_p, error_p),
    dk_value_spill=(dk_status, context_p, dk_value, POINTER(spilled_p), error_p),
    dk_value_unspill=(dk_status, context_p, spilled_p, value_p, error_p),
    dk_spilled_free=(None, spilled_p),
)

# file_metadata.h

functions(
    release,
    dk_parquet_schema=(dk_status, context_p, c_char_p, POINTER(ArrowSchema), POINTER(c_int64), error_p),
    dk_arrow_schema=(dk_status, context_p, c_char_p, POINTER(ArrowSchema), POINTER(c_int64), error_p),
    dk_parquet_summary=(dk_status, context_p, dk_names, dk_names, value_p, error_p),
)

# groups.h

class dk_ewm_options(Structure):
    _fields_ = [("com", c_double), ("min_periods", c_int64), ("recursive", c_bool), ("ignore_na", c_bool), ("bias", c_bool),
                ("refill_weight", c_bool), ("reserved", c_uint64 * 4)]


functions(
    keep,
    dk_cumcount=(dk_frame, dk_frame, c_bool),
    dk_may_be_top=(dk_frame, dk_frame, c_int64),
    dk_transform=of_two_frames,
    dk_transform_rolling=(dk_frame, dk_frame, POINTER(dk_window), c_char_p, c_double),
    dk_transform_ewm=(dk_frame, dk_frame, POINTER(dk_ewm_options), c_char_p),
    dk_expanding_runs=(dk_frame, dk_frame, dk_frame, c_int64, c_char_p, c_double),
    dk_ewm_runs=(dk_frame, dk_frame, dk_frame, POINTER(dk_ewm_options), c_char_p),
    dk_gather_groups=(dk_frame, dk_frame, dk_frame, c_bool),
    dk_return_rows=of_two_frames,
)

# interrupt.h

class dk_interrupt(Structure):
    _fields_ = [("place", c_int)]


functions(
    keep,
    dk_interrupt_begin=(dk_status, POINTER(c_int), POINTER(dk_interrupt), error_p),
    dk_interrupt_end=(None, POINTER(dk_interrupt)),
)

# joins.h

class dk_merge_options(Structure):
    _fields_ = [("how", c_char_p), ("on", dk_names), ("left_on", dk_names), ("right_on", dk_names), ("left_index", c_bool),
                ("right_index", c_bool), ("left_suffix", c_char_p), ("right_suffix", c_char_p), ("indicator", c_char_p),
                ("validate", c_char_p), ("exchange", c_bool), ("npartitions", c_int32), ("reserved", c_uint64 * 16)]


class dk_merge_asof_options(Structure):
    _fields_ = [("on", c_char_p), ("left_on", c_char_p), ("right_on", c_char_p), ("left_index", c_bool), ("right_index", c_bool),
                ("by", dk_names), ("left_by", dk_names), ("right_by", dk_names), ("left_suffix", c_char_p),
                ("right_suffix", c_char_p), ("direction", c_char_p), ("no_exact_matches", c_bool), ("tolerance", c_char_p),
                ("reserved", c_uint64 * 16)]


class dk_concat_options(Structure):
    _fields_ = [("side_by_side", c_bool), ("inner", c_bool), ("ignore_index", c_bool), ("reserved", c_uint64 * 16)]


functions(
    keep,
    dk_merge=(dk_frame, dk_frame, dk_frame, POINTER(dk_merge_options)),
    dk_merge_asof=(dk_frame, dk_frame, dk_frame, POINTER(dk_merge_asof_options)),
    dk_concat=(dk_frame, frame_p, c_size_t, POINTER(dk_concat_options)),
)

# layers.h

DK_LAYER_NDIM_MAX = 64


class dk_layer_axis(Structure):
    _fields_ = [("stride", c_int64), ("count", c_int64), ("width", c_int64), ("length", c_int64)]


class dk_layer(Structure):
    _fields_ = [("function", c_char_p), ("common", dk_value), ("count", c_size_t), ("positions", POINTER(c_int64)),
                ("ends", POINTER(c_int64)), ("reserved", c_uint64 * 4)]


functions(
    keep,
    dk_delayed_layer=(None, context_p, POINTER(dk_layer), frame_p, frame_p),
    dk_forget_all=(None, frame_p, c_size_t),
)
functions(
    release,
    dk_layer_inputs=(dk_status, POINTER(dk_layer_axis), c_size_t, POINTER(c_int64), c_size_t, POINTER(c_int64), POINTER(c_int64),
                     error_p),
    dk_graph_add_layer=(dk_status, graph_p, c_char_p, POINTER(dk_layer), POINTER(c_int64), error_p),
)

# ndarray.h

DK_NDARRAY_NDIM_MAX = 8


class dk_ndarray(Structure):
    _fields_ = [("data", c_void_p), ("type", dk_type), ("ndim", c_int32), ("shape", c_int64 * 8), ("strides", c_int64 * 8)]


class dk_ndarray_allocator(Structure):
    _fields_ = [("self", c_void_p), ("allocate", CFUNCTYPE(c_void_p, c_void_p, c_size_t)),
                ("allocate_zeros", CFUNCTYPE(c_void_p, c_void_p, c_size_t, c_size_t)),
                ("resize", CFUNCTYPE(c_void_p, c_void_p, c_void_p, c_size_t)),
                ("release", CFUNCTYPE(None, c_void_p, c_void_p, c_size_t))]


functions(
    keep,
    dk_ndarray_allocator_free=(None, POINTER(dk_ndarray_allocator)),
)
functions(
    release,
    dk_ndarray_sum=(dk_status, POINTER(dk_ndarray), c_uint32, c_bool, dk_type, c_void_p, POINTER(c_int64), c_void_p, error_p),
    dk_ndarray_extreme=(dk_status, POINTER(dk_ndarray), c_uint32, c_bool, c_bool, c_void_p, error_p),
    dk_ndarray_quantile_bounds=(dk_status, context_p, POINTER(dk_ndarray), c_uint32, POINTER(c_double), c_int32, c_void_p,
                                c_void_p, POINTER(c_int64), error_p),
    dk_ndarray_histogram=(dk_status, POINTER(dk_ndarray), POINTER(c_double), c_int32, POINTER(c_int64), error_p),
    dk_ndarray_where=(dk_status, POINTER(dk_ndarray), POINTER(dk_ndarray), POINTER(dk_ndarray), c_void_p, error_p),
    dk_ndarray_decompress=(dk_status, context_p, c_char_p, c_void_p, c_size_t, c_void_p, c_size_t, error_p),
    dk_ndarray_decompress_file=(dk_status, context_p, c_char_p, c_int, c_void_p, c_size_t, error_p),
    dk_ndarray_allocator_new=(dk_status, context_p, POINTER(dk_ndarray_allocator), POINTER(dk_ndarray_allocator), error_p),
)

# nested.h

functions(
    keep,
    dk_type_nested=(dk_type, context_p, c_char_p),
    dk_type_nested_name=(c_char_p, context_p, dk_type),
    dk_table_nested_type=(c_char_p, table_p, c_int32),
    dk_explode=(dk_frame, dk_frame, dk_names, c_bool),
)

# partitions.h

class dk_repartition_options(Structure):
    _fields_ = [("npartitions", c_int32), ("divisions", table_p), ("freq", c_char_p), ("partition_size", c_char_p),
                ("force", c_bool), ("compute", compute_options_p), ("reserved", c_uint64 * 16)]


dk_step_kind = c_int32
(DK_STEP_MAP, DK_STEP_CALL_WHERE, DK_STEP_GROUPBY, DK_STEP_OPERATOR, DK_STEP_ANY_MAP) = [1, 2, 3, 4, 5]
functions(
    keep,
    dk_shuffle_by_number=(dk_frame, dk_frame, c_char_p, c_int32),
    dk_with_divisions=(dk_frame, dk_frame, table_p),
    dk_with_checked_divisions=(dk_frame, dk_frame, table_p),
    dk_memory_usage=(dk_frame, dk_frame, c_bool),
    dk_memory_usage_per_partition=(dk_frame, dk_frame, c_bool),
    dk_sample=(dk_frame, dk_frame, c_double, c_double, c_uint64),
    dk_frame_depth=(c_int32, dk_frame, dk_step_kind),
    dk_annotate_map=(dk_frame, dk_frame, POINTER(dk_annotations)),
)
functions(
    release,
    dk_repartition_by=(dk_frame, dk_frame, POINTER(dk_repartition_options)),
)

# plot.h

class dk_plot_options(Structure):
    _fields_ = [("title", c_char_p), ("columns", dk_names), ("x", c_char_p), ("x_label", c_char_p), ("y_label", c_char_p),
                ("width", c_int32), ("height", c_int32), ("reserved", c_uint64 * 16)]


functions(
    release,
    dk_table_plot=(dk_status, table_p, c_char_p, POINTER(dk_plot_options), error_p),
    dk_plot=(dk_status, dk_frame, c_char_p, POINTER(dk_plot_options)),
)

# reshaping.h

class dk_melt_options(Structure):
    _fields_ = [("id_vars", dk_names), ("value_vars", dk_names), ("var_name", c_char_p), ("value_name", c_char_p),
                ("reserved", c_uint64 * 16)]


class dk_pivot_options(Structure):
    _fields_ = [("keys", dk_frame), ("names", dk_names), ("fill_value", dk_frame), ("is_sorted", c_bool),
                ("compute", compute_options_p), ("reserved", c_uint64 * 16)]


functions(
    keep,
    dk_melt=(dk_frame, dk_frame, POINTER(dk_melt_options)),
)
functions(
    release,
    dk_pivot=(dk_frame, dk_frame, dk_frame, POINTER(dk_pivot_options)),
    dk_pivot_table=(dk_frame, dk_frame, dk_names, c_char_p, c_char_p, c_char_p, POINTER(dk_pivot_options)),
)

# resume.h

class dk_job(Structure):
    pass


class dk_job_options(Structure):
    _fields_ = [("report", CFUNCTYPE(None, c_void_p, c_char_p)), ("self", c_void_p), ("reserved", c_uint64 * 6)]


(DK_JOB_CALLS, DK_JOB_PARTITIONS, DK_JOB_CHUNKS) = range(0, 3)
dk_job_unit = c_int
(DK_JOB_COMPUTING_AGAIN, DK_JOB_NOT_RECORDED) = range(0, 2)
dk_job_topic = c_int


class dk_record_key(Structure):
    _fields_ = [("identity", c_uint8 * 16), ("kind", c_uint32)]


class dk_record(Structure):
    _fields_ = [("nbytes", c_int64), ("run", c_int64), ("place", c_uint64 * 4)]


functions(
    keep,
    dk_job_is_resumed=(c_bool, POINTER(dk_job)),
    dk_job_count=(None, POINTER(dk_job), dk_job_unit, c_int64, c_int64),
    dk_job_explain=(None, POINTER(dk_job), dk_job_topic, c_char_p),
    dk_job_list=(c_size_t, POINTER(dk_job), c_uint32, c_void_p, c_size_t),
    dk_job_ticket=(c_void_p, POINTER(dk_job), POINTER(c_size_t)),
)
functions(
    release,
    dk_job_begin=(dk_status, context_p, c_char_p, POINTER(dk_job_options), POINTER(POINTER(dk_job)), error_p),
    dk_job_end=(None, POINTER(dk_job), c_bool),
    dk_job_find=(dk_status, POINTER(dk_job), POINTER(dk_record_key), c_void_p, c_size_t, POINTER(dk_record), error_p),
    dk_record_write=(dk_status, context_p, c_void_p, c_size_t, POINTER(dk_record_key), c_void_p, c_size_t, c_bool, error_p),
    dk_record_read=(dk_status, context_p, c_void_p, c_size_t, POINTER(dk_record), c_void_p, error_p),
)

# resume_writes.h

(DK_WRITER_MAIN, DK_WRITER_THREAD, DK_WRITER_TASK) = range(0, 3)
dk_writer = c_int


class dk_call_site(Structure):
    _fields_ = [("call", c_uint64), ("program", c_uint64)]


class dk_identifier(Structure):
    _fields_ = [("begin", CFUNCTYPE(c_int32, c_void_p)), ("identify", CFUNCTYPE(c_bool, c_void_p, value_p, c_void_p)),
                ("self", c_void_p), ("locate", CFUNCTYPE(None, c_void_p, POINTER(dk_call_site))), ("reserved", c_uint64 * 3)]


class dk_table_write(Structure):
    _fields_ = [("table", c_char_p), ("options", c_char_p), ("adds", c_bool), ("clears", c_bool),
                ("has_commit", CFUNCTYPE(c_int32, c_void_p, c_char_p, c_char_p)), ("self", c_void_p), ("is_committed", c_bool),
                ("id", c_char * 17), ("reserved", c_uint64 * 4)]


(DK_TABLE_COMMITTING, DK_TABLE_COMMITTED, DK_TABLE_FAILED) = range(0, 3)
dk_table_event = c_int
functions(
    release,
    dk_frame_identity=(dk_status, dk_frame, POINTER(dk_identifier), c_void_p, error_p),
    dk_job_set_identifier=(dk_status, context_p, POINTER(dk_identifier), error_p),
    dk_table_write_begin=(dk_status, dk_frame, POINTER(dk_table_write), error_p),
    dk_table_write_note=(dk_status, context_p, c_char_p, dk_table_event, c_char_p, error_p),
)

# rewrite.h

class dk_frame_task(Structure):
    _fields_ = [("frame", dk_frame), ("task", dk_task_id)]


dk_rewriter = CFUNCTYPE(dk_status, graph_p, task_id_p, c_size_t, POINTER(dk_frame_task), c_size_t, POINTER(dk_get_options))
functions(
    keep,
    dk_job_set_rewriter=(None, POINTER(dk_job), dk_rewriter),
    dk_graph_replace_call=(None, graph_p, dk_task_id, dk_value, c_bool),
)

# snapshot.h

class dk_snapshot(Structure):
    _fields_ = [("name", c_char_p), ("location", c_char_p), ("schema", POINTER(ArrowSchema)), ("files", table_p),
                ("blocksize", c_int64), ("wide_times", c_bool), ("ignores_case", c_bool), ("version", c_char_p),
                ("reserved", c_uint64 * 7)]


class dk_data_file_options(Structure):
    _fields_ = [("compression", c_char_p), ("row_group_size", c_int64), ("partition_by", dk_names), ("schema", c_void_p),
                ("schema_nbytes", c_size_t), ("write_id", c_char_p), ("reserved", c_uint64 * 7)]


functions(
    keep,
    dk_frame_versions=(dk_status, dk_frame, text_out, error_p),
    dk_write_data_files=(dk_frame, dk_frame, c_char_p, POINTER(dk_data_file_options)),
)
functions(
    release,
    dk_read_snapshot=(dk_frame, context_p, POINTER(dk_snapshot)),
    dk_frame_index_is_positional=(c_bool, dk_frame),
)

# sorting.h

class dk_set_index_options(Structure):
    _fields_ = [("keep_column", c_bool), ("is_sorted", c_bool), ("no_sort", c_bool), ("npartitions", c_int32),
                ("divisions", table_p), ("compute", compute_options_p), ("keys_may_change", c_bool), ("is_lazy", c_bool),
                ("reserved", c_uint64 * 15)]


class dk_sort_options(Structure):
    _fields_ = [("descending", POINTER(c_bool)), ("missing_first", c_bool), ("ignore_index", c_bool), ("npartitions", c_int32),
                ("reserved", c_uint64 * 16)]


functions(
    keep,
    dk_reset_index=(dk_frame, dk_frame, c_bool),
    dk_sort_values=(dk_frame, dk_frame, dk_names, POINTER(dk_sort_options)),
    dk_sort_index=(dk_frame, dk_frame, POINTER(dk_sort_options)),
)
functions(
    release,
    dk_set_index=(dk_frame, dk_frame, dk_frame, POINTER(dk_set_index_options)),
    dk_set_index_column=(dk_frame, dk_frame, c_char_p, POINTER(dk_set_index_options)),
)

# statistics.h

class dk_describe_options(Structure):
    _fields_ = [("percentiles", POINTER(c_double)), ("npercentiles", c_size_t), ("percentile_names", dk_names),
                ("as_row", c_bool), ("categorical", c_bool), ("reserved", c_uint64 * 15)]


class dk_rank_options(Structure):
    _fields_ = [("method", c_char_p), ("na_option", c_char_p), ("descending", c_bool), ("pct", c_bool),
                ("reserved", c_uint64 * 16)]


functions(
    keep,
    dk_describe=(dk_frame, dk_frame, POINTER(dk_describe_options)),
    dk_rank=(dk_frame, dk_frame, POINTER(dk_rank_options)),
    dk_idxmax=of_frame,
    dk_idxmin=of_frame,
)

# storage.h

class dk_storage(Structure):
    pass


storage_p = POINTER(dk_storage)
(DK_STORAGE_STAT, DK_STORAGE_LIST, DK_STORAGE_LIST_ALL, DK_STORAGE_READ, DK_STORAGE_WRITE, DK_STORAGE_BEGIN_UPLOAD,
 DK_STORAGE_UPLOAD_PART, DK_STORAGE_END_UPLOAD, DK_STORAGE_ABORT_UPLOAD, DK_STORAGE_COPY, DK_STORAGE_REMOVE,
 DK_STORAGE_CREDENTIALS) = range(0, 12)
dk_storage_operation = c_int


class dk_storage_entry(Structure):
    _fields_ = [("name", c_char_p), ("version", c_char_p), ("nbytes", c_int64), ("mtime_ns", c_int64), ("has_no_ranges", c_bool),
                ("reserved", c_uint64 * 4)]


class dk_storage_request(Structure):
    _fields_ = [("operation", dk_storage_operation), ("url", c_char_p), ("argument", c_char_p), ("offset", c_int64),
                ("nbytes", c_int64), ("bytes", c_void_p), ("part", c_int32), ("is_exclusive", c_bool),
                ("found", CFUNCTYPE(dk_status, c_void_p, POINTER(dk_storage_entry))), ("self", c_void_p), ("as_opened", c_bool),
                ("if_version", c_char_p), ("reserved", c_uint64 * 2)]


dk_storage_driver = CFUNCTYPE(dk_status, c_char_p, POINTER(dk_storage_request), error_p)


class dk_traffic(Structure):
    _fields_ = [("nrequests", c_int64), ("nbytes_read", c_int64), ("nbytes_written", c_int64)]


functions(
    keep,
    dk_storage_begin=(dk_status, storage_p, POINTER(c_int), error_p),
    dk_storage_end=(None,),
    dk_storage_current=(storage_p,),
    dk_set_storage_driver=(dk_status, context_p, dk_storage_driver, error_p),
    dk_context_traffic=(dk_traffic, context_p),
)
functions(
    release,
    dk_storage_open=(dk_status, context_p, dk_names, POINTER(storage_p), error_p),
    dk_storage_call=(dk_status, storage_p, POINTER(dk_storage_request), error_p),
    dk_recover=(dk_status, context_p, c_char_p, error_p),
)

# types.h

DK_DECIMAL_TEXT_MAX = 48
(DK_ID_UNKNOWN, DK_ID_BOOL, DK_ID_NUMBER, DK_ID_STRING, DK_ID_CATEGORY, DK_ID_TIMESTAMP, DK_ID_DURATION, DK_ID_DATE,
 DK_ID_WIDE_TIME, DK_ID_TIME_OF_DAY, DK_ID_BYTES, DK_ID_DECIMAL, DK_ID_PERIOD, DK_ID_NESTED, DK_ID_OBJECT,
 DK_ID_EXTENSION) = range(0, 16)
dk_type_id = c_int
(DK_BACKEND_NUMPY, DK_BACKEND_NULLABLE, DK_BACKEND_ARROW) = range(0, 3)
dk_backend = c_int


class dk_type_info(Structure):
    _fields_ = [("id", dk_type_id), ("backend", dk_backend), ("marked", dk_type), ("unmarked", dk_type), ("parameters", c_void_p),
                ("nbytes", c_size_t), ("digest", c_uint64), ("is_declared", c_bool), ("reserved", c_uint64 * 4)]


(DK_CATEGORIES_RECODED, DK_CATEGORIES_PRESENT, DK_CATEGORIES_DECLARED) = range(0, 3)
dk_categories = c_int
functions(
    keep,
    dk_type_decimal=(dk_type, c_int32, c_int32),
    dk_type_precision=(c_int32, dk_type),
    dk_type_scale=(c_int32, dk_type),
    dk_type_narrow=(dk_type, dk_type),
    dk_decimal=(dk_frame, context_p, c_char_p),
    dk_binary=(dk_frame, context_p, c_void_p, c_size_t),
    dk_table_logical_type=(dk_type, table_p, c_int32),
    dk_table_decimal=(c_size_t, table_p, c_int32, c_int64, c_char_p),
    dk_table_with_type=(dk_status, table_p, c_int32, c_char_p, POINTER(table_p), error_p),
    dk_type_describe=(None, context_p, dk_type, POINTER(dk_type_info)),
    dk_type_make=(dk_status, context_p, dk_type_id, c_void_p, c_size_t, POINTER(dk_type), error_p),
    dk_with_categories=(dk_frame, dk_frame, table_p, dk_categories),
    dk_category_origin=of_frame,
    dk_type_categories=(dk_status, context_p, dk_type, POINTER(table_p), error_p),
)
