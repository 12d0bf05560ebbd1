/* A broadcast spreads as a tree. A worker sends the same large results to three peers, and refers
 * later ones to these in turn, which do the same. The scheduler cannot arrange that: when it
 * assigns the tasks, it knows only one holder. */
#ifndef CORE_WORKER_REFERRALS_H
#define CORE_WORKER_REFERRALS_H

#include "wire/value.h"

#define REFERRAL_FANOUT 3
/* Less is sent sooner than a peer could ask elsewhere. */
#define REFERRAL_NBYTES_MIN 65536
/* A peer that has been referred so often insists on the first holder. */
#define REFERRAL_HOPS_MAX    16
#define REFERRAL_ADDRESS_MAX 128
#define REFERRALS_MAX        32

struct referral {
    uint64_t signature;
    uint64_t used; /* when it was last asked for */
    uint32_t turn;
    char recipients[REFERRAL_FANOUT][REFERRAL_ADDRESS_MAX]; /* "": a free place */
};

/* Starts as zeros, and remembers the results that were last asked for. */
struct referrals {
    struct referral list[REFERRALS_MAX];
    uint64_t nrequests;
};

struct data_request {
    uint64_t signature; /* equal for the same set of results */
    int64_t nbytes;
    const char *peer; /* its address; "": unknown */
    bool insists;     /* a referral has failed it */
};

/* The address at which the peer should ask instead, borrowed until the next call. NULL: it is to be
 * served here. */
const char *referrals_choose(struct referrals *referrals, const struct data_request *request);
/* That worker has left the cluster. */
void referrals_forget(struct referrals *referrals, struct wire_bytes address);

#endif
