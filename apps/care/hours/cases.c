#include "apps/care/hours/cases.h"

#include <stdlib.h>

#include "apps/care/stored_names.h"
#include "base/limits.h"
#include "clients/core/rows.h"
#include "crypto/random.h"
#include "input/json_access.h"
#include "rules/model/program.h"
#include "rules/tools/contract_zone.h"

typedef void on_row_fn(void *ctx, struct table_row *row);

static err scan(struct law *law, const char *table, const char *key, void *ctx, on_row_fn *on_row)
{
    const struct bytes keys[] = {session_text(key)};
    const struct rows_query query = {.request = {.contract = bytes_text(law->name),
                                                 .place = bytes_text(table),
                                                 .page_size = PAGE_SIZE_MAX,
                                                 .keys = keys,
                                                 .key_count = key != NULL},
                                     .table = program_table(law->programs[0], bytes_text(table)),
                                     .view = ROWS_OPTIONAL};
    struct rows rows;
    if (query.table == NULL) {
        return err_ok();
    }
    rows_open(&rows, law->session, &query);
    while (rows_next(&rows)) {
        on_row(ctx, &rows.row);
    }
    return rows_close(&rows);
}

err cases_scan(struct cases *c, const char *table, const char *key, void *ctx, on_row_fn *on_row)
{
    return scan(&c->scheme->parts[SCHEME_CARE], table, key, ctx, on_row);
}

static const char *copy_text(struct arena *a, struct table_row *row, const char *name)
{
    return field_has(row, name) ? arena_text(a, bytes_text(field_text(row, name))) : "";
}

static int64_t field_hourly(struct table_row *row, const char *name)
{
    return field_amount(row, name, "EUR/h", EUR_DECIMALS);
}

/* ---- agreements and budgets ---- */

static void on_officer(void *ctx, struct table_row *row)
{
    struct cases *c = ctx;
    c->funder = field_day(row, "until") >= c->today ? copy_text(c->arena, row, "of") : NULL;
}

static struct case_holder *holder_of(struct cases *c, struct table_row *row)
{
    const struct bytes party = bytes_text(field_text(row, "holder"));
    struct case_holder *h = map_get(&c->holders, party);
    if (h == NULL) {
        h = arena_new(c->arena, 1, sizeof *h);
        h->party = arena_text(c->arena, party);
        map_put(&c->holders, party, h);
    }
    return h;
}

static struct case_agreement *add_agreement(struct cases *c, const char *id,
                                            struct case_holder *holder)
{
    struct case_agreement *a = arena_new(c->arena, 1, sizeof *a);
    *a = (struct case_agreement){
        .next = holder->agreements, .id = arena_text(c->arena, bytes_text(id)), .holder = holder};
    holder->agreements = a;
    map_put(&c->agreements, bytes_text(id), a);
    return a;
}

struct case_agreement *cases_assume_agreement(struct cases *c, const char *id,
                                              struct case_holder *holder)
{
    struct case_agreement *a = add_agreement(c, id, holder);
    a->wordings = arena_new(c->arena, 1, sizeof *a->wordings);
    *a->wordings = (struct agreement_version){.from = CIVIL_DAY_MIN,
                                              .until = CIVIL_DAY_MAX,
                                              .caregiver = "",
                                              .rate = FIGURE_UNKNOWN,
                                              .may_top_up = true};
    return a;
}

/* A row of `earlier` or `agreement`; the wordings of an agreement arrive in order. */
static void on_wording(void *ctx, struct table_row *row)
{
    struct cases *c = ctx;
    const char *id = field_text(row, "id");
    const json_t *kinds = json_object_get(row->fields, "functions");
    struct case_agreement *a = map_get(&c->agreements, bytes_text(id));
    if (a == NULL) {
        a = add_agreement(c, id, holder_of(c, row));
    }
    struct agreement_version *w = arena_new(c->arena, 1, sizeof *w);
    *w = (struct agreement_version){
        .earlier = a->wordings,
        .from = field_day(row, field_has(row, "since") ? "since" : "from"),
        .until = field_has(row, "until") ? field_day(row, "until") : CIVIL_DAY_MAX,
        .caregiver = copy_text(c->arena, row, "caregiver"),
        .rate = field_hourly(row, "rate"),
        .may_top_up = field_true(row, "top_up")};
    for (; w->kind_count < json_array_size(kinds) && w->kind_count < CARE_KINDS_MAX;
         w->kind_count++) {
        const char *kind = json_string_value(json_array_get(kinds, w->kind_count));
        w->kinds[w->kind_count] = arena_text(c->arena, session_text(kind));
    }
    a->wordings = w;
}

static void on_budget(void *ctx, struct table_row *row)
{
    struct cases *c = ctx;
    struct case_holder *holder = holder_of(c, row);
    struct case_budget *b = arena_new(c->arena, 1, sizeof *b);
    *b = (struct case_budget){.next = holder->budgets,
                              .id = copy_text(c->arena, row, "id"),
                              .holder = holder->party,
                              .from = field_day(row, "from"),
                              .before = field_day(row, "before"),
                              .paid_through = NO_DAY,
                              .reviews_hours = strcmp(field_text(row, "hours"), "hold") == 0,
                              .pays_in_part = strcmp(field_text(row, "short"), "partial") == 0};
    holder->budgets = b;
    map_put(&c->budgets, bytes_text(b->id), b);
}

/* A row of `opening` or `paid_ahead`. */
static void on_paid_days(void *ctx, struct table_row *row)
{
    const struct cases *c = ctx;
    struct case_budget *b = map_get(&c->budgets, bytes_text(field_text(row, "id")));
    const int32_t day = field_day(row, field_has(row, "through") ? "through" : "paid_through");
    if (b != NULL && day > b->paid_through) {
        b->paid_through = day;
    }
}

static void find_names(struct cases *c)
{
    json_auto_t *parties = json_object();
    struct bytes party;
    void *found = NULL;
    for (size_t at = 0; map_next(&c->holders, &at, &party, &found);) {
        const struct case_holder *holder = found;
        json_object_set_new(parties, holder->party, json_true());
        for (const struct case_agreement *a = holder->agreements; a != NULL; a = a->next) {
            for (const struct agreement_version *w = a->wordings; w != NULL; w = w->earlier) {
                json_object_set_new(parties, w->caregiver, json_true());
            }
        }
    }
    c->names = stored_names_find(&c->scheme->parts[SCHEME_CARE], c->signer, parties);
}

const char *cases_name_of(const struct cases *c, const char *party)
{
    return json_get_text_or_null(c->names, party);
}

err cases_load(struct scheme *scheme, const char *signer, struct arena *a, struct cases *ret)
{
    struct law *registers = NULL;
    struct law *documents = NULL;
    uint64_t seed[2];
    *ret = (struct cases){.scheme = scheme, .arena = a, .signer = signer, .held = json_array()};
    random_bytes(seed, sizeof seed);
    map_init(&ret->holders, seed[0], seed[1]);
    map_init(&ret->agreements, seed[0], seed[1]);
    map_init(&ret->budgets, seed[0], seed[1]);
    map_init(&ret->drafts, seed[0], seed[1]);
    uint64_t now_ns = 0;
    const struct law *care = &scheme->parts[SCHEME_CARE];
    TRY(law_ledger_now(care->session, &now_ns));
    ret->today =
        (int32_t)(zone_local(contract_zone(law_today(care)), (int64_t)(now_ns / 1000000000)) /
                  86400);
    TRY(scheme_part(scheme, SCHEME_REGISTERS, &registers));
    TRY(scheme_part(scheme, SCHEME_DOCUMENTS, &documents));
    TRY(scan(registers, "officer", signer, ret, on_officer));
    TRY(scan(documents, "earlier", NULL, ret, on_wording));
    TRY(scan(documents, "agreement", NULL, ret, on_wording));
    TRY(cases_scan(ret, "budget", NULL, ret, on_budget));
    find_names(ret);
    if (ret->funder != NULL) {
        TRY(numbering_read(care, ret->funder, a, &ret->numbering));
    }
    TRY(cases_scan(ret, "opening", NULL, ret, on_paid_days));
    return cases_scan(ret, "paid_ahead", NULL, ret, on_paid_days);
}

const struct agreement_version *case_wording_on(const struct case_agreement *a, int32_t day)
{
    const struct agreement_version *w = a->wordings;
    while (w->from > day && w->earlier != NULL) {
        w = w->earlier;
    }
    return w;
}

/* ---- timesheets and claims ---- */

const struct case_day *case_day_find(const struct case_days *days, int32_t day)
{
    for (size_t i = 0; i < days->count; i++) {
        if (days->items[i].day == day) {
            return &days->items[i];
        }
    }
    return NULL;
}

int64_t case_days_cent_minutes(const struct case_days *days)
{
    int64_t sum = 0;
    for (size_t i = 0; i < days->count; i++) {
        sum += days->items[i].minutes * days->items[i].price;
    }
    return sum;
}

/* A line's minutes include those of its other kinds of care. */
static json_t *kinds_on(struct cases *c, struct table_row *line, const json_t *parts)
{
    json_t *kinds = json_object();
    json_int_t rest = field_int(line, "minutes");
    for (size_t i = 0; i < json_array_size(parts); i++) {
        struct table_row part = {.json = line->json, .fields = json_array_get(parts, i)};
        if (field_day(&part, "day") == field_day(line, "day")) {
            const char *kind = field_text(&part, "care");
            const json_int_t before = json_get_int(kinds, kind);
            rest -= field_int(&part, "minutes");
            json_set_int(kinds, kind, before + field_int(&part, "minutes"));
        }
    }
    json_set_int(kinds, field_text(line, "care"), rest);
    json_array_append_new(c->held, kinds);
    return kinds;
}

static void on_sheet(void *ctx, struct table_row *row)
{
    struct cases *c = ctx;
    struct case_agreement *a = map_get(&c->agreements, bytes_text(field_text(row, "agreement")));
    if (a == NULL) {
        return;
    }
    const json_t *lines = json_object_get(row->fields, "lines");
    struct case_sheet *s = arena_new(c->arena, 1, sizeof *s);
    *s = (struct case_sheet){
        .next = a->sheets,
        .from = field_day(row, "since"),
        .before = field_day(row, "before"),
        .caregiver = copy_text(c->arena, row, "caregiver"),
        .last_handover = field_day(row, field_has(row, "again") ? "again" : "handed_over"),
        .revision = field_has(row, "revision") ? field_int(row, "revision") : 0,
        .is_returned = field_has(row, "returned"),
        .is_claimed = field_has(row, "claim"),
        .days.count = json_array_size(lines)};
    s->days.items = arena_new(c->arena, s->days.count + 1, sizeof *s->days.items);
    for (size_t i = 0; i < s->days.count; i++) {
        struct table_row line = {.json = row->json, .fields = json_array_get(lines, i)};
        s->days.items[i] = (struct case_day){
            .day = field_day(&line, "day"),
            .filed = field_int(&line, "minutes"),
            .rate = field_hourly(&line, "rate"),
            .code = "",
            .kinds = kinds_on(c, &line, json_object_get(row->fields, "other_care"))};
        if (line.fault != NULL) {
            field_reject(row, line.fault);
        }
    }
    a->sheets = s;
}

void case_claim_read(struct table_row *row, struct arena *a, struct case_claim *claim)
{
    claim->holder = copy_text(a, row, "holder");
    claim->budget = copy_text(a, row, "budget");
    claim->status = copy_text(a, row, "status");
    claim->from = field_day(row, "from");
    claim->before = field_day(row, "before");
    claim->claimed = field_money(row, "claimed");
    claim->own = field_money(row, "own");
    claim->paid = field_money(row, "paid") + claim->own;
    claim->waiting = strcmp(claim->status, "held") == 0
                         ? field_money(row, "taken") - field_money(row, "paid")
                         : 0;
    claim->is_reviewed = json_array_size(json_object_get(row->fields, "by")) > 0;
    claim->is_proposed = field_has(row, "first");
    claim->proposed = field_has(row, "pay") ? field_money(row, "pay") : 0;
}

bool case_claim_is_alive(const struct case_claim *claim)
{
    return strcmp(claim->status, "rejected") != 0 && strcmp(claim->status, "withdrawn") != 0;
}

bool case_claim_awaits_confirmation(const struct case_claim *claim)
{
    return claim->is_proposed && strcmp(claim->status, "held") == 0;
}

/* Its id is AGREEMENT/NO/ATTEMPT. */
static void on_claim(void *ctx, struct table_row *row)
{
    struct cases *c = ctx;
    struct case_claim *claim = arena_new(c->arena, 1, sizeof *claim);
    claim->id = copy_text(c->arena, row, "id");
    case_claim_read(row, c->arena, claim);
    const json_t *received = json_object_get(c->papers, claim->id);
    claim->is_paper = received != NULL;
    claim->received = (int32_t)json_integer_value(received);
    claim->draft = map_get(&c->drafts, bytes_text(claim->id));
    if (claim->is_paper && case_claim_awaits_confirmation(claim)) {
        claim->next_waiting = c->waiting_papers;
        c->waiting_papers = claim;
    }
    struct case_agreement *a = map_get(&c->agreements, bytes_text(field_text(row, "agreement")));
    if (a == NULL || strlen(claim->id) <= strlen(a->id)) {
        return;
    }
    char *end = NULL;
    claim->no = strtoll(claim->id + strlen(a->id) + 1, &end, 10);
    claim->attempt = *end == '/' ? strtoll(end + 1, NULL, 10) : 0;
    /* A holder may choose any number; one that has no successor is not counted on from. */
    if (claim->attempt >= FIGURE_MAX) {
        claim->attempt = 0;
    }
    if (claim->no > a->highest_no && claim->no < FIGURE_MAX) {
        a->highest_no = claim->no;
    }
    claim->next = a->claims;
    a->claims = claim;
}

static void on_paper(void *papers, struct table_row *row)
{
    json_set_int(papers, field_text(row, "id"), field_day(row, "received"));
}

static void on_proposal(void *proposals, struct table_row *row)
{
    json_set_int(proposals, field_text(row, "id"), field_int(row, "no"));
}

/* Of a row of `draft` or `care_given`; NULL if it has none. */
static const json_t *hold_kinds(struct cases *c, const struct table_row *row)
{
    json_t *kinds = json_object_get(row->fields, "kinds");
    if (kinds != NULL) {
        json_array_append(c->held, kinds);
    }
    return kinds;
}

static void on_draft(void *ctx, struct table_row *row)
{
    struct cases *c = ctx;
    struct case_draft *draft = arena_new(c->arena, 1, sizeof *draft);
    *draft = (struct case_draft){.budget = copy_text(c->arena, row, "budget"),
                                 .after = field_money(row, "after"),
                                 .is_recalculated = field_has(row, "causes")};
    draft->kinds = hold_kinds(c, row);
    map_put(&c->drafts, bytes_text(field_text(row, "id")), draft);
}

static err load_proposals(struct cases *c)
{
    json_auto_t *proposals = json_object();
    TRY(cases_scan(c, "last_proposal", NULL, proposals, on_proposal));
    for (struct case_claim *claim = c->waiting_papers; claim != NULL; claim = claim->next_waiting) {
        claim->proposal = json_get_int(proposals, claim->id);
    }
    return err_ok();
}

err cases_load_claims(struct cases *c)
{
    TRY(cases_scan(c, "timesheet", NULL, c, on_sheet));
    if (c->funder != NULL) {
        c->papers = json_object();
        json_array_append_new(c->held, c->papers);
        TRY(cases_scan(c, "paper", NULL, c->papers, on_paper));
        TRY(cases_scan(c, "draft", NULL, c, on_draft));
    }
    TRY(cases_scan(c, "claim", NULL, c, on_claim));
    return c->waiting_papers != NULL ? load_proposals(c) : err_ok();
}

struct loading_days {
    struct arena *arena;
    struct case_days *days;
};

/* A row of `line` or `draft_line`. */
static void on_day(void *ctx, struct table_row *row)
{
    const struct loading_days *l = ctx;
    const json_t *despite = json_object_get(row->fields, "despite");
    if (l->days->count == CLAIM_DAYS_MAX) {
        field_reject(row, "day");
        return;
    }
    struct case_day *d = &l->days->items[l->days->count++];
    *d = (struct case_day){.day = field_day(row, "day"),
                           .filed = field_int(row, "filed"),
                           .minutes = field_int(row, "minutes"),
                           .rate = field_hourly(row, "asked"),
                           .price = field_hourly(row, "rate"),
                           .code = copy_text(l->arena, row, "code"),
                           .has_limit = field_has(row, "reviewed")};
    d->allowed = field_has(row, "allowed") ? field_int(row, "allowed") : d->minutes;
    for (size_t i = 0; i < json_array_size(despite); i++) {
        const struct bytes code = session_text(json_string_value(json_array_get(despite, i)));
        const bool is_hours = bytes_equal(code, bytes_text("R11"));
        d->despite_hours |= is_hours;
        d->despite_rate |= bytes_equal(code, bytes_text("R09"));
        d->despite_fault |= !is_hours && !bytes_equal(code, bytes_text("R19"));
    }
}

void case_claim_add_reason(struct case_claim *claim, const char *code, struct table_row *row)
{
    claim->is_late |= strcmp(code, "R03") == 0 || strcmp(code, "R04") == 0;
    claim->shortfall += strcmp(code, "R14") == 0 ? field_money(row, "amount") : 0;
    claim->is_doubted |= strcmp(code, "R19") == 0;
    claim->was_held |= field_true(row, "hold");
}

static void on_reason(void *claim, struct table_row *row)
{
    case_claim_add_reason(claim, field_text(row, "code"), row);
}

/* A day's first part has all its minutes, including those of its further parts. */
static void add_kinds(struct cases *c, struct case_days *days, const json_t *parts)
{
    for (size_t i = 0; i < days->count; i++) {
        struct case_day *d = &days->items[i];
        const char *first = NULL;
        JSON_EACH (fields, parts) {
            struct table_row part = {.json = fields, .fields = fields};
            if (field_day(&part, "day") != d->day) {
                continue;
            }
            const char *kind = field_text(&part, "care");
            const json_int_t minutes = field_int(&part, "minutes");
            if (first == NULL) {
                first = kind;
                d->kinds = json_object();
                json_array_append_new(c->held, d->kinds);
            } else {
                json_set_int(d->kinds, first, json_get_int(d->kinds, first) - minutes);
            }
            json_set_int(d->kinds, kind, json_get_int(d->kinds, kind) + minutes);
        }
    }
}

struct loading_kinds {
    struct cases *cases;
    struct case_days *days;
};

static void on_care_given(void *ctx, struct table_row *row)
{
    const struct loading_kinds *l = ctx;
    add_kinds(l->cases, l->days, json_object_get(row->fields, "kinds"));
}

err cases_load_days(struct cases *c, struct case_claim *claim)
{
    if (claim->days.items != NULL) {
        return err_ok();
    }
    claim->days.items = arena_new(c->arena, CLAIM_DAYS_MAX, sizeof *claim->days.items);
    TRY(cases_scan(c, "line", claim->id, &(struct loading_days){c->arena, &claim->days}, on_day));
    TRY(cases_scan(c, "care_given", claim->id, &(struct loading_kinds){c, &claim->days},
                   on_care_given));
    if (claim->draft != NULL) {
        struct case_days *drafted = &claim->draft->days;
        drafted->items = arena_new(c->arena, CLAIM_DAYS_MAX, sizeof *drafted->items);
        TRY(cases_scan(c, "draft_line", claim->id, &(struct loading_days){c->arena, drafted},
                       on_day));
        add_kinds(c, drafted, claim->draft->kinds);
    }
    if (claim->paid < claim->claimed) {
        TRY(cases_scan(c, "reason", claim->id, claim, on_reason));
    }
    /* The contract's `lost_all`: a claim that got no money has lost its minutes too. */
    if (strcmp(claim->status, "rejected") == 0 && claim->shortfall > 0 && !claim->was_held) {
        for (size_t i = 0; i < claim->days.count; i++) {
            claim->days.items[i].allowed = claim->days.items[i].filed;
        }
    }
    return err_ok();
}

static void on_correction(void *ctx, struct table_row *row)
{
    *(int64_t *)ctx = field_int(row, "no") + 1;
}

err cases_next_correction(struct cases *c, const struct case_claim *claim, int64_t *ret_no)
{
    *ret_no = 1;
    return cases_scan(c, "correction", claim->id, ret_no, on_correction);
}

void cases_done(struct cases *c)
{
    map_done(&c->holders);
    map_done(&c->agreements);
    map_done(&c->budgets);
    map_done(&c->drafts);
    json_decref(c->held);
    json_decref(c->names);
    *c = (struct cases){0};
}
