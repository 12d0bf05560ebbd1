/* The driver of http:// and https://, which reads single files. */
#ifndef IO_REMOTE_HTTP_H
#define IO_REMOTE_HTTP_H

#include "io/remote/storage.h"

dk_status http_call(dk_storage *storage, const dk_storage_request *request,
                    dk_error *err) DK_NODISCARD;

#endif
