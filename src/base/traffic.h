/* What a ledger keeps for remote storage (io/remote). Sources and tables know their ledger but not
 * their context, so this is where they find its connections. */
#ifndef BASE_TRAFFIC_H
#define BASE_TRAFFIC_H

#include <cdask/storage.h>

#include "base/memory.h"

struct transfers;

struct traffic {
    _Atomic int64_t nrequests;
    _Atomic int64_t nbytes_read;
    _Atomic int64_t nbytes_written;
    _Atomic(dk_storage *) storages; /* a list that only grows */
    _Atomic(struct transfers *) transfers;
    dk_storage_driver driver;
    bool is_closed;
};

struct traffic *memory_traffic(struct memory *memory);

dk_traffic traffic_count(struct memory *memory);

#define TRAFFIC_TEXT_MAX 80

/* " | 1.2 MB read | 3.0 GB written", for progress bars: what was transferred since `before`. Empty
 * if nothing was. Returns `out`. */
const char *traffic_describe(struct memory *memory, dk_traffic before, char out[TRAFFIC_TEXT_MAX]);

#endif
