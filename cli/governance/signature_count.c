#include "cli/governance/signature_count.h"

#include <stdio.h>
#include <string.h>

#include "base/require.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "clients/core/contract_fetch.h"
#include "crypto/keyfile.h"
#include "proto/methods.h"

static bool is_governance(const struct body *body)
{
    return bytes_equal(body->events[0].contract, bytes_text("ledger"));
}

static bool is_among(struct bytes name, const struct bytes names[], size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (bytes_equal(names[i], name)) {
            return true;
        }
    }
    return false;
}

static void add_name(struct bytes names[SIGNATURES_MAX], size_t *count, struct bytes name)
{
    if (*count < SIGNATURES_MAX && !is_among(name, names, *count)) {
        names[(*count)++] = name;
    }
}

static void need_all(struct signature_count *c, const struct bytes parties[], size_t count)
{
    c->needed = (uint32_t)count;
    c->may_sign_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (!is_among(parties[i], c->signed_by, c->signed_count)) {
            add_name(c->may_sign, &c->may_sign_count, parties[i]);
        }
    }
}

/* ---- offline ---- */

static bool has_signed(const struct envelope *e, const char *key_path)
{
    char path[4096];
    uint8_t key[SIGN_PUBLIC_SIZE];
    uint8_t id[32];
    struct errtext why;
    snprintf(path, sizeof path, "%s.pub", key_path);
    if (keyfile_is_uri(bytes_text(key_path)) || failed(govern_public_key(path, key, &why))) {
        return false;
    }
    sign_key_id(key, id);
    for (uint32_t i = 0; i < e->signature_count; i++) {
        if (memcmp(e->signatures[i].key_id, id, sizeof id) == 0) {
            return true;
        }
    }
    return false;
}

struct signature_count signature_count_offline(const struct envelope *e, const struct profile *p)
{
    const struct body *body = &e->body;
    struct signature_count c = {.present = e->signature_count};
    for (size_t i = 0; p != NULL && i < p->key_count; i++) {
        if (has_signed(e, p->keys[i].path)) {
            const char *name = p->keys[i].name;
            const bool is_institution = bytes_has_prefix(bytes_text(name), bytes_text("ledger."));
            add_name(c.signed_by, &c.signed_count,
                     bytes_text(is_institution ? name + strlen("ledger.") : name));
        }
    }
    need_all(&c, body->signers, body->signer_count);
    return c;
}

/* ---- with a node ---- */

static struct bytes encoded(struct session *s, const struct envelope *e)
{
    struct buf wire;
    buf_init_in(&wire, &s->arena, GRPC_MESSAGE_BYTES_MAX);
    envelope_encode(e->body_bytes, e->signatures, e->signature_count, &wire);
    return buf_bytes(&wire);
}

static err ask_institutions(struct session *s, const struct envelope *e, struct signature_count *c)
{
    struct institutions_reply *r = NULL;
    institutions_request_encode(&(struct institutions_request){encoded(s, e)}, &s->request);
    TRY(govern_ask(s, &r));
    const struct approval *a = &r->approval;
    if (a->needed == 0) {
        return err_ok();
    }
    *c = (struct signature_count){
        .present = (uint32_t)a->signed_count, .needed = a->needed, .invalid = a->invalid};
    for (size_t i = 0; i < a->signed_count; i++) {
        add_name(c->signed_by, &c->signed_count, a->signed_by[i]);
    }
    for (size_t i = 0; i < a->may_sign_count; i++) {
        add_name(c->may_sign, &c->may_sign_count, a->may_sign[i]);
    }
    return err_ok();
}

/* *law holds the previous event's contract, or none. *ret is NULL for an undeclared event. */
static err facts_of(struct session *s, const struct event *event, struct law *law,
                    const struct rules_event_facts **ret)
{
    if (law->name == NULL || !bytes_equal(bytes_text(law->name), event->contract)) {
        law_done(law);
        TRY(law_load(s, arena_text(&s->arena, event->contract), law));
    }
    const struct rules_program *program = law_today(law);
    if (event->has_legal_date) {
        TRY(law_in_force(law, event->legal_date, &program));
    }
    *ret = rules_program_event_find(program, event->action);
    return err_ok();
}

/* By the contracts' texts, because read control often refuses a dry run. An atomic request needs
 * the signers of its most demanding event; any other is of use once its least demanding one has
 * them. */
static err ask_contracts(struct session *s, const struct envelope *e, struct signature_count *c)
{
    struct bytes parties[SIGNATURES_MAX] = {{0}};
    size_t needed = 0;
    struct law law = {.name = NULL};
    err r = err_ok();
    for (uint32_t i = 0; i < e->body.event_count && !failed(r); i++) {
        const struct rules_event_facts *facts = NULL;
        r = facts_of(s, &e->body.events[i], &law, &facts);
        const size_t count = facts == NULL ? 0 : facts->signer_count;
        require(count <= SIGNATURES_MAX);
        if (i == 0 || (e->body.atomic ? count > needed : count < needed)) {
            for (needed = 0; needed < count; needed++) {
                parties[needed] = arena_copy(&s->arena, facts->signers[needed]);
            }
        }
    }
    law_done(&law);
    if (!failed(r)) {
        need_all(c, parties, needed);
    }
    return r;
}

err signature_count_ask(struct session *s, const struct envelope *e, struct signature_count *count)
{
    err r = err_ok();
    if (is_governance(&e->body)) {
        r = ask_institutions(s, e, count);
    } else if (e->body.signer_count == 0) {
        r = ask_contracts(s, e, count);
    }
    return err_is(r, ERR_TIMEOUT) ? r : err_ok();
}

static bool lacks(const struct signature_count *c)
{
    return c->invalid == 0 && c->present < c->needed;
}

err signature_count_check(struct session *s, const struct envelope *e,
                          struct signature_count *count, bool *ret_lacks)
{
    struct get_outcome_request q = {.party = e->body.on_behalf};
    struct bytes answer;
    *ret_lacks = false;
    *count = signature_count_offline(e, &s->profile);
    if (e->body.signer_count > 0) {
        return err_ok(); /* nodes refuse it, unrecorded, until all whom it names have signed */
    }
    TRY(signature_count_ask(s, e, count));
    if (!lacks(count)) {
        return err_ok();
    }
    /* A retry gets its recorded answer. The read also brings the node up to date. */
    memcpy(q.request_id, e->body.request_id, sizeof q.request_id);
    get_outcome_request_encode(&q, &s->request);
    const err known = session_ask(s, METHOD_GET_OUTCOME, &answer);
    if (!failed(known) || err_is(known, ERR_TIMEOUT)) {
        return known;
    }
    *count = signature_count_offline(e, &s->profile);
    TRY(signature_count_ask(s, e, count));
    *ret_lacks = lacks(count);
    return err_ok();
}

/* ---- showing ---- */

static const char *listed(struct arena *a, const char *label, const struct bytes names[],
                          size_t count)
{
    const char *text = "";
    for (size_t i = 0; i < count; i++) {
        text = arena_printf(a, "%s%s%s", text, i == 0 ? label : ", ", arena_text(a, names[i]));
    }
    return text;
}

const char *signature_count_text(const struct signature_count *c, struct arena *a)
{
    const bool is_complete = c->needed > 0 && c->present >= c->needed;
    return arena_printf(
        a, "%s%s%s%s",
        c->needed > 0 ? arena_printf(a, "%u of %u needed", c->present, c->needed)
                      : arena_printf(a, "%u so far", c->present),
        listed(a, c->signed_count < c->present ? "; among the signers: " : "; signed by ",
               c->signed_by, c->signed_count),
        listed(a,
               c->signed_count < c->present ? "; must sign, unless they have: "
                                            : "; can still sign: ",
               c->may_sign, is_complete ? 0 : c->may_sign_count),
        c->invalid > 0 ? arena_printf(a,
                                      "; %u by unknown or revoked keys, for which nodes refuse "
                                      "the request: write a new one",
                                      c->invalid)
                       : "");
}

static json_t *names_json(const struct bytes names[], size_t count)
{
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(list, show_text(names[i]));
    }
    return list;
}

void signature_count_to_json(const struct signature_count *c, json_t *object)
{
    json_object_set_new(object, "signatures_needed",
                        c->needed == 0 ? json_null() : json_integer(c->needed));
    json_object_set_new(object, "signed_by", names_json(c->signed_by, c->signed_count));
    json_object_set_new(object, "may_sign", names_json(c->may_sign, c->may_sign_count));
}
