/* The requests of a list import. */
#include "apps/common/lists/list_history.h"
#include "apps/common/lists/list_import.h"
#include "base/map.h"
#include "cli/common/profile_options.h"
#include "cli/common/submission.h"
#include "cli/common/unsigned.h"
#include "clients/core/cosigners.h"
#include "crypto/sha256.h"

/* The rows of one request. */
struct request {
    struct body body;
    struct event events[SIMULATE_DETAILS_MAX];
    struct import_row *rows[SIMULATE_DETAILS_MAX];
    const struct rules_event_facts *facts[SIMULATE_DETAILS_MAX];
};

/* The party that owns the requests: the first of --as, or the event's only signer. */
static err find_owner(const struct list_import *m, struct bytes *ret)
{
    const struct option_values *signers = &m->options.signers;
    const size_t needed = m->facts->signer_count;
    if (signers->count == 0 && needed != 1) {
        return err_fail(&m->session->why, ERR_INVALID, "no signer: give --as PARTY");
    }
    *ret = signers->count > 0 ? bytes_text(signers->items[0]) : m->facts->signers[0];
    /* The order of --as must not change the requests' identity. */
    *ret = needed > 1 && !m->by_state ? m->facts->signers[0] : *ret;
    return err_ok();
}

/* Stored requests depend on this and on identify_rows: a change would repeat earlier imports. */
static void request_id(const struct import_row *row, uint8_t ret[REQUEST_ID_SIZE])
{
    struct buf text;
    buf_init(&text, (size_t)2 * SHA256_SIZE);
    buf_put(&text, row->content, sizeof row->content);
    buf_printf(&text, "%u", row->attempt);
    request_id_of_text(buf_bytes(&text), ret);
    buf_done(&text);
}

/* Equal rows are separate events: each is identified by the hash of the previous one. The only
 * secret is --batch: with one derived from the signer's key, a rotated or second key would record
 * every row again, and --unsigned has no key. */
static void identify_rows(struct list_import *m)
{
    const char *batch = m->options.batch;
    const char *prefix = arena_printf(&m->arena, "concordat/list/v1\n%s\n%s\n%s", m->law->name,
                                      arena_text(&m->arena, m->event), batch == NULL ? "" : batch);
    struct map seen;
    map_init(&seen, 0, 0);
    for (struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        const struct import_row *equal = map_put(&seen, row->typed.args, row);
        struct sha256 hash;
        sha256_init(&hash);
        if (equal != NULL) {
            row->repeats = true;
            sha256_add(&hash, equal->content, sizeof equal->content);
        } else {
            sha256_add(&hash, prefix, strlen(prefix) + 1);
            sha256_add_bytes(&hash, row->typed.args);
        }
        sha256_end(&hash, row->content);
    }
    map_done(&seen);
}

static err find_row(struct session *s, struct bytes owner, struct import_row *row)
{
    for (;; row->attempt++) {
        struct get_outcome_request q = {.party = owner};
        struct submit_reply *r = NULL;
        struct bytes answer = {0};
        arena_reset(&s->arena);
        request_id(row, q.request_id);
        get_outcome_request_encode(&q, &s->request);
        const err e = session_ask(s, METHOD_GET_OUTCOME, &answer);
        if (err_is(e, ERR_DENIED) && s->refusal.reason == REASON_PRUNED) {
            row->there = true; /* its outcome is gone, and it must not count twice */
            return err_ok();
        }
        if (err_is(e, ERR_DENIED)) {
            return err_ok(); /* unknown, or unreadable: then the ledger detects the duplicate */
        }
        TRY(e);
        TRY(submit_reply_decode(answer, &s->arena, &r, &s->why));
        if (request_accepted(r)) {
            row->there = true;
            row->recorded_ns = r->time_ns;
            return err_ok();
        }
    }
}

static void find_row_in(struct list_history *history, struct import_row *row)
{
    struct import_row tried = *row;
    for (tried.attempt = 0; !row->there; tried.attempt++) {
        uint8_t id[REQUEST_ID_SIZE];
        request_id(&tried, id);
        const struct past_request *past = map_get(&history->requests, bytes_of(id, sizeof id));
        if (past == NULL) {
            return;
        }
        row->there = past->accepted;
        row->recorded_ns = past->time_ns;
    }
}

/* Whether a row that seems new is dated within the pruned history. */
static err has_pruned_date(struct list_import *m, bool *ret)
{
    struct history_reply *r = NULL;
    TRY(session_history(m->session, 0, &r));
    const int64_t last_day = (int64_t)(r->cut.time_ns / NS_PER_S / 86400) + 1; /* in any zone */
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        *ret |= !row->there && row->typed.has_legal && row->typed.legal <= last_day;
    }
    return err_ok();
}

/* The ledger detects a duplicate only among the requests of one party. */
static err find_rows_of_predecessors(struct list_import *m, struct bytes owner)
{
    struct law_parties before;
    struct list_history history;
    TRY(law_predecessors(m->law, owner, &before));
    if (before.count == 0) {
        return err_ok();
    }
    const err e = list_history_read(m, &before, &history);
    m->there = 0;
    for (size_t i = 0; i < m->row_count; i++) {
        find_row_in(&history, &m->rows[i]);
        m->there += m->rows[i].there;
    }
    map_done(&history.requests);
    TRY(e);
    if (m->there == m->row_count || (!history.hidden && !history.erased && !history.pruned)) {
        return err_ok();
    }
    if (history.pruned) {
        TRY(has_pruned_date(m, &history.hidden));
    }
    const char *name = arena_text(&m->arena, before.names[0]);
    if (history.hidden && m->options.batch == NULL) {
        return err_fail(&m->session->why, ERR_INVALID,
                        "has %s already imported this list? This profile cannot read that party's "
                        "requests%s; if the rows are new, name the list with --batch",
                        name, history.pruned ? ", or they were pruned" : "");
    }
    complain(EXIT_DONE,
             "warning: some earlier requests are erased, pruned or unreadable, so rows that %s "
             "has imported may be recorded again",
             name);
    return err_ok();
}

err list_import_find_recorded(struct list_import *m)
{
    struct bytes owner = {0};
    TRY(find_owner(m, &owner));
    identify_rows(m);
    for (size_t i = 0; i < m->row_count; i++) {
        TRY(find_row(m->session, owner, &m->rows[i]));
        m->there += m->rows[i].there;
    }
    if (m->there < m->row_count) {
        TRY(find_rows_of_predecessors(m, owner));
    }
    if (m->there == 0 && m->options.check && m->options.batch == NULL) {
        find_notice(&m->findings, NULL, bytes_of(NULL, 0),
                    "erased values can be guessed from request IDs; for personal data, give the "
                    "same random, secret --batch in every run");
    }
    return err_ok();
}

/* Takes up to `most` new rows from *next on. The request is empty if none is left. */
static err fill_request(struct list_import *m, struct import_row *rows, size_t count, size_t *next,
                        uint32_t most, struct request *ret)
{
    struct request_fill fill = {0};
    struct body *body = &ret->body;
    *body = submission_body(m->session, bytes_text(""), ret->events, 0);
    arena_reset(&m->session->arena);
    for (; *next < count && body->event_count < most; (*next)++) {
        struct import_row *row = &rows[*next];
        const struct event event = {.contract = bytes_text(m->law->name),
                                    .action = row->typed.action,
                                    .args = row->typed.args,
                                    .has_legal_date = row->typed.has_legal,
                                    .legal_date = row->typed.legal};
        if (row->there) {
            continue;
        }
        if (!request_fill_add(&fill, &event, &row->typed.bound)) {
            break;
        }
        ret->rows[body->event_count] = row;
        ret->facts[body->event_count] = row->typed.facts;
        ret->events[body->event_count++] = event;
    }
    return body->event_count == 0 ? err_ok() : find_owner(m, &body->on_behalf);
}

static err next_request(struct list_import *m, size_t *next, uint32_t most, struct request *ret)
{
    return fill_request(m, m->rows, m->row_count, next, most, ret);
}

size_t list_import_request_count(struct list_import *m)
{
    struct request request;
    size_t next = 0;
    size_t count = 0;
    while (!failed(next_request(m, &next, SIMULATE_DETAILS_MAX, &request)) &&
           request.body.event_count > 0) {
        count++;
    }
    return count;
}

static bool check_outcome(struct list_import *m, const struct import_row *row,
                          const struct event_outcome *o)
{
    if (o->end != END_ACCEPTED) {
        m->rejected++;
        list_import_reject(m, row, o->clause, o->text.size > 0 ? o->text : o->kind);
    }
    return o->end == END_ACCEPTED;
}

static uint32_t dry_run_rows_max(const struct list_import *m)
{
    const int64_t fit = SIMULATE_STEPS_MAX / (m->facts->bound.steps + 1);
    if (fit == 0) {
        return 1;
    }
    return fit < SIMULATE_DETAILS_MAX ? (uint32_t)fit : SIMULATE_DETAILS_MAX;
}

err list_import_effects(struct list_import *m, struct import_row *rows, size_t count, json_t *ret)
{
    struct request request;
    struct simulate_reply *r = NULL;
    size_t next = 0;
    TRY(fill_request(m, rows, count, &next, dry_run_rows_max(m), &request));
    TRY(submission_try(m->session, &request.body, m->facts, &r));
    for (size_t i = 0; i < r->event_count; i++) {
        const struct simulated *event = &r->events[i];
        if (!event->timer) {
            json_t *effects =
                json_loadb((const char *)event->effects.data, event->effects.size, 0, NULL);
            const bool withheld =
                effects == NULL || (event->sifted && json_array_size(effects) == 0);
            json_array_append(ret, withheld || event->outcome.end != END_ACCEPTED ? json_null()
                                                                                  : effects);
            json_decref(effects);
        }
    }
    if (next == 0 || json_array_size(ret) != next) {
        return err_fail(&m->session->why, ERR_INVALID, "the dry run is incomplete");
    }
    return err_ok();
}

static err simulate(struct list_import *m, const struct request *request)
{
    struct simulate_reply *r = NULL;
    TRY(submission_try(m->session, &request->body, m->facts, &r));
    for (size_t i = 0, row = 0; i < r->event_count && row < request->body.event_count; i++) {
        if (!r->events[i].timer) {
            (void)check_outcome(m, request->rows[row++], &r->events[i].outcome);
        }
    }
    return err_ok();
}

err list_import_simulate(struct list_import *m)
{
    const uint32_t most = dry_run_rows_max(m);
    struct request request;
    size_t next = 0;
    for (;;) {
        TRY(next_request(m, &next, most, &request));
        if (request.body.event_count == 0) {
            return err_ok();
        }
        const err e = simulate(m, &request);
        if (err_is(e, ERR_DENIED)) {
            find_notice(&m->findings, NULL, bytes_of(NULL, 0),
                        "only the values were checked, as the node refuses a dry run: %s",
                        m->session->why.text);
            return err_ok();
        }
        TRY(e);
    }
}

static err submit(struct list_import *m, struct request *request, const struct signers *signers)
{
    struct session *s = m->session;
    struct submit_reply *r = NULL;
    struct bytes answer = {0};
    struct buf wire;
    if (!m->by_state || signers->count > 1) {
        TRY(cosigners_name(s, signers, request->facts, &request->body));
    }
    const struct bytes missing = cosigners_missing(&request->body, signers);
    if (missing.size > 0) {
        return err_fail(&s->why, ERR_INVALID, "%s must sign as well: add --as",
                        arena_text(&s->arena, missing));
    }
    request_salt(signers->list[0].key, &request->body);
    buf_init_in(&wire, &s->arena, GRPC_MESSAGE_BYTES_MAX);
    request_sign(&request->body, signers, &wire);
    const struct submit_request q = {.envelope = buf_bytes(&wire), .match_events = true};
    submit_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_SUBMIT, &answer));
    TRY(submit_reply_decode(answer, &s->arena, &r, &s->why));
    for (size_t i = 0; i < r->outcome_count && i < request->body.event_count; i++) {
        if (check_outcome(m, request->rows[i], &r->outcomes[i]) && !request->rows[i]->derived) {
            struct import_row *row = request->rows[i];
            row->there = r->duplicate && !m->by_state;
            row->recorded_ns = r->time_ns;
            ++*(row->there ? &m->there : &m->accepted);
        }
    }
    return err_ok();
}

static err load_signers(struct list_import *m, struct bytes owner, struct signers *ret)
{
    struct session *s = m->session;
    if (m->options.signers.count == 0) {
        return signers_add_party(ret, &s->profile, arena_text(&m->arena, owner), &s->why);
    }
    for (size_t i = 0; i < m->options.signers.count; i++) {
        TRY(signers_add_party(ret, &s->profile, m->options.signers.items[i], &s->why));
    }
    return err_ok();
}

static err submit_all(struct list_import *m, struct signers *signers, struct unsigned_requests *u)
{
    struct request request;
    size_t next = 0;
    for (;;) {
        TRY(next_request(m, &next, m->by_state ? SIMULATE_DETAILS_MAX : 1, &request));
        if (request.body.event_count == 0) {
            return unsigned_write(u, m->session);
        }
        if (!m->by_state) {
            request_id(request.rows[0], request.body.request_id);
        }
        if (m->options.write_unsigned) {
            TRY(unsigned_add(u, m->law, &request.body));
            continue;
        }
        if (signers->count == 0) {
            TRY(load_signers(m, request.body.on_behalf, signers));
        }
        const err e = submit(m, &request, signers);
        if (failed(e) && m->path == NULL) {
            return err_wrapf(&m->session->why, e, "stopped at %s; it is safe to run again",
                             request.rows[0]->at.file);
        }
        if (failed(e)) {
            return err_wrapf(&m->session->why, e, "stopped at line %llu; it is safe to run again",
                             (unsigned long long)request.rows[0]->at.line);
        }
    }
}

err list_import_submit(struct list_import *m)
{
    struct signers signers = {.count = 0};
    struct unsigned_requests unsent = {.count = 0};
    const err e = submit_all(m, &signers, &unsent);
    signers_done(&signers);
    unsigned_done(&unsent);
    return e;
}
