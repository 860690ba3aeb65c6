/* Care claims that officers have lowered, and that a transfer would still pay in full.
 *
 * Version 5 of the contract withholds the excess itself, within the bounds that
 * docs/reference/contracts/care.md gives. Earlier versions never do. */
#include "apps/common/bank/bank_export_run.h"

struct lowered {
    struct bank_tables *tables;
    json_t *reviewed, *overpaid; /* cents by claim */
    json_t *carried;             /* by payout: the failed ones that it has taken over */
    json_t *open;                /* by caregiver: her next payout */
    json_t *credits;             /* cents by claim, of the current caregiver */
};

static const char *key_text(struct bank_tables *b, const json_t *key, size_t place)
{
    const json_t *part = json_array_get(key, place);
    return json_is_string(part)
               ? json_string_value(part)
               : arena_printf(&b->arena, "%lld", (long long)json_integer_value(part));
}

static int64_t cents_at(const json_t *by_claim, const char *id)
{
    return json_integer_value(json_object_get(by_claim, id));
}

static void add_cents(json_t *by_claim, const char *id, const json_t *amount)
{
    int64_t cents = 0;
    if (bank_tables_cents(amount, &cents) && cents != 0) {
        json_object_set_new(by_claim, id, json_integer(cents_at(by_claim, id) + cents));
    }
}

static err take_flagged(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct lowered *l = ctx;
    add_cents(l->reviewed, key_text(b, key, 0), json_object_get(row, "in_doubt"));
    return err_ok();
}

static err take_overpaid(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct lowered *l = ctx;
    add_cents(l->overpaid, key_text(b, key, 0), json_object_get(row, "amount"));
    return err_ok();
}

static err take_carried(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct lowered *l = ctx;
    const char *payout = key_text(b, key, 0);
    /* An edited contract must not cause a loop. */
    if (json_integer_value(json_array_get(key, 1)) < json_integer_value(json_array_get(key, 0))) {
        if (json_object_get(l->carried, payout) == NULL) {
            json_object_set_new(l->carried, payout, json_array());
        }
        json_array_append_new(json_object_get(l->carried, payout),
                              json_string(key_text(b, key, 1)));
    }
    return err_ok();
}

static err take_open(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct lowered *l = ctx;
    json_object_set_new(
        l->open, key_text(b, key, 0),
        json_sprintf("%lld", (long long)json_integer_value(json_object_get(row, "no"))));
    return err_ok();
}

static err take_credit(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct lowered *l = ctx;
    add_cents(l->credits, key_text(b, key, 1), json_object_get(row, "amount"));
    return err_ok();
}

/* Sets *ret_hidden if the profile may not read all of the table. */
static err read_table(struct lowered *l, const char *table, bank_tables_on_row *take,
                      bool *ret_hidden)
{
    struct bank_tables *b = l->tables;
    const bool was_sifted = b->sifted;
    b->sifted = false;
    const err e = bank_tables_each_row(b, table, take, l);
    *ret_hidden = *ret_hidden || b->sifted || err_is(e, ERR_DENIED);
    b->sifted = was_sifted;
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

static err read_credits(struct lowered *l, const char *payout)
{
    struct bank_tables *b = l->tables;
    json_t *payouts = json_pack("[s]", payout);
    err e = err_ok();
    json_object_clear(l->credits);
    for (size_t i = 0; i < json_array_size(payouts) && !failed(e); i++) {
        const char *no = json_string_value(json_array_get(payouts, i));
        const char *place = arena_printf(&b->arena, "credit[%s]", no);
        e = bank_tables_query(b, bank_tables_rows_of(b->law.name, place), take_credit, l);
        if (json_object_get(l->carried, no) != NULL) {
            json_array_extend(payouts, json_object_get(l->carried, no));
        }
    }
    json_decref(payouts);
    return e;
}

static err check_caregiver(struct lowered *l, const char *who)
{
    const char *payout = json_string_value(json_object_get(l->open, who));
    /* An overpayment has been ordered, so only a failed transfer brings it back. */
    if (payout == NULL ||
        (json_object_size(l->reviewed) == 0 && json_object_get(l->carried, payout) == NULL)) {
        return err_ok();
    }
    TRY(read_credits(l, payout));
    for (void *at = json_object_iter(l->credits); at != NULL;
         at = json_object_iter_next(l->credits, at)) {
        const char *id = json_object_iter_key(at);
        const int64_t waiting = cents_at(l->credits, id);
        const int64_t excess = cents_at(l->reviewed, id) + cents_at(l->overpaid, id);
        if (waiting > 0 && excess > 0) {
            complain(EXIT_DONE,
                     "warning: the transfer to %s includes %s for claim %s that officers doubt or "
                     "have found too much. Withdraw its order, or export with --except %s, until "
                     "they have corrected the claim, if need be again with the same days",
                     who, bank_tables_amount(l->tables, waiting < excess ? waiting : excess), id,
                     who);
        }
    }
    return err_ok();
}

static err check_all(struct lowered *l, const struct bank_export *x)
{
    const bool withholds = bank_tables_has(l->tables, "lowered");
    bool is_hidden = false;
    TRY(withholds ? err_ok() : read_table(l, "flagged", take_flagged, &is_hidden));
    TRY(read_table(l, "overpaid", take_overpaid, &is_hidden));
    if (json_object_size(l->reviewed) + json_object_size(l->overpaid) > 0) {
        TRY(read_table(l, "carried", take_carried, &is_hidden));
        TRY(read_table(l, "open_payout", take_open, &is_hidden));
    }
    if (is_hidden && !withholds) {
        complain(EXIT_DONE,
                 "warning: this version of %s pays a claim in full after a review has lowered it, "
                 "or after its correction and a failed transfer, and this profile cannot see such "
                 "claims. Ask the officers before you upload the file. To end this, upgrade the "
                 "contract, or get a grant to read its tables flagged and overpaid",
                 l->tables->law.name);
    }
    for (size_t i = 0; i < x->owed_count; i++) {
        TRY(check_caregiver(l, x->owed[i].who));
    }
    return err_ok();
}

err bank_lowered_warn(const struct bank_export *x)
{
    if (!bank_tables_has(x->tables, "flagged") || !bank_tables_has(x->tables, "carried")) {
        return err_ok();
    }
    struct lowered l = {x->tables,     json_object(), json_object(),
                        json_object(), json_object(), json_object()};
    const err e = check_all(&l, x);
    json_decref(l.reviewed);
    json_decref(l.overpaid);
    json_decref(l.carried);
    json_decref(l.open);
    json_decref(l.credits);
    return e;
}
