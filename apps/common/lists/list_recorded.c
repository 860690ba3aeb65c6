/* Identifies the rows of a list, and finds those that an earlier import has recorded. */
#include "apps/common/lists/list_history.h"
#include "apps/common/lists/list_import.h"
#include "base/map.h"
#include "base/progress.h"
#include "cli/common/profile_options.h"
#include "clients/core/request.h"
#include "crypto/sha256.h"

err list_import_owner(const struct list_import *m, struct bytes *ret)
{
    const struct option_values *signers = &m->options.signers;
    const size_t needed = m->facts->signer_count;
    if (signers->count == 0 && needed != 1) {
        return err_fail(&m->session->why, ERR_INVALID, "no signer: give --as PARTY");
    }
    *ret = signers->count > 0 ? bytes_text(signers->items[0]) : m->facts->signers[0];
    /* The order of --as must not change the requests' identity. */
    if (needed > 1 && !m->by_state) {
        *ret = m->facts->signers[0];
    }
    return err_ok();
}

/* Stored requests depend on this and on the next two: a change would repeat earlier imports. */
void list_import_request_id(const struct import_row *row, uint8_t ret[REQUEST_ID_SIZE])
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
void list_import_identify(const struct list_import *m, const struct import_row *equal,
                          struct import_row *row)
{
    struct sha256 hash;
    sha256_init(&hash);
    if (equal != NULL) {
        sha256_add(&hash, equal->content, sizeof equal->content);
    } else {
        sha256_add(&hash, m->id_prefix, strlen(m->id_prefix) + 1);
        sha256_add_bytes(&hash, row->typed.args);
    }
    sha256_end(&hash, row->content);
}

static void identify_rows(struct list_import *m)
{
    const char *batch = m->options.batch;
    struct map seen;
    m->id_prefix = arena_printf(&m->arena, "concordat/list/v1\n%s\n%s\n%s", m->law->name,
                                arena_text(&m->arena, m->event), batch == NULL ? "" : batch);
    map_init(&seen, 0, 0);
    for (struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        const struct import_row *equal = map_put(&seen, row->typed.args, row);
        row->repeats = equal != NULL;
        list_import_identify(m, equal, row);
    }
    map_done(&seen);
}

/* Takes the node's reply to a row's present attempt. True: it was rejected, so ask for the next. */
static err take_outcome(struct session *s, struct bytes answer, struct import_row *row, bool *ret)
{
    struct submit_reply *r = NULL;
    TRY(submit_reply_decode(answer, &s->arena, &r, &s->why));
    *ret = !request_accepted(r);
    row->there = !*ret;
    row->recorded_ns = row->there ? r->time_ns : 0;
    row->attempt += *ret;
    return err_ok();
}

static err find_row(struct session *s, struct bytes owner, struct import_row *row)
{
    for (bool rejected = true; rejected;) {
        struct get_outcome_request q = {.party = owner};
        struct bytes answer = {0};
        arena_reset(&s->arena);
        list_import_request_id(row, q.request_id);
        get_outcome_request_encode(&q, &s->request);
        const err e = session_ask(s, METHOD_GET_OUTCOME, &answer);
        if (err_is(e, ERR_DENIED)) {
            /* A pruned request must not count twice. If it is only unreadable, the ledger detects
             * the duplicate. */
            row->there = s->refusal.reason == REASON_PRUNED;
            return err_ok();
        }
        TRY(e);
        TRY(take_outcome(s, answer, row, &rejected));
    }
    return err_ok();
}

/* A local read of one row's outcome, among many in flight. */
struct lookup {
    struct session *session;
    struct import_row *row;
    struct buf message;
    bool absent;     /* at the node that has answered */
    bool unreadable; /* then the ledger detects a duplicate */
};

static void on_lookup(void *ctx, const struct client_result *r)
{
    struct lookup *l = ctx;
    bool rejected = false;
    if (r->end == CLIENT_ANSWERED) {
        const err e = take_outcome(l->session, r->message, l->row, &rejected);
        (void)e; /* find_row asks again, as it does after a rejection */
    } else if (r->end == CLIENT_REFUSED) {
        l->row->there = r->refusal.reason == REASON_PRUNED;
        l->unreadable = reason_is_denial(r->refusal.reason);
        l->absent = !l->unreadable;
    }
}

/* The node is up to date after a linearizable read, so local reads suffice until the client turns
 * to another node. A row that is still in flight counts as new, and is found to be a duplicate. */
static err find_rows(struct session *s, struct bytes owner, struct import_row *rows, size_t count)
{
    struct lookup lookups[CLIENT_CALLS_MAX];
    const uint64_t resent = client_resent(s->client);
    arena_reset(&s->arena);
    for (size_t i = 0; i < count; i++) {
        struct lookup *l = &lookups[i];
        struct get_outcome_request q = {.party = owner, .local = true};
        *l = (struct lookup){.session = s, .row = &rows[i]};
        list_import_request_id(l->row, q.request_id);
        buf_init_in(&l->message, &s->arena, QUERY_BYTES_MAX);
        get_outcome_request_encode(&q, &l->message);
        client_start(s->client, &(struct client_call){.path = METHOD_GET_OUTCOME,
                                                      .message = buf_bytes(&l->message),
                                                      .on_done = on_lookup,
                                                      .ctx = l});
    }
    while (client_calls(s->client) > 0) {
        client_turn(s->client, NS_PER_S);
    }
    const bool same_node = client_resent(s->client) == resent;
    for (size_t i = 0; i < count; i++) {
        if (!rows[i].there && !lookups[i].unreadable && !(lookups[i].absent && same_node)) {
            TRY(find_row(s, owner, &rows[i]));
        }
    }
    return err_ok();
}

static err find_all_rows(struct list_import *m, struct bytes owner, struct progress *progress)
{
    if (m->row_count > 0) {
        TRY(find_row(m->session, owner, &m->rows[0]));
    }
    for (size_t next = 1; next < m->row_count; next += CLIENT_CALLS_MAX) {
        const size_t left = m->row_count - next;
        progress_show(progress, next, "");
        TRY(find_rows(m->session, owner, &m->rows[next],
                      left < CLIENT_CALLS_MAX ? left : CLIENT_CALLS_MAX));
    }
    return err_ok();
}

static void find_row_in(struct list_history *history, struct import_row *row)
{
    struct import_row tried = *row;
    for (tried.attempt = 0; !row->there; tried.attempt++) {
        uint8_t id[REQUEST_ID_SIZE];
        list_import_request_id(&tried, id);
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
                        "requests%s; if the rows are new, name the list with --batch (rows that it "
                        "has imported would then be recorded twice)",
                        name, history.pruned ? ", or they were pruned" : "");
    }
    report_warning("some earlier requests are erased, pruned or unreadable, so rows that %s "
                   "has imported may be recorded again",
                   name);
    return err_ok();
}

err list_import_find_recorded(struct list_import *m)
{
    struct bytes owner = {0};
    struct progress progress;
    TRY(list_import_owner(m, &owner));
    identify_rows(m);
    progress_begin(&progress, "rows looked up", m->row_count, m->options.quiet);
    const err e = find_all_rows(m, owner, &progress);
    progress_end(&progress, failed(e) ? 0 : m->row_count, "");
    TRY(e);
    for (size_t i = 0; i < m->row_count; i++) {
        m->there += m->rows[i].there;
    }
    if (m->there < m->row_count) {
        TRY(find_rows_of_predecessors(m, owner));
    }
    if (m->there == 0 && m->options.check && m->options.batch == NULL) {
        find_note(&m->findings, NULL, bytes_of(NULL, 0),
                  "erased values can be guessed from request IDs; for personal data, give the "
                  "same random, secret --batch in every run");
    }
    return err_ok();
}
