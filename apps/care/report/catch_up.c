#include "apps/care/report/catch_up.h"

#include <stdlib.h>

#include "base/require.h"
#include "cli/common/profile_options.h"
#include "cli/common/submission.h"
#include "cli/common/unsigned.h"
#include "rules/model/place.h"

enum { REQUEST_EVENTS_MAX = 200 };

/* ---- finding the cases ---- */

/* Each search fills an object with the cents that are missing for each case. */
static void add_cents(json_t *missing, const char *key, int64_t cents)
{
    const json_int_t before = json_integer_value(json_object_get(missing, key));
    json_object_set_new(missing, key, json_integer(before + cents));
}

static err scan(const struct law *law, const char *table,
                void (*on_row)(void *ctx, struct table_row *row), json_t *missing)
{
    return funder_books_scan(
        &(struct books_scan){.law = law, .table = table, .on_row = on_row, .ctx = missing});
}

static const char *key_of(const struct table_row *row)
{
    return json_string_value(json_array_get(row->keys, 0));
}

static void add_amount(void *missing, struct table_row *row)
{
    add_cents(missing, key_of(row), field_money(row, "amount"));
}

static void subtract_amount(void *missing, struct table_row *row)
{
    add_cents(missing, key_of(row), -field_money(row, "amount"));
}

static void add_overpayment(void *missing, struct table_row *row)
{
    add_amount(missing, row);
    add_cents(missing, key_of(row), field_has(row, "charged") ? -field_money(row, "charged") : 0);
}

static void add_recovery(void *missing, struct table_row *row)
{
    if (strcmp(field_text(row, "status"), "decided") == 0) {
        add_amount(missing, row);
    }
}

static void subtract_recovered(void *missing, struct table_row *row)
{
    add_cents(missing, key_of(row), -field_money(row, "recovered"));
}

static err find_budgets(const struct law *law, json_t *missing)
{
    json_t *spent = json_object();
    const char *place = NULL;
    json_t *cents = NULL;
    const err e = funder_books_balances(law, "spent", false, spent);
    json_object_foreach(spent, place, cents)
    {
        struct arena a;
        struct rules_place account;
        arena_init(&a, SESSION_ARENA);
        if (rules_place_read(bytes_text(place), &a, &account) && account.count == 1) {
            add_cents(missing, arena_text(&a, account.keys[0]), json_integer_value(cents));
        }
        arena_done(&a);
    }
    json_decref(spent);
    TRY(e);
    TRY(scan(law, "opening", subtract_amount, missing));
    return scan(law, "charged", subtract_amount, missing);
}

static err find_overpayments(const struct law *law, json_t *missing)
{
    return scan(law, "overpaid", add_overpayment, missing);
}

static err find_penalties(const struct law *law, json_t *missing)
{
    TRY(scan(law, "penalty", add_amount, missing));
    return scan(law, "penalty_charged", subtract_amount, missing);
}

static err find_recoveries(const struct law *law, json_t *missing)
{
    TRY(scan(law, "recovery", add_recovery, missing));
    return scan(law, "creditor", subtract_recovered, missing);
}

static const struct kind {
    const char *event, *argument;
    unsigned roles;
    err (*find)(const struct law *law, json_t *missing);
} KINDS[] = {
    {"charge_budget", "id", ROLE_FUNDER | ROLE_OFFICER, find_budgets},
    {"charge_overpayment", "id", ROLE_FUNDER | ROLE_OFFICER, find_overpayments},
    {"charge_penalty", "ref", ROLE_FUNDER, find_penalties},
    {"charge_recovery", "ref", ROLE_PAYER | ROLE_OFFICER, find_recoveries},
};

/* ---- charging them ---- */

struct charging {
    const struct funder_books *books;
    enum catch_up_mode mode;
    struct signers keys;
    struct unsigned_requests unsent;
    struct event events[REQUEST_EVENTS_MAX];
    struct request_fill fill;
    size_t count;
};

/* A reader may see a case that is not hers to charge, such as her own debt. */
static err keep_acceptable(struct charging *c, struct body *body)
{
    struct simulate_reply *tried = NULL;
    uint32_t kept = 0;
    TRY(submission_try(c->books->session, body, NULL, &tried));
    for (size_t i = 0; i < tried->event_count && i < body->event_count; i++) {
        if (tried->events[i].outcome.end == END_ACCEPTED) {
            c->events[kept++] = c->events[i];
        }
    }
    body->event_count = kept;
    return err_ok();
}

static err flush(struct charging *c, const struct law *law)
{
    struct session *s = c->books->session;
    struct submit_reply *reply = NULL;
    struct body body = submission_body(s, bytes_text(c->books->reader), c->events, c->fill.events);
    c->fill = (struct request_fill){0};
    TRY(body.event_count == 0 ? err_ok() : keep_acceptable(c, &body));
    if (body.event_count == 0 || c->mode != CATCH_UP_SEND) {
        c->count += body.event_count;
        return body.event_count == 0 ? err_ok() : unsigned_add(&c->unsent, law, &body);
    }
    if (c->keys.count == 0) {
        TRY(signers_add_party(&c->keys, &s->profile, c->books->reader, &s->why));
    }
    TRY(submission_send(s, &body, &c->keys, &s->arena, &reply));
    /* One is rejected only if somebody else has charged it since the dry run. */
    for (size_t i = 0; i < reply->outcome_count; i++) {
        c->count += reply->outcomes[i].end == END_ACCEPTED;
    }
    return err_ok();
}

static err add_event(struct charging *c, struct law *law, const struct kind *kind, const char *key)
{
    json_t *args = json_pack("{ss}", kind->argument, key);
    char *json = json_dumps(args, JSON_COMPACT);
    struct law_event typed = {.action = bytes_text(kind->event), .json = session_text(json)};
    const err e = law_type_event(law, &typed, c->books->arena);
    free(json);
    json_decref(args);
    TRY(e);
    const struct event event = {.contract = bytes_text(law->name),
                                .action = typed.action,
                                .args = typed.args,
                                .has_legal_date = typed.has_legal,
                                .legal_date = typed.has_legal ? typed.legal : 0};
    while (c->fill.events == REQUEST_EVENTS_MAX ||
           !request_fill_add(&c->fill, &event, &typed.bound)) {
        TRY(flush(c, law));
    }
    c->events[c->fill.events - 1] = event;
    return err_ok();
}

static err charge_kind(struct charging *c, struct law *law, const struct kind *kind)
{
    if ((kind->roles & c->books->roles) == 0 ||
        rules_program_event_find(law_today(law), bytes_text(kind->event)) == NULL) {
        return err_ok();
    }
    json_t *missing = json_object();
    err e = kind->find(law, missing);
    for (void *at = json_object_iter(missing); at != NULL && !failed(e);
         at = json_object_iter_next(missing, at)) {
        if (json_integer_value(json_object_iter_value(at)) != 0) {
            e = add_event(c, law, kind, json_object_iter_key(at));
        }
    }
    json_decref(missing);
    return failed(e) ? e : flush(c, law);
}

err catch_up_run(const struct funder_books *b, enum catch_up_mode mode, size_t *ret_count)
{
    struct charging *c = arena_new(b->arena, 1, sizeof *c);
    err e = err_ok();
    c->books = b;
    c->mode = mode;
    for (size_t i = 0; i < b->law_count; i++) {
        for (size_t k = 0; k < sizeof KINDS / sizeof *KINDS && !failed(e); k++) {
            e = charge_kind(c, b->laws[i], &KINDS[k]);
        }
    }
    if (!failed(e) && mode == CATCH_UP_WRITE_UNSIGNED) {
        e = unsigned_write(&c->unsent, b->session);
    }
    *ret_count = c->count;
    unsigned_done(&c->unsent);
    signers_done(&c->keys);
    return e;
}
