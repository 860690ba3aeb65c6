/* Sends a request until its outcome is known, and looks up the outcome of an earlier request. */
#include <stdlib.h>

#include "base/hex.h"
#include "base/mem.h"
#include "clients/c/errors.h"
#include "clients/c/records.h"
#include "clients/c/request.h"

struct owned_done {
    struct concordat_done shown; /* first */
    struct arena arena;
};

static struct concordat_done *done_new(const struct submit_reply *r)
{
    struct owned_done *d = mem_new(1, sizeof *d);
    struct arena *a = &d->arena;
    arena_init(a, SESSION_ARENA);
    const struct concordat_outcome **list = arena_new(a, r->outcome_count + 1, sizeof *list);
    for (size_t i = 0; i < r->outcome_count; i++) {
        const struct event_outcome *from = &r->outcomes[i];
        struct concordat_outcome *to = arena_new(a, 1, sizeof *to);
        *to = (struct concordat_outcome){
            .position = from->position,
            .end = (enum concordat_end)from->end,
            .contract = arena_text(a, from->contract),
            .action = arena_text(a, from->action),
            .clause = arena_text(a, from->clause),
            .text = arena_text(a, from->text.size > 0 ? from->text : from->kind)};
        list[i] = to;
    }
    d->shown =
        (struct concordat_done){.height = r->height,
                                .time_ns = r->time_ns,
                                .position = r->outcomes[0].position,
                                .accepted = request_accepted(r),
                                .duplicate = r->duplicate,
                                .outcome_count = r->outcome_count,
                                .outcomes = list,
                                .receipt = r->receipt.size > 0 ? arena_text(a, r->receipt) : NULL};
    memcpy(d->shown.request_hash, r->request_hash, sizeof r->request_hash);
    return &d->shown;
}

void concordat_done_free(struct concordat_done *done)
{
    if (done != NULL) {
        arena_done(&((struct owned_done *)done)->arena);
        free(done);
    }
}

static err ask(struct connection *c, const char *path, struct submit_reply **ret)
{
    struct bytes answer;
    TRY(connection_ask(c, path, &answer));
    TRY(submit_reply_decode(answer, &c->s.arena, ret, &c->s.why));
    return (*ret)->outcome_count > 0 && (*ret)->outcome_count <= EVENTS_MAX
               ? err_ok()
               : err_fail(&c->s.why, ERR_INVALID, "it has %zu outcomes", (*ret)->outcome_count);
}

static err ask_outcome(struct connection *c, struct bytes party, const uint8_t id[REQUEST_ID_SIZE],
                       struct submit_reply **ret)
{
    struct get_outcome_request q = {.party = party};
    memcpy(q.request_id, id, sizeof q.request_id);
    get_outcome_request_encode(&q, &c->s.request);
    return ask(c, METHOD_GET_OUTCOME, ret);
}

/* Whether the refusal proves that no copy of the request is recorded. Every copy would get these
 * reasons, and a node gives them only after catching up (server/request/deferred_refusals.h). */
static bool rules_out_every_copy(const struct connection *c)
{
    static const enum reason FINAL[] = {
        REASON_MALFORMED,   REASON_TOO_LARGE,     REASON_WRONG_LEDGER,     REASON_UNSIGNED,
        REASON_UNKNOWN_KEY, REASON_KEY_REVOKED,   REASON_SIGNED_TWICE,     REASON_NOT_A_SIGNER,
        REASON_TOO_COSTLY,  REASON_BAD_SIGNATURE, REASON_REQUEST_ID_REUSED};
    bool final = false;
    for (size_t i = 0; i < sizeof FINAL / sizeof *FINAL; i++) {
        final = final || connection_refused(c, FINAL[i]);
    }
    return final;
}

/* Looks up the outcome if a refusal leaves open whether an earlier copy was recorded. For example,
 * a lagging node may answer EXPIRED for a request that the others have recorded. */
static struct submit_reply *resolve_refusal(struct concordat_request *r,
                                            struct concordat_error **error)
{
    struct connection *c = &r->ledger->connection;
    const bool expired = connection_refused(c, REASON_EXPIRED);
    const bool recorded = connection_refused(c, REASON_DUPLICATE);
    const struct errtext refusal = c->s.why;
    struct submit_reply *reply = NULL;
    connection_fail(c, CONNECTION_SENDS, error);
    if (rules_out_every_copy(c) || !(r->doubt || expired || recorded)) {
        return NULL;
    }
    if (!failed(ask_outcome(c, r->envelope->body.on_behalf, r->id, &reply))) {
        concordat_error_clear(error);
        reply->duplicate = true;
        return reply;
    }
    const bool absent =
        connection_refused(c, REASON_NOT_FOUND) || connection_refused(c, REASON_EXPIRED);
    if (expired && (absent || (!r->doubt && c->setbacks.end == CLIENT_REFUSED))) {
        return NULL;
    }
    concordat_error_clear(error);
    ERROR_SET(error, CONCORDAT_OUTCOME_UNKNOWN,
              "fix the cause and send the same request again: it is recorded once",
              "an earlier copy of the request may have entered; this one was %s", refusal.text);
    return NULL;
}

static struct submit_reply *submit(struct concordat_request *r, struct concordat_error **error)
{
    struct connection *c = &r->ledger->connection;
    const struct submit_request q = {.envelope = buf_bytes(&r->wire), .match_events = true};
    struct submit_reply *reply = NULL;
    uint8_t hash[32];
    submit_request_encode(&q, &c->s.request);
    if (!failed(ask(c, METHOD_SUBMIT, &reply))) {
        r->doubt = true;
        return reply;
    }
    r->doubt |= c->setbacks.doubt || c->setbacks.end == CLIENT_ANSWERED;
    if (c->setbacks.end != CLIENT_REFUSED) {
        connection_fail(c, CONNECTION_SENDS, error);
        return NULL;
    }
    if ((reply = resolve_refusal(r, error)) == NULL) {
        return NULL;
    }
    r->doubt = true;
    request_hash(r->envelope->body_bytes, hash);
    if (memcmp(hash, reply->request_hash, sizeof hash) != 0) {
        const struct error_facts facts = {.kind = CONCORDAT_REUSED_ID,
                                          .remedy = REMEDY_REUSED_ID,
                                          .reason = reason_name(REASON_REQUEST_ID_REUSED)};
        error_set(error, &facts, "this id was answered in block %llu for another request",
                  (unsigned long long)reply->height);
        return NULL;
    }
    return reply;
}

/* The error takes ownership of `done`. */
static void fail_rejected(struct concordat_done *done, struct concordat_error **error)
{
    const struct concordat_outcome *const *o = done->outcomes;
    const struct error_facts facts = {.kind = CONCORDAT_REJECTED,
                                      .remedy =
                                          "that is recorded, and `concordat request explain` "
                                          "shows why; a retry needs a new request id, and must "
                                          "omit accepted events, or they are recorded twice",
                                      .done = done};
    /* Clause 0.7 only says that another event of an atomic request was not accepted. */
    while (o[1] != NULL &&
           ((*o)->end == CONCORDAT_END_ACCEPTED || strcmp((*o)->clause, "0.7") == 0)) {
        o++;
    }
    error_set(error, &facts, "%s.%s at position %llu %s clause %s: %s", (*o)->contract,
              (*o)->action, (unsigned long long)(*o)->position,
              (*o)->end == CONCORDAT_END_FAULT ? "has failed in" : "was rejected by", (*o)->clause,
              (*o)->text);
}

struct concordat_done *concordat_request_send(struct concordat_request *request, unsigned flags,
                                              struct concordat_error **error)
{
    if (!error_unless_given(error, request, "request")) {
        return NULL;
    }
    if ((flags & ~(unsigned)CONCORDAT_WITH_RECEIPT) != 0) {
        ERROR_MISUSE(error, "flags %#x are not known", flags);
        return NULL;
    }
    struct connection *c = &request->ledger->connection;
    ledger_begin(request->ledger);
    struct submit_reply *reply = submit(request, error);
    /* The receipt is fetched separately. With WAIT_COSIGNED, a timeout while waiting for it would
     * make the outcome unknown. */
    if (reply != NULL && flags != 0 &&
        failed(records_ask_receipt(c, reply->outcomes[0].position, &reply->receipt))) {
        reply->receipt = bytes_of(NULL, 0);
    }
    struct concordat_done *done = reply == NULL ? NULL : done_new(reply);
    connection_end(c);
    if (done != NULL && !done->accepted) {
        fail_rejected(done, error);
        return NULL;
    }
    return done;
}

struct concordat_done *concordat_submit(struct concordat_ledger *ledger, const char *contract,
                                        const char *action, const char *json,
                                        const struct concordat_options *options,
                                        struct concordat_error **error)
{
    const struct concordat_event event = {.contract = contract, .action = action, .json = json};
    struct concordat_request *request = concordat_prepare(ledger, &event, 1, options, error);
    struct concordat_done *done = concordat_request_send(request, 0, error);
    concordat_request_free(request);
    return done;
}

/* A copy that met a pause in its block is not recorded either, and may be sent again. */
static bool is_not_recorded(const struct connection *c)
{
    return connection_refused(c, REASON_NOT_FOUND) || connection_refused(c, REASON_PAUSED);
}

/* Fails if `name` is the hexadecimal form of a recorded request's raw id, as messages and the CLI
 * print it. Reporting that request as not recorded could make the caller pay twice. */
static void refuse_shown_id(struct connection *c, const char *party, const char *name,
                            struct concordat_error **error)
{
    uint8_t id[REQUEST_ID_SIZE];
    struct submit_reply *reply = NULL;
    if (name == NULL || failed(hex_decode(bytes_text(name), id, sizeof id))) {
        return;
    }
    if (!failed(ask_outcome(c, bytes_text(party), id, &reply))) {
        (void)ERROR_SET(error, CONCORDAT_BAD_ARGUMENT, "give the bytes as raw_id",
                        "no request is named '%s', but one with these 16 bytes is recorded", name);
    } else if (!is_not_recorded(c)) {
        connection_fail(c, CONNECTION_READS, error);
    }
}

struct concordat_done *concordat_outcome_of(struct concordat_ledger *ledger,
                                            const struct concordat_options *options,
                                            struct concordat_error **error)
{
    uint8_t id[REQUEST_ID_SIZE];
    bool id_given = false;
    struct submit_reply *reply = NULL;
    struct concordat_done *done = NULL;
    if (!error_unless_given(error, ledger, "ledger") ||
        !error_unless_given(error, options, "options") ||
        !request_take_id(options, id, &id_given, error) ||
        !error_unless_given(error, id_given ? id : NULL, "id")) {
        return NULL;
    }
    const char *party = request_party(ledger, options, error);
    if (party == NULL) {
        return NULL;
    }
    struct connection *c = &ledger->connection;
    ledger_begin(ledger);
    if (!failed(ask_outcome(c, bytes_text(party), id, &reply))) {
        done = done_new(reply);
    } else if (!is_not_recorded(c)) {
        connection_fail(c, CONNECTION_READS, error);
    } else {
        refuse_shown_id(c, party, options->id, error);
    }
    connection_end(c);
    return done;
}
