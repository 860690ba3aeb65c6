#include "apps/common/bank/bank_holds.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/common/bank/bank_related.h"
#include "clients/core/rows.h"
#include "rules/host/lookup.h"
#include "rules/model/civil.h"

enum { YEAR_DAYS = 366, NOTICE_DAYS_MAX = 92 }; /* between a document and its debit, as a rule */

/* ---- whether the history matters ---- */

/* What the rows show that this profile may read. Most contracts and most recipients have nothing
 * to find, and need neither all orders nor the archive. */
struct survey {
    bool failed;          /* an order was returned or rejected */
    bool withdrawn;       /* one may have been rejected, with the reason in the directory */
    bool has_old_debit;   /* so that a mandate can be known to be idle */
    json_t *active;       /* the keys are those with a recent debit */
    char idle_before[16]; /* the name of a batch, as bank_export.c begins it */
};

static void note_return(void *ctx, struct table_row *row)
{
    struct survey *s = ctx;
    s->failed = s->failed || field_true(row, "undone");
}

static void note_rejection(void *ctx, struct table_row *row)
{
    struct survey *s = ctx;
    const char *code = json_string_value(json_object_get(row->fields, "return_code"));
    s->failed = s->failed || sepa_hold_of(code) != SEPA_HOLD_NONE;
}

static void note_order(void *ctx, struct table_row *row)
{
    struct survey *s = ctx;
    const char *batch = json_string_value(json_array_get(row->keys, 0));
    const char *state = json_string_value(json_object_get(row->fields, "state"));
    const char *holder = json_string_value(json_object_get(row->fields, "holder"));
    holder = holder != NULL ? holder : json_string_value(json_array_get(row->keys, 1));
    const bool withdrawn = state != NULL && strcmp(state, "withdrawn") == 0;
    s->withdrawn |= withdrawn;
    if (batch == NULL || holder == NULL || strncmp(batch, "DD", 2) != 0) {
        return;
    }
    if (strcmp(batch, s->idle_before) < 0) {
        s->has_old_debit = true;
    } else if (!withdrawn) {
        json_object_set_new(s->active, holder, json_true());
    }
}

static err scan(const struct bank_holds_request *r, const char *table,
                void (*on_row)(void *, struct table_row *), struct survey *s)
{
    const struct law *law = r->archive->request.law;
    const struct table_scan all = {law->programs[0], table, NULL, ROWS_OPTIONAL, on_row, s};
    struct rows rows;
    return rows_for_each(law->session, &all, r->archive->request.local, &rows);
}

static err history_matters(const struct bank_holds_request *r, bool *ret)
{
    const struct civil_date d = civil_day_split(r->today + NOTICE_DAYS_MAX);
    struct survey s = {.active = json_object()};
    snprintf(s.idle_before, sizeof s.idle_before, "DD%02d%02d%02d",
             (d.year - SEPA_MANDATE_IDLE_MONTHS_MAX / 12) % 100, d.month % 100, d.day % 100);
    err e = scan(r, "bank_entry", note_return, &s);
    e = failed(e) ? e : scan(r, "bank_rejection", note_rejection, &s);
    e = failed(e) ? e : scan(r, "bank_item", note_order, &s);
    const struct law *law = r->archive->request.law;
    const char *reader = law->session->profile.party;
    const bool as_issuer = r->archive->as_issuer;
    const bool records_rejections = program_has_field(law_today(law), "bank_rejection", "day");
    *ret = s.failed || (s.withdrawn && (as_issuer || !records_rejections)) ||
           (s.has_old_debit &&
            (as_issuer || reader == NULL || json_object_get(s.active, reader) == NULL));
    json_decref(s.active);
    return e;
}

/* ---- the issuer's history ---- */

struct sources {
    struct bank_tables tables;
    struct bank_history history; /* all zero if it does not matter */
    struct bank_related *related;
};

static err check_person(struct sources *s, const struct sepa_holder *account, int32_t today,
                        struct bank_holds *holds)
{
    const struct bank_tables_batch next = {.collects = true, .made_s = BANK_NOT_ORDERED};
    struct errtext *why = &s->tables.session.why;
    const bool has_history = s->history.tables != NULL;
    struct bank_past past = {0};
    TRY(has_history ? bank_history_of(&s->history, account, &next, &past) : err_ok());
    TRY(bank_related_hold(s->related, account, true, &past.hold, why));
    if (past.hold != NULL) {
        json_object_set_new(holds->parties, account->party, json_true());
    }
    if (!has_history || sepa_mandate_last_day(account->signed_day) > today + YEAR_DAYS) {
        return err_ok();
    }
    struct mandate_life life;
    TRY(bank_mandate_life(&s->history, account, &next, &life));
    TRY(bank_related_add_uses(s->related, account, &life, why));
    if (life.last_day <= today + YEAR_DAYS) {
        json_object_set_new(holds->last_days, account->party, json_integer(life.last_day));
    }
    return err_ok();
}

/* A job can read no other folder, and --local must work without a leader. */
static err open_related(struct sources *s, const struct archive *archive)
{
    const struct folder *folder = archive->request.folder;
    if (folder->in_job || folder->path[0] == '\0' || archive->request.local) {
        return err_ok();
    }
    json_t *names = json_array();
    const err e = bank_related_find(&s->tables, true, names);
    s->related = failed(e) ? NULL : bank_related_open(&s->tables, names);
    json_decref(names);
    return e;
}

static err check_people(struct sources *s, const struct bank_holds_request *r, bool with_history,
                        struct bank_holds *holds)
{
    TRY(with_history ? bank_history_read(&s->tables, r->archive, &s->history) : err_ok());
    TRY(open_related(s, r->archive));
    for (size_t i = 0; i < r->people->count && (with_history || s->related != NULL); i++) {
        const struct sepa_holder account = holders_account(&r->people->list[i]);
        TRY(account.mandate[0] == '\0' ? err_ok() : check_person(s, &account, r->today, holds));
    }
    return err_ok();
}

/* The tables borrow the archive's connection, contract and folder, but have their own buffers. */
static err find_as_issuer(const struct bank_holds_request *r, bool with_history,
                          struct bank_holds *holds)
{
    struct law *law = r->archive->request.law;
    struct session *session = law->session;
    struct sources s = {.tables = {.settings.directory = r->directory,
                                   .folder = *r->archive->request.folder,
                                   .session = {.given = session->given,
                                               .registry = session->registry,
                                               .profile = session->profile,
                                               .client = session->client,
                                               .clock = session->clock},
                                   .law = *law,
                                   .issuer = r->archive->request.issuer}};
    struct bank_tables *b = &s.tables;
    arena_init(&b->arena, SIZE_MAX / 2);
    arena_init(&b->session.arena, SESSION_ARENA);
    buf_init(&b->session.request, session->request.size_max);
    buf_init(&b->session.token, session->token.size_max);
    b->schema = bank_schema_of(law->programs[0]);
    const err e = check_people(&s, r, with_history, holds);
    if (failed(e) && b->session.why.text[0] != '\0') {
        session->why = b->session.why;
    }
    *law = b->law; /* with any older versions that were fetched */
    bank_related_free(s.related);
    bank_history_done(&s.history);
    free(b->batches);
    free(b->orders);
    free(b->bookings);
    buf_done(&b->session.token);
    buf_done(&b->session.request);
    arena_done(&b->session.arena);
    arena_done(&b->arena);
    return e;
}

err bank_holds_read(const struct bank_holds_request *request, struct bank_holds *ret)
{
    bool matters = false;
    *ret = (struct bank_holds){.parties = json_object(), .last_days = json_object()};
    if (!bank_schema_of(request->archive->request.law->programs[0]).collects) {
        return err_ok();
    }
    TRY(history_matters(request, &matters));
    if (!request->archive->as_issuer) {
        ret->unknown = matters;
        return err_ok();
    }
    const err e = find_as_issuer(request, matters, ret);
    ret->unknown = err_is(e, ERR_DENIED);
    return ret->unknown ? err_ok() : e;
}

bool bank_holds_lapsed(const struct bank_holds *holds, const char *party, int32_t day)
{
    const json_t *last_day = json_object_get(holds->last_days, party);
    return last_day != NULL && day > json_integer_value(last_day);
}

void bank_holds_done(struct bank_holds *holds)
{
    json_decref(holds->parties);
    json_decref(holds->last_days);
    *holds = (struct bank_holds){0};
}

/* Before the bank module, which has `smallest_order`, `smallest_debt` limited only reminders. */
int64_t bank_smallest_debit(const struct law *law, int32_t day)
{
    const int64_t order = rules_term_number(law_today(law), bytes_text("smallest_order"), day);
    const int64_t debt = rules_term_number(law_today(law), bytes_text("smallest_debt"), day);
    return order == 0 || order > debt ? order : debt;
}
