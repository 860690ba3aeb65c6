#include "apps/common/bank/statements/bank_excess.h"

#include <stdlib.h>

#include "base/scoped.h"
#include "cli/common/command.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"

enum { KEY_BYTES_MAX = 1024 };

/* A transfer may be this much older than an order that was made before its statement came. */
enum { IMPORT_DELAY_DAYS = 62 };

/* A party or bill whose orders are checked. */
struct debtor {
    int64_t uncovered; /* her debt, less the open debits that were seen so far */
    bool is_read;
};

static struct debtor *add_debtor(struct bank_tables *b, struct map *debtors, const char *who)
{
    struct debtor *d = map_get(debtors, bytes_text(who));
    if (d == NULL) {
        d = arena_new(&b->arena, 1, sizeof *d);
        (void)map_put(debtors, bytes_text(who), d);
    }
    return d;
}

static bool is_open_debit(const struct match_order *o)
{
    return o->state == MATCH_OPEN && o->cents > 0;
}

/* False if the contract has no such account, or the profile cannot read it. */
static bool add_debt(struct bank_tables *b, struct state_cache *mirror, const char *place,
                     int64_t *debt)
{
    const struct rules_store *store = state_cache_store(mirror);
    struct errtext why;
    struct buf key;
    size_t family = 0;
    buf_init_in(&key, &b->arena, KEY_BYTES_MAX);
    if (failed(rules_account_key(b->law.programs[0], bytes_text(place), &key, &family, &why))) {
        return false;
    }
    *debt -= store->balance(store->ctx, buf_bytes(&key));
    return !failed(state_cache_failure(mirror));
}

static bool read_debt(struct bank_tables *b, struct state_cache *mirror, const char *who,
                      int64_t *ret)
{
    static const char *const BILL_PARTS[] = {"principal", "costs", "penalty"};
    *ret = 0;
    if (!bank_schema_has_bills(&b->schema)) {
        return add_debt(b, mirror, arena_printf(&b->arena, "wallet[\"%s\"]", who), ret);
    }
    json_auto_t *id = json_string(who);
    SCOPED_FREE char *quoted = json_dumps(id, JSON_ENCODE_ANY);
    bool known = quoted != NULL;
    for (size_t i = 0; i < sizeof BILL_PARTS / sizeof *BILL_PARTS && known; i++) {
        const char *place = arena_printf(&b->arena, "owed[%s,\"%s\"]", quoted, BILL_PARTS[i]);
        known = add_debt(b, mirror, place, ret);
    }
    return known;
}

/* The debt covers her earliest debits first. It frees `debtors`. */
static json_t *find(struct bank_tables *b, const struct match_order *orders, size_t count,
                    struct map *debtors, int32_t first_due)
{
    json_t *found = json_array();
    struct state_cache *mirror = state_cache_new(&b->session, b->law.programs[0]);
    for (const struct match_order *o = orders; o < orders + count; o++) {
        struct debtor *d = is_open_debit(o) ? map_get(debtors, bytes_text(o->who)) : NULL;
        int64_t debt = 0;
        if (d == NULL) {
            continue;
        }
        if (!d->is_read && !read_debt(b, mirror, o->who, &debt)) {
            break;
        }
        d->is_read = true;
        d->uncovered += debt;
        if (d->uncovered < o->cents && o->due >= first_due) {
            json_array_append_new(
                found, json_pack("{s:s,s:s,s:s,s:s,s:s,s:s,s:s}", "order", o->id, "batch", o->batch,
                                 "due", bank_tables_day(b, o->due), "who", o->who, "holder",
                                 o->holder, "amount", bank_tables_amount(b, o->cents), "owed",
                                 bank_tables_amount(b, d->uncovered > 0 ? d->uncovered : 0)));
        }
        d->uncovered -= o->cents;
    }
    state_cache_free(mirror);
    map_done(debtors);
    return found;
}

const char *bank_excess_withdrawal(struct bank_tables *b, const json_t *one)
{
    return arena_printf(&b->arena, "%s %s %s", b->law.name, json_get_text_or_null(one, "batch"),
                        json_get_text_or_null(one, "who"));
}

static void warn(struct bank_tables *b, const json_t *found)
{
    JSON_EACH (one, found) {
        report_warning("%s collects %s from %s, who now owes %s; unless the bank has the file "
                       "and cannot stop it, run `concordat bank withdraw %s` and export again",
                       json_get_text_or_null(one, "batch"), json_get_text_or_null(one, "amount"),
                       json_get_text_or_null(one, "who"), json_get_text_or_null(one, "owed"),
                       bank_excess_withdrawal(b, one));
    }
}

static void add_payers(struct bank_tables *b, int32_t since, struct map *debtors)
{
    struct map ordered = {0};
    for (size_t i = 0; i < b->order_count; i++) {
        if (b->orders[i].state == MATCH_BOOKED) {
            (void)map_put(&ordered, bytes_text(b->orders[i].ref), b);
        }
    }
    for (const struct match_booking *k = b->bookings; k < b->bookings + b->booking_count; k++) {
        if (k->cents > 0 && k->day >= since && map_get(&ordered, bytes_text(k->ref)) == NULL) {
            (void)add_debtor(b, debtors, k->who);
        }
    }
    map_done(&ordered);
}

json_t *bank_excess_list(struct bank_tables *b, int32_t today)
{
    struct map debtors = {0};
    size_t count = 0;
    for (const struct match_order *o = b->orders; o < b->orders + b->order_count; o++) {
        count += is_open_debit(o) && o->due >= today;
    }
    if (count > BANK_EXCESS_READS_MAX) {
        add_payers(b, today - IMPORT_DELAY_DAYS, &debtors);
    }
    for (size_t i = 0; i < b->order_count && count <= BANK_EXCESS_READS_MAX; i++) {
        if (is_open_debit(&b->orders[i]) && b->orders[i].due >= today) {
            (void)add_debtor(b, &debtors, b->orders[i].who);
        }
    }
    return find(b, b->orders, b->order_count, &debtors, today);
}

static bool is_booked_in(const struct match *m, const struct match_step *s, size_t contract)
{
    return s->refusal == NULL && s->booking.who != NULL &&
           match_contract_of(m, s->booking.who) == contract;
}

/* A withdrawn order that the bank has executed has a warning of its own (bank_report.c). */
static void add_importing_payers(struct bank_tables *b, size_t contract, const struct match *m,
                                 bool dry, struct map *debtors)
{
    for (const struct match_step *s = m->steps; s < m->steps + m->step_count; s++) {
        if (is_booked_in(m, s, contract) && s->order == NULL && s->former == NULL &&
            s->booking.cents > 0) {
            (void)add_debtor(b, debtors, match_bare(m, s->booking.who));
        }
    }
    for (const struct match_step *s = m->steps; s < m->steps + m->step_count && dry; s++) {
        struct debtor *d = is_booked_in(m, s, contract)
                               ? map_get(debtors, bytes_text(match_bare(m, s->booking.who)))
                               : NULL;
        if (d != NULL) {
            d->uncovered -= s->booking.cents;
        }
    }
}

json_t *bank_excess_after_import(const struct bank_account *a, const struct match *m, bool dry)
{
    json_t *all = json_array();
    for (size_t c = 0; c < a->count; c++) {
        struct bank_tables *b = &a->tables[c];
        struct match_order *orders = arena_new(&b->arena, b->order_count + 1, sizeof *orders);
        struct map debtors = {0};
        size_t count = 0;
        add_importing_payers(b, c, m, dry, &debtors);
        /* The matcher's orders have the states that the import leaves. */
        for (const struct match_order *o = m->orders; o < m->orders + m->order_count; o++) {
            if (is_open_debit(o) && match_contract_of(m, o->who) == c && count < b->order_count) {
                orders[count] = *o;
                orders[count++].who = match_bare(m, o->who);
            }
        }
        json_auto_t *found = find(b, orders, count, &debtors, INT32_MIN);
        warn(b, found);
        json_array_extend(all, found);
    }
    return all;
}

/* ---- transfers ---- */

static bool is_open_transfer(const struct match_order *o)
{
    return o->state == MATCH_OPEN && o->cents < 0;
}

/* An order moves her credit out of `wallet`, so a later correction leaves a debt there. Open debits
 * collect that debt, and her latest transfers bear the rest. It frees `payees`. */
static json_t *find_transfers(struct bank_tables *b, struct map *payees)
{
    json_t *found = json_array();
    struct state_cache *mirror = state_cache_new(&b->session, b->law.programs[0]);
    for (const struct match_order *o = b->orders; o < b->orders + b->order_count; o++) {
        struct debtor *d = is_open_debit(o) ? map_get(payees, bytes_text(o->who)) : NULL;
        if (d != NULL) {
            d->uncovered -= o->cents;
        }
    }
    for (size_t i = b->order_count; i-- > 0 && !bank_schema_has_bills(&b->schema);) {
        const struct match_order *o = &b->orders[i];
        struct debtor *d = is_open_transfer(o) ? map_get(payees, bytes_text(o->who)) : NULL;
        int64_t debt = 0;
        if (d == NULL) {
            continue;
        }
        if (!d->is_read && !read_debt(b, mirror, o->who, &debt)) {
            break;
        }
        d->is_read = true;
        d->uncovered += debt;
        const int64_t owed = -o->cents - d->uncovered;
        if (d->uncovered > 0) {
            json_array_append_new(found,
                                  json_pack("{s:s,s:s,s:s,s:s,s:s,s:s}", "order", o->id, "batch",
                                            o->batch, "due", bank_tables_day(b, o->due), "who",
                                            o->who, "amount", bank_tables_amount(b, -o->cents),
                                            "owed", bank_tables_amount(b, owed > 0 ? owed : 0)));
        }
        d->uncovered += o->cents;
    }
    state_cache_free(mirror);
    map_done(payees);
    return found;
}

json_t *bank_excess_list_transfers(struct bank_tables *b, int32_t today)
{
    struct map payees = {0};
    size_t count = 0;
    for (size_t i = 0; i < b->order_count; i++) {
        count += is_open_transfer(&b->orders[i]) && b->orders[i].due >= today;
    }
    for (size_t i = 0; i < b->order_count && count <= BANK_EXCESS_READS_MAX; i++) {
        if (is_open_transfer(&b->orders[i]) && b->orders[i].due >= today) {
            (void)add_debtor(b, &payees, b->orders[i].who);
        }
    }
    return find_transfers(b, &payees);
}

static void warn_of_transfers(struct bank_tables *b, const json_t *batches)
{
    struct map payees = {0};
    for (const struct match_order *o = b->orders; o < b->orders + b->order_count; o++) {
        if (is_open_transfer(o) && bank_excess_is_given_again(batches, o->batch)) {
            (void)add_debtor(b, &payees, o->who);
        }
    }
    json_auto_t *found = find_transfers(b, &payees);
    JSON_EACH (one, found) {
        report_warning("%s transfers %s to %s, who is now owed %s; unless the bank has the file "
                       "and cannot stop it, run `concordat bank withdraw %s` and export again",
                       json_get_text(one, "batch"), json_get_text(one, "amount"),
                       json_get_text(one, "who"), json_get_text(one, "owed"),
                       bank_excess_withdrawal(b, one));
    }
}

/* ---- files ---- */

bool bank_excess_is_given_again(const json_t *batches, const char *name)
{
    JSON_EACH (batch, batches) {
        if (strcmp(json_get_text_or_null(batch, "batch"), name) == 0) {
            return json_is_false(json_object_get(batch, "new"));
        }
    }
    return false;
}

void bank_excess_after_export(struct bank_tables *b, const json_t *batches)
{
    struct map debtors = {0};
    for (const struct match_order *o = b->orders; o < b->orders + b->order_count; o++) {
        if (is_open_debit(o) && bank_excess_is_given_again(batches, o->batch)) {
            (void)add_debtor(b, &debtors, o->who);
        }
    }
    json_auto_t *found = find(b, b->orders, b->order_count, &debtors, INT32_MIN);
    warn(b, found);
    warn_of_transfers(b, batches);
}
