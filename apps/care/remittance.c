/* Remittance advices: which care claims each bank transfer pays. */
#include "apps/care/letter_kinds.h"

#include "apps/common/letters/letters.h"
#include "apps/common/retention/retention.h"
#include "clients/core/rows.h"

/* With a payout's number, it stands for the batch if nothing was left to transfer. */
#define SET_OFF_NAME "set-off-%lld"

enum { REMITTANCE_ARENA_MAX = 1 << 30 }; /* a million transfers take under a third */

struct payout {
    struct payout *next;
    int64_t no;
};

struct transfer {
    struct transfer *next;
    const char *batch, *who;
    int64_t cents, payout; /* no cents: all of it was set off */
};

struct credit {
    struct credit *next;
    const char *id, *holder;
    int32_t from, before;
    int64_t minutes, cents;
    int64_t correction; /* its number, or 0 */
};

struct remittance {
    struct letters *letters;
    struct arena arena;
    struct transfer *first, **end;
    bool found_batch;
    int32_t floor; /* an earlier transfer may have lost claims to the retention period */
    /* Of the current letter. */
    struct document *document;
    struct payout *unread;
    int64_t listed_cents;
    int64_t set_off_cents; /* below zero: an earlier set-off is given back */
    struct credit *credits, **credits_end;
    int32_t day;
    bool stands; /* neither withdrawn nor returned */
};

static void add_transfer(struct remittance *r, struct transfer transfer)
{
    struct transfer *t = arena_new(&r->arena, 1, sizeof *t);
    *t = transfer;
    t->who = arena_text(&r->arena, bytes_text(transfer.who));
    *r->end = t;
    r->end = &t->next;
}

static void take_transfer(void *ctx, struct table_row *row)
{
    struct remittance *r = ctx;
    const char *wanted = r->letters->selection;
    const char *batch = field_text(row, "batch");
    const struct bytes file = bytes_of(batch, strcspn(batch, "~")); /* see BANK_PART_FORMAT */
    if (wanted == NULL ? strcmp(field_text(row, "state"), "open") != 0
                       : strcmp(wanted, batch) != 0 && !bytes_equal(file, bytes_text(wanted))) {
        return;
    }
    r->found_batch = true;
    if (!field_has(row, "payout") || !letters_wanted(r->letters, field_text(row, "who"))) {
        return;
    }
    add_transfer(r, (struct transfer){.batch = arena_text(&r->arena, file),
                                      .who = field_text(row, "who"),
                                      .cents = field_money(row, "amount"),
                                      .payout = field_int(row, "payout")});
}

static void take_whole_set_off(void *ctx, struct table_row *row)
{
    struct remittance *r = ctx;
    const char *wanted = r->letters->selection;
    const int64_t payout = field_int(row, "payout");
    const char *name = arena_printf(&r->arena, SET_OFF_NAME, (long long)payout);
    if (!field_has(row, "whole") || (wanted != NULL && strcmp(wanted, name) != 0)) {
        return;
    }
    r->found_batch = true;
    const char *who = field_text(row, "caregiver");
    if (letters_wanted(r->letters, who)) {
        add_transfer(r, (struct transfer){.batch = name, .who = who, .payout = payout});
    }
}

static void take_deduction(void *ctx, struct table_row *row)
{
    struct remittance *r = ctx;
    r->set_off_cents = field_money(row, "amount");
}

static void take_progress(void *ctx, struct table_row *row)
{
    struct remittance *r = ctx;
    r->stands = strcmp(field_text(row, "state"), "failed") != 0;
    r->day = field_day(row, "day");
}

static void add_payout(struct remittance *r, int64_t no)
{
    struct payout *p = arena_new(&r->arena, 1, sizeof *p);
    *p = (struct payout){.next = r->unread, .no = no};
    r->unread = p;
}

static void take_carried(void *ctx, struct table_row *row)
{
    const int64_t earlier = field_int(row, "failed");
    if (earlier < field_int(row, "payout")) { /* an edited contract must not cause a loop */
        add_payout(ctx, earlier);
    }
}

static void take_credit(void *ctx, struct table_row *row)
{
    struct remittance *r = ctx;
    struct credit *c = arena_new(r->document->locale.arena, 1, sizeof *c);
    *c = (struct credit){
        .id = arena_text(r->document->locale.arena, bytes_text(field_text(row, "id"))),
        .holder = arena_text(r->document->locale.arena, bytes_text(field_text(row, "holder"))),
        .from = field_day(row, "from"),
        .before = field_day(row, "before"),
        .minutes = field_int(row, "minutes"),
        .cents = field_money(row, "amount"),
        .correction = field_has(row, "correction") ? field_int(row, "correction") : 0};
    *r->credits_end = c;
    r->credits_end = &c->next;
}

/* A claim's id is AGREEMENT/NUMBER/ATTEMPT. */
static struct bytes without_last_part(struct bytes id)
{
    const uint8_t *slash = memrchr(id.data, '/', id.size);
    return bytes_of(id.data, slash == NULL ? 0 : (size_t)(slash - id.data));
}

/* A period has several claims if two budgets pay it, or if hours were added later. */
static const struct credit *find_other_part(const struct remittance *r, const struct credit *c)
{
    const struct bytes number = without_last_part(bytes_text(c->id));
    for (const struct credit *other = r->credits; other != NULL; other = other->next) {
        if (other->from >= c->before || c->from >= other->before ||
            strcmp(other->holder, c->holder) != 0) {
            continue;
        }
        const struct bytes its_number = without_last_part(bytes_text(other->id));
        if (!bytes_equal(its_number, number) &&
            bytes_equal(without_last_part(its_number), without_last_part(number))) {
            return other;
        }
    }
    return NULL;
}

static void put_credit(struct remittance *r, const struct credit *c)
{
    struct document *d = r->document;
    const struct locale *locale = &d->locale;
    struct arena *a = locale->arena;
    const char *client = arena_printf(a, "%s\n%s", letters_name(r->letters, c->holder), c->id);
    const struct credit *other = find_other_part(r, c);
    if (c->correction != 0) {
        const char *no = locale_digits(a, c->correction, 0, 0);
        client =
            arena_printf(a, "%s\n%s", client, PHRASE_WITH(d, PHRASE_REMITTANCE_CORRECTION, no));
    }
    if (other != NULL) {
        client =
            arena_printf(a, "%s\n%s", client, PHRASE_WITH(d, PHRASE_REMITTANCE_PART, other->id));
    }
    const char *period = arena_printf(a, "%s – %s", locale_date(locale, c->from),
                                      locale_date(locale, c->before - 1));
    const char *hours = arena_printf(a, "%d:%02d", (int)(c->minutes / 60), (int)(c->minutes % 60));
    DOCUMENT_ROW(d, STYLE_NORMAL, client, period, hours, locale_money(locale, c->cents));
    r->listed_cents += c->cents;
}

static err read_payout(struct remittance *r, const char *table, int64_t no,
                       void (*on_row)(void *, struct table_row *))
{
    const struct table_scan rows = {.view = ROWS_VISIBLE,
                                    .table = table,
                                    .prefix = locale_digits(&r->arena, no, 0, 0),
                                    .on_row = on_row,
                                    .ctx = r};
    return letters_read(r->letters, rows);
}

static err fail_hidden(struct letters *l)
{
    return err_fail(&l->session.why, ERR_DENIED,
                    "this profile may not read which claims a transfer pays; %s needs its read "
                    "policy, and the profile of the payer or the caregiver",
                    l->contract);
}

static bool has_deductions(const struct letters *l)
{
    return program_has_field(l->law.programs[0], "deduction", "payout");
}

/* Includes the claims of failed transfers that this one replaces. */
static err put_claims(struct remittance *r, const struct transfer *t)
{
    struct document *d = r->document;
    document_table(d, "llrr");
    DOCUMENT_ROW(d, STYLE_HEADING, document_phrase(d, PHRASE_REMITTANCE_CLAIM),
                 document_phrase(d, PHRASE_REMITTANCE_PERIOD),
                 document_phrase(d, PHRASE_REMITTANCE_HOURS),
                 document_phrase(d, PHRASE_REMITTANCE_AMOUNT));
    r->listed_cents = 0;
    r->credits = NULL;
    r->credits_end = &r->credits;
    struct payout *oldest = NULL; /* so that a correction follows the line that it corrects */
    add_payout(r, t->payout);
    while (r->unread != NULL) {
        struct payout *p = r->unread;
        r->unread = p->next;
        p->next = oldest;
        oldest = p;
        TRY(read_payout(r, "carried", p->no, take_carried));
    }
    for (const struct payout *p = oldest; p != NULL; p = p->next) {
        TRY(read_payout(r, "credit", p->no, take_credit));
    }
    for (const struct credit *c = r->credits; c != NULL; c = c->next) {
        put_credit(r, c);
    }
    r->set_off_cents = 0;
    if (has_deductions(r->letters)) {
        TRY(read_payout(r, "deduction", t->payout, take_deduction));
    }
    if (r->credits == NULL && r->set_off_cents >= 0) {
        return fail_hidden(r->letters);
    }
    if (r->set_off_cents != 0) {
        DOCUMENT_ROW(d, STYLE_NORMAL,
                     document_phrase(d, r->set_off_cents > 0 ? PHRASE_REMITTANCE_SET_OFF
                                                             : PHRASE_REMITTANCE_GIVEN_BACK),
                     locale_money(&d->locale, -r->set_off_cents));
        r->listed_cents -= r->set_off_cents;
    }
    if (r->listed_cents != t->cents) {
        DOCUMENT_ROW(d, STYLE_NORMAL,
                     document_phrase(d, r->day < r->floor ? PHRASE_REMITTANCE_DELETED
                                                          : PHRASE_REMITTANCE_OTHER),
                     locale_money(&d->locale, t->cents - r->listed_cents));
    }
    DOCUMENT_ROW(d, STYLE_STRONG, document_phrase(d, PHRASE_REMITTANCE_TOTAL),
                 locale_money(&d->locale, t->cents));
    return err_ok();
}

static err write_advice(struct remittance *r, const struct transfer *t)
{
    struct letters *l = r->letters;
    r->day = NO_DAY;
    TRY(read_payout(r, "payout", t->payout, take_progress));
    if (r->day == NO_DAY) {
        return fail_hidden(l);
    }
    struct document *d = &l->document;
    const char *name = arena_printf(&l->arena, "%s-%s", t->batch, t->who);
    const char *facts = arena_printf(&l->arena, "payout=%lld amount=%lld", (long long)t->payout,
                                     (long long)t->cents);
    const struct letter letter = {.id = {"remittance", name, t->who, facts}};
    if (t->cents == 0 && l->selection == NULL) { /* it is never open, so it is listed once */
        bool archived = false;
        TRY(letters_is_archived(l, &letter.id, &archived));
        if (archived) {
            return err_ok();
        }
    }
    if (!r->stands) {
        bool archived = false;
        TRY(letters_is_archived(l, &letter.id, &archived));
        if (!archived) {
            return err_ok();
        }
        report_warning("%s: the transfer was withdrawn or returned after this advice was issued",
                       name);
    }
    TRY(letters_begin(l, &letter));
    r->document = d;
    document_title(d, document_phrase(d, PHRASE_REMITTANCE_TITLE));
    document_fact(d, document_phrase(d, PHRASE_REMITTANCE_BATCH), t->batch);
    const char *day = locale_day(&d->locale, letters_keep_day(l, "paid", r->day));
    document_text(d, STYLE_NORMAL,
                  t->cents == 0 ? PHRASE_WITH(d, PHRASE_REMITTANCE_LEAD_SET_OFF, day)
                                : PHRASE_WITH(d, PHRASE_REMITTANCE_LEAD,
                                              locale_money(&d->locale, t->cents), day));
    TRY(put_claims(r, t));
    document_text(d, STYLE_SMALL, document_phrase(d, PHRASE_REMITTANCE_NOTE));
    l->total_cents += r->stands ? t->cents : 0;
    return letters_end(l, name);
}

static err write_selected(struct remittance *r)
{
    struct letters *l = r->letters;
    if (!program_has_field(l->law.programs[0], "credit", "payout")) {
        return err_fail(&l->session.why, ERR_INVALID,
                        "%s is not made from the template care, version 3 or later", l->contract);
    }
    struct retention_floors floors;
    TRY(retention_read_floors(&l->law, NULL, &floors));
    r->floor = floors.latest;
    const struct table_scan rows = {
        .view = ROWS_VISIBLE, .table = "bank_item", .on_row = take_transfer, .ctx = r};
    TRY(letters_read(r->letters, rows));
    const struct table_scan set_offs = {
        .view = ROWS_VISIBLE, .table = "deduction", .on_row = take_whole_set_off, .ctx = r};
    if (has_deductions(l)) {
        TRY(letters_read(l, set_offs));
    }
    if (l->selection != NULL && !r->found_batch) {
        return err_fail(&l->session.why, ERR_NOT_FOUND,
                        "%s has no batch '%s' that this profile may read", l->contract,
                        l->selection);
    }
    for (const struct transfer *t = r->first; t != NULL; t = t->next) {
        TRY(write_advice(r, t));
    }
    return err_ok();
}

static err write_advices(struct letters *l)
{
    struct remittance r = {.letters = l};
    r.end = &r.first;
    arena_init(&r.arena, REMITTANCE_ARENA_MAX);
    const err e = write_selected(&r);
    arena_done(&r.arena);
    return e;
}

const struct letter_kind LETTER_REMITTANCE = {"remittance", "payer", write_advices, true};
