#include "clients/c/records.h"

#include <stdlib.h>

#include "base/mem.h"
#include "clients/c/errors.h"
#include "clients/c/ledger.h"
#include "proto/service.h"
#include "rules/model/civil.h"
#include "verify/verify.h"

void records_show(const struct record *r, struct owned_record *ret)
{
    const bool dated = r->has_legal_date && civil_day_valid(r->legal_date);
    *ret = (struct owned_record){.shown = {.position = r->position,
                                           .height = r->height,
                                           .time_ns = r->time_ns,
                                           .kind = (enum concordat_record_kind)r->kind,
                                           .index = r->index,
                                           .contract = ret->contract,
                                           .contract_version = r->contract_version,
                                           .legal_date = dated ? ret->legal_date : NULL}};
    memcpy(ret->shown.request_hash, r->request_hash, sizeof r->request_hash);
    memcpy(ret->shown.digest, r->digest, sizeof r->digest);
    if (r->contract.size > 0) {
        memcpy(ret->contract, r->contract.data, r->contract.size);
    }
    if (dated) {
        civil_day_print(r->legal_date, ret->legal_date);
    }
}

err records_ask_receipt(struct connection *c, uint64_t position, struct bytes *ret)
{
    const struct get_receipt_request q = {.has_position = true, .position = position};
    struct get_receipt_reply *r = NULL;
    struct bytes answer;
    get_receipt_request_encode(&q, &c->s.request);
    TRY(connection_ask(c, METHOD_GET_RECEIPT, &answer));
    TRY(get_receipt_reply_decode(answer, &c->s.arena, &r, &c->s.why));
    *ret = r->receipt;
    return err_ok();
}

static err ask_policy(struct connection *c, struct bytes *ret)
{
    struct get_policy_reply *r = NULL;
    struct bytes answer;
    get_policy_request_encode(&(struct get_policy_request){0}, &c->s.request);
    TRY(connection_ask(c, METHOD_GET_POLICY, &answer));
    TRY(get_policy_reply_decode(answer, &c->s.arena, &r, &c->s.why));
    *ret = r->policy;
    return err_ok();
}

static char *end_with_text(struct connection *c, err e, const struct bytes *text,
                           struct concordat_error **error)
{
    char *copy = NULL;
    if (failed(e)) {
        connection_fail(c, CONNECTION_READS, error);
    } else {
        copy = mem_text(arena_text(&c->s.arena, *text));
    }
    connection_end(c);
    return copy;
}

char *concordat_receipt(struct concordat_ledger *ledger, uint64_t position,
                        struct concordat_error **error)
{
    struct bytes text;
    if (!error_unless_given(error, ledger, "ledger")) {
        return NULL;
    }
    ledger_begin(ledger);
    const err e = records_ask_receipt(&ledger->connection, position, &text);
    return end_with_text(&ledger->connection, e, &text, error);
}

char *concordat_policy(struct concordat_ledger *ledger, struct concordat_error **error)
{
    struct bytes text;
    if (!error_unless_given(error, ledger, "ledger")) {
        return NULL;
    }
    ledger_begin(ledger);
    const err e = ask_policy(&ledger->connection, &text);
    return end_with_text(&ledger->connection, e, &text, error);
}

struct concordat_record *concordat_verify_receipt(const char *receipt, const char *policy,
                                                  struct concordat_error **error)
{
    struct verify_trust trust = {0};
    struct verify_receipt proved;
    struct owned_record *record = NULL;
    struct errtext why;
    struct arena a;
    if (!error_unless_given(error, receipt, "receipt") ||
        !error_unless_given(error, policy, "policy")) {
        return NULL;
    }
    arena_init(&a, PROOF_BYTES_MAX);
    if (failed(verify_trust(bytes_text(policy), true, &trust, &why))) {
        ERROR_SET(error, CONCORDAT_NOT_PROVED,
                  "give the text of `concordat ledger get-policy`, byte for byte", "%s", why.text);
    } else if (failed(verify_receipt(&trust, bytes_text(receipt), &a, &proved, &why))) {
        ERROR_SET(error, CONCORDAT_NOT_PROVED,
                  "do not rely on it, unless it was changed on its way or the policy is older than "
                  "the keys that signed",
                  "the receipt failed verification: %s", why.text);
    } else {
        record = mem_new(1, sizeof *record);
        records_show(&proved.record, record);
    }
    verify_trust_done(&trust);
    arena_done(&a);
    return (struct concordat_record *)record;
}

void concordat_record_free(struct concordat_record *record)
{
    free(record);
}
