/* The requests of a list import. */
#include "apps/common/lists/list_import.h"
#include "base/progress.h"
#include "cli/common/ordered_submission.h"
#include "cli/common/profile_options.h"
#include "cli/common/sender.h"
#include "cli/common/submission.h"
#include "cli/common/unsigned.h"
#include "clients/core/cosigners.h"

/* The rows of one request. */
struct request {
    struct body body;
    struct event events[SIMULATE_DETAILS_MAX];
    struct import_row *rows[SIMULATE_DETAILS_MAX];
    const struct rules_event_facts *facts[SIMULATE_DETAILS_MAX];
};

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
        const struct event event = event_from_typed(m->law, &row->typed);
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
    return body->event_count == 0 ? err_ok() : list_import_owner(m, &body->on_behalf);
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

static bool check_outcome(struct list_import *m, struct import_row *row,
                          const struct event_outcome *o)
{
    if (o->end != END_ACCEPTED) {
        m->rejected++;
        row->rejected = true;
        list_import_reject(m, row, o->clause, outcome_reason(o));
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
            json_auto_t *effects =
                json_loadb((const char *)event->effects.data, event->effects.size, 0, NULL);
            const bool withheld =
                effects == NULL || (event->filtered && json_array_size(effects) == 0);
            json_array_append(ret, withheld || event->outcome.end != END_ACCEPTED ? json_null()
                                                                                  : effects);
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
        if (err_is(e, ERR_DENIED) && m->session->refusal.reason != REASON_PAUSED) {
            find_note(&m->findings, NULL, bytes_of(NULL, 0),
                      "only the values were checked, as the node refuses a dry run: %s",
                      m->session->why.text);
            return err_ok();
        }
        TRY(e);
    }
}

struct submission {
    struct list_import *import;
    struct signers signers;
    struct unsigned_requests unsent;
    struct ordered_submission queue;
    struct progress progress;
    size_t answered; /* rows */
};

/* The request has the new rows from `first` on. */
static void on_reply(void *ctx, void *first, const struct submit_reply *r)
{
    struct submission *s = ctx;
    struct list_import *m = s->import;
    size_t i = 0;
    for (struct import_row *row = first; i < r->outcome_count && row < m->rows + m->row_count;
         row++) {
        if (!row->there && check_outcome(m, row, &r->outcomes[i++]) && !row->derived) {
            row->there = r->duplicate && !m->by_state;
            row->recorded_ns = r->time_ns;
            ++*(row->there ? &m->there : &m->accepted);
        }
    }
    s->answered += i;
    progress_show(&s->progress, s->answered, "");
}

static err name_signers(struct submission *s, struct request *request)
{
    struct session *session = s->import->session;
    if (!s->import->by_state || s->signers.count > 1) {
        TRY(cosigners_name(session, &s->signers, request->facts, &request->body));
    }
    const struct bytes missing = cosigners_missing(&request->body, &s->signers);
    if (missing.size > 0) {
        return err_fail(&session->why, ERR_INVALID, "%s must sign as well: add --as",
                        arena_text(&session->arena, missing));
    }
    return err_ok();
}

static err stopped_at(const struct list_import *m, const struct import_row *row, err e)
{
    const char *how = m->options.batch == NULL ? "" : " with the same --batch";
    if (m->path == NULL) {
        return err_wrapf(&m->session->why, e, "stopped at %s; it is safe to run again%s",
                         row->at.file, how);
    }
    return err_wrapf(&m->session->why, e, "stopped at line %llu; it is safe to run again%s",
                     (unsigned long long)row->at.line, how);
}

static err flush(struct submission *s)
{
    const err e = ordered_submission_flush(&s->queue);
    return failed(e) ? stopped_at(s->import, ordered_submission_failed_at(&s->queue), e) : e;
}

static err submit(struct submission *s, struct request *request)
{
    err e = name_signers(s, request);
    if (failed(e)) {
        const struct errtext why = s->import->session->why;
        TRY(flush(s));
        s->import->session->why = why;
        return stopped_at(s->import, request->rows[0], e);
    }
    request_salt(s->signers.list[0].key, &request->body);
    struct buf wire;
    buf_init_in(&wire, &s->import->session->arena, GRPC_MESSAGE_BYTES_MAX);
    request_sign(&request->body, &s->signers, &wire);
    e = ordered_submission_add(&s->queue, buf_bytes(&wire), request->rows[0]);
    return failed(e) ? stopped_at(s->import, ordered_submission_failed_at(&s->queue), e) : e;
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

static err submit_all(struct submission *s)
{
    struct list_import *m = s->import;
    struct request request;
    size_t next = 0;
    for (;;) {
        TRY(next_request(m, &next, m->by_state ? SIMULATE_DETAILS_MAX : 1, &request));
        if (request.body.event_count == 0) {
            TRY(flush(s));
            return unsigned_write(&s->unsent, m->session);
        }
        if (!m->by_state) {
            list_import_request_id(request.rows[0], request.body.request_id);
        }
        if (m->options.write_unsigned) {
            TRY(unsigned_add(&s->unsent, m->law, &request.body));
            continue;
        }
        if (s->signers.count == 0) {
            TRY(load_signers(m, request.body.on_behalf, &s->signers));
        }
        TRY(submit(s, &request));
    }
}

err list_import_submit(struct list_import *m)
{
    struct submission s = {.import = m,
                           .queue = {.session = m->session, .on_reply = on_reply, .ctx = &s}};
    size_t new_rows = 0;
    for (size_t i = 0; i < m->row_count; i++) {
        new_rows += !m->rows[i].there;
    }
    progress_begin(&s.progress, "rows", new_rows, m->options.quiet);
    const err e = submit_all(&s);
    progress_end(&s.progress, s.answered, "");
    ordered_submission_done(&s.queue);
    signers_done(&s.signers);
    unsigned_done(&s.unsent);
    return e;
}
