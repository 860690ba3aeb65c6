#include "apps/common/bank/bank_export.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "apps/common/bank/bank_due.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/progress.h"
#include "cli/common/proofs.h"
#include "cli/common/recent_recovery.h"
#include "clients/core/json_bytes.h"
#include "clients/core/state_cache.h"
#include "crypto/sha256.h"
#include "rules/model/civil.h"

enum { FILE_BYTES_MAX = 1 << 30 };

struct bank_export {
    struct bank_tables *tables;
    const struct bank_export_options *options;
    struct bank_export_report *report;
    struct mirror *mirror;
    struct bank_invoices invoices;
    size_t list_max; /* of one bank_order */
    uint32_t serial; /* of the last batch that was named */
    bool warned_of_address;
    struct match_order *owed; /* owned; for the current direction */
    size_t owed_count;
    json_t *fresh; /* names of the batches of this run */
};

static const char *way_of(bool collects)
{
    return collects ? "collect" : "pay";
}

static bool is_wanted(struct bank_export *x, bool collects)
{
    const char *only = x->options->only;
    const bool accepted = collects ? x->tables->schema.collects : x->tables->schema.pays;
    return accepted && (only == NULL || strcmp(only, way_of(collects)) == 0);
}

static bool is_excepted(const struct bank_export *x, const char *who)
{
    const char *one;
    for (size_t i = 0; (one = x->options->except[i]) != NULL; i++) {
        if (strcmp(one, who) == 0) {
            return true;
        }
    }
    return false;
}

/* A mistyped name would order what was meant to be held back. */
static err check_excepted(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    const char *one;
    for (size_t i = 0; (one = x->options->except[i]) != NULL; i++) {
        bool known = people_find(&b->holders.people, one) != NULL;
        for (size_t k = 0; k < b->known_count; k++) {
            known |= strcmp(b->known[k], one) == 0;
        }
        if (!known) {
            return err_fail(&b->session.why, ERR_INVALID,
                            "--except %s: neither the list nor the contract knows it", one);
        }
    }
    return err_ok();
}

/* ---- what is due ---- */

/* Banks refuse an id that they have had; the last part keeps contracts on one account apart. */
static const char *next_name(struct bank_export *x, bool collects)
{
    struct bank_tables *b = x->tables;
    struct civil_date d = civil_day_split(x->options->due);
    uint8_t tag[SHA256_SIZE];
    const struct bytes parts[] = {
        bytes_of(b->session.profile.ledger_id, sizeof b->session.profile.ledger_id),
        bytes_text(b->law.name)};
    const char *name;
    sha256_tagged("concordat/bank/v1\n", parts, 2, tag);
    do {
        name = arena_printf(&b->arena, "%s%02d%02d%02d-%u-%02X%02X%02X", collects ? "DD" : "CT",
                            d.year % 100, d.month, d.day, ++x->serial, tag[0], tag[1], tag[2]);
    } while (bank_tables_batch(b, name) != NULL);
    return name;
}

static json_t *order_arguments(struct bank_export *x, const char *name, bool collects, json_t *whom)
{
    return json_pack("{s:s,s:s,s:s,s:o}", "batch", name, "way", way_of(collects), "due",
                     bank_tables_day(x->tables, x->options->due), "whom", whom);
}

static err take_change(struct bank_export *x, const struct rules_row_change *c, struct arena *a)
{
    const struct rules_program *p = x->tables->law.programs[0];
    struct buf key;
    struct buf row;
    if (c->removed ||
        !bytes_equal(rules_program_table(p, c->table)->name, bytes_text("bank_item"))) {
        return err_ok();
    }
    buf_init_in(&key, a, 1 << 16);
    buf_init_in(&row, a, 1 << 16);
    TRY(rules_key_print(p, c->key, &key));
    TRY(rules_row_print(p, c->table, c->row, &row));
    json_t *keys = json_loadb((const char *)key.data, key.size, 0, NULL);
    json_t *fields = json_loadb((const char *)row.data, row.size, 0, NULL);
    err e = x->owed_count == x->tables->known_count
                ? err_fail(&x->tables->session.why, ERR_INVALID, "bank_order orders for others")
                : bank_tables_item(x->tables, keys, fields, &x->owed[x->owed_count++]);
    json_decref(keys);
    json_decref(fields);
    return e;
}

/* The text says what is due: its bank_order is tried here, on the ledger's state. */
static err try_order(struct bank_export *x, bool collects, const char *const *whom, size_t count)
{
    struct bank_tables *b = x->tables;
    struct law_event typed;
    struct rules_out out = {0};
    struct arena a;
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(list, json_string(whom[i]));
    }
    json_t *args = order_arguments(x, "trial", collects, list);
    err e = bank_tables_type(b, "bank_order", args, &typed);
    json_decref(args);
    TRY(e);
    arena_init(&a, RULES_APPLY_ARENA_MAX);
    e = mirror_prefetch(x->mirror, &b->law, &typed);
    e = failed(e) ? e : mirror_try(x->mirror, &b->law, &typed, &a, &out);
    if (!failed(e) && out.end != RULES_ACCEPTED) {
        e = err_fail(&b->session.why, ERR_DENIED, "%s would refuse the order by clause %s: %s%s",
                     b->law.name, arena_text(&a, out.clause), arena_text(&a, out.why),
                     rules_fault_name(out.fault));
    }
    for (size_t i = 0; i < out.row_count && !failed(e); i++) {
        e = take_change(x, &out.rows[i], &a);
    }
    arena_done(&a);
    return e;
}

/* Why it cannot stand in a file; NULL: it can. */
static const char *hindrance(const struct bank_export *x, const struct match_order *o,
                             bool collects)
{
    const struct sepa_holder *h = holders_find(&x->tables->holders, o->holder);
    if (h == NULL) {
        return "no IBAN in the list";
    }
    if (strcmp(h->iban, x->tables->own->iban) == 0) {
        return "it is the contract's own account";
    }
    if (collects && h->mandate[0] == '\0') {
        return "no mandate in the list";
    }
    if (collects && h->signed_day > x->options->due) {
        return "the mandate is signed after that day";
    }
    return llabs(o->cents) > SEPA_CENTS_MAX ? "more than SEPA takes at once" : NULL;
}

static json_t *order_json(struct bank_export *x, const struct match_order *o)
{
    const struct sepa_holder *h = holders_find(&x->tables->holders, o->holder);
    return json_pack("{s:s,s:s,s:s,s:s?}", "who", o->who, "name", h == NULL ? "" : h->name,
                     "amount", bank_tables_amount(x->tables, llabs(o->cents)), "id", o->id);
}

static err try_all(struct bank_export *x, bool collects)
{
    struct bank_tables *b = x->tables;
    struct progress progress;
    size_t done = 0;
    err e = err_ok();
    x->owed_count = 0;
    progress_begin(&progress, "accounts", b->known_count, x->options->json);
    while (done < b->known_count && !failed(e)) {
        size_t count = b->known_count - done < x->list_max ? b->known_count - done : x->list_max;
        e = try_order(x, collects, b->known + done, count);
        done += count;
        progress_show(&progress, done, "");
    }
    progress_end(&progress, done, "");
    return e;
}

static err find_owed(struct bank_export *x, bool collects)
{
    struct bank_tables *b = x->tables;
    size_t kept = 0;
    TRY(try_all(x, collects));
    for (size_t i = 0; i < x->owed_count; i++) {
        const struct match_order *o = &x->owed[i];
        const char *why = is_excepted(x, o->who) || is_excepted(x, o->holder)
                              ? "--except"
                              : hindrance(x, o, collects);
        if (why == NULL) {
            x->owed[kept++] = *o;
            continue;
        }
        json_array_append_new(x->report->left,
                              json_pack("{s:s,s:s,s:s,s:s}", "who", o->who, "way", way_of(collects),
                                        "amount", bank_tables_amount(b, o->cents), "why", why));
    }
    x->owed_count = kept;
    return err_ok();
}

/* ---- ordering ---- */

static json_t *batch_json(struct bank_export *x, const struct bank_tables_batch *batch,
                          const struct match_order *orders)
{
    json_t *list = json_array();
    int64_t sum = 0;
    for (size_t i = 0; i < batch->count; i++) {
        if (orders[i].state == MATCH_OPEN) {
            json_array_append_new(list, order_json(x, &orders[i]));
            sum += llabs(orders[i].cents);
        }
    }
    return json_pack("{s:s,s:s,s:s,s:s,s:b,s:o}", "batch", batch->name, "way",
                     way_of(batch->collects), "due", bank_tables_day(x->tables, batch->due), "sum",
                     bank_tables_amount(x->tables, sum), "new",
                     json_object_get(x->fresh, batch->name) != NULL, "orders", list);
}

static err check_creditor(struct bank_export *x, bool collects)
{
    struct bank_tables *b = x->tables;
    if (collects && b->own->creditor[0] == '\0') {
        return err_fail(&b->session.why, ERR_INVALID,
                        "%s: direct debits need the creditor identifier that the bank gave %s, in "
                        "a column 'creditor'",
                        x->options->people, b->own->party);
    }
    return err_ok();
}

/* A direct debit must be at the debtor's bank one business day before. */
static err check_day(struct bank_export *x, bool collects)
{
    int32_t first = sepa_business_day(x->options->today);
    first = collects ? sepa_business_day(first + 1) : first;
    if (x->options->due < first) {
        return err_fail(&x->tables->session.why, ERR_INVALID,
                        "--due: the first day for %s that are ordered today is %s",
                        collects ? "direct debits" : "transfers",
                        bank_tables_day(x->tables, first));
    }
    return err_ok();
}

/* The 2009 edition has an address only as free lines, which banks are phasing out. */
static void check_address(struct bank_export *x, const struct match_order *o, bool collects)
{
    const struct sepa_holder *h = holders_find(&x->tables->holders, o->holder);
    h = collects || h->city[0] != '\0' ? h : x->tables->own;
    if (x->options->edition == PAIN_2009 && h->city[0] != '\0' && !x->warned_of_address) {
        x->warned_of_address = true;
        complain(
            EXIT_DONE,
            "warning: --edition 2009 writes unstructured addresses for accounts outside the "
            "EEA, such as that of %s. Banks may reject them since 2026-11-15; use --edition 2019",
            h->party);
    }
}

/* Returns the number of events. */
static size_t plan_parts(struct bank_export *x, const struct bank_tables_batch *batch,
                         const struct match_order *orders, struct bank_tables_event *ret)
{
    size_t part = 0;
    for (size_t i = 0; i < batch->count; part++) {
        const char *name =
            part == 0 ? batch->name
                      : arena_printf(&x->tables->arena, BANK_PART_FORMAT, batch->name, part);
        json_t *whom = json_array();
        for (; i < batch->count && json_array_size(whom) < x->list_max; i++) {
            check_address(x, &orders[i], batch->collects);
            json_array_append_new(whom, json_string(orders[i].who));
        }
        ret[part] = (struct bank_tables_event){
            .action = "bank_order", .args = order_arguments(x, name, batch->collects, whom)};
    }
    return part;
}

/* Appends the events that order what is due one way. */
static err plan_way(struct bank_export *x, bool collects, struct bank_tables_event *events,
                    size_t *count)
{
    TRY(find_owed(x, collects));
    if (x->owed_count > 0) {
        TRY(check_creditor(x, collects));
        TRY(check_day(x, collects));
        if (collects) {
            bank_warn_early(x->tables, &x->invoices, x->owed, x->owed_count, x->options->due);
        } else {
            TRY(bank_warn_uncovered(x->tables, x->owed, x->owed_count, &x->report->uncovered));
        }
    }
    x->serial = 0;
    const size_t parts = BANK_BATCH_ORDERS_MAX / x->list_max;
    const size_t most = x->list_max * (parts < BANK_PARTS_MAX ? parts : BANK_PARTS_MAX);
    for (size_t i = 0; i < x->owed_count; i += most) {
        size_t rest = x->owed_count - i;
        struct bank_tables_batch batch = {.name = next_name(x, collects),
                                          .collects = collects,
                                          .due = x->options->due,
                                          .count = rest < most ? rest : most};
        json_object_set_new(x->fresh, batch.name, json_true());
        *count += plan_parts(x, &batch, x->owed + i, events + *count);
        if (x->options->dry) {
            json_array_append_new(x->report->batches, batch_json(x, &batch, x->owed + i));
        }
    }
    return err_ok();
}

static err order_all(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    struct bank_tables_event *events =
        arena_new(&b->arena, 2 * (b->known_count / x->list_max + 1), sizeof *events);
    size_t count = 0;
    err e = is_wanted(x, true) ? plan_way(x, true, events, &count) : err_ok();
    e = failed(e) || !is_wanted(x, false) ? e : plan_way(x, false, events, &count);
    if (!failed(e) && x->options->writes &&
        ((mkdir(x->options->folder, 0700) != 0 && errno != EEXIST) ||
         access(arena_printf(&b->arena, "%s/.", x->options->folder), W_OK) != 0)) {
        e = err_fail(&b->session.why, ERR_INVALID, "--out %s: %s", x->options->folder,
                     strerror(errno));
    }
    if (failed(e) || !x->options->writes) {
        for (size_t i = 0; i < count; i++) {
            json_decref(events[i].args);
        }
        return e;
    }
    TRY(bank_tables_send(b, events, count));
    for (size_t i = 0; i < count; i++) {
        if (events[i].refusal != NULL) {
            x->report->refused = true;
            complain(EXIT_REFUSED, "an order was %s; run the command again", events[i].refusal);
        }
    }
    return count == 0 ? err_ok() : bank_tables_read_orders(b);
}

/* ---- files ---- */

/* A file is made of the ledger's rows alone, so it is the same wherever it is written. */
static err write_batch(struct bank_export *x, const struct bank_tables_batch *batch,
                       const char *path)
{
    struct bank_tables *b = x->tables;
    const char *text = x->options->text != NULL ? x->options->text : b->law.name;
    struct pain_payment *payments = arena_new(&b->arena, batch->count, sizeof *payments);
    struct pain_batch file = {.edition = x->options->edition,
                              .collects = batch->collects,
                              .id = batch->name,
                              .made_s = batch->made_s,
                              .due = batch->due,
                              .own = b->own,
                              .payments = payments};
    char plain[SEPA_ID_SIZE];
    struct buf out;
    TRY(check_creditor(x, batch->collects));
    for (size_t i = batch->first; i < batch->first + batch->count; i++) {
        const struct match_order *o = &b->orders[i];
        if (o->state != MATCH_OPEN) {
            continue;
        }
        const char *why = sepa_mandate(o->id, plain) != NULL ? "its name is no SEPA identifier"
                                                             : hindrance(x, o, batch->collects);
        if (why != NULL) {
            return err_fail(&b->session.why, ERR_INVALID,
                            "%s orders for %s, but: %s. Fix the list, or: concordat bank withdraw "
                            "%s %s %s",
                            batch->name, o->who, why, b->law.name, batch->name, o->who);
        }
        check_address(x, o, batch->collects);
        char *cited = arena_new(&b->arena, 1, SEPA_TEXT_SIZE);
        (void)sepa_text(arena_printf(&b->arena, "%s %s", o->who, text), cited, SEPA_TEXT_SIZE);
        bank_invoices_cite(&x->invoices, o->who, o->cents, x->options->today, cited);
        payments[file.count++] = (struct pain_payment){
            o->id, llabs(o->cents), holders_find(&b->holders, o->holder), cited, false};
    }
    buf_init(&out, FILE_BYTES_MAX);
    pain_write(&file, &out);
    err e = proofs_write(path, buf_bytes(&out), &b->session.why);
    buf_done(&out);
    return e;
}

/* Those of other days are only told: their files may be at the bank. */
static err write_all(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    for (size_t at = 0; at < b->batch_count; at++) {
        const struct bank_tables_batch *one = &b->batches[at];
        size_t counts[3] = {0};
        for (size_t i = one->first; i < one->first + one->count; i++) {
            counts[b->orders[i].state]++;
        }
        if (counts[MATCH_OPEN] == 0) {
            continue;
        }
        json_t *told = batch_json(x, one, b->orders + one->first);
        if (!x->options->writes || one->due != x->options->due || counts[MATCH_BOOKED] > 0 ||
            !is_wanted(x, one->collects)) {
            json_array_append_new(x->report->open, told);
            continue;
        }
        const char *path = arena_printf(&b->arena, "%s/%s.xml", x->options->folder, one->name);
        json_object_set_new(told, "file", show_text(bytes_text(path)));
        json_object_set_new(told, "format",
                            json_string(pain_name(x->options->edition, one->collects)));
        json_array_append_new(x->report->batches, told);
        TRY(write_batch(x, one, path));
    }
    return err_ok();
}

static err export_all(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    x->list_max =
        b->schema.orders_max < BANK_PART_ORDERS_MAX ? b->schema.orders_max : BANK_PART_ORDERS_MAX;
    if (x->list_max == 0) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "%s orders nothing from a bank: it has no bank_order as in "
                        "docs/how-to/use/bank-files.md",
                        b->law.name);
    }
    TRY(bank_tables_read_orders(b));
    TRY(bank_tables_read_known(b));
    if (b->sifted) {
        session_note_sifted("accounts are examined only if the list of people or a visible row "
                            "names them; make sure that the list is complete");
    }
    TRY(check_excepted(x));
    TRY(bank_invoices_read(b, &x->invoices));
    x->report->recovery = recent_recovery_warn(
        &b->session, "payments that were ordered since then are due again; compare with the files "
                     "that your bank has received before you upload another");
    x->owed = mem_new(b->known_count + 1, sizeof *x->owed);
    x->mirror = mirror_new(&b->session, b->law.programs[0]);
    TRY(order_all(x));
    return write_all(x);
}

err bank_export_run(struct bank_tables *tables, const struct bank_export_options *options,
                    struct bank_export_report *ret)
{
    *ret = (struct bank_export_report){
        .batches = json_array(), .left = json_array(), .open = json_array()};
    struct bank_export x = {
        .tables = tables, .options = options, .report = ret, .fresh = json_object()};
    err e = export_all(&x);
    json_decref(x.fresh);
    mirror_free(x.mirror);
    bank_invoices_done(&x.invoices);
    free(x.owed);
    return e;
}

void bank_export_report_done(struct bank_export_report *report)
{
    json_decref(report->batches);
    json_decref(report->left);
    json_decref(report->open);
    json_decref(report->recovery);
    json_decref(report->uncovered);
}
