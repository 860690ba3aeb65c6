#include "apps/care/report/statement.h"

#include <stdio.h>

#include "apps/care/report/report_catalog.h"
#include "input/json_access.h"

OWED_ROWS(CATALOG_DECLARE)
OWED_ROWS(CATALOG_DEFINE)

static const struct translation *const ITEM_WORDS[ITEM_COUNT] = {
    OWED_COST, OWED_OVERPAID, OWED_PENALTY, OWED_RECOVERED, OWED_WRITTEN_OFF, OWED_ADVANCE};

static const struct {
    const char *key, *label;
} PARTS[PART_COUNT] = {
    [PART_FUNDERS] = {"funders", "the funders' advances, less their charges"},
    [PART_OFFICE] = {"office_money", "other funding, treasury and fees"},
    [PART_TO_PAY] = {"to_pay", "still to be paid out"},
    [PART_OWN_MONEY] = {"own_money", "holders' own money"},
    [PART_TO_COLLECT] = {"to_collect", "still to be collected"},
    [PART_LOST] = {"written_off", "written off, and borne by the payer"},
    [PART_SET_OFF] = {"set_off", "set off in only one contract"},
    [PART_UNCHARGED] = {"uncharged", "NOT CHARGED TO ANY FUNDER"},
};

/* One funder's lines within the range. */
struct funder_account {
    const char *funder;
    const struct owed_line *lines;
    size_t count;
    int64_t opening_cents;
};

/* Takes the next funder's lines from index *at on; false after the last. */
static bool next_account(const struct funder_books *b, struct month_range range, size_t *at,
                         struct funder_account *ret)
{
    while (*at < b->line_count && reconcile_is_payers(b, b->lines[*at].funder)) {
        ++*at;
    }
    if (*at == b->line_count) {
        return false;
    }
    *ret = (struct funder_account){.funder = b->lines[*at].funder};
    for (; *at < b->line_count && strcmp(b->lines[*at].funder, ret->funder) == 0; ++*at) {
        const struct owed_line *l = &b->lines[*at];
        if (range.from != NULL && strcmp(l->month, range.from) < 0) {
            ret->opening_cents += l->cents;
        } else if (range.through == NULL || strcmp(l->month, range.through) <= 0) {
            if (ret->count++ == 0) {
                ret->lines = l;
            }
        }
    }
    return true;
}

static json_t *account_json(const struct funder_books *b, const struct funder_account *a)
{
    int64_t sums[ITEM_COUNT] = {0};
    int64_t owed = a->opening_cents;
    json_t *lines = json_array();
    json_t *totals = json_object();
    for (size_t i = 0; i < a->count; i++) {
        const struct owed_line *l = &a->lines[i];
        sums[l->item] += l->cents;
        owed += l->cents;
        json_array_append_new(lines, json_pack("{ss ss ss* ss}", "month", l->month, "item",
                                               OWED_ITEM_NAMES[l->item], "law",
                                               l->item == ITEM_COST ? l->law : NULL, "amount",
                                               funder_books_amount(b, l->cents)));
    }
    for (enum owed_item item = 0; item < ITEM_COUNT; item++) {
        json_set_text(totals, OWED_ITEM_NAMES[item], funder_books_amount(b, sums[item]));
    }
    return json_pack("{ss ss so so ss}", "funder", a->funder, "opening",
                     funder_books_amount(b, a->opening_cents), "lines", lines, "totals", totals,
                     "owes", funder_books_amount(b, owed));
}

json_t *statement_of_funders(const struct funder_books *b, struct month_range range)
{
    json_t *all = json_array();
    struct funder_account account = {.funder = b->funder};
    for (size_t at = 0; next_account(b, range, &at, &account);) {
        json_array_append_new(all, account_json(b, &account));
    }
    if (b->funder != NULL && json_array_size(all) == 0) {
        json_array_append_new(all, account_json(b, &account));
    }
    return all;
}

json_t *statement_of_bank(const struct funder_books *b, const struct reconciliation *r)
{
    json_t *bank =
        json_pack("{ss sb sO}", "balance", funder_books_amount(b, r->bank_cents), "reconciles",
                  r->parts[PART_UNCHARGED] == 0, "unassigned", r->unassigned);
    for (enum bank_part part = 0; part < PART_COUNT; part++) {
        json_set_text(bank, PARTS[part].key, funder_books_amount(b, r->parts[part]));
    }
    return bank;
}

/* ---- text ---- */

static void print_sum(const char *label, const char *amount)
{
    printf("  %-44s %18s\n", label, amount);
}

static const char *item_label(const char *name)
{
    enum owed_item item = 0;
    while (strcmp(OWED_ITEM_NAMES[item], name) != 0) {
        item++;
    }
    return ITEM_WORDS[item]->texts[RULES_ENGLISH];
}

void statement_print_funders(const json_t *funders, struct month_range range)
{
    JSON_EACH (funder, funders) {
        const json_t *lines = json_object_get(funder, "lines");
        printf("\n%s\n", json_get_text(funder, "funder"));
        if (range.from != NULL) {
            print_sum(OWED_OPENING->texts[RULES_ENGLISH], json_get_text(funder, "opening"));
        }
        JSON_EACH (l, lines) {
            printf("  %s  %-14s %-20s %18s\n", json_get_text(l, "month"),
                   item_label(json_get_text(l, "item")), json_get_text(l, "law"),
                   json_get_text(l, "amount"));
        }
        print_sum("owes the payer", json_get_text(funder, "owes"));
    }
    if (json_array_size(funders) == 0) {
        printf("\nno funder has been charged, or has paid an advance\n");
    }
}

void statement_print_bank(const json_t *bank)
{
    const json_t *unassigned = json_object_get(bank, "unassigned");
    printf("\nthe payer's bank account, as booked until now\n");
    for (enum bank_part part = 0; part < PART_COUNT; part++) {
        if (strcmp(json_get_text(bank, PARTS[part].key), "0.00 EUR") != 0) {
            print_sum(PARTS[part].label, json_get_text(bank, PARTS[part].key));
        }
    }
    print_sum("balance", json_get_text(bank, "balance"));
    if (json_array_size(unassigned) > 0) {
        printf(
            "\nfunding that is nobody's advance; name its funder with `concordat submit CONTRACT "
            "assign_advance`\n");
    }
    JSON_EACH (entry, unassigned) {
        printf("  %s %18s  %s, %s\n", json_get_text(entry, "day"), json_get_text(entry, "amount"),
               json_get_text(entry, "contract"), json_get_text(entry, "ref"));
    }
}

/* ---- table ---- */

struct sheet statement_sheet(const struct funder_books *b, struct month_range range,
                             const struct locale *locale)
{
    static const struct sheet_column COLUMNS[] = {
        {OWED_FUNDER, SHEET_TEXT}, {OWED_MONTH, SHEET_TEXT}, {OWED_ITEM, SHEET_TEXT},
        {OWED_LAW, SHEET_TEXT},    {OWED_AMOUNT, SHEET_EUR}, {OWED_TOTAL, SHEET_EUR}};
    struct sheet sheet = {
        .name = OWED_TITLE, .columns = COLUMNS, .column_count = sizeof COLUMNS / sizeof *COLUMNS};
    struct funder_account a;
    for (size_t at = 0; next_account(b, range, &at, &a);) {
        int64_t owed = a.opening_cents;
        if (range.from != NULL) {
            SHEET_ROW(locale, &sheet, sheet_text(a.funder), sheet_text(range.from),
                      sheet_text(locale_word(locale, OWED_OPENING)), sheet_text(NULL),
                      sheet_number(owed), sheet_number(owed));
        }
        for (size_t i = 0; i < a.count; i++) {
            const struct owed_line *l = &a.lines[i];
            owed += l->cents;
            SHEET_ROW(locale, &sheet, sheet_text(a.funder), sheet_text(l->month),
                      sheet_text(locale_word(locale, ITEM_WORDS[l->item])), sheet_text(l->law),
                      sheet_number(l->cents), sheet_number(owed));
        }
    }
    return sheet;
}
