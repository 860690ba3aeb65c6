/* Who has signed a request, and who still can. A recorded rejection uses up the request's id, so
 * commands count before they send. */
#ifndef CLI_GOVERNANCE_SIGNATURE_COUNT_H
#define CLI_GOVERNANCE_SIGNATURE_COUNT_H

#include <jansson.h>

#include "cli/common/session.h"
#include "clients/core/request.h"

struct signature_count {
    uint32_t present;
    uint32_t needed;  /* 0: not known */
    uint32_t invalid; /* signatures that a node would refuse */
    /* Institutions, or parties of a contract. While signed_count is below `present`, some
     * signatures are not attributed, and may be those of parties in may_sign. */
    struct bytes signed_by[SIGNATURES_MAX], may_sign[SIGNATURES_MAX];
    size_t signed_count, may_sign_count;
};

/* From the signers that the request names, and the .pub files beside the keys of the profile, which
 * may be NULL. Names are views of both. */
struct signature_count signature_count_offline(const struct envelope *e, const struct profile *p);

/* Replaces what a node knows better. Names are in the session's arena. Fails
 * only if no node answers (TIMEOUT). */
err signature_count_ask(struct session *s, const struct envelope *e,
                        struct signature_count *count) ERR_MUST_USE;

/* Whether submitting the request now would record nothing but a rejection for lack of signatures.
 * False where a node cannot tell, and if the request is recorded already. Fails with TIMEOUT. */
err signature_count_check(struct session *s, const struct envelope *e,
                          struct signature_count *count, bool *ret_lacks) ERR_MUST_USE;

/* "1 of 2 needed; signed by ville; can still sign: energie, social", in the arena. */
const char *signature_count_text(const struct signature_count *c, struct arena *a);

/* Sets "signatures_needed" (null: not known), "signed_by" and "may_sign". */
void signature_count_to_json(const struct signature_count *c, json_t *object);

#endif
