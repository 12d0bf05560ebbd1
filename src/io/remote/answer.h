/* What the answer to a request shows beside its result. Only S3's driver reports it. */
#ifndef IO_REMOTE_ANSWER_H
#define IO_REMOTE_ANSWER_H

#include "io/remote/storage.h"

struct storage_answer {
    bool may_arrive_late; /* an attempt to write has had no definite answer, and may yet succeed */
    int64_t date_ns;      /* by the server's clock; 0: not known */
};

/* storage_call() that sets `*answer`, also on failure. */
dk_status storage_ask(dk_storage *storage, const dk_storage_request *request,
                      struct storage_answer *answer, dk_error *err) DK_NODISCARD;

#endif
