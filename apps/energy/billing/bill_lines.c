/* The books of contracts/solar-bill.rules: `line` has what is charged, `invoice` the documents.
 * Version 1 wrote one `document` for a payer, whoever the sellers were. */
#include "apps/energy/billing/bill_tables.h"

struct seen_line {
    struct bill_key key;
    struct seen_line *next;
};

struct lines {
    struct bill_source *source;
    const struct bill_clause *clause;
    struct seen_line *old; /* of version 1 */
    size_t count;
};

static struct bill_key key_of(struct bill_month *m, struct table_row *row, const char *seller)
{
    return (struct bill_key){bill_member(m, field_text(row, "payer"))->party,
                             bill_member(m, field_text(row, seller))->party, 0,
                             field_int(row, "revision")};
}

static void on_line(void *ctx, struct table_row *row)
{
    struct lines *l = ctx;
    struct bill_month *m = l->source->month;
    struct bill_line line = {.key = key_of(m, row, "payee"),
                             .kind = field_kind(row),
                             .energy = field_energy(row, "energy"),
                             .price = field_price(row, "price"),
                             .rate = field_rate(row, "rate"),
                             .fixed = field_has(row, "rate") && !field_has(row, "price"),
                             .reverse = field_true(row, "reverse"),
                             .net = field_money(row, "net"),
                             .tax = field_money(row, "tax"),
                             .with_net = field_has(row, "excise") ? field_money(row, "excise") : 0,
                             .clause = l->clause};
    l->count++;
    if (field_true(row, "cancelled")) {
        bill_add_revision(m, &line.key);
        return;
    }
    if (!field_has(row, "rate")) {
        struct seen_line *seen = arena_new(&m->arena, 1, sizeof *seen);
        *seen = (struct seen_line){line.key, l->old};
        l->old = seen;
    }
    bill_add_line(m, &line);
    if (field_has(row, "excise")) {
        struct bill_line excise = line;
        excise.kind = BILL_EXCISE;
        excise.fixed = false;
        excise.price = field_price(row, "excise_rate");
        excise.net = line.with_net;
        excise.tax = 0;
        excise.with_net = line.net;
        excise.with_tax = line.tax;
        bill_add_line(m, &excise);
    }
}

static void on_invoice(void *ctx, struct table_row *row)
{
    const struct lines *l = ctx;
    struct bill_month *m = l->source->month;
    const struct bill_issue issue = {
        .key = key_of(m, row, "seller"),
        .number = field_int(row, "no"),
        .cites = field_count(row, "cites"),
        .cites_of = field_has(row, "cites_of") ? field_text(row, "cites_of") : NULL,
        .issued = field_day(row, "issued"),
        .due = field_day(row, "due"),
        .gross = field_money(row, "gross"),
        .substitutes = field_count(row, "substitutes")};
    bill_add_issue(m, &issue);
}

/* It covers the sellers of its revision, and those whose lines it took back. */
static void on_document(void *ctx, struct table_row *row)
{
    const struct lines *l = ctx;
    const char *payer = field_text(row, "payer");
    struct bill_issue issue = {
        .joint = field_int(row, "no"), .issued = NO_DAY, .due = NO_DAY, .gross = FIGURE_UNKNOWN};
    const int64_t revision = field_int(row, "revision");
    struct map sellers;
    map_init(&sellers, 0, 0);
    for (struct seen_line *seen = l->old; seen != NULL; seen = seen->next) {
        const struct bill_key *key = &seen->key;
        if ((key->revision == revision || key->revision == revision - 1) &&
            strcmp(key->payer, payer) == 0 &&
            map_put(&sellers, bytes_text(key->seller), seen) == NULL) {
            issue.key = (struct bill_key){payer, key->seller, 0, revision};
            bill_add_issue(l->source->month, &issue);
        }
    }
    map_done(&sellers);
}

static void on_line_again(void *ctx, struct table_row *row)
{
    struct lines *l = ctx;
    l->count--;
}

static err read_lines(struct bill_source *s)
{
    struct lines l = {.source = s, .clause = source_clause_setting(s, "line", NULL)};
    const bool joint_alone = !program_has_field(s->newest, "invoice", "seller");
    const struct table_scan tables[] = {
        {s->newest, "line", s->period, ROWS_VISIBLE, on_line, &l},
        {s->newest, "invoice", s->period, joint_alone ? ROWS_OPTIONAL : ROWS_VISIBLE, on_invoice,
         &l},
        {s->newest, "document", s->period, ROWS_OPTIONAL, on_document, &l},
        {s->newest, "line", s->period, ROWS_VISIBLE, on_line_again, &l},
    };
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        TRY(source_read(s, &tables[i]));
    }
    if (l.count != 0) { /* then documents may have been read without their lines */
        return err_fail(&s->session->why, ERR_AGAIN,
                        "the month was billed while it was read: run the command again");
    }
    return err_ok();
}

const struct bill_tables BOOKS_LINES = {"line", "payee", "invoice", "settle",
                                        "ar",   "ap",    read_lines};
