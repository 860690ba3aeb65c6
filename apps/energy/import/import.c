#include "apps/energy/import/import.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "cli/common/pipeline.h"
#include "crypto/sha256.h"

enum { ATTEMPTS_MAX = 1000 };
#define IMPORT_AGAIN_TAG "concordat/import-again/v1\n"
#define CLAUSE_OTHER_EVENT_FAILED "0.7" /* in an atomic request */

/* ---- a pass over the files ---- */

void import_begin(struct import *im)
{
    slots_done(&im->slots);
    slots_init(&im->slots, im->plan, im->meter);
    settled_free(im->settled);
    im->settled = settled_new(im->session, im->law->programs[0]);
    im->day.plan = im->plan;
    by_day_leave(&im->day);
    im->has_ahead = im->in_slot = false;
    im->next_unit = 0;
    im->cut_count = 0;
}

bool import_next_event(struct import *im)
{
    while (!im->has_ahead) {
        if (im->in_slot && slots_event(&im->slots, &im->ahead)) {
            im->has_ahead = true;
        } else if (slots_next(&im->slots)) {
            im->in_slot = true;
        } else {
            return false;
        }
    }
    return true;
}

static void pass_event(struct import *im)
{
    im->has_ahead = false;
    im->next_unit++;
}

/* A day's curves take its corrections along with what is new. */
static bool has_turn(const struct unit *unit, enum unit_state turn)
{
    return unit->state == turn ||
           (unit->in_curves && turn == UNIT_NEW && unit->state == UNIT_CORRECT);
}

/* ---- days that are sent as curves ---- */

static err put_in_curves(struct import *im, const struct unit *unit)
{
    const struct slot_event *e = &im->ahead;
    struct import_compared c = {.values = e->values, .count = e->count};
    TRY(unit->had_curves ? by_day_enter(&im->day, e->day) : by_day_enter_empty(&im->day, e->day));
    if (!im->day.is_known) {
        return err_wrapf(&im->session->why, (err){ERR_DENIED}, "cannot read the recorded curves");
    }
    if (unit->was == UNIT_CORRECT) {
        TRY(import_merge(im, e, &c));
    }
    by_day_put(&im->day, e->start_s, c.values, c.count);
    return err_ok();
}

/* Passes the day of the next unit, and lays the units that have their turn over its curves. */
static err pass_day(struct import *im, enum unit_state turn, bool *ret_any)
{
    const int32_t day = im->ahead.day;
    *ret_any = false;
    for (; import_next_event(im) && im->ahead.day == day; pass_event(im)) {
        const struct unit *unit = &im->units[im->next_unit];
        require(unit->in_curves);
        if (has_turn(unit, turn)) {
            TRY(put_in_curves(im, unit));
            *ret_any = true;
        }
    }
    return err_ok();
}

static struct event event_of(const struct import *im, const struct law_event *typed)
{
    return (struct event){.contract = bytes_text(im->law->name),
                          .action = typed->action,
                          .args = typed->args,
                          .has_legal_date = typed->has_legal,
                          .legal_date = typed->legal};
}

/* A day is one request, because requests may overtake each other and its parts are numbered. */
static err gather_day(struct import *im, struct sending_item *item, uint32_t *ret_count)
{
    const size_t from = im->next_unit;
    struct day_request request;
    bool any = false;
    TRY(pass_day(im, im->turn, &any));
    if (!any) {
        return err_ok();
    }
    TRY(by_day_request(&im->day, im->units[from].number, &im->arena, &request));
    for (size_t i = 0; i < request.part_count; i++) {
        im->events[(*ret_count)++] = event_of(im, &request.parts[i]);
    }
    for (struct unit *unit = &im->units[from]; unit < im->units + im->next_unit; unit++) {
        if (has_turn(unit, im->turn)) {
            item->readings += unit->readings;
            unit->state = UNIT_SENT;
        }
    }
    return err_ok();
}

/* ---- requests ---- */

/* The event as the unit is sent: as it is, or as the correction that was found. */
static err as_sent(struct import *im, const struct unit *unit, struct slot_event *ret)
{
    struct import_compared c;
    *ret = im->ahead;
    if (unit->was == UNIT_CORRECT) {
        TRY(import_merge(im, &im->ahead, &c));
        ret->intake = &im->plan->intakes[unit->intake];
        ret->number = unit->number;
        ret->values = c.values;
        ret->count = c.count;
    }
    return err_ok();
}

static err make_event(struct import *im, const struct unit *unit, struct event *ret,
                      struct rules_bound *ret_bound)
{
    struct slot_event e;
    struct law_event typed;
    TRY(as_sent(im, unit, &e));
    TRY(import_type(im, &e, &im->arena, &typed));
    *ret = event_of(im, &typed);
    *ret_bound = typed.bound;
    return err_ok();
}

/* Gathers the next request: events of one legal date, as many as its limits allow. New slots keep
 * the boundaries of their first sending, so slots that are settled since then still take their
 * room. The units that are in it become SENT; `all`: it is only computed, with every event. */
static err gather(struct import *im, bool all, struct sending_item *item, uint32_t *ret_count)
{
    struct request_fill fill = {0};
    int32_t legal = 0;
    *ret_count = 0;
    arena_reset(&im->arena);
    while (import_next_event(im)) {
        struct unit *unit = &im->units[im->next_unit];
        struct rules_bound bound;
        struct event event;
        require(im->next_unit < im->unit_count);
        if (unit->in_curves && !all) {
            return fill.events > 0 ? err_ok() : gather_day(im, item, ret_count);
        }
        bool chosen = all || unit->state == im->turn;
        if (!chosen && im->turn != UNIT_NEW) {
            pass_event(im);
            continue;
        }
        TRY(make_event(im, unit, &event, &bound));
        if ((fill.events > 0 && event.legal_date != legal) ||
            !request_fill_add(&fill, &event, &bound)) {
            break;
        }
        legal = event.legal_date;
        if (chosen) {
            im->events[(*ret_count)++] = event;
            item->readings += unit->readings;
            unit->state = all ? unit->state : UNIT_SENT;
        }
        pass_event(im);
    }
    return err_ok();
}

/* Requests that were refused before have an answer for ever; the same events go into another
 * one. */
static void make_id(const struct import *im, uint32_t count, uint8_t ret[REQUEST_ID_SIZE])
{
    import_request_id(im->events, count, ret);
    if (im->attempt > 0) {
        struct sha256 s;
        uint8_t digest[SHA256_SIZE];
        sha256_init(&s);
        sha256_add(&s, IMPORT_AGAIN_TAG, sizeof(IMPORT_AGAIN_TAG) - 1);
        sha256_add(&s, ret, REQUEST_ID_SIZE);
        sha256_add_u32(&s, im->attempt);
        sha256_end(&s, digest);
        memcpy(ret, digest, REQUEST_ID_SIZE);
    }
}

/* A day that lacks a part would be shared among too few meters. */
static bool is_atomic(const struct import_cut *cut)
{
    return cut->day_parts > 1;
}

/* The body depends on nothing but the events, the ledger and the key. */
static void make_message(struct import *im, uint32_t count, struct buf *message)
{
    struct buf wire;
    struct body body = {.events = im->events,
                        .event_count = count,
                        .atomic = is_atomic(&im->cuts[im->cut_count - 1]),
                        .on_behalf = bytes_text(im->signers.list[0].party)};
    memcpy(body.ledger_id, im->session->profile.ledger_id, sizeof body.ledger_id);
    make_id(im, count, body.request_id);
    memcpy(im->cuts[im->cut_count - 1].id, body.request_id, REQUEST_ID_SIZE);
    request_salt(im->signers.list[0].key, &body);
    buf_init(&wire, GRPC_MESSAGE_BYTES_MAX);
    request_sign(&body, &im->signers, &wire);
    struct submit_request q = {.envelope = buf_bytes(&wire)};
    submit_request_encode(&q, message);
    buf_done(&wire);
}

static void keep_failure(struct import *im, err e, const struct errtext *why)
{
    if (failed(e) && !failed(im->failure)) {
        im->failure = e;
        im->why = *why;
    }
}

/* Gathers the next request that is not empty; how many events it has, 0: there is none. */
static uint32_t next_request(struct import *im, struct sending_item *ret)
{
    uint32_t count = 0;
    *ret = (struct sending_item){.tag = im->cut_count};
    struct import_cut cut = {.from = (uint32_t)im->next_unit};
    while (count == 0 && import_next_event(im) && !failed(im->failure)) {
        keep_failure(im, gather(im, false, ret, &count), &im->session->why);
    }
    if (count == 0 || failed(im->failure)) {
        return 0;
    }
    cut.until = (uint32_t)im->next_unit;
    cut.day_parts = im->units[cut.until - 1].in_curves ? count : 0;
    if (im->cut_count % 256 == 0) {
        im->cuts = mem_resize(im->cuts, im->cut_count + 256, sizeof cut);
    }
    im->cuts[im->cut_count++] = cut;
    im->counts.requests++;
    return count;
}

static bool next_message(void *ctx, struct buf *message, struct sending_item *ret)
{
    uint32_t count = next_request(ctx, ret);
    if (count > 0) {
        make_message(ctx, count, message);
    }
    return count > 0;
}

/* ---- answers ---- */

/* An answer that was there before this run counts as skipped; one that this run asked for again,
 * because a node went away, is this run's. */
static void take_outcome(struct import *im, struct unit *unit, const struct event_outcome *o,
                         bool before)
{
    struct import_counts *c = &im->counts;
    if (o->end == END_ACCEPTED) {
        unit->state = UNIT_DONE;
        c->skipped += before;
        c->accepted += !before;
        c->corrected += !before && unit->was == UNIT_CORRECT;
    } else if (before) {
        unit->state = UNIT_OLD;
    } else {
        unit->state = UNIT_REFUSED;
        c->rejected += o->end == END_REJECTED;
        c->faults += o->end == END_FAULT;
        import_reason(&im->refused, o->clause, o->end == END_FAULT ? o->kind : o->text,
                      unit->start_s);
    }
}

/* That of the part which has failed, if there is one. */
static const struct event_outcome *outcome_of_day(const struct submit_reply *reply)
{
    size_t i = 0;
    while (i + 1 < reply->outcome_count &&
           bytes_equal(reply->outcomes[i].clause, bytes_text(CLAUSE_OTHER_EVENT_FAILED))) {
        i++;
    }
    return &reply->outcomes[i];
}

static err take_answer(struct import *im, const struct import_cut *cut,
                       const struct client_result *r, struct errtext *reterr)
{
    struct arena a;
    struct submit_reply *reply;
    size_t sent = cut->day_parts;
    for (uint32_t i = cut->from; i < cut->until && cut->day_parts == 0; i++) {
        sent += im->units[i].state == UNIT_SENT;
    }
    arena_init(&a, (size_t)16 << 20);
    err e = submit_reply_decode(r->message, &a, &reply, reterr);
    if (!failed(e) && reply->outcome_count != sent) {
        e = err_fail(reterr, ERR_CONFLICT, "%s: %zu outcomes for %zu events", r->node,
                     reply->outcome_count, sent);
    }
    size_t at = 0;
    for (uint32_t i = cut->from; i < cut->until && !failed(e); i++) {
        if (im->units[i].state == UNIT_SENT) {
            take_outcome(im, &im->units[i],
                         cut->day_parts > 0 ? outcome_of_day(reply) : &reply->outcomes[at++],
                         im->unsigned_as != NULL || (reply->duplicate && r->attempts == 1));
        }
    }
    arena_done(&a);
    return e;
}

static bool on_answer(void *ctx, const struct sending_item *item, const struct client_result *r)
{
    struct import *im = ctx;
    struct errtext why;
    err e = err_ok();
    switch (r->end) {
    case CLIENT_ANSWERED:
        e = take_answer(im, &im->cuts[item->tag], r, &why);
        break;
    case CLIENT_REFUSED:
        if (strcmp(r->reason, reason_name(REASON_REQUEST_ID_REUSED)) == 0) {
            im->cuts[item->tag].reused = true;
            break;
        }
        e = err_fail(&why, ERR_DENIED, "a request was refused by %s: %s: %.300s", r->node,
                     r->reason, r->text);
        break;
    case CLIENT_UNKNOWN:
        e = err_fail(&why, ERR_TIMEOUT,
                     "no node answers (%.300s); run the same command again to resume", r->text);
        break;
    }
    keep_failure(im, e, &why);
    return !failed(im->failure);
}

/* ---- turns ---- */

/* An answer that is there already counts as it would after sending, so that what was refused before
 * gets the same new id. */
static err keep_request(struct import *im, const struct import_cut *cut, uint32_t count)
{
    struct session *s = im->session;
    struct body body = {.events = im->events,
                        .event_count = count,
                        .atomic = is_atomic(cut),
                        .on_behalf = bytes_text(im->unsigned_as)};
    struct get_outcome_request q = {.party = body.on_behalf};
    struct client_result known = {.node = "the ledger"};
    make_id(im, count, body.request_id);
    memcpy(q.request_id, body.request_id, sizeof q.request_id);
    get_outcome_request_encode(&q, &s->request);
    err e = session_ask(s, METHOD_GET_OUTCOME, &known.message);
    if (err_is(e, ERR_DENIED)) {
        return unsigned_add(&im->unsent, im->law, &body); /* there is no such request */
    }
    TRY(e);
    im->counts.requests--;
    return take_answer(im, cut, &known, &s->why);
}

static void keep_requests(struct import *im)
{
    struct sending_item item;
    for (uint32_t count; (count = next_request(im, &item)) > 0;) {
        keep_failure(im, keep_request(im, &im->cuts[item.tag], count), &im->session->why);
    }
}

/* The id is derived from the events, so the other body has the same ones: it was signed with
 * another key, or by the web UI, which adds an expiry. */
static err take_reused(struct import *im)
{
    struct session *s = im->session;
    for (size_t i = 0; i < im->cut_count && !failed(im->failure); i++) {
        struct import_cut *cut = &im->cuts[i];
        if (!cut->reused) {
            continue;
        }
        struct get_outcome_request q = {.party = bytes_text(im->signers.list[0].party)};
        struct client_result known = {.node = "the ledger", .attempts = 1};
        cut->reused = false;
        memcpy(q.request_id, cut->id, sizeof q.request_id);
        get_outcome_request_encode(&q, &s->request);
        TRY(session_ask(s, METHOD_GET_OUTCOME, &known.message));
        TRY(take_answer(im, cut, &known, &s->why));
    }
    return err_ok();
}

/* Sends all units of one state; how many there were. */
static size_t send_turn(struct import *im, enum unit_state turn)
{
    struct sending sending = {.client = im->session->client,
                              .ctx = im,
                              .next = next_message,
                              .on_answer = on_answer,
                              .rate = im->rate,
                              .silent = im->session->given->json};
    size_t count = 0;
    for (size_t i = 0; i < im->unit_count; i++) {
        bool chosen = has_turn(&im->units[i], turn);
        sending.readings += chosen ? im->units[i].readings : 0;
        count += chosen;
    }
    if (count > 0 && !failed(im->failure)) {
        im->turn = turn;
        import_begin(im);
        if (im->unsigned_as != NULL) {
            keep_requests(im);
        } else {
            sending_run(&sending);
            keep_failure(im, take_reused(im), &im->session->why);
        }
    }
    return count;
}

/* Passes the next unit, or its whole day. *ret_accepted is false if it is OLD, and the ledger would
 * still refuse it. */
static err try_old(struct import *im, bool *ret_accepted)
{
    const struct unit *unit = &im->units[im->next_unit];
    struct import_day_trial trial = {im->next_unit, 0, UNIT_OLD, &im->refused};
    struct slot_event e;
    bool any = false;
    *ret_accepted = true;
    if (unit->in_curves) {
        TRY(pass_day(im, UNIT_OLD, &any));
        trial.until = im->next_unit;
        return any ? import_try_day(im, &trial, ret_accepted) : err_ok();
    }
    if (unit->state == UNIT_OLD) {
        TRY(as_sent(im, unit, &e));
        TRY(import_try(im, &e, ret_accepted, &im->refused));
    }
    pass_event(im);
    return err_ok();
}

/* Of what was refused before, only that is sent again which the ledger would accept now. */
static err judge_old(struct import *im)
{
    state_cache_forget(im->mirror);
    import_begin(im);
    while (import_next_event(im)) {
        struct unit *unit = &im->units[im->next_unit];
        bool accepted = false;
        TRY(try_old(im, &accepted));
        for (; !accepted && unit < im->units + im->next_unit; unit++) {
            if (unit->state == UNIT_OLD) {
                unit->state = UNIT_REFUSED;
                im->counts.skipped++;
            }
        }
    }
    return err_ok();
}

static size_t count_old(const struct import *im)
{
    size_t count = 0;
    for (size_t i = 0; i < im->unit_count; i++) {
        count += im->units[i].state == UNIT_OLD;
    }
    return count;
}

err import_send(struct import *im)
{
    im->events = mem_new(EVENTS_MAX, sizeof *im->events);
    (void)send_turn(im, UNIT_NEW);
    (void)send_turn(im, UNIT_CORRECT);
    if (count_old(im) > 0 && !failed(im->failure)) {
        keep_failure(im, judge_old(im), &im->session->why);
    }
    for (im->attempt = 1; im->attempt < ATTEMPTS_MAX && !failed(im->failure); im->attempt++) {
        if (send_turn(im, UNIT_OLD) == 0) {
            break;
        }
    }
    im->session->why = im->why;
    return im->failure;
}

/* ---- amounts that the contract does not keep ---- */

/* Whether a request that holds all events from..until was answered, and all were accepted. */
static err ask_outcome(struct import *im, const char *party, uint32_t count, bool *ret_accepted)
{
    struct session *s = im->session;
    struct get_outcome_request q = {.party = bytes_text(party)};
    struct bytes answer;
    struct submit_reply *r;
    make_id(im, count, q.request_id);
    get_outcome_request_encode(&q, &s->request);
    err e = session_ask(s, METHOD_GET_OUTCOME, &answer);
    *ret_accepted = false;
    if (err_is(e, ERR_DENIED)) {
        return err_ok(); /* there is no such request */
    }
    TRY(e);
    TRY(submit_reply_decode(answer, &s->arena, &r, &s->why));
    *ret_accepted = request_accepted(r);
    return err_ok();
}

err import_recall(struct import *im, const char *party)
{
    bool any = false;
    for (size_t i = 0; i < im->unit_count; i++) {
        any |= im->units[i].state == UNIT_KNOWN;
    }
    if (!any) {
        return err_ok();
    }
    im->events = mem_new(EVENTS_MAX, sizeof *im->events);
    im->turn = UNIT_NEW;
    import_begin(im);
    while (import_next_event(im)) {
        struct sending_item item = {0};
        uint32_t count = 0;
        size_t from = im->next_unit;
        bool accepted = false;
        TRY(gather(im, true, &item, &count));
        TRY(ask_outcome(im, party, count, &accepted));
        for (size_t i = from; i < im->next_unit; i++) {
            struct unit *unit = &im->units[i];
            if (unit->state == UNIT_KNOWN && !accepted) {
                import_reason(&im->kept, bytes_text(""),
                              bytes_text("settled already; the contract does not keep the amount, "
                                         "so it cannot be compared"),
                              unit->start_s);
            }
            unit->state = unit->state != UNIT_KNOWN ? unit->state
                          : accepted                ? UNIT_SAME
                                                    : UNIT_KEPT;
        }
    }
    free(im->events);
    im->events = NULL;
    return err_ok();
}

void import_done(struct import *im)
{
    slots_done(&im->slots);
    settled_free(im->settled);
    by_day_leave(&im->day);
    state_cache_free(im->mirror);
    list_import_done(&im->days);
    allocation_done(&im->allocation);
    billed_readings_done(&im->billed);
    summary_done(&im->summary);
    signers_done(&im->signers);
    unsigned_done(&im->unsent);
    arena_done(&im->arena);
    free(im->merged);
    free(im->units);
    free(im->events);
    free(im->cuts);
    free(im->unsettled.items);
}
