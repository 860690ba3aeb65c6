#include "apps/care/report/reconcile.h"

#include "base/require.h"
#include "rules/host/row_filter.h"

enum holder { IN_CARE = 1, IN_RECOVERY = 2, IN_TIED_RECOVERY = 4 };

/* All accounts of money but `bank`, and those from which the payer lays it out. */
static const struct {
    const char *family;
    unsigned holders;
    enum bank_part part;
} FAMILIES[] = {
    {"office_money", IN_CARE | IN_RECOVERY, PART_OFFICE},
    {"payable", IN_CARE | IN_RECOVERY, PART_TO_PAY},
    {"under_way", IN_CARE | IN_RECOVERY, PART_TO_PAY},
    {"stopped", IN_CARE, PART_TO_PAY},
    {"deposit", IN_CARE, PART_OWN_MONEY},
    {"arrears", IN_CARE, PART_TO_COLLECT},
    {"receivable", IN_RECOVERY, PART_TO_COLLECT},
    {"bad_debts", IN_CARE, PART_LOST},
    {"to_recovery", IN_CARE, PART_SET_OFF},
    {"from_care", IN_TIED_RECOVERY, PART_SET_OFF},
};

bool reconcile_is_payers(const struct funder_books *b, const char *funder)
{
    return strcmp(funder, b->payer) == 0 && funders_successor(&b->funders, funder) == NULL;
}

static err add_family(const struct law *law, const char *family, int64_t *sum)
{
    json_auto_t *balances = json_object();
    const char *place = NULL;
    json_t *cents = NULL;
    const err e = funder_books_balances(law, family, true, balances);
    json_object_foreach(balances, place, cents)
    {
        *sum += json_integer_value(cents);
    }
    return e;
}

static err add_accounts(const struct law *law, bool is_care, struct reconciliation *r)
{
    const bool is_tied =
        rules_program_event_find(law_today(law), bytes_text("take_set_off")) != NULL;
    const unsigned holder = is_care   ? IN_CARE
                            : is_tied ? IN_RECOVERY | IN_TIED_RECOVERY
                                      : IN_RECOVERY;
    int64_t mirrored = 0;
    for (size_t i = 0; i < sizeof FAMILIES / sizeof *FAMILIES; i++) {
        if ((FAMILIES[i].holders & holder) != 0) {
            TRY(add_family(law, FAMILIES[i].family, &r->parts[FAMILIES[i].part]));
        }
    }
    TRY(add_family(law, "bank", &mirrored));
    r->bank_cents -= mirrored;
    return err_ok();
}

struct search {
    const struct funder_books *books;
    const struct law *law;
    json_t *assigned, *unassigned;
};

static void take_advance(void *ctx, struct table_row *row)
{
    const struct search *s = ctx;
    json_object_set_new(s->assigned, field_text(row, "ref"), json_true());
}

static void take_entry(void *ctx, struct table_row *row)
{
    const struct search *s = ctx;
    const char *ref = field_text(row, "ref");
    if (field_has(row, "purpose") && strcmp(field_text(row, "purpose"), "funding") == 0 &&
        !field_true(row, "undone") && json_object_get(s->assigned, ref) == NULL) {
        json_array_append_new(s->unassigned,
                              json_pack("{ss ss ss ss}", "contract", s->law->name, "ref", ref,
                                        "day", field_text(row, "booked"), "amount",
                                        funder_books_amount(s->books, field_money(row, "amount"))));
    }
}

static err add_unassigned(const struct funder_books *b, const struct law *law, json_t *unassigned)
{
    struct condition has_purpose = {.field = bytes_text("purpose"), .test = ROW_PRESENT};
    struct search s = {b, law, json_object(), unassigned};
    err e = funder_books_scan(&(struct books_scan){law, "advance", true, NULL, take_advance, &s});
    if (!failed(e)) {
        e = funder_books_scan(
            &(struct books_scan){law, "bank_entry", true, &has_purpose, take_entry, &s});
    }
    json_decref(s.assigned);
    return e;
}

err reconcile_read(const struct funder_books *b, struct reconciliation *ret)
{
    require(b->funder == NULL);
    *ret = (struct reconciliation){.unassigned = json_array()};
    for (size_t i = 0; i < b->law_count; i++) {
        TRY(add_accounts(b->laws[i], i == 0, ret));
        TRY(add_unassigned(b, b->laws[i], ret->unassigned));
    }
    for (const struct owed_line *l = b->lines; l != NULL && l < b->lines + b->line_count; l++) {
        ret->parts[reconcile_is_payers(b, l->funder) ? PART_LOST : PART_FUNDERS] -= l->cents;
        ret->parts[PART_OFFICE] += l->item == ITEM_ADVANCE ? l->cents : 0;
    }
    ret->parts[PART_UNCHARGED] = ret->bank_cents;
    for (enum bank_part part = 0; part < PART_UNCHARGED; part++) {
        ret->parts[PART_UNCHARGED] -= ret->parts[part];
    }
    return err_ok();
}
