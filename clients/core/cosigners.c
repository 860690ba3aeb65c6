#include "clients/core/cosigners.h"

#include <stdlib.h>

#include "clients/core/client.h"
#include "ledger/state/level.h"

static bool is_named(const struct body *body, struct bytes name)
{
    for (uint32_t i = 0; i < body->signer_count; i++) {
        if (bytes_equal(body->signers[i], name)) {
            return true;
        }
    }
    return false;
}

/* Names beyond SIGNATURES_MAX are dropped; the ledger reports such a request. */
static void name_one(struct body *body, struct bytes name)
{
    if (body->signer_count < SIGNATURES_MAX && !is_named(body, name)) {
        body->signers[body->signer_count++] = name;
    }
}

static bool must_sign(const struct rules_event_facts *facts, struct bytes name)
{
    for (size_t i = 0; i < facts->signer_count; i++) {
        if (bytes_equal(facts->signers[i], name)) {
            return true;
        }
    }
    return false;
}

static bool all_need(const struct rules_event_facts *const *facts, size_t count, struct bytes name)
{
    for (size_t i = 0; i < count; i++) {
        if (!must_sign(facts[i], name)) {
            return false;
        }
    }
    return true;
}

static int order(const void *a, const void *b)
{
    const struct bytes *left = a;
    const struct bytes *right = b;
    return bytes_compare(*left, *right);
}

err cosigners_name(struct session *s, const struct signers *signers,
                   const struct rules_event_facts *const *facts, struct body *body)
{
    const struct rules_event_facts *first = facts[0];
    uint32_t level = s->level_seen;
    for (size_t i = 0; i < signers->count; i++) {
        name_one(body, bytes_text(signers->list[i].party));
    }
    for (size_t i = 0; i < first->signer_count; i++) {
        if (all_need(facts, body->event_count, first->signers[i])) {
            name_one(body, first->signers[i]);
        }
    }
    /* In an atomic request, one event that lacks a signature would fail all the others. */
    for (size_t i = 0; body->atomic && i < body->event_count; i++) {
        for (size_t k = 0; k < facts[i]->signer_count; k++) {
            name_one(body, facts[i]->signers[k]);
        }
    }
    if (body->signer_count > 1 && level < LEVEL_2) {
        TRY(session_level(s, &level));
    }
    if (body->signer_count <= 1 || level < LEVEL_2) {
        body->signer_count = 0;
        return err_ok();
    }
    qsort(body->signers, body->signer_count, sizeof body->signers[0], order);
    return err_ok();
}

struct bytes cosigners_missing(const struct body *body, const struct signers *signers)
{
    for (uint32_t i = 0; i < body->signer_count; i++) {
        size_t k = 0;
        while (k < signers->count &&
               !bytes_equal(body->signers[i], bytes_text(signers->list[k].party))) {
            k++;
        }
        if (k == signers->count) {
            return body->signers[i];
        }
    }
    return bytes_of(NULL, 0);
}
