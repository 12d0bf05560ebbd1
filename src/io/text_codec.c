#include "io/text_codec.h"

#include <zlib.h>

#include "base/plain.h"
#include "compression/compress.h"

/* zlib counts in 32 bits. */
#define PART_NBYTES ((size_t)1 << 28)

static const struct {
    const char *name;
    const char *ending;
    enum compression format;
} codecs[TEXT_UNKNOWN] = {[TEXT_PLAIN] = {.name = "none", .ending = ""},
                          [TEXT_GZIP] = {"gzip", ".gz", COMPRESS_GZIP},
                          [TEXT_ZSTD] = {"zstd", ".zst", COMPRESS_ZSTD_1},
                          [TEXT_ZIP] = {"zip", ".zip", COMPRESS_DEFLATE_BLOCKS}};

static enum text_codec find_by_ending(const char *path)
{
    size_t length = strlen(path);
    for (int i = TEXT_GZIP; i < TEXT_UNKNOWN; i++) {
        size_t nend = strlen(codecs[i].ending);
        if (length >= nend && plain_same_n(path + length - nend, nend, codecs[i].ending))
            return (enum text_codec)i;
    }
    return TEXT_PLAIN;
}

enum text_codec text_codec_find(const char *path, const char *name)
{
    int i = TEXT_PLAIN;
    if (!name || strcmp(name, "infer") == 0)
        return find_by_ending(path);
    while (i < TEXT_UNKNOWN && strcmp(codecs[i].name, name) != 0)
        i++;
    return (enum text_codec)i;
}

size_t text_codec_stem(const char *path)
{
    return strlen(path) - strlen(codecs[find_by_ending(path)].ending);
}

dk_status text_compress(enum text_codec codec, struct writer *bytes, struct text_sum *sum)
{
    const char *text = bytes->bytes.data;
    size_t nbytes = bytes->bytes.count;
    struct writer packed;
    dk_status status = DK_OK;
    if (codec == TEXT_PLAIN)
        return DK_OK;
    writer_init(&packed, bytes->bytes.memory);
    for (size_t at = 0; at < nbytes && status == DK_OK; at += PART_NBYTES) {
        size_t count = nbytes - at < PART_NBYTES ? nbytes - at : PART_NBYTES;
        status = compress_onto(codecs[codec].format, text + at, count, &packed.bytes);
    }
    if (codec == TEXT_ZIP && nbytes)
        *sum =
            (struct text_sum){(int64_t)nbytes, (uint32_t)crc32_z(0, (const Bytef *)text, nbytes)};
    writer_deinit(bytes);
    *bytes = packed;
    return status;
}

void text_sum_add(struct text_sum *sum, struct text_sum next)
{
    if (next.nbytes <= 0)
        return;
    sum->crc = (uint32_t)crc32_combine(sum->crc, next.crc, next.nbytes);
    sum->nbytes += next.nbytes;
}
