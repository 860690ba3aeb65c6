#include "apps/tax/tax_roll.h"

#include <stdlib.h>

#include "apps/common/up_to_date.h"
#include "clients/core/rows.h"

#define ROLL_BYTES_MAX ((size_t)8 << 30) /* over 1 KiB for each timer that a contract can have */
#define DIGITS "0123456789"
#define PLAIN_KEY DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_.:+-"
#define BILL_PREFIX "bill:"

struct roll {
    struct letters *letters;
    struct arena arena;
    const char *id; /* the selection; NULL, 0 and NO_DAY select all */
    int64_t year;
    int32_t since;
    struct tax_bill *first, **end;
    struct map by_id;
    struct tax_texts texts;
    struct tax_bill *supplements; /* of the bill whose corrections are being read */
};

static err parse_selection(struct roll *r)
{
    const char *text = r->letters->selection;
    if (text == NULL || civil_day_parse(bytes_text(text), &r->since) == NUM_OK) {
        return err_ok();
    }
    if (strlen(text) == 4 && strspn(text, DIGITS) == 4 && text[0] != '0') {
        r->year = strtol(text, NULL, 10);
    } else if (bytes_has_prefix(bytes_text(text), bytes_text(BILL_PREFIX))) {
        r->id = text + strlen(BILL_PREFIX);
    } else {
        return err_fail(&r->letters->session.why, ERR_INVALID,
                        "cannot select '%s': give a year, a date (YYYY-MM-DD) or bill:NUMBER",
                        text);
    }
    return err_ok();
}

static const char *text_of(struct roll *r, struct table_row *row, const char *name)
{
    return arena_text(&r->arena, bytes_text(field_text(row, name)));
}

static const char *text_or_empty(struct table_row *row, const char *name)
{
    return field_has(row, name) ? field_text(row, name) : "";
}

static const struct tax_text *want_text(struct roll *r, struct table_row *row,
                                        struct tax_row_key key, const char *field)
{
    key.id = field_text(row, "id");
    return tax_texts_want(&r->texts, key, text_or_empty(row, "payer"), text_or_empty(row, field));
}

static int64_t money_or_zero(struct table_row *row, const char *name)
{
    return field_has(row, name) ? field_money(row, name) : 0;
}

static void take_bill(void *ctx, struct table_row *row)
{
    struct roll *r = ctx;
    if ((r->id != NULL && strcmp(r->id, field_text(row, "id")) != 0) ||
        (r->year != 0 && r->year != field_int(row, "year")) ||
        !letters_wanted(r->letters, field_text(row, "payer"))) {
        return;
    }
    struct tax_bill *b = arena_new(&r->arena, 1, sizeof *b);
    *b = (struct tax_bill){.debt = dues_bill_from_row(row, &r->arena),
                           .kind = text_of(r, row, "kind"),
                           .year = field_int(row, "year"),
                           .amount = field_money(row, "amount"),
                           .relieved = money_or_zero(row, "relieved"),
                           .fees = money_or_zero(row, "costs_paid"),
                           .penalties = money_or_zero(row, "penalty_paid"),
                           .received = money_or_zero(row, "undated"),
                           .has_payments = field_has(row, "undated")};
    b->issued = b->object_by = b->base_day = b->objected = b->answered = NO_DAY;
    map_put(&r->by_id, bytes_text(b->debt.id), b);
    *r->end = b;
    r->end = &b->next;
}

static struct tax_bill *bill_of(const struct roll *r, struct table_row *row, const char *key)
{
    return map_get(&r->by_id, bytes_text(field_text(row, key)));
}

static void take_assessment(void *ctx, struct table_row *row)
{
    struct tax_bill *b = bill_of(ctx, row, "id");
    if (b == NULL) {
        return;
    }
    b->issued = field_day(row, "issued");
    b->object_by = field_day(row, "object_by");
    if (field_has(row, "of")) {
        b->supplements = text_of(ctx, row, "of");
        b->reason = want_text(ctx, row, (struct tax_row_key){.table = "assessment"}, "reason");
    }
    if (!field_has(row, "base_day")) {
        return;
    }
    b->base_day = field_day(row, "base_day");
    b->base = field_money(row, "base");
    b->allowance = field_money(row, "free");
    b->rate = field_rate(row, "part");
    b->object = text_of(ctx, row, "object");
}

static void take_instalment(void *ctx, struct table_row *row)
{
    struct roll *r = ctx;
    struct tax_bill *b = bill_of(r, row, "id");
    if (b != NULL) {
        dues_bill_add_instalment(&b->debt, row, &r->arena);
    }
}

static void take_dunning(void *ctx, struct table_row *row)
{
    struct tax_bill *b = bill_of(ctx, row, "id");
    if (b != NULL) {
        dues_bill_add_dunning(&b->debt, row);
    }
}

static void take_objection(void *ctx, struct table_row *row)
{
    struct tax_bill *b = bill_of(ctx, row, "id");
    if (b == NULL) {
        return;
    }
    b->objected = field_day(row, "filed");
    if (field_has(row, "answered")) {
        b->answered = field_day(row, "answered");
        b->answer = want_text(ctx, row, (struct tax_row_key){.table = "objection"}, "answer");
        b->upheld = strcmp(field_text(row, "state"), "upheld") == 0;
    }
}

static struct tax_correction *correction_of(struct roll *r, struct table_row *row, bool of_tax)
{
    const struct tax_row_key key = {
        .table = "correction", .what = field_text(row, "what"), .no = field_int(row, "no")};
    struct tax_correction *c = arena_new(&r->arena, 1, sizeof *c);
    *c = (struct tax_correction){.of_tax = of_tax,
                                 .day = field_day(row, "day"),
                                 .reason = want_text(r, row, key, "reason"),
                                 .before = field_money(row, "before"),
                                 .after = field_money(row, "after")};
    if (of_tax) {
        c->base = field_money(row, "base");
        c->allowance = field_money(row, "free");
        c->rate = field_rate(row, "part");
        c->relief = field_money(row, "relief");
        c->supplement = field_has(row, "supplement") ? text_of(r, row, "supplement") : NULL;
    }
    return c;
}

static void append_correction(struct roll *r, struct tax_bill *b, const struct tax_correction *c)
{
    struct tax_correction **end = &b->corrections;
    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = arena_new(&r->arena, 1, sizeof **end);
    **end = *c;
}

static bool is_of_interest(const struct roll *r, const char *payer)
{
    return r->id != NULL ? strcmp(payer, r->first->debt.payer) == 0
                         : letters_wanted(r->letters, payer);
}

/* The rows of a bill arrive together and in order, so its supplements so far are known. */
static void take_correction(void *ctx, struct table_row *row)
{
    struct roll *r = ctx;
    const bool of_tax = strcmp(field_text(row, "what"), "tax") == 0;
    if (!of_tax && strcmp(field_text(row, "what"), "waiver") != 0) {
        return;
    }
    if (field_has(row, "payer") && !is_of_interest(r, field_text(row, "payer"))) {
        return;
    }
    const struct tax_correction *c = correction_of(r, row, of_tax);
    struct tax_bill *b = bill_of(r, row, "id");
    if (b != NULL) {
        append_correction(r, b, c);
    }
    if (!of_tax) {
        return;
    }
    if (field_int(row, "no") == 1) {
        r->supplements = NULL;
    }
    struct tax_bill *issued =
        c->supplement == NULL ? NULL : map_get(&r->by_id, bytes_text(c->supplement));
    if (issued != NULL) {
        issued->reason = c->reason;
        issued->earlier_supplement = r->supplements;
        r->supplements = issued;
    }
    for (b = r->supplements; b != NULL; b = b->earlier_supplement) {
        append_correction(r, b, c);
    }
}

static void take_payment(void *ctx, struct table_row *row)
{
    struct tax_bill *b = bill_of(ctx, row, "id");
    if (b != NULL) {
        dues_bill_add_payment(&b->debt, row);
    }
    if (b != NULL && b->has_payments && !field_has(row, "returned")) {
        b->received += field_money(row, "amount");
    }
}

static void take_debit(void *ctx, struct table_row *row)
{
    struct tax_bill *b = bill_of(ctx, row, "who");
    if (b != NULL) {
        b->debt.being_debited = field_money(row, "amount");
    }
}

static err read_corrections(struct roll *r, bool seeks)
{
    /* A supplement also needs the rows of the bill that it adds to. */
    const bool only_own = seeks && r->first->supplements == NULL;
    return letters_read(r->letters, (struct table_scan){.table = "correction",
                                                        .on_row = take_correction,
                                                        .view = ROWS_VISIBLE,
                                                        .prefix = only_own ? r->id : NULL,
                                                        .ctx = r});
}

static err read_tables(struct roll *r)
{
    static const struct table_scan TABLES[] = {
        {.table = "bill", .on_row = take_bill, .view = ROWS_VISIBLE},
        {.table = "assessment", .on_row = take_assessment, .view = ROWS_VISIBLE},
        {.table = "instalment", .on_row = take_instalment, .view = ROWS_VISIBLE},
        {.table = "dunning", .on_row = take_dunning, .view = ROWS_VISIBLE},
        {.table = "objection", .on_row = take_objection, .view = ROWS_VISIBLE},
        {.table = "payment", .on_row = take_payment, .view = ROWS_OPTIONAL},
        {.table = "bank_asked", .on_row = take_debit, .view = ROWS_OPTIONAL},
    };
    struct letters *l = r->letters;
    const struct rules_program *program = l->law.programs[0];
    if (!program_has_field(program, "assessment", "object_by") || !dues_supports(&l->law)) {
        char upgrade[UPGRADE_COMMAND_SIZE];
        TRY(upgrade_command(&l->law, NULL, upgrade));
        return err_fail(&l->session.why, ERR_INVALID,
                        "%s lacks the tables of the template tax that a notice needs. If it is an "
                        "earlier version of that template, upgrade it with %s",
                        l->contract, upgrade);
    }
    const bool seeks = r->id != NULL && r->id[0] != '\0' && r->id[strspn(r->id, PLAIN_KEY)] == '\0';
    for (size_t i = 0; i < sizeof TABLES / sizeof *TABLES && (i == 0 || r->first != NULL); i++) {
        struct table_scan rows = TABLES[i];
        rows.prefix = seeks ? r->id : NULL;
        rows.ctx = r;
        TRY(letters_read(r->letters, rows));
    }
    if (r->first != NULL && program_has_field(program, "correction", "reason")) {
        TRY(read_corrections(r, seeks));
    }
    if (r->id != NULL && r->first == NULL) {
        return err_fail(&l->session.why, ERR_NOT_FOUND,
                        "%s has no bill '%s' that this profile may read", l->contract, r->id);
    }
    return tax_texts_read(&r->texts, &l->session, l->contract);
}

static bool is_selected(const struct roll *r, const struct tax_bill *b, bool reminded)
{
    if (!reminded) {
        bool selected =
            b->issued >= r->since || (b->debt.moved > 0 && b->debt.moved_on >= r->since);
        for (const struct tax_correction *c = b->corrections; c != NULL; c = c->next) {
            selected |= c->day >= r->since;
        }
        return selected;
    }
    /* A reminder's date is not stored, but its term ends one month later, less a day. */
    int32_t month_later = NO_DAY;
    if (r->since != NO_DAY &&
        civil_day_add_months(r->since, 1, CIVIL_MISSING_DOWN, &month_later) != NUM_OK) {
        return false;
    }
    for (const struct dues_instalment *i = b->debt.instalments; i != NULL; i = i->next) {
        if (i->pay_by != NO_DAY && i->pay_by + 1 >= month_later) {
            return true;
        }
    }
    return false;
}

static err read_debts(struct letters *l, struct tax_bill **bills, size_t count)
{
    struct dues_bill *debts[DUES_BILLS_PER_READ] = {0};
    for (size_t i = 0; i < count; i++) {
        debts[i] = &bills[i]->debt;
    }
    TRY(dues_read_balances(&l->law, debts, count, l->local));
    for (size_t i = 0; i < count; i++) {
        bills[i]->fees += debts[i]->fees_open;
        bills[i]->penalties += debts[i]->penalties_open;
    }
    return err_ok();
}

static int by_number(const void *a, const void *b)
{
    return strverscmp((*(struct tax_bill *const *)a)->debt.id,
                      (*(struct tax_bill *const *)b)->debt.id);
}

/* The ledger has TF-10 before TF-9. */
static void sort_bills(struct roll *r)
{
    struct tax_bill **all = arena_new(&r->arena, r->by_id.count + 1, sizeof *all);
    size_t count = 0;
    for (struct tax_bill *b = r->first; b != NULL; b = b->next) {
        all[count++] = b;
    }
    qsort((void *)all, count, sizeof *all, by_number);
    for (size_t i = 0; i < count; i++) {
        all[i]->next = all[i + 1];
    }
    r->first = all[0];
}

static err write_all(struct roll *r, bool reminded,
                     err (*write)(struct letters *l, const struct tax_bill *b))
{
    TRY(parse_selection(r));
    TRY(read_tables(r));
    sort_bills(r);
    for (struct tax_bill *b = r->first; b != NULL;) {
        struct tax_bill *batch[DUES_BILLS_PER_READ];
        size_t count = 0;
        for (; b != NULL && count < DUES_BILLS_PER_READ; b = b->next) {
            if (is_selected(r, b, reminded)) {
                batch[count++] = b;
            }
        }
        if (count > 0) {
            TRY(read_debts(r->letters, batch, count));
        }
        for (size_t i = 0; i < count; i++) {
            TRY(write(r->letters, batch[i]));
        }
    }
    return err_ok();
}

err tax_roll_each(struct letters *l, bool reminded,
                  err (*write)(struct letters *l, const struct tax_bill *b))
{
    struct roll r = {.letters = l, .since = NO_DAY};
    r.end = &r.first;
    arena_init(&r.arena, ROLL_BYTES_MAX);
    map_init(&r.by_id, 0, 0);
    tax_texts_init(&r.texts, &r.arena);
    const err e = write_all(&r, reminded, write);
    tax_texts_done(&r.texts);
    map_done(&r.by_id);
    arena_done(&r.arena);
    return e;
}
