#include "apps/energy/billing/bill_fetch.h"

#include "apps/energy/billing/bill_tables.h"
#include "base/limits.h"
#include "base/progress.h"
#include "proto/service.h"
#include "rules/tools/contract_zone.h"

static const struct bill_tables *const BOOKS[] = {&BOOKS_WALLETS, &BOOKS_LINES};

struct fetch {
    const struct bill_options *options;
    struct bill_source source;
    const struct bill_tables *books;
    struct map causes; /* by clause: enum bill_cause */
    uint64_t before;   /* a position at which the month had not begun */
    bool history_checked;
};

static int32_t day_of(const struct bill_source *s, uint64_t time_ns)
{
    const struct civil_time t = {.seconds = (int64_t)(time_ns / NS_PER_S)};
    int32_t day = 0;
    return civil_time_day(t, s->zone, &day) == NUM_OK ? day : (int32_t)(t.seconds / 86400);
}

/* ---- energy ---- */

static void on_supply(void *ctx, struct table_row *row)
{
    bill_add_supply(ctx,
                    &(struct bill_supply){field_text(row, "producer"), field_text(row, "member"),
                                          field_quantity(row, "energy")});
}

static void on_daily(void *ctx, struct table_row *row)
{
    const struct bill_source *source = ctx;
    struct bill_month *m = source->month;
    const int32_t day = field_day(row, "day");
    const bool made = strcmp(field_text(row, "side"), "made") == 0;
    const int64_t slots = field_int(row, "slots");
    const int64_t gaps = source_day_slots(source, day) - slots;
    if (day >= m->period && day < m->period + m->day_count && slots > 0) {
        struct bill_member *one = bill_member(m, field_text(row, "meter"));
        one->energy[made ? BILL_MADE : BILL_USED].days[day - m->period] =
            (struct bill_day){.read = true,
                              .energy = field_quantity(row, "energy"),
                              .local = field_quantity(row, "local"),
                              .substitutes = field_count(row, "substitutes"),
                              .gaps = gaps > 0 ? gaps : 0};
    }
}

/* Of the contract that owns `supply`. */
static err read_energy(struct bill_source *s)
{
    const char *owner = source_owner(s, "supply");
    const struct rules_program *p = s->newest;
    struct law other = {0};
    if (owner != NULL && strcmp(owner, s->month->contract) != 0) {
        TRY(law_load(s->session, owner, &other));
        p = other.programs[0];
    }
    err e = source_read(
        s, &(struct table_scan){p, "supply", s->period, ROWS_OPTIONAL, on_supply, s->month});
    if (!failed(e)) {
        e = source_read(s, &(struct table_scan){p, "daily", s->period, ROWS_OPTIONAL, on_daily, s});
    }
    law_done(&other);
    return e;
}

/* ---- accounts ---- */

static enum bill_cause cause_of(struct fetch *f, const struct posting *p)
{
    const struct {
        const char *event;
        enum bill_cause cause;
    } events[] = {{f->books->event, BILL_BILLED},   {"bank_received", BILL_RECEIVED},
                  {"bank_order", BILL_PAID_OUT},    {"bank_paid", BILL_PAID_OUT},
                  {"bank_returned", BILL_RETURNED}, {"bank_withdraw", BILL_RETURNED},
                  {"bank_set_off", BILL_SET_OFF},   {"write_off", BILL_WRITTEN_OFF}};
    enum bill_cause *cause = map_get(&f->causes, p->clause);
    if (cause == NULL) {
        const struct bytes event = source_event(f->source.newest, p->clause);
        cause = arena_new(&f->source.month->arena, 1, sizeof *cause);
        *cause = BILL_OTHER;
        for (size_t i = 0; i < sizeof events / sizeof *events; i++) {
            if (bytes_equal(event, bytes_text(events[i].event))) {
                *cause = events[i].cause;
            }
        }
        (void)map_put(&f->causes, p->clause, cause);
    }
    const uint8_t *keys = memchr(p->counter.data, '[', p->counter.size);
    const struct bytes family =
        bytes_of(p->counter.data, keys == NULL ? 0 : (size_t)(keys - p->counter.data));
    const bool inside = bytes_equal(family, bytes_text(f->books->debts)) ||
                        bytes_equal(family, bytes_text(f->books->credits));
    return *cause == BILL_PAID_OUT && inside ? BILL_SET_OFF : *cause;
}

/* The postings of one record are one move. *last: the link to the last move. */
static err take_posting(struct fetch *f, const struct posting *p, struct bill_move ***last)
{
    struct bill_source *s = &f->source;
    const int32_t day = day_of(s, p->time_ns);
    if (num_abs(p->balance_quanta) >= FIGURE_MAX || num_abs(p->quanta) >= FIGURE_MAX) {
        return err_fail(&s->session->why, ERR_INVALID, "record %llu: too large for a bill",
                        (unsigned long long)p->position);
    }
    if (day < s->month->period) {
        f->before = p->position;
        return err_ok();
    }
    const enum bill_cause cause = cause_of(f, p);
    struct bill_move *move = **last;
    if (move == NULL || move->position != p->position || move->cause != cause) {
        if (move != NULL && move->amount != 0) {
            *last = &move->next;
        }
        move = **last = arena_new(&s->month->arena, 1, sizeof *move);
        *move = (struct bill_move){p->position, day, cause, source_clause(s, p->clause), 0, NULL};
    }
    move->amount += p->quanta;
    return err_ok();
}

/* Without all postings of the month, a bill would show a wrong opening balance. */
static err require_history(struct fetch *f)
{
    struct bill_source *s = &f->source;
    struct history_reply *r = NULL;
    TRY(session_history(s->session, 0, &r));
    if (day_of(s, r->cut.time_ns) >= s->month->period) {
        return err_fail(&s->session->why, ERR_PRUNED,
                        "the postings of %.7s were pruned; use the bills that were saved then",
                        s->period);
    }
    f->history_checked = true;
    return err_ok();
}

static err read_account(struct fetch *f, struct bill_account *a, const char *place)
{
    struct bill_source *s = &f->source;
    struct session *session = s->session;
    struct bill_move **last = &a->moves;
    struct statement_request q = {
        .account = {.contract = bytes_text(s->month->contract), .place = bytes_text(place)},
        .from_position = f->before,
        .page_size = PAGE_SIZE_MAX,
        .local = s->local};
    (void)session_next_page(session, bytes_text(""));
    for (bool more = true; more;) {
        struct bytes answer;
        struct statement_reply *r;
        q.page_token = buf_bytes(&session->token);
        statement_request_encode(&q, &session->request);
        TRY(session_ask(session, METHOD_STATEMENT, &answer));
        TRY(statement_reply_decode(answer, &session->arena, &r, &session->why));
        for (size_t i = 0; i < r->posting_count; i++) {
            TRY(take_posting(f, &r->postings[i], &last));
        }
        a->balance = r->balance_quanta;
        if (r->pruned_postings != 0 && !f->history_checked) {
            TRY(require_history(f));
        }
        more = session_next_page(session, r->next_page_token);
    }
    if (*last != NULL && (*last)->amount == 0) {
        *last = NULL;
    }
    a->opening = a->balance;
    for (const struct bill_move *move = a->moves; move != NULL; move = move->next) {
        a->opening -= move->amount;
    }
    return err_ok();
}

static err read_accounts(struct fetch *f, struct bill_member *one)
{
    struct arena *arena = &f->source.month->arena;
    const char *const families[] = {f->books->debts, f->books->credits};
    const size_t count = strcmp(families[0], families[1]) == 0 ? 1 : 2;
    for (size_t i = 0; i < count; i++) {
        struct bill_account *a = &one->accounts[i];
        a->name = arena_printf(arena, "%s[%s]", families[i], one->party);
        a->debts = i == 0;
        a->credits = i + 1 == count;
        TRY(read_account(f, a, arena_printf(arena, "%s[\"%s\"]", families[i], one->party)));
    }
    one->account_count = count;
    return err_ok();
}

/* A person sees her own account alone, unless she is the organiser; to ask for each other one would
 * take a refusal of every node. */
static bool may_see(const struct fetch *f, const struct bill_member *one)
{
    const struct profile *p = &f->source.session->profile;
    const struct bill_member *organiser = f->source.month->organiser;
    return p->party == NULL || p->auditor || strcmp(p->party, one->party) == 0 ||
           (organiser != NULL && strcmp(p->party, organiser->party) == 0);
}

static err read_members(struct fetch *f, bool named)
{
    struct bill_month *m = f->source.month;
    struct progress progress;
    err e = err_ok();
    progress_begin(&progress, "accounts", m->member_count, f->options->json);
    for (size_t i = 0; i < m->member_count && !failed(e); i++) {
        struct bill_member *one = m->members[i];
        if (named ? one->wanted : may_see(f, one)) {
            e = read_accounts(f, one);
            one->wanted = !failed(e);
            f->source.filtered = f->source.filtered || session_is_hidden(f->source.session, e);
            if (!named && session_is_hidden(f->source.session, e)) {
                e = err_ok();
            }
            e = failed(e) ? err_wrapf(&f->source.session->why, e, "the account of %s", one->party)
                          : e;
        }
        progress_show(&progress, i, "");
    }
    progress_end(&progress, m->member_count, "");
    return e;
}

static void on_asked(void *ctx, struct table_row *row)
{
    struct bill_member *one = bill_member_find(ctx, field_text(row, "who"));
    if (one != NULL) {
        one->asked = field_money(row, "amount");
    }
}

struct debit_dates {
    struct bill_month *month;
    struct map by_batch;
};

static void on_batch(void *ctx, struct table_row *row)
{
    struct debit_dates *dates = ctx;
    if (strcmp(field_text(row, "way"), "collect") == 0) {
        int32_t *due = arena_new(&dates->month->arena, 1, sizeof *due);
        *due = field_day(row, "due");
        (void)map_put(&dates->by_batch, bytes_text(field_text(row, "batch")), due);
    }
}

static void on_order(void *ctx, struct table_row *row)
{
    const struct debit_dates *dates = ctx;
    struct bill_month *m = dates->month;
    struct bill_member *one = bill_member_find(m, field_text(row, "who"));
    const int32_t *due = map_get(&dates->by_batch, bytes_text(field_text(row, "batch")));
    if (one == NULL || due == NULL || strcmp(field_text(row, "state"), "open") != 0) {
        return;
    }
    struct bill_debit **at = &one->debits;
    while (*at != NULL && (*at)->due <= *due) {
        at = &(*at)->next;
    }
    struct bill_debit *debit = arena_new(&m->arena, 1, sizeof *debit);
    *debit = (struct bill_debit){*due, field_money(row, "amount"), *at};
    *at = debit;
}

/* The dates of open direct debits. A household cannot read batches, and its bill is still whole. */
static err read_debits(struct bill_source *s)
{
    const bool filtered = s->filtered;
    bool any = false;
    struct debit_dates dates = {.month = s->month};
    for (size_t i = 0; i < s->month->member_count; i++) {
        any = any || s->month->members[i]->asked > 0;
    }
    if (!any) {
        return err_ok();
    }
    map_init(&dates.by_batch, 0, 0);
    err e = source_read(
        s, &(struct table_scan){s->newest, "bank_batch", NULL, ROWS_OPTIONAL, on_batch, &dates});
    if (!failed(e) && dates.by_batch.count > 0) {
        e = source_read(
            s, &(struct table_scan){s->newest, "bank_item", NULL, ROWS_OPTIONAL, on_order, &dates});
    }
    map_done(&dates.by_batch);
    s->filtered = filtered;
    return e;
}

static void on_charge(void *ctx, struct table_row *row)
{
    struct bill_month *m = ctx;
    struct bill_member *payer = bill_member_find(m, field_text(row, "payer"));
    const int32_t period = field_day(row, "period");
    const int32_t issued = field_day(row, "issued");
    const int64_t gross = field_money(row, "gross");
    if (payer == NULL || period == m->period || issued < m->period || gross <= 0) {
        return;
    }
    struct bill_charge *charge = arena_new(&m->arena, 1, sizeof *charge);
    *charge = (struct bill_charge){period, issued, gross, payer->other_charges};
    payer->other_charges = charge;
}

/* ---- all of it ---- */

static err read_month(struct fetch *f)
{
    struct bill_source *s = &f->source;
    struct bill_month *m = s->month;
    const char *organiser = source_party(s, "organiser");
    const bool named = m->member_count > 0;
    for (size_t i = 0; i < sizeof BOOKS / sizeof(struct bill_tables *); i++) {
        if (program_has_field(s->newest, BOOKS[i]->table, BOOKS[i]->field)) {
            f->books = BOOKS[i];
        }
    }
    if (f->books == NULL) {
        return err_fail(&s->session->why, ERR_INVALID,
                        "%s keeps no bills of energy: name a contract with the tables of "
                        "solar.rules or of solar-bill.rules (concordat contract list)",
                        m->contract);
    }
    m->organiser = organiser == NULL ? NULL : bill_member(m, organiser);
    m->version = rules_program_facts(s->in_force)->version;
    TRY(f->books->read(s));
    TRY(read_energy(s));
    TRY(source_read(
        s, &(struct table_scan){s->newest, "bank_asked", NULL, ROWS_OPTIONAL, on_asked, m}));
    TRY(read_debits(s));
    TRY(read_members(f, named));
    if (bill_options_write_files(f->options)) {
        /* After the balances, so that a month billed in between is not requested twice. */
        TRY(source_read(s, &(struct table_scan){s->newest, f->books->documents, NULL, ROWS_OPTIONAL,
                                                on_charge, m}));
    }
    if (s->filtered && !named) {
        session_note_filtered("bills and figures of other members may be missing; the organiser's "
                              "profile reads the whole month");
    }
    const uint64_t now_ns = clock_system().wall_ns(NULL); /* an idle ledger's time stands still */
    m->today = day_of(s, now_ns > s->time_ns ? now_ns : s->time_ns);
    return err_ok();
}

err bill_fetch(struct law *law, const struct bill_options *options, struct bill_month *m)
{
    char period[CIVIL_DATE_TEXT_MAX];
    struct fetch f = {
        .options = options,
        .source = {.session = law->session, .month = m, .period = period, .local = options->local}};
    civil_day_print(m->period, period);
    m->contract = arena_text(&m->arena, bytes_text(law->name));
    map_init(&f.causes, 0, 0);
    map_init(&f.source.clauses, 0, 0);
    f.source.newest = law->programs[0];
    f.source.zone = contract_zone(f.source.newest);
    err e = law_in_force(law, m->period, &f.source.in_force);
    if (!failed(e)) {
        e = read_month(&f);
    }
    map_done(&f.causes);
    map_done(&f.source.clauses);
    return e;
}
