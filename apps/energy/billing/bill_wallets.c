/* The books of contracts/solar.rules. A row of `document` is a document with its one line; that of
 * the organiser's fee has a line for each producer, which stands in the producer's row. Months that
 * version 3 closed have sums alone, in `invoiced` and `bought`. */
#include "apps/energy/billing/bill_tables.h"

enum { KINDS = BILL_SURPLUS + 1 };

struct kept_row {
    struct bill_line line;
    struct bill_issue issue;
    int64_t fee, fee_tax;
    int64_t until;         /* the revision of the next row of its chain; 0: there is none */
    bool follows;          /* another row of its chain */
    struct kept_row *next; /* of its payer */
};

struct wallets {
    struct bill_source *source;
    const struct bill_clause *clauses[KINDS];
    struct map payers; /* struct rows_of_payer */
    struct map prices; /* by producer, what `amended` says: int64_t */
};

struct rows_of_payer {
    struct kept_row *first, *last;
};

static void link_row(struct wallets *w, struct kept_row *r)
{
    const struct bill_key *key = &r->line.key;
    struct rows_of_payer *rows = map_get(&w->payers, bytes_text(key->payer));
    if (rows == NULL) {
        rows = arena_new(&w->source->month->arena, 1, sizeof *rows);
        (void)map_put(&w->payers, bytes_text(key->payer), rows);
    }
    for (struct kept_row *old = rows->first; old != NULL; old = old->next) {
        if (old->until == 0 && old->line.key.chain == key->chain &&
            strcmp(old->line.key.seller, key->seller) == 0) {
            old->until = key->revision;
            r->follows = true;
        }
    }
    *(rows->last == NULL ? &rows->first : &rows->last->next) = r;
    rows->last = r;
}

/* Rows come in the order of their revisions. */
static void on_document(void *ctx, struct table_row *row)
{
    struct wallets *w = ctx;
    struct bill_month *m = w->source->month;
    struct kept_row *r = arena_new(&m->arena, 1, sizeof *r);
    const enum bill_kind kind = field_kind(row);
    const struct bill_key key = {bill_member(m, field_text(row, "payer"))->party,
                                 bill_member(m, field_text(row, "seller"))->party, kind,
                                 field_int(row, "revision")};
    r->line = (struct bill_line){.key = key,
                                 .kind = kind,
                                 .energy = field_energy(row, "energy"),
                                 .price = field_price(row, "price"),
                                 .rate = field_rate(row, "rate"),
                                 .net = field_money(row, "net"),
                                 .tax = field_money(row, "tax"),
                                 .clause = w->clauses[kind]};
    r->issue = (struct bill_issue){.key = key,
                                   .number = field_int(row, "no"),
                                   .cites = field_count(row, "cites"),
                                   .issued = field_day(row, "issued"),
                                   .due = field_day(row, "due"),
                                   .gross = field_money(row, "gross")};
    r->fee = kind == BILL_LOCAL ? field_money(row, "fee") : 0;
    r->fee_tax = kind == BILL_LOCAL ? field_money(row, "fee_tax") : 0;
    link_row(w, r);
}

static void on_amended(void *ctx, struct table_row *row)
{
    struct wallets *w = ctx;
    if (field_day(row, "period") == w->source->month->period) {
        int64_t *price = arena_new(&w->source->month->arena, 1, sizeof *price);
        *price = field_price(row, "price");
        (void)map_put(&w->prices, bytes_text(field_text(row, "meter")), price);
    }
}

static void add_fees(struct bill_month *m, const struct kept_row *fee, const struct kept_row *all)
{
    const int64_t revision = fee->line.key.revision;
    for (const struct kept_row *r = all; r != NULL; r = r->next) {
        if (r->line.kind == BILL_LOCAL && r->line.key.revision <= revision &&
            (r->until == 0 || r->until > revision)) {
            struct bill_line line = fee->line;
            line.source = r->line.key.seller;
            line.energy = r->line.energy;
            line.net = r->fee;
            line.tax = r->fee_tax;
            line.with_net = r->line.net;
            line.with_tax = r->line.tax;
            bill_add_line(m, &line);
        }
    }
}

static void add_row(struct wallets *w, struct kept_row *r, const struct kept_row *all)
{
    struct bill_month *m = w->source->month;
    const int64_t *price = map_get(&w->prices, bytes_text(r->line.key.seller));
    r->issue.earlier = r->follows ? 0 : r->line.net + r->line.tax - r->issue.gross;
    bill_add_issue(m, &r->issue);
    if (r->line.kind == BILL_FEE) {
        add_fees(m, r, all);
        return;
    }
    bill_add_line(m, &r->line);
    if (r->line.kind == BILL_LOCAL && r->until == 0 && price != NULL) {
        struct bill_line anew = r->line;
        anew.price = *price;
        bill_member(m, anew.key.payer)->repriced |= !bill_net_holds(&anew);
        bill_member(m, anew.key.seller)->repriced |= !bill_net_holds(&anew);
    }
}

static struct bill_line sum_alone(const char *payer, const char *seller, enum bill_kind kind)
{
    return (struct bill_line){.key = {payer, seller, kind, 0},
                              .kind = kind,
                              .energy = FIGURE_UNKNOWN,
                              .price = FIGURE_UNKNOWN,
                              .rate = FIGURE_UNKNOWN};
}

/* The VAT of energy and fee is one amount; it stands with the energy. */
static void on_invoiced(void *ctx, struct table_row *row)
{
    struct wallets *w = ctx;
    struct bill_line line =
        sum_alone(field_text(row, "member"), field_text(row, "producer"), BILL_LOCAL);
    const struct bill_member *organiser = w->source->month->organiser;
    struct bill_line fee =
        sum_alone(line.key.payer, organiser != NULL ? organiser->party : line.key.seller, BILL_FEE);
    line.clause = w->clauses[BILL_LOCAL];
    line.net = field_money(row, "net");
    line.tax = field_money(row, "tax");
    fee.source = line.key.seller;
    fee.clause = w->clauses[BILL_FEE];
    fee.net = field_money(row, "fee");
    if (!field_has(row, "no") && (line.net != 0 || fee.net != 0)) {
        bill_add_line(w->source->month, &line);
        bill_add_line(w->source->month, &fee);
    }
}

static void on_bought(void *ctx, struct table_row *row)
{
    struct wallets *w = ctx;
    const char *supplier = source_party(w->source, "supplier");
    struct bill_line line = sum_alone(supplier, field_text(row, "producer"), BILL_SURPLUS);
    line.clause = w->clauses[BILL_SURPLUS];
    line.net = field_money(row, "paid");
    if (!field_has(row, "no") && line.net != 0 && supplier != NULL) {
        bill_add_line(w->source->month, &line);
    }
}

static void on_surplus(void *ctx, struct table_row *row)
{
    const struct wallets *w = ctx;
    bill_add_supply(w->source->month, &(struct bill_supply){field_text(row, "producer"), NULL,
                                                            field_quantity(row, "energy")});
}

static void on_closed(void *ctx, struct table_row *row)
{
    const struct wallets *w = ctx;
    w->source->month->closed = true;
}

static err read_tables(struct wallets *w)
{
    struct bill_source *s = w->source;
    const bool sums_alone = !program_has_field(s->newest, "document", "seller");
    const struct table_scan tables[] = {
        {s->newest, "closed", s->period, ROWS_OPTIONAL, on_closed, w},
        {s->newest, "document", s->period, sums_alone ? ROWS_OPTIONAL : ROWS_VISIBLE, on_document,
         w},
        {s->newest, "invoiced", s->period, sums_alone ? ROWS_VISIBLE : ROWS_OPTIONAL, on_invoiced,
         w},
        {s->newest, "bought", s->period, ROWS_OPTIONAL, on_bought, w},
        {s->newest, "surplus", s->period, ROWS_OPTIONAL, on_surplus, w},
        {s->newest, "amended", NULL, ROWS_OPTIONAL, on_amended, w},
    };
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        TRY(source_read(s, &tables[i]));
    }
    return err_ok();
}

static const struct bill_clause *clause_of(struct bill_source *s, const char *kind,
                                           const char *sums)
{
    const struct bill_clause *clause = source_clause_setting(s, "document", kind);
    return clause != NULL ? clause : source_clause_setting(s, sums, NULL);
}

static err read_wallets(struct bill_source *s)
{
    struct wallets w = {.source = s,
                        .clauses = {[BILL_LOCAL] = clause_of(s, "local", "invoiced"),
                                    [BILL_FEE] = clause_of(s, "fee", "invoiced"),
                                    [BILL_SURPLUS] = clause_of(s, "surplus", "bought")}};
    struct bytes payer;
    void *value;
    map_init(&w.payers, 0, 0);
    map_init(&w.prices, 0, 0);
    const err e = read_tables(&w);
    for (size_t at = 0; !failed(e) && map_next(&w.payers, &at, &payer, &value);) {
        const struct rows_of_payer *rows = value;
        for (struct kept_row *r = rows->first; r != NULL; r = r->next) {
            add_row(&w, r, rows->first);
        }
    }
    map_done(&w.payers);
    map_done(&w.prices);
    return e;
}

const struct bill_tables BOOKS_WALLETS = {"invoiced", "fee",    "document",  "close",
                                          "wallet",   "wallet", read_wallets};
