/* The URL and the headers of a request to S3. libcurl's own signing gets queries and some keys
 * wrong before version 8.3.   Source: "Authenticating Requests (AWS Signature Version 4)". */
#include <stdio.h>

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "base/calendar.h"
#include "base/plain.h"
#include "io/remote/s3.h"
#include "platform/libc.h"

#define DIGEST_NBYTES 32
#define HEX_NBYTES    (2 * DIGEST_NBYTES + 1)

struct signing {
    struct arena *arena;
    struct http_request *out;
    struct text host;
    struct text path;
    struct text canonical;
    struct text names; /* of the signed headers */
    struct text scratch;
    bool failed;
};

void s3_encode(struct text *out, const char *text, const char *also)
{
    for (; *text; text++) {
        if (plain_is_alphanumeric(*text) || strchr("-._~", *text) || strchr(also, *text))
            text_putc(out, *text);
        else
            text_printf(out, "%%%02X", (unsigned char)*text);
    }
}

static const char *bucket_of(const char *url)
{
    return strstr(url, "://") + 3;
}

const char *s3_key_of(const char *url)
{
    const char *slash = strchrnul(bucket_of(url), '/');
    return *slash ? slash + 1 : slash;
}

/* Moves the scratch text into the arena. */
static const char *take_scratch(struct signing *signing)
{
    struct text *text = &signing->scratch;
    const char *copy = text->failed ? NULL : arena_text(signing->arena, text->data, text->length);
    signing->failed |= !copy;
    text->length = 0;
    return copy ? copy : "";
}

/* ---- the URL ---- */

/* A name with dots does not fit the wildcard of the server's certificate. */
static bool is_in_host(const struct s3_config *config, const char *bucket, size_t length)
{
    if (strcmp(config->addressing_style, "path") == 0 ||
        strspn(bucket, "abcdefghijklmnopqrstuvwxyz0123456789-") != length)
        return false;
    return !config->endpoint || strcmp(config->addressing_style, "virtual") == 0;
}

static dk_status find_url(struct signing *signing, const struct s3_config *config,
                          const char *region, const struct s3_request *request, dk_error *err)
{
    const char *bucket = bucket_of(request->url), *endpoint = config->endpoint;
    int length = 0;
    while (plain_is_alphanumeric(bucket[length]) ||
           (bucket[length] && strchr("-._", bucket[length])))
        length++;
    if (!length || (bucket[length] && bucket[length] != '/'))
        return error_set(err, DK_EINVAL,
                         "%s: expected s3://BUCKET/KEY, with letters, digits, dots and hyphens in "
                         "the bucket",
                         request->url);
    bool is_virtual = is_in_host(config, bucket, (size_t)length);
    text_printf(&signing->host, "%.*s%s", is_virtual ? length : 0, bucket, is_virtual ? "." : "");
    if (endpoint) {
        const char *host = bucket_of(endpoint), *base = strchrnul(host, '/');
        size_t nbase = strlen(base);
        text_append(&signing->host, host, (size_t)(base - host));
        text_append(&signing->path, base, nbase && base[nbase - 1] == '/' ? nbase - 1 : nbase);
    } else {
        text_printf(&signing->host, "s3%s%s.%s.amazonaws.com%s", config->uses_fips ? "-fips" : "",
                    config->uses_dualstack ? ".dualstack" : "", region,
                    strncmp(region, "cn-", 3) == 0 ? ".cn" : "");
    }
    if (!is_virtual)
        text_printf(&signing->path, "/%.*s", length, bucket);
    if (is_virtual || !request->is_for_bucket)
        text_putc(&signing->path, '/');
    s3_encode(&signing->path, request->is_for_bucket ? "" : s3_key_of(request->url), "/");
    if (signing->host.failed || signing->path.failed)
        return error_nomem(err);
    bool is_encrypted = endpoint ? plain_lower(endpoint[4]) == 's' : config->uses_ssl;
    text_printf(&signing->scratch, "%s://%s%s%s%s", is_encrypted ? "https" : "http",
                signing->host.data, signing->path.data, *request->query ? "?" : "", request->query);
    signing->out->url = take_scratch(signing);
    return DK_OK;
}

/* ---- the signature ---- */

static const char *to_hex(const unsigned char digest[DIGEST_NBYTES], char out[HEX_NBYTES])
{
    for (size_t i = 0; i < DIGEST_NBYTES; i++)
        (void)snprintf(out + 2 * i, 3, "%02x", digest[i]);
    return out;
}

static const char *sha256(struct signing *signing, const void *bytes, size_t nbytes,
                          char out[HEX_NBYTES])
{
    unsigned char digest[DIGEST_NBYTES] = {0};
    signing->failed |= !EVP_Digest(bytes, nbytes, digest, NULL, EVP_sha256(), NULL);
    return to_hex(digest, out);
}

static void hmac(struct signing *signing, const void *key, size_t nkey, const char *text,
                 unsigned char out[DIGEST_NBYTES])
{
    unsigned char digest[DIGEST_NBYTES] = {0};
    signing->failed |= !HMAC(EVP_sha256(), key, (int)nkey, (const unsigned char *)text,
                             strlen(text), digest, NULL);
    memcpy(out, digest, sizeof(digest));
}

/* Without a value it is left out. */
static void add_header(struct signing *signing, const char *name, const char *value)
{
    if (!value || !*value)
        return;
    text_printf(&signing->scratch, "%s: %s", name, value);
    signing->out->headers[signing->out->nheaders++] = take_scratch(signing);
}

/* In the order of their names. */
static void add_signed(struct signing *signing, const char *name, const char *value)
{
    if (!value || !*value)
        return;
    add_header(signing, name, value);
    text_printf(&signing->canonical, "%s:%s\n", name, value);
    text_printf(&signing->names, "%s%s", signing->names.length ? ";" : "", name);
}

static void authorize(struct signing *signing, const char *region, const char *time,
                      const struct s3_credentials *credentials)
{
    char scope[S3_REGION_MAX + 32], date[9], hex[HEX_NBYTES];
    unsigned char key[DIGEST_NBYTES];
    (void)snprintf(date, sizeof(date), "%.8s", time);
    (void)snprintf(scope, sizeof(scope), "%s/%s/s3/aws4_request", date, region);
    text_printf(&signing->scratch, "AWS4%s", credentials->secret);
    const char *secret = take_scratch(signing);
    text_printf(&signing->scratch, "AWS4-HMAC-SHA256\n%s\n%s\n%s", time, scope,
                sha256(signing, signing->canonical.data, signing->canonical.length, hex));
    const char *const steps[] = {region, "s3", "aws4_request", take_scratch(signing)};
    hmac(signing, secret, strlen(secret), date, key);
    for (size_t i = 0; i < sizeof(steps) / sizeof(*steps); i++)
        hmac(signing, key, sizeof(key), steps[i], key);
    text_printf(&signing->scratch,
                "AWS4-HMAC-SHA256 Credential=%s/%s,SignedHeaders=%s,Signature=%s", credentials->key,
                scope, signing->names.data, to_hex(key, hex));
    add_header(signing, "authorization", take_scratch(signing));
}

static const char *copy_source_of(struct signing *signing, const struct s3_request *request)
{
    if (!request->copy_source)
        return NULL;
    text_putc(&signing->scratch, '/');
    s3_encode(&signing->scratch, bucket_of(request->copy_source), "/");
    return take_scratch(signing);
}

/* NULL: OpenSSL has no MD5, as in FIPS mode. */
static const char *checksum_of(const struct s3_request *request, unsigned char out[HEX_NBYTES])
{
    unsigned char digest[EVP_MAX_MD_SIZE];
    unsigned nbytes = 0;
    if (!EVP_Digest(request->nbody ? request->body : "", (size_t)request->nbody, digest, &nbytes,
                    EVP_md5(), NULL))
        return NULL;
    EVP_EncodeBlock(out, digest, (int)nbytes);
    return (const char *)out;
}

static void add_headers(struct signing *signing, const struct s3_config *config, const char *region,
                        const struct s3_credentials *credentials, const struct s3_request *request,
                        time_t now)
{
    char time[20], payload[HEX_NBYTES];
    unsigned char checksum[HEX_NBYTES];
    struct tm fields;
    (void)strftime(time, sizeof(time), "%Y%m%dT%H%M%SZ", calendar_utc(now, &fields));
    sha256(signing, request->nbody ? request->body : "", (size_t)request->nbody, payload);
    text_printf(&signing->canonical, "%s\n%s\n%s\n", request->method, signing->path.data,
                request->query);
    add_signed(signing, "content-md5",
               request->has_checksum ? checksum_of(request, checksum) : NULL);
    add_signed(signing, "host", signing->host.data);
    add_signed(signing, "x-amz-content-sha256", payload);
    add_signed(signing, "x-amz-copy-source", copy_source_of(signing, request));
    add_signed(signing, "x-amz-copy-source-if-none-match",
               request->needs_source_bytes ? S3_EMPTY_TAG : NULL);
    add_signed(signing, "x-amz-copy-source-range", request->copy_range);
    add_signed(signing, "x-amz-date", time);
    add_signed(signing, "x-amz-meta-cdask-write", request->mark);
    add_signed(signing, "x-amz-metadata-directive",
               request->mark && request->copy_source ? "REPLACE" : NULL);
    add_signed(signing, "x-amz-request-payer", config->requester_pays ? "requester" : NULL);
    add_signed(signing, "x-amz-security-token", credentials->token);
    add_header(signing, "if-match", request->if_match);
    add_header(signing, "if-none-match", request->is_exclusive ? "*" : NULL);
    if (!signing->names.failed)
        text_printf(&signing->canonical, "\n%s\n%s", signing->names.data, payload);
    signing->failed |= signing->names.failed || signing->canonical.failed;
    if (*credentials->key && !signing->failed)
        authorize(signing, region, time, credentials);
}

dk_status s3_sign(const struct s3_config *config, const char *region,
                  const struct s3_credentials *credentials, const struct s3_request *request,
                  time_t now, struct arena *arena, struct http_request *out, dk_error *err)
{
    struct signing signing = {.arena = arena, .out = out};
    struct text *const texts[] = {&signing.host, &signing.path, &signing.canonical, &signing.names,
                                  &signing.scratch};
    const size_t ntexts = sizeof(texts) / sizeof(texts[0]);
    if (request->if_match && strpbrk(request->if_match, "\r\n"))
        return error_set(err, DK_EINVAL, "%s: its ETag has a line break", request->url);
    for (size_t i = 0; i < ntexts; i++)
        text_init(texts[i], arena->memory);
    out->nheaders = 0;
    dk_status status = find_url(&signing, config, region, request, err);
    if (status == DK_OK)
        add_headers(&signing, config, region, credentials, request, now);
    for (size_t i = 0; i < ntexts; i++)
        text_deinit(texts[i]);
    return signing.failed ? error_nomem(err) : status;
}
