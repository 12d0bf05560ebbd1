/* The frame of a zip archive with one member, whose size is not known until it is written.
 * Source: PKWARE's APPNOTE.TXT 6.3.10, sections 4.3.7 to 4.3.16 and 4.5.3. */
#include "io/fs/fs.h"
#include "io/text_codec.h"

#define VERSION      45     /* zip64 */
#define FLAGS        0x0808 /* the sizes follow the data; the name is UTF-8 */
#define DEFLATED     8
#define DATE         0x0021 /* 1980-01-01, so that the same rows give the same bytes */
#define EXTRA_NBYTES 20

static void put_u16(struct writer *out, size_t value)
{
    writer_u8(out, (uint8_t)value);
    writer_u8(out, (uint8_t)(value >> 8));
}

/* "a.csv.zip" holds "a.csv". */
static size_t name_length(const char *name)
{
    size_t stem = text_codec_stem(name);
    return stem && text_codec_find(name, NULL) == TEXT_ZIP ? stem : strlen(name);
}

/* What the local and the central header share. The sizes are in the extra field. */
static void put_fields(struct writer *out, const char *name, uint32_t crc)
{
    put_u16(out, VERSION);
    put_u16(out, FLAGS);
    put_u16(out, DEFLATED);
    put_u16(out, 0);
    put_u16(out, DATE);
    writer_u32(out, crc);
    writer_u64(out, UINT64_MAX);
    put_u16(out, name_length(name));
    put_u16(out, EXTRA_NBYTES);
}

static void put_name_and_sizes(struct writer *out, const char *name, int64_t nbytes,
                               int64_t ncompressed)
{
    writer_put(out, name, name_length(name));
    put_u16(out, 1);
    put_u16(out, EXTRA_NBYTES - 4);
    writer_i64(out, nbytes);
    writer_i64(out, ncompressed);
}

void zip_put_front(struct writer *out, const char *path)
{
    writer_u32(out, 0x04034b50);
    put_fields(out, fs_name(path), 0);
    put_name_and_sizes(out, fs_name(path), 0, 0);
}

static void put_end64(struct writer *out, int64_t directory, int64_t nbytes)
{
    writer_u32(out, 0x06064b50);
    writer_u64(out, 44);
    put_u16(out, VERSION);
    put_u16(out, VERSION);
    writer_u64(out, 0); /* the numbers of two disks */
    writer_u64(out, 1); /* entries on this disk, */
    writer_u64(out, 1); /* and on all */
    writer_i64(out, nbytes);
    writer_i64(out, directory);
    writer_u32(out, 0x07064b50);
    writer_u32(out, 0);
    writer_i64(out, directory + nbytes);
    writer_u32(out, 1);
}

static void put_end(struct writer *out, int64_t directory, int64_t nbytes)
{
    if (directory >= UINT32_MAX)
        put_end64(out, directory, nbytes);
    writer_u32(out, 0x06054b50);
    writer_u32(out, 0);
    put_u16(out, 1);
    put_u16(out, 1);
    writer_u32(out, (uint32_t)nbytes);
    writer_u32(out, directory < UINT32_MAX ? (uint32_t)directory : UINT32_MAX);
    put_u16(out, 0);
}

void zip_put_back(struct writer *out, const char *path, struct text_sum sum, int64_t nwritten)
{
    const char *name = fs_name(path);
    int64_t nfront = 30 + (int64_t)name_length(name) + EXTRA_NBYTES;
    writer_put(out, "\3\0", 2); /* the last block of the deflate stream, which is empty */
    int64_t ncompressed = nwritten + 2 - nfront;
    writer_u32(out, 0x08074b50);
    writer_u32(out, sum.crc);
    writer_i64(out, ncompressed);
    writer_i64(out, sum.nbytes);
    size_t directory = out->bytes.count;
    writer_u32(out, 0x02014b50);
    put_u16(out, 3 << 8 | VERSION); /* made on Unix */
    put_fields(out, name, sum.crc);
    put_u16(out, 0);                 /* no comment */
    writer_u32(out, 0);              /* the disk, and internal attributes */
    writer_u32(out, 0100644U << 16); /* the mode */
    writer_u32(out, 0);              /* where the member begins */
    put_name_and_sizes(out, name, sum.nbytes, ncompressed);
    put_end(out, nwritten + (int64_t)directory, (int64_t)(out->bytes.count - directory));
}
