/* Any bytes as a number: the parsers stay inside them, and agree where their syntax is the same. */
#include <stdlib.h>

#include "column/kernels/cast/number_text.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    const char *string = (const char *)bytes;
    double decimal = 0, python = 0, ujson = 0;
    int64_t integer = 0;
    bool is_decimal = number_parse_decimal(string, nbytes, &decimal);
    bool is_python = number_parse_float64(string, nbytes, &python);
    bool is_ujson = number_parse_ujson(string, nbytes, &ujson);
    if (is_decimal && (!is_python || python != decimal))
        abort();
    if (number_parse_int64(string, nbytes, &integer) && is_ujson && ujson != (double)integer)
        abort();
    return 0;
}
