#include "apps/care/caseload/recorded.h"

#include "apps/care/caseload/fact.h"
#include "base/scoped.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "proto/methods.h"
#include "proto/service.h"
#include "rules/model/place.h"
#include "rules/model/program.h"

int32_t recorded_day(const json_t *row, const char *field)
{
    int32_t day = 0;
    return civil_day_parse(bytes_text(json_get_text(row, field)), &day) == NUM_OK ? day
                                                                                  : CIVIL_DAY_MAX;
}

int64_t recorded_cents(const json_t *row, const char *field)
{
    int64_t cents = 0;
    return case_cents_parse(json_get_text(row, field), &cents) ? cents : 0;
}

bool recorded_has(const void *recorded, enum case_subject subject, const char *name)
{
    const struct recorded *r = recorded;
    const json_t *known = subject == OF_BUDGET      ? r->budgets
                          : subject == OF_AGREEMENT ? r->agreements
                                                    : r->parties;
    return json_object_get(known, name) != NULL;
}

bool recorded_is_shared(const json_t *agreement)
{
    return json_array_size(json_object_get(agreement, "approvals")) > 1;
}

json_t *recorded_people(const struct recorded *r)
{
    json_t *parties = json_object();
    const char *id;
    const json_t *one;
    json_object_foreach(r->budgets, id, one)
    {
        json_object_set_new(parties, json_get_text(one, "holder"), json_true());
    }
    json_object_foreach(r->agreements, id, one)
    {
        const json_t *wordings = json_object_get(one, "wordings");
        JSON_EACH (w, wordings) {
            json_object_set_new(parties, json_get_text(w, "holder"), json_true());
            json_object_set_new(parties, json_get_text(w, "caregiver"), json_true());
        }
    }
    json_object_foreach(r->mandates, id, one)
    {
        JSON_EACH (mandate, one) {
            json_object_set_new(parties, json_get_text(mandate, "agent"), json_true());
        }
    }
    return parties;
}

struct table_reading;
typedef void row_keeper(const struct table_reading *t, json_t *row);

struct table_reading {
    enum scheme_part part;
    const char *table;
    row_keeper *keep;
    const char *member; /* of the budget or agreement that gets the row */
    struct recorded *result;
};

static void keep_budget(const struct table_reading *t, json_t *row)
{
    json_object_set(t->result->budgets, json_get_text(row, "id"), row);
}

static void add_to_budget(const struct table_reading *t, json_t *row)
{
    json_t *budget = json_object_get(t->result->budgets, json_get_text(row, "id"));
    if (budget != NULL) {
        json_object_set(budget, t->member, row);
    }
}

static void add_to_agreement(const struct table_reading *t, json_t *row)
{
    const char *id = json_get_text(row, "id");
    if (json_object_get(t->result->agreements, id) == NULL) {
        json_object_set_new(t->result->agreements, id,
                            json_pack("{s[] s[] s[]}", "wordings", "corrections", "approvals"));
    }
    if (json_object_get(row, "from") != NULL) { /* the newest wording's name for its first day */
        json_object_set(row, "since", json_object_get(row, "from"));
    }
    json_array_append(json_object_get(json_object_get(t->result->agreements, id), t->member), row);
}

static void keep_mandate(const struct table_reading *t, json_t *row)
{
    const char *holder = json_get_text(row, "holder");
    if (json_object_get(t->result->mandates, holder) == NULL) {
        json_object_set_new(t->result->mandates, holder, json_array());
    }
    json_array_append(json_object_get(t->result->mandates, holder), row);
}

static void keep_death(const struct table_reading *t, json_t *row)
{
    json_object_set(t->result->deaths, json_get_text(row, "holder"), row);
}

static void keep_referral(const struct table_reading *t, json_t *row)
{
    const char *holder = json_get_text(row, "holder");
    if (json_object_get(t->result->referred, holder) == NULL) {
        json_object_set_new(t->result->referred, holder, json_object());
    }
    json_object_set_new(json_object_get(t->result->referred, holder), json_get_text(row, "funder"),
                        json_true());
}

static void keep_funder(const struct table_reading *t, json_t *row)
{
    json_object_set_new(t->result->admitted, json_get_text(row, "who"), json_true());
}

static void on_row(void *ctx, struct table_row *row)
{
    const struct table_reading *t = ctx;
    json_auto_t *whole = json_object();
    for (uint32_t i = 0; i < row->table->row->field_count; i++) {
        const struct field *f = &row->table->row->fields[i];
        const char *name = (const char *)f->name.data;
        json_t *value = i < row->table->key_count
                            ? json_array_get(row->keys, i)
                            : json_object_getn(row->fields, name, f->name.size);
        if (value != NULL && !json_is_null(value)) {
            json_object_setn(whole, name, f->name.size, value);
        }
        if (json_is_string(value) && f->type->kind == TYPE_PARTY) {
            json_object_set_new(t->result->parties, json_string_value(value), json_true());
        }
    }
    t->keep(t, whole);
}

static err read_table(struct scheme *scheme, struct table_reading *t)
{
    struct law *law = NULL;
    struct rows rows;
    TRY(scheme_part(scheme, t->part, &law));
    const struct table_scan scan = {.program = law->programs[0],
                                    .table = t->table,
                                    .view = ROWS_OPTIONAL,
                                    .on_row = on_row,
                                    .ctx = t};
    return rows_for_each(law->session, &scan, false, &rows);
}

static void keep_balance(struct recorded *r, const char *family, const struct listed_account *a)
{
    SCOPED(arena) arena = arena_empty(SESSION_ARENA);
    struct rules_place place;
    if (rules_place_read(a->place, &arena, &place) && place.count == 1) {
        json_t *budget = json_object_get(r->budgets, arena_text(&arena, place.keys[0]));
        if (budget != NULL) {
            json_set_int(budget, family, a->quanta);
        }
    }
}

static err read_balances(const struct law *care, const char *family, struct recorded *r)
{
    struct session *s = care->session;
    struct accounts_request q = {.contract = bytes_text(care->name), .family = bytes_text(family)};
    struct accounts_reply *page = NULL;
    struct bytes answer;
    buf_clear(&s->token);
    do {
        q.page_token = buf_bytes(&s->token);
        accounts_request_encode(&q, &s->request);
        TRY(session_ask(s, METHOD_ACCOUNTS, &answer));
        TRY(accounts_reply_decode(answer, &s->arena, &page, &s->why));
        for (size_t i = 0; i < page->account_count; i++) {
            keep_balance(r, family, &page->accounts[i]);
        }
    } while (session_next_page(s, page->next_page_token));
    return err_ok();
}

err recorded_read(struct scheme *scheme, struct recorded *ret)
{
    *ret = (struct recorded){json_object(), json_object(), json_object(), json_object(),
                             json_object(), json_object(), json_object()};
    struct table_reading tables[] = {
        {SCHEME_CARE, "budget", keep_budget, NULL, ret},
        {SCHEME_CARE, "awarded", add_to_budget, "awarded", ret},
        {SCHEME_CARE, "opening", add_to_budget, "opening", ret},
        {SCHEME_CARE, "referral", keep_referral, NULL, ret},
        {SCHEME_DOCUMENTS, "earlier", add_to_agreement, "wordings", ret},
        {SCHEME_DOCUMENTS, "agreement", add_to_agreement, "wordings", ret},
        {SCHEME_DOCUMENTS, "correction", add_to_agreement, "corrections", ret},
        {SCHEME_DOCUMENTS, "approval", add_to_agreement, "approvals", ret},
        {SCHEME_MANDATES, "attestation", keep_mandate, NULL, ret},
        {SCHEME_MANDATES, "death", keep_death, NULL, ret},
        {SCHEME_REGISTERS, "funder", keep_funder, NULL, ret},
    };
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        TRY(read_table(scheme, &tables[i]));
    }
    if (json_object_size(ret->budgets) > 0) {
        TRY(read_balances(&scheme->parts[SCHEME_CARE], "granted", ret));
        TRY(read_balances(&scheme->parts[SCHEME_CARE], "spent", ret));
    }
    return err_ok();
}

err recorded_read_left(struct scheme *scheme, struct recorded *r)
{
    return json_object_size(r->budgets) == 0
               ? err_ok()
               : read_balances(&scheme->parts[SCHEME_CARE], "avail", r);
}

void recorded_done(struct recorded *r)
{
    json_decref(r->budgets);
    json_decref(r->agreements);
    json_decref(r->mandates);
    json_decref(r->deaths);
    json_decref(r->referred);
    json_decref(r->admitted);
    json_decref(r->parties);
    *r = (struct recorded){0};
}
