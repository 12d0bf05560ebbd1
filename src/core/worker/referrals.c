#include "core/worker/referrals.h"

#include <string.h>

static struct referral *find_or_replace(struct referrals *referrals, uint64_t signature)
{
    struct referral *oldest = referrals->list;
    for (struct referral *one = referrals->list; one < referrals->list + REFERRALS_MAX; one++) {
        if (one->signature == signature)
            return one;
        if (one->used < oldest->used)
            oldest = one;
    }
    *oldest = (struct referral){.signature = signature};
    return oldest;
}

static char *find_recipient(struct referral *referral, struct wire_bytes address)
{
    for (int i = 0; i < REFERRAL_FANOUT; i++) {
        char *recipient = referral->recipients[i];
        if (strlen(recipient) == address.nbytes &&
            memcmp(recipient, address.data, address.nbytes) == 0)
            return recipient;
    }
    return NULL;
}

/* A peer that insists takes the place of a recipient, since these may have dropped their copies. */
const char *referrals_choose(struct referrals *referrals, const struct data_request *request)
{
    if (request->nbytes < REFERRAL_NBYTES_MIN)
        return NULL;
    struct wire_bytes peer = wire_bytes_of(request->peer);
    struct referral *referral = find_or_replace(referrals, request->signature);
    referral->used = ++referrals->nrequests;
    if (find_recipient(referral, peer))
        return NULL;
    char *place = find_recipient(referral, wire_bytes_of(""));
    if (!place)
        place = referral->recipients[referral->turn++ % REFERRAL_FANOUT];
    if (*place && !request->insists)
        return place;
    if (peer.nbytes < REFERRAL_ADDRESS_MAX)
        memcpy(place, peer.data, peer.nbytes + 1);
    return NULL;
}

void referrals_forget(struct referrals *referrals, struct wire_bytes address)
{
    for (int i = 0; i < REFERRALS_MAX && address.nbytes; i++) {
        char *recipient = find_recipient(&referrals->list[i], address);
        if (recipient)
            *recipient = '\0';
    }
}
