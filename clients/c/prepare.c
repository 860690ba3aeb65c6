/* concordat_prepare: events typed by the texts of their contracts, as `concordat submit` types
 * them, in a signed body. */
#include <stdio.h>

#include "clients/c/errors.h"
#include "clients/c/request.h"
#include "clients/core/cosigners.h"
#include "clients/core/state_cache.h"
#include "crypto/random.h"
#include "rules/tools/advice.h"

enum { PREPARE_ARENA = 16 << 20 }; /* a full body, one event more, and the lists */

struct preparing {
    struct concordat_ledger *ledger;
    const struct concordat_signer *signers[SIGNATURES_MAX]; /* the first: whose request it is */
    size_t signer_count;
    struct arena arena;
    struct body body;
    const struct rules_event_facts **facts; /* of each event */
    struct request_fill fill;
    char place[32]; /* of the event at hand, if there are several: "events[3]: " */
};

/* ---- who signs ---- */

static const struct concordat_signer *signer_of(struct concordat_ledger *l, const char *party,
                                                const struct concordat_options *o,
                                                struct concordat_error **error)
{
    for (size_t i = 0; o->signers != NULL && o->signers[i] != NULL; i++) {
        if (strcmp(o->signers[i]->party, party) == 0) {
            return o->signers[i];
        }
    }
    return l->signer != NULL && strcmp(l->signer->party, party) == 0
               ? l->signer
               : concordat_party(l, party, error);
}

static bool take_signers(struct preparing *p, const struct concordat_options *o,
                         struct concordat_error **error)
{
    const char *party = request_party(p->ledger, o, error);
    p->signers[0] = party == NULL ? NULL : signer_of(p->ledger, party, o, error);
    if (p->signers[0] == NULL) {
        return false;
    }
    p->signer_count = 1;
    for (size_t i = 0; o->signers != NULL && o->signers[i] != NULL; i++) {
        if (o->signers[i] == p->signers[0]) {
            continue;
        }
        if (p->signer_count == SIGNATURES_MAX) {
            return ERROR_MISUSE(error, "a request has at most %d signatures", SIGNATURES_MAX);
        }
        p->signers[p->signer_count++] = o->signers[i];
    }
    return true;
}

/* ---- events ---- */

static bool check_event(const struct preparing *p, const struct concordat_event *given,
                        struct law_event *ret, struct concordat_error **error)
{
    if (!error_unless_text(error, given->contract, "contract") ||
        !error_unless_text(error, given->action, "action") ||
        !error_unless_zero(error, given->reserved, sizeof given->reserved)) {
        return false;
    }
    if (given->json != NULL && given->texts != NULL) {
        return ERROR_MISUSE(error, "%sjson and texts exclude each other", p->place);
    }
    if (strcmp(given->contract, "ledger") == 0) {
        return ERROR_SET(error, CONCORDAT_UNKNOWN_CONTRACT,
                         "use the command's `contract deploy`, `party add` and the like",
                         "%sthis library prepares no governance actions", p->place);
    }
    if (given->contract[0] == '\0' || strlen(given->contract) > NAME_BYTES_MAX) {
        return ERROR_SET(error, CONCORDAT_UNKNOWN_CONTRACT, "`concordat contract list` shows all",
                         "%s'%s' is no name of a contract", p->place, given->contract);
    }
    *ret = (struct law_event){.action = bytes_text(given->action),
                              .json = bytes_text(given->json == NULL ? "{}" : given->json),
                              .has_legal = given->legal_date != NULL};
    return !ret->has_legal || rules_day_parse(bytes_text(given->legal_date), &ret->legal) ||
           ERROR_SET(error, CONCORDAT_BAD_ARGUMENT, "write it as in 2026-07-01",
                     "%slegal_date: '%s' is no date", p->place, given->legal_date);
}

static bool fail_arguments(const struct preparing *p, const char *contract,
                           const struct law_event *e, struct concordat_error **error)
{
    const char *why = p->ledger->connection.s.why.text;
    const struct bytes unit = e->program == NULL
                                  ? bytes_text("")
                                  : rules_unit_wanted(e->program, e->action, e->json, why);
    char path[ERR_TEXT_MAX];
    char remedy[256];
    snprintf(path, sizeof path, "%.*s", strncmp(why, "args.", 5) == 0 ? (int)strcspn(why, ":") : 0,
             why);
    if (unit.size > 0) {
        snprintf(remedy, sizeof remedy, "give the amount in %.*s", (int)unit.size,
                 (const char *)unit.data);
    } else {
        snprintf(remedy, sizeof remedy, "`concordat contract schema %s` shows what it takes",
                 contract);
    }
    const struct error_facts facts = {unit.size > 0 ? CONCORDAT_BAD_UNIT : CONCORDAT_BAD_ARGUMENT,
                                      remedy, NULL, path, NULL};
    return error_set(error, &facts, "%s%s.%s: %s", p->place, contract, (const char *)e->action.data,
                     why);
}

/* The arguments are in the session's arena. */
static bool type_event(struct preparing *p, const struct concordat_event *given,
                       struct law_event *e, struct concordat_error **error)
{
    struct connection *c = &p->ledger->connection;
    struct law *law = NULL;
    err r = ledger_contract(p->ledger, given->contract, &law);
    if (failed(r)) {
        return connection_refused(c, REASON_NOT_FOUND)
                   ? ERROR_SET(error, CONCORDAT_UNKNOWN_CONTRACT,
                               "`concordat contract list` shows all",
                               "%sthe ledger has no contract '%s'", p->place, given->contract)
                   : connection_fail(c, CONNECTION_PREPARES, error);
    }
    if (given->texts != NULL) {
        r = law_texts_json(law, e->action, given->texts, &c->s.arena, &e->json);
    }
    r = failed(r) ? r : state_cache_type_event(law, e, &c->s.arena);
    /* Without the row that dates it the event would be rejected, and its id be spent. */
    if (c->setbacks.end == CLIENT_UNKNOWN || err_is(r, ERR_DENIED)) {
        return connection_fail(c, CONNECTION_PREPARES, error);
    }
    return !failed(r) || fail_arguments(p, given->contract, e, error);
}

static bool add_event(struct preparing *p, const struct concordat_event *given,
                      struct concordat_error **error)
{
    struct law_event e;
    arena_reset(&p->ledger->connection.s.arena);
    if (!check_event(p, given, &e, error) || !type_event(p, given, &e, error)) {
        return false;
    }
    const struct event typed = {.contract = bytes_text(given->contract),
                                .action = e.action,
                                .args = arena_copy(&p->arena, e.args),
                                .has_legal_date = e.has_legal,
                                .legal_date = e.legal};
    if (!request_fill_add(&p->fill, &typed, &e.bound)) {
        return ERROR_SET(error, CONCORDAT_BAD_ARGUMENT, "make several requests of them",
                         "one request holds only the first %u of these events", p->fill.events);
    }
    p->facts[p->body.event_count] = e.facts;
    p->body.events[p->body.event_count++] = typed;
    return true;
}

static bool take_events(struct preparing *p, const struct concordat_event *events, size_t count,
                        struct concordat_error **error)
{
    arena_reset(&p->arena);
    p->fill = (struct request_fill){0};
    p->body.event_count = 0;
    p->body.events = arena_new(&p->arena, count, sizeof *p->body.events);
    p->facts = arena_new(&p->arena, count, sizeof *p->facts);
    for (size_t i = 0; i < count && *error == NULL; i++) {
        if (count > 1) {
            snprintf(p->place, sizeof p->place, "events[%u]: ", (unsigned)i);
        }
        add_event(p, &events[i], error);
    }
    return *error == NULL;
}

/* A contract may have a new version since it was read, which takes what the old one refuses. */
static bool take_events_as_of_now(struct preparing *p, const struct concordat_event *events,
                                  size_t count, struct concordat_error **error)
{
    const bool remembered = p->ledger->contracts != NULL;
    if (!take_events(p, events, count, error) && remembered &&
        concordat_error_is(*error, CONCORDAT_BAD_ARGUMENT)) {
        concordat_error_clear(error);
        ledger_forget_contracts(p->ledger);
        return take_events(p, events, count, error);
    }
    return *error == NULL;
}

/* ---- the body ---- */

static bool name_signers(struct preparing *p, struct concordat_error **error)
{
    struct connection *c = &p->ledger->connection;
    struct signers names = {.count = p->signer_count};
    for (size_t i = 0; i < p->signer_count; i++) {
        names.list[i].party = p->signers[i]->party;
    }
    p->body.on_behalf = bytes_text(p->signers[0]->party);
    return !failed(cosigners_name(&c->s, &names, p->facts, &p->body)) ||
           connection_fail(c, CONNECTION_PREPARES, error);
}

static bool make_salt(struct preparing *p, bool id_given, struct concordat_error **error)
{
    struct signing use;
    if (!id_given) {
        random_bytes(p->body.request_id, sizeof p->body.request_id);
        random_bytes(p->body.salt, sizeof p->body.salt);
        return true;
    }
    struct sign_key *key = signer_key(p->signers[0], &use);
    request_salt(key, &p->body);
    sign_key_free(key);
    return signer_has_signed(&use, error);
}

static struct concordat_request *sign_all(const struct preparing *p, struct concordat_error **error)
{
    struct concordat_request *r = request_of_body(p->ledger, &p->body, p->signers[0], error);
    for (size_t i = 1; i < p->signer_count; i++) {
        concordat_request_sign(r, p->signers[i], error);
    }
    if (*error != NULL) {
        concordat_request_free(r);
        return NULL;
    }
    return r;
}

struct concordat_request *concordat_prepare(struct concordat_ledger *ledger,
                                            const struct concordat_event *events, size_t count,
                                            const struct concordat_options *options,
                                            struct concordat_error **error)
{
    static const struct concordat_options NONE;
    const struct concordat_options *o = options == NULL ? &NONE : options;
    struct preparing p = {.ledger = ledger,
                          .body = {.not_after_ns = o->not_after_ns, .atomic = o->atomic}};
    struct concordat_request *r = NULL;
    bool id_given = false;
    if (!error_unless_given(error, ledger, "ledger") ||
        !error_unless_given(error, events, "events") ||
        !request_take_id(o, p.body.request_id, &id_given, error) || !take_signers(&p, o, error)) {
        return NULL;
    }
    if (count == 0 || count > EVENTS_MAX) {
        ERROR_SET(error, CONCORDAT_BAD_ARGUMENT, "give that many",
                  "a request has 1 to %d events, not %zu", EVENTS_MAX, count);
        return NULL;
    }
    memcpy(p.body.ledger_id, ledger_begin(ledger)->profile.ledger_id, sizeof p.body.ledger_id);
    arena_init(&p.arena, PREPARE_ARENA);
    if (take_events_as_of_now(&p, events, count, error) && name_signers(&p, error) &&
        make_salt(&p, id_given, error)) {
        r = sign_all(&p, error);
    }
    arena_done(&p.arena);
    connection_end(&ledger->connection);
    return r;
}
