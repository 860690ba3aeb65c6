#include "apps/common/bank/export/bank_export.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "apps/common/bank/export/bank_export_run.h"
#include "apps/common/bank/export/bank_proposal.h"
#include "apps/common/bank/orders/bank_rejections.h"
#include "apps/common/bank/statements/bank_excess.h"
#include "apps/common/bank/tables/bank_due.h"
#include "apps/common/bank/tables/bank_totals.h"
#include "apps/common/paused.h"
#include "apps/common/retention/retention.h"
#include "base/mem.h"
#include "cli/common/recent_recovery.h"
#include "clients/core/state_cache.h"
#include "crypto/sha256.h"
#include "input/json_access.h"
#include "rules/model/civil.h"

bool bank_export_wants(const struct bank_export *x, bool collects)
{
    const char *only = x->options->only;
    const bool accepted = collects ? x->tables->schema.collects : x->tables->schema.pays;
    return accepted && (only == NULL || strcmp(only, bank_way(collects)) == 0);
}

bool bank_export_names(const struct option_values *names, const struct match_order *order)
{
    return names->count > 0 &&
           (option_selects(names, order->who) || option_selects(names, order->holder));
}

/* A mistyped name would order what was meant to be held back, or the reverse. */
static err check_names(struct bank_tables *b, const char *option, const struct option_values *names)
{
    for (size_t i = 0; i < names->count; i++) {
        const char *one = names->items[i];
        bool known = people_find(&b->holders.source.people, one) != NULL;
        for (size_t k = 0; k < b->known_count; k++) {
            known |= strcmp(b->known[k], one) == 0;
        }
        if (!known && !b->knows_all) {
            TRY(bank_tables_read_known(b, &b->holders, true));
            return check_names(b, option, names);
        }
        if (!known) {
            return err_fail(&b->session.why, ERR_INVALID,
                            "--%s %s: neither the list nor the contract knows it", option, one);
        }
    }
    return err_ok();
}

/* ---- what is due ---- */

const char *bank_export_name_prefix(const struct bank_export *x, bool collects)
{
    const struct civil_date d = civil_day_split(x->options->due);
    return arena_printf(&x->tables->arena, "%s%02d%02d%02d-", collects ? "DD" : "CT", d.year % 100,
                        d.month, d.day);
}

/* Banks refuse an id that they have had; the last part keeps contracts on one account apart. */
static const char *next_name(struct bank_export *x, bool collects)
{
    struct bank_tables *b = x->tables;
    uint8_t tag[SHA256_SIZE];
    const struct bytes parts[] = {
        bytes_of(b->session.profile.ledger_id, sizeof b->session.profile.ledger_id),
        bytes_text(b->law.name)};
    const char *name;
    sha256_tagged("concordat/bank/v1\n", parts, 2, tag);
    do {
        name = arena_printf(&b->arena, "%s%u-%02X%02X%02X", bank_export_name_prefix(x, collects),
                            ++x->serial, tag[0], tag[1], tag[2]);
    } while (bank_tables_batch(b, name) != NULL || json_object_get(x->fresh, name) != NULL);
    return name;
}

json_t *bank_export_order_arguments(struct bank_export *x, const char *name, bool collects,
                                    json_t *whom)
{
    return json_pack("{s:s,s:s,s:s,s:o}", "batch", name, "way", bank_way(collects), "due",
                     bank_tables_day(x->tables, x->options->due), "whom", whom);
}

/* Who cannot get an order, such as a member without a mandate, needs no history. */
static err cover_history(struct bank_export *x, const struct bank_tables_batch *batch)
{
    for (const struct match_order *o = x->owed; o < x->owed + x->owed_count; o++) {
        if (bank_obstacle_to_order(x->tables, batch, o).cause == NULL) {
            TRY(bank_history_load_older(&x->history, o->holder, batch->collects));
        }
    }
    return err_ok();
}

err bank_export_find_owed(struct bank_export *x, const struct bank_tables_batch *batch)
{
    size_t kept = 0;
    TRY(bank_export_try_all(x, batch->collects));
    TRY(cover_history(x, batch));
    if (!batch->collects && x->owed_count > 0) {
        TRY(bank_lowered_find(x));
    }
    for (size_t i = 0; i < x->owed_count; i++) {
        const struct match_order *o = &x->owed[i];
        struct bank_obstacle obstacle;
        TRY(bank_export_find_obstacle(x, batch, o, &obstacle));
        if (obstacle.cause == NULL) {
            x->owed[kept++] = *o;
        } else {
            bank_export_leave(x, o->who, batch->collects, o->cents, obstacle);
        }
    }
    x->owed_count = kept;
    bank_export_drop_later(x, batch->collects);
    return err_ok();
}

/* A taxpayer is asked to transfer what has come back, so debiting it too would have her pay
 * twice. */
static int64_t first_debit_day(const struct bank_export *x, const struct match_order *debit)
{
    const json_t *after_return = json_object_get(x->returned, debit->who);
    return after_return != NULL ? json_integer_value(after_return)
                                : bank_announced_day(&x->invoices, debit->who, true);
}

static struct bank_obstacle announced_later(struct bank_tables *b, int64_t day)
{
    if (day == INT32_MAX) {
        return (struct bank_obstacle){
            .cause = "later", .why = "her debit has just come back, and she is asked to transfer"};
    }
    const char *text = bank_tables_day(b, (int32_t)day);
    return (struct bank_obstacle){
        .cause = "later",
        .why = arena_printf(&b->arena, "the debit is announced for %s; export it with that --due",
                            text),
        .payable = text};
}

void bank_export_drop_later(struct bank_export *x, bool collects)
{
    size_t kept = 0;
    x->later_count = 0;
    x->later_cents = 0;
    for (size_t i = 0; i < x->owed_count; i++) {
        const struct match_order *o = &x->owed[i];
        if (!collects || x->keeps_later || first_debit_day(x, o) <= x->options->due ||
            bank_doubts_restores(x, o->who, collects)) {
            x->owed[kept++] = *o;
            continue;
        }
        x->later_count++;
        x->later_cents += o->cents;
        if (!x->options->proposes) {
            bank_export_leave(x, o->who, collects, o->cents,
                              announced_later(x->tables, first_debit_day(x, o)));
        }
    }
    x->owed_count = kept;
}

/* ---- ordering ---- */

static err check_day(struct bank_export *x, bool collects)
{
    const int32_t first = bank_first_day(x->options->today, collects);
    if (x->options->due < first) {
        return err_fail(&x->tables->session.why, ERR_INVALID,
                        "--due: the first day for %s that are ordered today is %s",
                        collects ? "direct debits" : "transfers",
                        bank_tables_day(x->tables, first));
    }
    return err_ok();
}

/* A lost batch gets its name back, so that the bank recognizes its file and statements match. */
static err restore_name(struct bank_export *x, const char *name, struct bank_tables_batch *batch,
                        const struct match_order *orders)
{
    struct bank_tables *b = x->tables;
    struct bank_file file;
    batch->name = name;
    const err e = bank_file_find(b, &x->archive, batch, &file);
    bool same = !failed(e) && file.count == batch->count;
    for (size_t i = 0; same && i < batch->count; i++) {
        same = strcmp(file.payments[i].who, orders[i].who) == 0 &&
               file.payments[i].pain.cents == orders[i].cents;
    }
    bank_file_done(&file);
    TRY(e);
    if (!same) {
        return err_fail(
            &b->session.why, ERR_CONFLICT,
            "%s was issued before the recovery with other orders than are due now. Repeat the lost "
            "billing and any --except; if the bank never got that file, choose another --due, and "
            "add --release WHO",
            name);
    }
    return err_ok();
}

static err name_batch(struct bank_export *x, struct bank_tables_batch *batch,
                      const struct match_order *orders)
{
    batch->name = next_name(x, batch->collects);
    const size_t way_and_day = strcspn(batch->name, "-");
    for (size_t i = 0; i < json_array_size(x->lost); i++) {
        const char *lost = json_string_value(json_array_get(x->lost, i));
        if (strncmp(lost, batch->name, way_and_day) == 0 &&
            json_object_get(x->fresh, lost) == NULL) {
            return restore_name(x, lost, batch, orders);
        }
    }
    TRY(check_day(x, batch->collects));
    while (!bank_plans_add(&x->plans, x->tables, batch, orders)) {
        batch->name = next_name(x, batch->collects);
    }
    return err_ok();
}

/* Returns the number of events. They name the report's amounts, so that the contract orders no
 * others, however much later they are signed. */
static size_t plan_parts(struct bank_export *x, const struct bank_tables_batch *batch,
                         const struct match_order *orders, struct bank_tables_event *ret)
{
    size_t part = 0;
    for (size_t i = 0; i < batch->count; part++) {
        const char *name =
            part == 0 ? batch->name
                      : arena_printf(&x->tables->arena, BANK_PART_FORMAT, batch->name, part);
        json_t *whom = json_array();
        json_t *amounts = json_array();
        for (; i < batch->count && json_array_size(whom) < x->list_max; i++) {
            bank_export_warn_address(x, &orders[i], batch->collects);
            json_array_append_new(whom, json_string(orders[i].who));
            json_array_append_new(amounts,
                                  json_string(bank_tables_amount(x->tables, orders[i].cents)));
        }
        json_t *args = bank_export_order_arguments(x, name, batch->collects, whom);
        json_object_set_new(args, "amounts", amounts);
        ret[part] = (struct bank_tables_event){.action = "bank_order", .args = args};
    }
    return part;
}

/* Appends the events that order what is due one way. */
static err plan_way(struct bank_export *x, bool collects, struct bank_tables_event *events,
                    size_t *count)
{
    struct bank_tables_batch batch = {
        .collects = collects, .due = x->options->due, .made_s = BANK_NOT_ORDERED};
    TRY(bank_export_find_owed(x, &batch));
    if (x->owed_count > 0) {
        TRY(bank_check_creditor(x->tables, &batch));
        if (!collects) {
            TRY(bank_warn_uncovered(x->tables, x->owed, x->owed_count, &x->report->uncovered));
        }
    }
    x->serial = 0;
    const size_t parts = BANK_BATCH_ORDERS_MAX / x->list_max;
    const size_t most = x->list_max * (parts < BANK_PARTS_MAX ? parts : BANK_PARTS_MAX);
    for (size_t i = 0; i < x->owed_count; i += most) {
        size_t rest = x->owed_count - i;
        batch.count = rest < most ? rest : most;
        TRY(name_batch(x, &batch, x->owed + i));
        bank_plans_set_format(&x->plans, batch.name,
                              (struct bank_plan_format){x->options->edition, x->options->text});
        json_object_set_new(x->fresh, batch.name, json_true());
        *count += plan_parts(x, &batch, x->owed + i, events + *count);
        if (x->options->dry) {
            TRY(bank_export_describe(x, &batch, x->owed + i, NULL, x->report->batches));
        }
    }
    return err_ok();
}

static err make_output_folder(struct bank_tables *b, const char *path)
{
    if ((mkdir(path, 0700) != 0 && errno != EEXIST) ||
        access(arena_printf(&b->arena, "%s/.", path), W_OK) != 0) {
        return err_fail(&b->session.why, ERR_INVALID, "--out %s: %s", path, strerror(errno));
    }
    return err_ok();
}

/* Takes the references to their arguments. */
static err send_events(struct bank_export *x, struct bank_tables_event *events, size_t count)
{
    json_auto_t *whom = json_array(); /* by event */
    for (size_t i = 0; i < count; i++) {
        json_array_append(whom, json_object_get(events[i].args, "whom"));
    }
    const err e = bank_tables_send(x->tables, events, count);
    for (size_t i = 0; i < count && !failed(e); i++) {
        if (events[i].refusal != NULL) {
            x->report->code =
                complain(EXIT_REFUSED, "%s was %s; run the command again",
                         strcmp(events[i].action, "bank_order") == 0 ? "an order" : "a set-off",
                         events[i].refusal);
            bank_set_off_unreport(x, json_array_get(whom, i));
        }
    }
    return e;
}

static err order_all(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    enum { KINDS = 3 }; /* direct debits, transfers, set-offs */
    struct bank_tables_event *events =
        arena_new(&b->arena, KINDS * (b->known_count / x->list_max + 1), sizeof *events);
    size_t count = 0;
    err e = bank_export_wants(x, true) ? plan_way(x, true, events, &count) : err_ok();
    e = failed(e) || !bank_export_wants(x, false) ? e : plan_way(x, false, events, &count);
    if (!failed(e)) {
        bank_set_off_plan(x, events, &count);
        e = bank_set_off_follow_payers(x);
        bank_doubts_report(x);
    }
    if (!failed(e) && x->options->writes) {
        e = make_output_folder(b, x->options->folder);
    }
    if (!failed(e) && x->options->writes) {
        e = bank_recoveries_send(x);
    }
    if (!failed(e) && x->keeps_plans) {
        e = bank_plans_store(&x->plans, b);
    }
    if (failed(e) || !x->options->writes) {
        for (size_t i = 0; i < count; i++) {
            json_decref(events[i].args);
        }
        return e;
    }
    TRY(send_events(x, events, count));
    if (count == 0 || x->options->dry) {
        return err_ok();
    }
    return bank_history_read_new_orders(&x->history);
}

/* ---- the run ---- */

static bool may_be_forgotten(const char *archived, int32_t floor)
{
    char day[CIVIL_DATE_TEXT_MAX];
    return floor != NO_DAY && strncmp(archived, day, civil_day_print(floor, day)) < 0;
}

static err check_recovery(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    x->report->recovery = recent_recovery_warn(
        &b->session, "payments that were ordered since then are due again; compare with the files "
                     "that your bank has received before you upload another");
    if (x->report->recovery == NULL || !x->archive.as_issuer) {
        return err_ok();
    }
    struct retention_floors floors;
    json_t *documents = NULL;
    TRY(retention_read_floors(&b->law, NULL, &floors));
    TRY(archive_documents_of(&b->folder, b->issuer, &documents, &b->session.why));
    for (size_t i = 0; i < json_array_size(documents); i++) {
        const char *kind = "";
        const char *name = "";
        const char *archived = "";
        if (json_unpack(json_array_get(documents, i), "{s:s,s:s,s:s}", "kind", &kind, "number",
                        &name, "archived", &archived) == 0 &&
            strcmp(kind, BANK_FILE_KIND) == 0 && bank_tables_batch(b, name) == NULL &&
            !may_be_forgotten(archived, floors.earliest)) {
            json_array_append_new(x->lost, json_string(name));
        }
    }
    json_decref(documents);
    json_object_set(x->report->recovery, "lost", x->lost);
    JSON_EACH (name, x->lost) {
        TRY(bank_doubts_add_lost(x, json_string_value(name)));
    }
    return err_ok();
}

/* The lock comes first, so that simultaneous exports see each other's orders and plans. */
static err read_state(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    const struct archive_request request = {.law = &b->law,
                                            .folder = &b->folder,
                                            .issuer = b->issuer,
                                            .registered = b->holders.source.registered,
                                            .issuing = x->options->writes};
    TRY(archive_begin(&request, &x->archive));
    x->keeps_plans = x->options->writes && !x->options->reprint && x->archive.as_issuer;
    if (x->keeps_plans) {
        TRY(archive_check_writable(&x->archive));
    }
    const int32_t first = x->options->due < x->options->today ? x->options->due : x->options->today;
    if (b->schema.who_is_party) { /* orders for bills cannot be looked up by their holder */
        bank_window_set(b, first - BANK_WINDOW_DAYS);
    }
    TRY(bank_history_read(b, &x->archive, &x->history));
    TRY(bank_history_previous_own(&x->history, &x->report->previous_account));
    bank_rejections_warn_open(b);
    TRY(bank_plans_read(b, x->options->today, &x->plans));
    return bank_tables_read_known(b, &b->holders, false);
}

static err open_related(struct bank_export *x)
{
    const struct option_values *with = &x->options->with;
    for (size_t i = 0; i < with->count; i++) {
        struct law law; /* a mistyped name would drop its holds */
        TRY(law_load(&x->tables->session, with->items[i], &law));
        json_array_append_new(x->report->related, json_string(law.name));
        law_done(&law);
    }
    if (with->count == 0 && x->tables->folder.path[0] != '\0') {
        TRY(bank_related_find(x->tables, false, x->report->related));
    }
    return bank_related_open(x->tables, x->report->related, bank_export_wants(x, true),
                             &x->related);
}

static err finish(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    bank_export_warn_accounts(x);
    bank_export_warn_old_mandates(x);
    bank_excess_after_export(b, x->report->batches);
    if (failed(bank_lowered_warn_ordered(x))) { /* the files are written, and must be sealed */
        report_warning("could not check the transfers for lowered claims: %s", b->session.why.text);
    }
    if (!x->keeps_plans) {
        return err_ok();
    }
    TRY(bank_plans_store(&x->plans, b));
    TRY(bank_totals_store(b));
    TRY(archive_seal(&x->archive, b->settings.writes_unsigned ? &b->unsent : NULL));
    return unsigned_write(&b->unsent, &b->session);
}

static err write_one_batch(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    TRY(make_output_folder(b, x->options->folder));
    TRY(bank_invoices_read(b, false, &x->invoices));
    TRY(bank_export_find_waiting(x));
    TRY(bank_export_files(x));
    return finish(x);
}

/* A hidden bill is not ordered. A party is missed only if her account is hidden too and the list
 * lacks her, so she could get no order anyway: only the printed report is then incomplete. */
static bool may_miss_somebody(const struct bank_export *x)
{
    const struct bank_tables *b = x->tables;
    return b->filtered && (!b->schema.who_is_party || (b->knows_all && !x->options->json));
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
    if (x->options->batch == NULL && !x->options->reprint) {
        TRY(bank_read_recent_returns(b, x->options->today, x->returned));
    }
    if (x->options->without_list) {
        return bank_proposal_without_list(x);
    }
    TRY(read_state(x));
    if (x->options->reprint) {
        TRY(make_output_folder(b, x->options->folder));
        return bank_export_reprint(x);
    }
    /* Orders that were recorded before a pause need no further request to become a file. */
    if (x->options->writes) {
        TRY(paused_check(&b->session, b->law.name));
    }
    if (x->options->batch != NULL) {
        return write_one_batch(x);
    }
    TRY(open_related(x));
    TRY(bank_export_find_waiting(x));
    if (may_miss_somebody(x)) {
        session_note_filtered("accounts are examined only if the list of people or a visible row "
                              "names them; make sure that the list is complete");
    }
    TRY(check_names(b, "except", &x->options->except));
    TRY(check_names(b, "release", &x->options->release));
    TRY(bank_invoices_read_with_charges(b, &x->invoices));
    TRY(check_recovery(x));
    if (x->options->find_outdated != NULL) {
        TRY(x->options->find_outdated(&b->law, &x->doubts.outdated));
    }
    x->owed = mem_new(b->known_count + 1, sizeof *x->owed);
    x->mirror = state_cache_new(&b->session, b->law.programs[0]);
    TRY(bank_recoveries_plan(x));
    if (x->options->proposes) {
        return bank_proposal_make(x);
    }
    TRY(order_all(x));
    TRY(bank_export_files(x));
    return finish(x);
}

err bank_export_run(struct bank_tables *tables, const struct bank_export_options *options,
                    struct bank_export_report *ret)
{
    *ret = (struct bank_export_report){.batches = json_array(),
                                       .left = json_array(),
                                       .open = json_array(),
                                       .related = json_array(),
                                       .set_off = json_array(),
                                       .copies = json_array(),
                                       .proposals = json_object()};
    struct bank_export_options copy = *options;
    struct bank_export x = {.tables = tables,
                            .options = &copy,
                            .report = ret,
                            .doubts = bank_doubts_new(),
                            .fresh = json_object(),
                            .lost = json_array(),
                            .set_offs = json_object(),
                            .returned = json_object(),
                            .revived = json_object()};
    err e = export_all(&x);
    bank_doubts_done(&x.doubts);
    json_decref(x.fresh);
    json_decref(x.lost);
    json_decref(x.set_offs);
    json_decref(x.returned);
    json_decref(x.revived);
    bank_related_free(x.related);
    bank_recoveries_free(x.recoveries);
    bank_plans_done(&x.plans);
    bank_history_done(&x.history);
    archive_done(&x.archive);
    state_cache_free(x.mirror);
    bank_invoices_done(&x.invoices);
    free(x.owed);
    return e;
}

void bank_export_report_done(struct bank_export_report *report)
{
    json_decref(report->batches);
    json_decref(report->left);
    json_decref(report->set_off);
    json_decref(report->related);
    json_decref(report->copies);
    json_decref(report->proposals);
    json_decref(report->open);
    json_decref(report->recovery);
    json_decref(report->uncovered);
}
