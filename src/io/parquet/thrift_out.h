/* Writing Thrift's compact protocol: fields of a struct in ascending order, and a stop behind them.
 */
#ifndef IO_PARQUET_THRIFT_OUT_H
#define IO_PARQUET_THRIFT_OUT_H

#include "base/writer.h"
#include "io/parquet/thrift.h"

#define THRIFT_DEPTH_MAX 16

struct thrift_out {
    struct writer *bytes;
    int32_t last[THRIFT_DEPTH_MAX]; /* field of each struct that is open */
    int depth;                      /* 0: the outermost */
};

void thrift_put_int(struct thrift_out *out, int32_t field, enum thrift_type type, int64_t value);
void thrift_put_bool(struct thrift_out *out, int32_t field, bool value);
void thrift_put_binary(struct thrift_out *out, int32_t field, const void *bytes, size_t nbytes);
void thrift_put_text(struct thrift_out *out, int32_t field, const char *text);
/* The field that thrift_next() has found in `in`, as it is. */
void thrift_copy(struct thrift_out *out, struct cursor *in, const struct thrift_field *field);
/* A struct that begins here, as a field or (0) as an element of a list, and its end. */
void thrift_begin(struct thrift_out *out, int32_t field);
void thrift_end(struct thrift_out *out);
/* `count` elements have to follow. */
void thrift_put_list(struct thrift_out *out, int32_t field, enum thrift_type type, size_t count);
/* Elements of lists. */
void thrift_add_int(struct thrift_out *out, int64_t value);
void thrift_add_binary(struct thrift_out *out, const void *bytes, size_t nbytes);
void thrift_add_text(struct thrift_out *out, const char *text);

#endif
