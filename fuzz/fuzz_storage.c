/* Any bytes as what remote storage parses: a listing, a header, an encoded body, an AWS
 * configuration file, and the options that another process sends. Nothing is requested. */
#include <stdlib.h>

#include "io/remote/content_coding.h"
#include "io/remote/s3.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

static dk_status check_entry(void *self, const dk_storage_entry *entry)
{
    size_t *total = self;
    *total += strlen(entry->name) + (entry->version ? strlen(entry->version) : 0);
    return DK_OK;
}

static void read_listing(const struct text *input)
{
    struct text page, next;
    size_t total = 0;
    const dk_storage_request request = {.url = "s3://b/", .found = check_entry, .self = &total};
    text_init(&page, input->memory);
    text_init(&next, input->memory);
    text_puts(&page, "<ListBucketResult><EncodingType>url</EncodingType><Contents><Key>");
    text_append(&page, input->data, input->length);
    text_puts(&page, "</Key></Contents></ListBucketResult>");
    if (s3_read_listing(xml_of(&page), &"a/b"[input->length % 4], true, &request, &next, NULL) ==
            DK_ENOMEM ||
        s3_read_listing(xml_of(input), "", false, &request, &next, NULL) == DK_ENOMEM)
        abort();
    text_deinit(&next);
    text_deinit(&page);
}

static void decode_body(const struct text *input, enum content_coding coding)
{
    struct content_decoder decoder = {.coding = coding, .stream.memory = input->memory};
    struct cursor in = {input->data, input->data + input->length, false};
    char piece[4096];
    for (int i = 0; i < 64 && in.at < in.end; i++) {
        size_t nbytes = sizeof(piece);
        if (content_decode(&decoder, &in, piece, &nbytes) != DK_OK)
            break;
    }
    decompressor_deinit(&decoder.stream);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    struct memory *memory = memory_new(NULL, 0);
    struct http_response response;
    struct text input;
    dk_storage *storage = NULL;
    char setting[16];
    if (!memory)
        return 0;
    text_init(&input, memory);
    text_append(&input, (const char *)bytes, nbytes);
    read_listing(&input);
    s3_read_setting(input.data, "", "a", "b", setting, sizeof(setting));
    s3_read_setting(input.data, "services", "a", "b.c", setting, sizeof(setting));
    for (enum content_coding coding = CODING_NONE; coding < CODING_UNSUPPORTED; coding++)
        decode_body(&input, coding);
    (void)content_coding_of(input.data);
    http_response_init(&response, memory);
    http_response_read_header(&response, input.data, nbytes);
    http_response_deinit(&response);
    if (storage_get(memory, &(struct cursor){input.data, input.data + nbytes, false}, &storage))
        abort();
    storages_close(memory);
    text_deinit(&input);
    if (memory_use(memory).current != 0)
        abort();
    memory_close(memory);
    return 0;
}
