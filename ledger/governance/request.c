#include "ledger/state/request.h"

#include <stdio.h>

#include "base/require.h"
#include "ledger/state/former_members.h"
#include "ledger/state/govern.h"
#include "ledger/state/level.h"
#include "ledger/state/state.h"

__attribute__((format(printf, 3, 4))) static enum reason
refuse(struct ledger_refusal *refusal, enum reason reason, const char *fmt, ...)
{
    va_list args;
    va_start(args, fmt);
    refusal->reason = reason;
    (void)vsnprintf(refusal->text, sizeof(refusal->text), fmt, args);
    va_end(args);
    return reason;
}

static enum reason decode_failed(const struct request *request, err e, const struct errtext *why,
                                 struct ledger_refusal *refusal)
{
    if (err_is(e, ERR_LIMIT)) {
        return refuse(refusal, REASON_TOO_LARGE, "%.200s", why->text);
    }
    /* The one decoding error with a reason of its own: nobody signed. */
    if (err_is(e, ERR_DENIED)) {
        return refuse(refusal, REASON_UNSIGNED, "%s", why->text);
    }
    return refuse(refusal, REASON_MALFORMED, "%.200s", why->text);
}

static bool is_governance(const struct event *event)
{
    return bytes_equal(event->contract, bytes_text(GOVERNANCE_CONTRACT));
}

/* Actions of the reserved contract travel alone: their effects are on the tables of who may sign
 * and which text is law, and those change between blocks only. */
static enum reason governance_check(struct request *request, struct ledger_refusal *refusal)
{
    const struct body *body = &request->envelope->body;
    request->governance = is_governance(&body->events[0]);
    for (uint32_t i = 1; i < body->event_count; i++) {
        if (is_governance(&body->events[i]) != request->governance) {
            return refuse(refusal, REASON_MALFORMED,
                          "body.events[%u].contract: actions of 'ledger' stand in requests of "
                          "their own",
                          i);
        }
    }
    if (request->governance && body->atomic) {
        return refuse(refusal, REASON_MALFORMED,
                      "body.atomic: actions of 'ledger' are judged one by one");
    }
    return REASON_NONE;
}

enum reason request_form_check(const struct ledger *l, struct request *request,
                               struct ledger_refusal *refusal)
{
    const struct envelope *envelope = request->envelope;
    const struct setting_value *limits = l->settings.now;
    if (envelope->body_bytes.size > limits[SETTING_BODY_BYTES_MAX].number) {
        return refuse(refusal, REASON_TOO_LARGE, "body: longer than %llu bytes",
                      (unsigned long long)limits[SETTING_BODY_BYTES_MAX].number);
    }
    if (envelope->body.event_count > limits[SETTING_EVENTS_MAX].number) {
        return refuse(refusal, REASON_TOO_LARGE, "body.events: more than %llu",
                      (unsigned long long)limits[SETTING_EVENTS_MAX].number);
    }
    if (memcmp(envelope->body.ledger_id, l->id, sizeof(l->id)) != 0) {
        return refuse(refusal, REASON_WRONG_LEDGER, "body.ledger_id: that is another ledger");
    }
    return governance_check(request, refusal);
}

enum reason request_decode(const struct ledger *l, const struct request_input *input,
                           struct arena *a, struct request *ret, struct ledger_refusal *refusal)
{
    require(l != NULL);
    require(ret != NULL);
    require(refusal != NULL);
    *ret = (struct request){0};
    struct envelope *envelope = NULL;
    struct errtext why = {{0}};
    const uint32_t level = level_at(&l->levels, input->height);
    err e = level >= LEVEL_6   ? envelope_decode(input->wire, a, &envelope, &why)
            : level >= LEVEL_2 ? envelope_decode_level_2(input->wire, a, &envelope, &why)
                               : envelope_decode_first(input->wire, a, &envelope, &why);
    if (input->hash != NULL) {
        memcpy(ret->hash, input->hash, sizeof(ret->hash));
    } else {
        envelope_request_hash(input->wire, ret->hash);
    }
    if (failed(e)) {
        return decode_failed(ret, e, &why, refusal);
    }
    ret->envelope = envelope;
    return request_form_check(l, ret, refusal);
}

static enum reason signer_check(const struct ledger *l, uint64_t height, struct request *request,
                                struct ledger_refusal *refusal)
{
    const struct envelope *envelope = request->envelope;
    size_t at = request->signer_count;
    const struct ledger_key *key = NULL;
    struct party *party = parties_find_key(&l->parties, envelope->signatures[at].key_id, &key);
    if (party == NULL || !party_key_known(key, height)) {
        return refuse(refusal, REASON_UNKNOWN_KEY, "signatures[%zu].key_id: no party has this key",
                      at);
    }
    struct bytes name = bytes_text(party->name);
    for (size_t i = 0; i < at; i++) {
        if (bytes_equal(request->signers[i], name)) {
            return refuse(refusal, REASON_SIGNED_TWICE, "signatures[%zu]: %s signed already", at,
                          party->name);
        }
    }
    memcpy(request->checks[at].public_key, key->public_key, 32);
    memcpy(request->checks[at].signature, envelope->signatures[at].value, 64);
    request->signers[at] = name;
    request->parties[at] = party;
    request->signer_count++;
    return REASON_NONE;
}

enum reason request_signers(const struct ledger *l, uint64_t height, struct request *request,
                            struct ledger_refusal *refusal)
{
    enum reason reason = REASON_NONE;
    for (uint32_t i = 0; i < request->envelope->signature_count && reason == REASON_NONE; i++) {
        reason = signer_check(l, height, request, refusal);
    }
    return reason;
}

static bool is_among(struct bytes name, const struct bytes *names, size_t count)
{
    size_t i = 0;
    while (i < count && !bytes_equal(names[i], name)) {
        i++;
    }
    return i < count;
}

/* A request that names its signers is judged with their signatures or not at all: whoever carries
 * it could else drop one, or add another, and have it rejected for ever. */
static enum reason named_check(const struct request *request, struct ledger_refusal *refusal)
{
    const struct body *body = &request->envelope->body;
    for (uint32_t i = 0; i < body->signer_count; i++) {
        if (!is_among(body->signers[i], request->signers, request->signer_count)) {
            return refuse(refusal, REASON_NOT_A_SIGNER,
                          "body.signers: '%.*s' has not signed yet; nothing is entered",
                          (int)body->signers[i].size, (const char *)body->signers[i].data);
        }
    }
    for (size_t i = 0; i < request->signer_count && body->signer_count > 0; i++) {
        if (!is_among(request->signers[i], body->signers, body->signer_count)) {
            return refuse(refusal, REASON_NOT_A_SIGNER, "signatures[%zu]: '%.*s' is none of %s", i,
                          (int)request->signers[i].size, (const char *)request->signers[i].data,
                          "body.signers");
        }
    }
    return REASON_NONE;
}

static enum reason attributes_check(const struct ledger *l, const struct request *request,
                                    const struct key_attributes *key, uint64_t now_ns,
                                    struct ledger_refusal *refusal)
{
    if (key_attributes_expired(key, now_ns)) {
        return refuse(refusal, REASON_KEY_REVOKED, "signatures: a signing key has expired");
    }
    if (key->purpose == KEY_PURPOSE_INVITATION &&
        (request->signer_count != 1 || !govern_is_key_change(l, request))) {
        return refuse(refusal, REASON_NOT_A_SIGNER,
                      "signatures: an invitation signs only its own exchange, `key_change`");
    }
    return REASON_NONE;
}

/* A governance action ignores the signature of a former member or its officer, so that a request
 * which was signed before it left stays usable. */
static bool signs_for_former_member(const struct ledger *l, uint64_t height,
                                    const struct request *request, const struct party *party)
{
    return (party->kind == PARTY_PLAIN || !request->governance) &&
           former_member_at(l, bytes_text(party->institution), height);
}

static enum reason signers_check(const struct ledger *l, const struct request_input *input,
                                 struct request *request, struct ledger_refusal *refusal)
{
    const struct envelope *envelope = request->envelope;
    const uint64_t height = input->height;
    enum reason reason = request_signers(l, height, request, refusal);
    if (reason != REASON_NONE) {
        return reason;
    }
    /* After all keys are found, so that a revoked one can still be told from a forged one. */
    for (uint32_t i = 0; i < envelope->signature_count; i++) {
        const struct ledger_key *key = NULL;
        (void)parties_find_key(&l->parties, envelope->signatures[i].key_id, &key);
        if (party_key_revoked(key, height)) {
            return refuse(refusal, REASON_KEY_REVOKED,
                          "signatures[%u].key_id: revoked in block %llu", i,
                          (unsigned long long)key->revoked_height);
        }
        if (signs_for_former_member(l, height, request, request->parties[i])) {
            return refuse(refusal, REASON_KEY_REVOKED,
                          "signatures[%u].key_id: the party's institution %s has left the ledger",
                          i, request->parties[i]->institution);
        }
        reason = attributes_check(l, request, &key->attributes, input->now_ns, refusal);
        if (reason != REASON_NONE) {
            return reason;
        }
    }
    if (is_among(envelope->body.on_behalf, request->signers, request->signer_count)) {
        return named_check(request, refusal);
    }
    return refuse(refusal, REASON_NOT_A_SIGNER, "body.on_behalf: '%.*s' did not sign",
                  (int)envelope->body.on_behalf.size, (const char *)envelope->body.on_behalf.data);
}

/* The static bound of one event under the version that would apply; nothing for one that no
 * contract knows, which is recorded as rejection 0.1 without evaluation. */
struct ledger_cost request_event_cost(const struct ledger *l, uint64_t height, int32_t today,
                                      const struct event *event)
{
    struct ledger_cost cost = {.events = 1};
    if (is_governance(event)) {
        cost.steps = govern_cost(event->action);
        return cost;
    }
    int32_t day = event->has_legal_date ? event->legal_date : today;
    bool known = false;
    const struct rules_program *program =
        contracts_pick(&l->contracts, event->contract, day, height, &known);
    if (program == NULL) {
        return cost;
    }
    const struct rules_event_facts *facts = rules_program_event_find(program, event->action);
    if (facts != NULL) {
        cost.steps = facts->bound.steps;
        cost.effects = facts->bound.effects;
        cost.bytes = facts->bound.bytes;
    }
    return cost;
}

bool ledger_cost_add(const struct ledger *l, struct ledger_cost *sum,
                     const struct ledger_cost *cost)
{
    require(l != NULL);
    require(sum != NULL);
    const struct setting_value *limits = l->settings.now;
    /* No overflow: limits and bounds of an event stay far below 2^62 (base/limits.h). */
    if (sum->events + cost->events > (int64_t)EVENTS_MAX ||
        sum->steps + cost->steps > (int64_t)limits[SETTING_REQUEST_STEPS_MAX].number ||
        sum->effects + cost->effects > (int64_t)limits[SETTING_REQUEST_EFFECTS_MAX].number ||
        sum->bytes + cost->bytes > (int64_t)limits[SETTING_REQUEST_BYTES_MAX].number) {
        return false;
    }
    sum->events += cost->events;
    sum->steps += cost->steps;
    sum->effects += cost->effects;
    sum->bytes += cost->bytes;
    return true;
}

enum reason request_cost_check(const struct ledger *l, uint64_t height, int32_t today,
                               struct request *request, struct ledger_refusal *refusal)
{
    const struct body *body = &request->envelope->body;
    for (uint32_t i = 0; i < body->event_count; i++) {
        struct ledger_cost cost = request_event_cost(l, height, today, &body->events[i]);
        if (!ledger_cost_add(l, &request->cost, &cost)) {
            return refuse(
                refusal, REASON_TOO_COSTLY,
                "body.events: what %u events may cost is over the limit of a request; the "
                "first %u fit",
                body->event_count, i);
        }
    }
    return REASON_NONE;
}

enum reason request_pause_check(const struct ledger *l, const struct request *request,
                                struct ledger_refusal *refusal)
{
    const struct body *body = &request->envelope->body;
    for (uint32_t i = 0; l->brakes.count > 0 && i < body->event_count; i++) {
        const struct bytes contract = body->events[i].contract;
        const struct brake_status brake = ledger_brake(l, contract);
        if (brake.stopped_ns != 0) {
            return refuse(refusal, REASON_PAUSED,
                          "%.*s is paused %s; nothing was recorded, so send the request again %s",
                          (int)contract.size, (const char *)contract.data,
                          brake.paused ? "by the institutions" : "while its timers are changed",
                          brake.paused ? "once they resume it" : "in a moment");
        }
    }
    return REASON_NONE;
}

enum reason request_check(const struct ledger *l, const struct request_input *input,
                          struct request *request, struct ledger_refusal *refusal)
{
    require(l != NULL);
    require(request->envelope != NULL);
    enum reason reason = signers_check(l, input, request, refusal);
    if (reason != REASON_NONE) {
        return reason;
    }
    const struct body *body = &request->envelope->body;
    if (body->not_after_ns != 0 && body->not_after_ns < input->now_ns) {
        return refuse(refusal, REASON_EXPIRED, "body.not_after_ns: that time is past");
    }
    if (request_pause_check(l, request, refusal) != REASON_NONE) {
        return REASON_PAUSED;
    }
    const int32_t today = ledger_day(l, input->height, input->now_ns);
    return request_cost_check(l, input->height, today, request, refusal);
}

bool request_verify(struct ledger *l, const struct request *request)
{
    require(l != NULL);
    require(request->signer_count == request->envelope->signature_count);
    uint8_t message[SIGNING_INPUT_SIZE];
    request_signing_input(request->envelope->body_bytes, message);
    for (size_t i = 0; i < request->signer_count; i++) {
        const struct ledger_check *check = &request->checks[i];
        if (!sign_check(check->public_key, bytes_of(message, sizeof(message)), check->signature)) {
            return false;
        }
    }
    return true;
}
