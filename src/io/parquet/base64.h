/* Base64, in which a footer has Arrow's schema. */
#ifndef IO_PARQUET_BASE64_H
#define IO_PARQUET_BASE64_H

#include "base/text.h"
#include "io/parquet/footer.h"

/* Stops at whatever is no digit, and returns how many bytes there are. */
size_t parquet_decode_base64(struct parquet_bytes text, char *out);

#endif
