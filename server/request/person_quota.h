/* Bounds what one person can make the nodes store in a day (the setting `person_quota_mib`).
 *
 * Only the leader counts, after it has verified the signatures, so nobody can use up another's
 * quota. The counts are in memory: a new leader begins at zero. Loop thread only. */
#ifndef SERVER_REQUEST_PERSON_QUOTA_H
#define SERVER_REQUEST_PERSON_QUOTA_H

#include "base/map.h"
#include "server/refusal.h"
#include "server/request/inflight.h"

/* A rejected event takes little room in a request, but gets a record with its trace. */
enum { QUOTA_REJECTIONS_PER_MIB = 256 };

struct node;

struct person_quotas {
    struct map by_party; /* owns its values */
    uint64_t day;        /* of the counts, in UTC */
};

void person_quotas_init(struct person_quotas *q, uint64_t seed0, uint64_t seed1);
void person_quotas_done(struct person_quotas *q);

/* Counts a verified request. Returns false, with a refusal in *ret, if it exceeds the quota. */
bool person_quota_charge(struct node *n, struct inflight *r, struct refusal *ret);

/* For each request that ends. `answer` is NULL unless it was recorded now. */
void person_quota_settle(struct node *n, struct inflight *r, const struct ledger_answer *answer);

#endif
