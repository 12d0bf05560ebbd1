/* Remote storage. Every reader and writer takes s3://, http:// and https:// URLs in place of paths,
 * with the credentials and endpoint of the AWS_* variables and ~/.aws, as botocore reads them. This
 * header is for other options, and for other file systems (docs/reference/remote.md):
 *
 *     dk_storage *storage;
 *     status = dk_storage_open(dk, DK_NAMES("anon", "true"), &storage, &err);
 *     if (status == DK_OK && (status = dk_storage_begin(storage, NULL, &err)) == DK_OK) {
 *         frame = dk_read_parquet(dk, DK_NAMES("s3://bucket/sales"), NULL);
 *         dk_storage_end();
 *     }
 *
 * A frame keeps the storage that it was built with, and sends its options to workers. */
#ifndef CDASK_STORAGE_H
#define CDASK_STORAGE_H

#include <cdask/context.h>
#include <cdask/csv.h>

#ifdef __cplusplus
extern "C" {
#endif

/* A set of options for URLs. */
typedef struct dk_storage dk_storage;

/* Opens a storage, and connects to nothing yet. `options` are names, each followed by its value:
 *
 *     key, secret, token, anon, profile, endpoint_url, region_name, use_ssl, requester_pays,
 *     addressing_style                S3, as in s3fs
 *     header                          HTTP: "Name: value"; may be repeated
 *     verify                          "false", or a file of certificate authorities
 *     connect_timeout, read_timeout   seconds
 *     max_attempts, max_concurrency
 *     file_system                     all URLs go to the context's driver, which gets this string
 *
 * Ownership: the context's, until dk_close(). The same options give the same storage.
 * Thread: any.
 * Errors: DK_EINVAL (an unknown option or invalid value), DK_ENOMEM. */
DK_API dk_status dk_storage_open(dk_context *dk, dk_names options, dk_storage **out,
                                 dk_error *err) DK_NODISCARD;

/* Until dk_storage_end(), the readers and writers that this thread calls use `storage` for their
 * URLs; NULL keeps the current one. They return DK_ECANCELED soon after `*cancel` (may be NULL) is
 * set, also while they wait for a commit to a local folder. Calls may be nested.
 * Errors: DK_ENOMEM; there is nothing to end then. */
DK_API dk_status dk_storage_begin(dk_storage *storage, const volatile int *cancel,
                                  dk_error *err) DK_NODISCARD;
DK_API void dk_storage_end(void);
/* The storage that this thread uses, also in the encoder of a write; NULL: the default one. */
DK_API dk_storage *dk_storage_current(void);

typedef enum dk_storage_operation {
    /* Reports the file `url`; DK_ENOFILE if it is missing or a folder. One that an HTTP server may
     * generate is downloaded, and reads of its `version` get these bytes. */
    DK_STORAGE_STAT,
    /* Reports the names of the files and folders in the folder that ends at the last slash of
     * `url`. It may leave out those that do not begin with the rest of `url`. A missing folder is
     * empty. */
    DK_STORAGE_LIST,
    DK_STORAGE_LIST_ALL, /* the same for the files at any depth, by their relative paths */
    /* Reads exactly `nbytes` from `offset` into `bytes`. Fails if the file's version is no longer
     * `argument`; NULL: any version. A read of no bytes sends nothing, but checks S3's settings. */
    DK_STORAGE_READ,
    /* Replaces the file with `nbytes` of `bytes`, all at once. May report its new `version`, as
     * DK_STORAGE_STAT would. */
    DK_STORAGE_WRITE,
    /* Reports an entry whose `version` is the upload ID: the `argument` of the next three. */
    DK_STORAGE_BEGIN_UPLOAD,
    /* Uploads `bytes` as part number `part`, from 1, at `offset`. Reports an entry with the part's
     * `version`, which is for DK_STORAGE_END_UPLOAD alone. */
    DK_STORAGE_UPLOAD_PART,
    DK_STORAGE_END_UPLOAD, /* `bytes` are the versions of `part` parts, each ended by a zero */
    DK_STORAGE_ABORT_UPLOAD,
    DK_STORAGE_COPY,   /* copies the file `argument`, of `nbytes`, to `url` */
    DK_STORAGE_REMOVE, /* removes a file, or a folder without files if `url` ends with a slash */
    /* For the driver only: finds S3 credentials for the profile `argument` (NULL: the default), as
     * entries with the names "key", "secret" and "token". Finding none is no error. */
    DK_STORAGE_CREDENTIALS
} dk_storage_operation;

/* A result of a request, passed to its `found` callback. Its strings are borrowed. */
typedef struct dk_storage_entry {
    const char *name;
    const char *version; /* changes with the bytes, as an ETag does; NULL: not known */
    int64_t nbytes;      /* -1: a folder */
    int64_t mtime_ns;    /* 0: not known */
    bool has_no_ranges;  /* reading a part costs as much as reading all */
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
    bool is_exclusive; /* a write, upload or copy fails if the file exists */
    dk_status (*found)(void *self, const dk_storage_entry *entry); /* an error ends the request */
    void *self;
    /* A file that this thread's readers have opened since dk_storage_begin() may be found and read
     * as it was then, from the bytes that they have fetched. */
    bool as_opened;
    /* A write or the end of an upload fails unless the file has this version; NULL: any. So does
     * a removal, on servers that can check that. */
    const char *if_version;
    uint64_t reserved[2];
} dk_storage_request;

/* Makes a request, with retries. A write whose answer is lost succeeds if the file is its own
 * afterwards. One that fails on `is_exclusive` ("File exists") or `if_version` ("the file has
 * changed") has had no effect; after any other error it may have. Where a server or driver lacks
 * conditional writes, the condition is checked just before the write.
 * Thread: any.   Blocks: yes.
 * Errors: DK_ENOFILE, DK_EIO (`err` names the URL and the cause), DK_EINVAL, DK_ENOTSUP (also
 * an AWS setting or a kind of bucket that needs s3fs), DK_ECANCELED, DK_ENOMEM. */
DK_API dk_status dk_storage_call(dk_storage *storage, const dk_storage_request *request,
                                 dk_error *err) DK_NODISCARD;

/* A driver that serves the requests of storages with the option `file_system`. That argument is
 * NULL in a request for credentials. Many threads call it at once, also in forked processes. */
typedef dk_status (*dk_storage_driver)(const char *file_system, const dk_storage_request *request,
                                       dk_error *err);

/* Sets the context's driver, before its first use. Workers need the same one.
 * Errors: DK_EINVAL. */
DK_API dk_status dk_set_storage_driver(dk_context *dk, dk_storage_driver driver,
                                       dk_error *err) DK_NODISCARD;

/* Finishes or undoes an interrupted write to `folder`, a path or a URL, as the next write to it
 * would. It waits for a commit that is running. Readers change no files, and fail where they cannot
 * work out the old or the new rows.
 * Blocks: yes.
 * Errors: DK_EIO (the message says what to do), DK_ENOFILE, DK_EINVAL, DK_ECANCELED, DK_ENOMEM. */
DK_API dk_status dk_recover(dk_context *dk, const char *folder, dk_error *err) DK_NODISCARD;

/* What the storages of a context have transferred in this process. */
typedef struct dk_traffic {
    int64_t nrequests;
    int64_t nbytes_read;
    int64_t nbytes_written;
} dk_traffic;

/* Returns the number of requests and bytes that the context's storages have transferred in this
 * process.
 * Thread: any. */
DK_API dk_traffic dk_context_traffic(const dk_context *dk);

#ifdef __cplusplus
}
#endif
#endif
