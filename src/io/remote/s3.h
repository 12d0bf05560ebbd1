/* The driver of s3://.   Source: the Amazon S3 API reference, and botocore's order of settings. */
#ifndef IO_REMOTE_S3_H
#define IO_REMOTE_S3_H

#include <stdatomic.h>
#include <time.h>

#include "io/remote/answer.h"
#include "io/remote/exchange.h"

#define S3_REGION_MAX 64
#define S3_NAME_MAX   128
/* The ETag of an object without bytes, unless the bucket encrypts with keys of its own. */
#define S3_EMPTY_TAG "\"d41d8cd98f00b204e9800998ecf8427e\""

struct s3_credentials {
    char key[256]; /* empty: there are none */
    char secret[256];
    char token[8192];
};

/* The options, the environment and the profile, as they were when the storage was opened. */
struct s3_config {
    struct token token;   /* of all that is not in the options */
    const char *endpoint; /* NULL: Amazon's */
    const char *profile;  /* NULL: the default one */
    const char *config_file;
    const char *credentials_file;
    const char *ca_file;
    const char *system_ca_file;
    const char *proxy; /* of HTTP_PROXY, which libcurl does not read; NULL: none */
    const char *addressing_style;
    const char *mistake;     /* what is wrong with the settings; NULL: nothing */
    const char *unsupported; /* the name of a setting that needs botocore; NULL: none */
    int32_t max_attempts;
    bool uses_fips;
    bool uses_dualstack;
    atomic_bool needs_checksums; /* a server has asked for them */
    bool is_anonymous;
    bool uses_ssl;
    bool requester_pays;
    bool has_fixed_credentials; /* from the options or the environment */
    bool has_web_identity;
    /* These change under the lock of the transfers. */
    char region[S3_REGION_MAX]; /* the server may correct it */
    struct s3_credentials credentials;
    int64_t loaded_ns;            /* 0: the credentials have not been looked for */
    char first_name[S3_NAME_MAX]; /* of footer_guess.h; empty: none */
};

/* ---- s3_config.c ---- */

/* Fills `storage->s3`.   Errors: DK_EINVAL, DK_ENOMEM. */
dk_status s3_configure(dk_storage *storage, dk_error *err) DK_NODISCARD;
/* Looks for credentials that are not fixed: in the profile, or else by the driver. `url` is for
 * messages.   Errors: DK_EIO (there are none), DK_ENOMEM, the driver's. */
dk_status s3_load_credentials(const dk_storage *storage, const char *url,
                              struct s3_credentials *out, dk_error *err) DK_NODISCARD;
/* Whether requests for the URL go where the settings say.   Errors: DK_EINVAL, DK_ENOTSUP. */
dk_status s3_check_settings(const struct s3_config *config, const char *url,
                            dk_error *err) DK_NODISCARD;
bool s3_is_region(const char *text);

/* ---- s3_profile.c: all text may be any bytes ---- */

struct s3_profile {
    const char *name;
    const char *credentials; /* the texts of the files */
    const char *config;
};

/* Errors: DK_ENOMEM. */
dk_status s3_profile_read(const struct s3_config *config, struct arena *arena,
                          struct s3_profile *out, dk_error *err) DK_NODISCARD;
bool s3_profile_exists(const struct s3_profile *profile);
/* s3_read_setting() for the profile's sections. */
bool s3_profile_find(const struct s3_profile *profile, const char *name, char *out, size_t nbytes);
/* The `kind` of a section is "profile", "services" or "". */
bool s3_has_section(const char *text, const char *kind, const char *section);
/* Copies a setting, whose name is "s3.endpoint_url" if it is nested.
 * False: the section has none, or it does not fit; `out` is "" then. */
bool s3_read_setting(const char *text, const char *kind, const char *section, const char *name,
                     char *out, size_t nbytes);

/* ---- s3_sign.c ---- */

struct s3_request {
    const char *method;
    const char *url;         /* s3://bucket/key */
    bool is_for_bucket;      /* the key is left out */
    const char *query;       /* encoded, sorted, each name with "=" */
    const char *copy_source; /* a URL; NULL: none */
    const char *copy_range;  /* "bytes=0-9"; NULL: all */
    const char *if_match;    /* NULL: any version */
    const char *header;      /* "Name: value", which is not signed; NULL: none */
    const char *mark;        /* metadata that tells this write from others; NULL: none */
    const char *result;      /* the element without which the answer is no success; NULL: none */
    bool is_exclusive;
    bool needs_source_bytes; /* a copy fails if its source has S3_EMPTY_TAG */
    bool has_checksum;       /* Content-MD5 */
    const void *body;
    int64_t nbody;
};

/* Appends percent-encoded text; `also` are characters that stay, beside the unreserved ones. */
void s3_encode(struct text *out, const char *text, const char *also);
/* The key of s3://bucket/key. */
const char *s3_key_of(const char *url);

/* Sets the URL and the headers of `out`, whose strings live in `arena`. It is signed (Signature
 * Version 4) if there is a key.   Errors: DK_EINVAL (the name of the bucket), DK_ENOMEM. */
dk_status s3_sign(const struct s3_config *config, const char *region,
                  const struct s3_credentials *credentials, const struct s3_request *request,
                  time_t now, struct arena *arena, struct http_request *out,
                  dk_error *err) DK_NODISCARD;

/* ---- s3_send.c ---- */

/* Sends a request until it succeeds or must fail. `read` (NULL: none) has a range to fetch.
 * Errors: those of storage_call(). */
dk_status s3_send(dk_storage *storage, const struct s3_request *request,
                  const dk_storage_request *read, struct http_response *response,
                  dk_error *err) DK_NODISCARD;

/* Of ETags, which servers give with or without quotes. */
bool s3_are_same_tags(const char *a, const char *b);

/* ---- s3_publish.c ---- */

/* Sends `write`, whose query is empty unless it completes an upload, on the conditions of
 * `request`. After a PUT, `response` has the object's ETag.   Errors: those of storage_call(). */
dk_status s3_publish(dk_storage *storage, const dk_storage_request *request,
                     const struct s3_request *write, struct http_response *response,
                     dk_error *err) DK_NODISCARD;
/* Appends the version of a part: its ETag, a tab, and the size and hash of its bytes. */
void s3_name_part(struct text *out, const char *etag, const void *bytes, int64_t nbytes);

/* ---- s3_xml.c: all text may be any bytes ---- */

struct xml_span {
    const char *at;
    const char *end;
};

/* Finds the content of the next element `name` at any depth, and moves `in` behind it. */
bool xml_next(struct xml_span *in, const char *name, struct xml_span *out);
/* Makes `out` the text of the first element `name`, without entities; "" if there is none. Returns
 * its data, or "" when out of memory. */
const char *xml_text(struct xml_span in, const char *name, struct text *out);
struct xml_span xml_of(const struct text *text);
/* Reports the entries of a page of ListObjectsV2 by their names in the folder of `prefix`. If it
 * `has_others`, keys without the prefix are left out. `next` gets the continuation token, or "".
 * Errors: DK_EIO, DK_ENOMEM, the callback's. */
dk_status s3_read_listing(struct xml_span page, const char *prefix, bool has_others,
                          const dk_storage_request *request, struct text *next,
                          dk_error *err) DK_NODISCARD;

/* ---- s3.c ---- */

dk_status s3_call(dk_storage *storage, const dk_storage_request *request,
                  struct storage_answer *answer, dk_error *err) DK_NODISCARD;

#endif
