/* Writes the files of recorded batches. Each is issued once, and then read from the archive. */
#include <stdlib.h>

#include "apps/common/bank/export/bank_export_run.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/proofs.h"
#include "cli/common/show.h"

enum { PRINTED_OBSTACLES_MAX = 20 };

static size_t count_orders(const struct bank_tables *b, const struct bank_tables_batch *batch,
                           enum match_state state)
{
    size_t count = 0;
    for (size_t i = batch->first; i < batch->first + batch->count; i++) {
        count += b->orders[i].state == state;
    }
    return count;
}

static const char *plain_text(const struct bank_export *x)
{
    char *text = arena_new(&x->tables->arena, 1, SEPA_TEXT_SIZE);
    (void)sepa_text(x->options->text != NULL ? x->options->text : x->tables->law.name, text,
                    SEPA_TEXT_SIZE);
    return text;
}

/* ---- content ---- */

static err add_payment(struct bank_export *x, struct bank_file *file, const struct match_order *o)
{
    struct bank_tables *b = x->tables;
    const struct sepa_holder *account = holders_find(&b->holders, o->holder);
    require(account != NULL);
    struct bank_past past;
    TRY(bank_history_of(&x->history, account, file->batch, &past));
    const bool released = past.hold != NULL && bank_export_names(&x->options->release, o);
    struct pain_amendment amendment = {0};
    bool uncertain = false;
    if (file->batch->collects) {
        TRY(bank_mandate_amendment(&x->history, account, file->batch, &amendment, &uncertain));
    }
    if (uncertain) {
        name_list_add(&x->untraced_mandates, o->holder, &b->arena);
    }
    char text[SEPA_TEXT_SIZE];
    (void)sepa_text(arena_printf(&b->arena, "%s %s", o->who, file->text), text, sizeof text);
    /* The contract, which dates the invoices, may be a time zone ahead of the ledger. */
    bank_invoices_cite(&x->invoices, o, bank_tables_day_ordered(b, file->batch) + 1, text);
    file->payments[file->count++] =
        (struct bank_payment){.pain = {.id = o->id,
                                       .cents = llabs(o->cents),
                                       .holder = account,
                                       .text = arena_text(&b->arena, bytes_text(text)),
                                       .amendment = amendment},
                              .who = o->who,
                              .released = released,
                              .releases = past.hold_ids,
                              .release_count = released ? past.hold_count : 0};
    return err_ok();
}

static err issue(struct bank_export *x, struct bank_file *file, struct buf *ret,
                 const char **ret_source)
{
    struct bank_tables *b = x->tables;
    const struct bank_tables_batch *batch = file->batch;
    TRY(bank_check_creditor(b, batch));
    file->edition = x->options->edition;
    file->text = plain_text(x);
    file->own = b->own;
    file->payments = arena_new(&b->arena, batch->count, sizeof *file->payments);
    for (size_t i = batch->first; i < batch->first + batch->count; i++) {
        if (b->orders[i].state == MATCH_OPEN) {
            TRY(add_payment(x, file, &b->orders[i]));
        }
    }
    if (!bank_file_add_payer_address(b, file)) {
        report_warning(
            "%s has a transfer to outside the European Economic Area, which banks "
            "may reject without the payer's address; add the city and country of %s to the "
            "list",
            batch->name, b->own->party);
    }
    *ret_source = "issued";
    if (bank_plans_compare(&x->plans, b, batch->name, b->own) == BANK_PLAN_NONE) {
        *ret_source = "rebuilt";
        report_warning(
            "%s is not in this archive, so its file is rebuilt from the current list "
            "and may differ from the original; upload it only if no bank has the original",
            batch->name);
    }
    return bank_file_issue(b, &x->archive, file, ret);
}

/* A withdrawn order is due again, so the original would pay it twice. */
static err reprint(struct bank_export *x, const struct bank_file *file, struct buf *ret,
                   const char **ret_source)
{
    struct bank_tables *b = x->tables;
    const struct bank_tables_batch *batch = file->batch;
    if (x->options->text != NULL && strcmp(plain_text(x), file->text) != 0) {
        report_note("%s keeps the text with which it was issued", batch->name);
    }
    if (file->edition == x->options->edition && file->count == count_orders(b, batch, MATCH_OPEN)) {
        *ret_source = "archive";
        return archive_content(&x->archive, &file->entry, ret);
    }
    struct bank_file derived = {.batch = batch, .edition = x->options->edition, .own = file->own};
    derived.payments = arena_new(&b->arena, batch->count, sizeof *derived.payments);
    for (size_t i = batch->first; i < batch->first + batch->count; i++) {
        if (b->orders[i].state == MATCH_OPEN) {
            const struct bank_payment *payment = bank_file_payment(file, &b->orders[i]);
            require(payment != NULL);
            derived.payments[derived.count++] = *payment;
        }
    }
    *ret_source = "derived";
    bank_file_render(&derived, ret);
    return err_ok();
}

static err write_file(struct bank_export *x, struct bank_file *file, json_t *description)
{
    struct bank_tables *b = x->tables;
    const struct bank_tables_batch *batch = file->batch;
    const char *path = arena_printf(&b->arena, "%s/%s.xml", x->options->folder, batch->name);
    const char *source = NULL;
    SCOPED(buf) content = buf_empty(BANK_FILE_BYTES_MAX);
    err e = file->entry.state == ARCHIVE_FOUND ? reprint(x, file, &content, &source)
                                               : issue(x, file, &content, &source);
    if (!failed(e) && content.overflow) {
        e = err_fail(&b->session.why, ERR_LIMIT,
                     "%s would exceed 1 GiB; withdraw some of its orders", path);
    }
    TRY(e);
    TRY(proofs_write(path, buf_bytes(&content), &b->session.why));
    bank_plans_remove(&x->plans, batch->name);
    json_object_update_new(
        description, json_pack("{s:o,s:s,s:s}", "file", show_text(bytes_text(path)), "format",
                               pain_name(x->options->edition, batch->collects), "source", source));
    return err_ok();
}

/* ---- whether a file may be written ---- */

static struct bank_obstacle obstacle_of(struct bank_export *x, const struct bank_file *file,
                                        const struct match_order *o)
{
    struct bank_tables *b = x->tables;
    if (file->entry.state == ARCHIVE_NEW) {
        return bank_obstacle_to_file(b, &x->plans, file->batch, o);
    }
    if (bank_file_payment(file, o) == NULL) {
        return (struct bank_obstacle){.cause = "not_in_file",
                                      .why = "the file was issued without this order"};
    }
    if (issuer_list_account(&b->holders.source, o->holder).state == ACCOUNT_DISPUTED) {
        report_warning("%s was issued before the account of %s was disputed", file->batch->name,
                       o->holder);
    }
    return (struct bank_obstacle){0};
}

static void refuse(struct bank_export *x, int code)
{
    if (x->report->code == EXIT_DONE) {
        x->report->code = code;
    }
}

static void check_orders(struct bank_export *x, const struct bank_file *file, json_t *blocked)
{
    const struct bank_tables *b = x->tables;
    const struct bank_tables_batch *batch = file->batch;
    for (size_t i = batch->first; i < batch->first + batch->count; i++) {
        const struct match_order *o = &b->orders[i];
        if (o->state != MATCH_OPEN) {
            continue;
        }
        bank_export_warn_address(x, o, batch->collects);
        const struct bank_obstacle obstacle = obstacle_of(x, file, o);
        if (obstacle.cause == NULL) {
            continue;
        }
        refuse(x, obstacle.is_input_error ? EXIT_USAGE : EXIT_REFUSED);
        json_array_append_new(blocked, bank_obstacle_json(o->who, obstacle));
        if (json_array_size(blocked) <= PRINTED_OBSTACLES_MAX) {
            complain(EXIT_REFUSED,
                     "%s is not written because of %s: %s. Fix the list or, unless the bank has "
                     "the file, run: concordat bank withdraw %s %s %s",
                     batch->name, o->who, obstacle.why, b->law.name, batch->name, o->who);
        }
    }
}

/* The files of other days may be at the bank. So may a predecessor's, and the successor's bank
 * would not recognize it as a duplicate. */
static bool is_requested(const struct bank_export *x, const struct bank_file *file)
{
    const struct bank_tables_batch *batch = file->batch;
    return x->options->writes && !x->options->orders_only && batch->due == x->options->due &&
           bank_export_wants(x, batch->collects) &&
           count_orders(x->tables, batch, MATCH_BOOKED) == 0 &&
           (strcmp(file->signer, x->tables->issuer) == 0 ||
            json_object_get(x->fresh, batch->name) != NULL);
}

/* Asked for by name, a file comes as it was first issued, or else as its orders were previewed. */
static void keep_format(struct bank_export *x, const struct bank_file *file)
{
    struct bank_export_options *options = x->options;
    struct bank_plan_format format = {file->edition, NULL};
    if (file->entry.state != ARCHIVE_FOUND) {
        format = bank_plans_format(&x->plans, x->tables, file->batch->name);
    }
    options->due = file->batch->due;
    if (!options->has_edition) {
        options->edition = format.edition;
    }
    if (options->text == NULL) {
        options->text = format.text;
    }
}

static err export_batch(struct bank_export *x, const struct bank_tables_batch *batch,
                        struct bank_file *file, json_t *blocked)
{
    struct bank_tables *b = x->tables;
    TRY(bank_file_find(b, &x->archive, batch, file));
    if (x->options->batch != NULL) {
        keep_format(x, file);
    }
    const bool requested = is_requested(x, file);
    if (x->options->batch != NULL && !requested) {
        return err_fail(&b->session.why, ERR_DENIED,
                        "%s was ordered by %s, who may have sent its file; withdraw it if she has "
                        "not, and order again",
                        batch->name, file->signer);
    }
    if (requested && (file->entry.state == ARCHIVE_NEW || file->entry.state == ARCHIVE_FOUND)) {
        check_orders(x, file, blocked);
    } else if (requested) {
        const struct bank_obstacle obstacle = {.cause = "archive", .why = b->session.why.text};
        json_array_append_new(blocked, bank_obstacle_json("", obstacle));
        refuse(x, complain(EXIT_REFUSED, "%s", obstacle.why));
    }

    const bool is_blocked = json_array_size(blocked) > 0;
    json_t *list = requested && !is_blocked ? x->report->batches : x->report->open;
    TRY(bank_export_describe(x, batch, b->orders + batch->first, file, list));
    json_t *description = json_array_get(list, json_array_size(list) - 1);
    if (is_blocked) {
        json_object_set(description, "blocked", blocked);
        return err_ok();
    }
    return requested ? write_file(x, file, description) : err_ok();
}

static err copy_original(struct bank_export *x, const struct bank_file *file)
{
    struct bank_tables *b = x->tables;
    if (file->entry.state != ARCHIVE_FOUND) {
        refuse(
            x,
            complain(
                EXIT_REFUSED,
                "this archive has no intact file of %s; use the directory from which it was issued",
                file->batch->name));
        return err_ok();
    }
    const char *path =
        arena_printf(&b->arena, "%s/%s.executed.xml", x->options->folder, file->batch->name);
    SCOPED(buf) content = buf_empty(BANK_FILE_BYTES_MAX);
    err e = archive_content(&x->archive, &file->entry, &content);
    e = failed(e) ? e : proofs_write(path, buf_bytes(&content), &b->session.why);
    json_array_append_new(x->report->copies, show_text(bytes_text(path)));
    return e;
}

err bank_export_reprint(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    for (size_t i = 0; i < b->batch_count; i++) {
        const struct bank_tables_batch *batch = &b->batches[i];
        if (batch->due != x->options->due || !bank_export_wants(x, batch->collects) ||
            count_orders(b, batch, MATCH_BOOKED) == 0) {
            continue;
        }
        struct bank_file file;
        err e = bank_file_find(b, &x->archive, batch, &file);
        e = failed(e) ? e : copy_original(x, &file);
        bank_file_done(&file);
        TRY(e);
    }
    if (json_array_size(x->report->copies) == 0 && x->report->code == EXIT_DONE) {
        refuse(x, complain(EXIT_REFUSED, "--reprint: no executed batch has the due date %s",
                           bank_tables_day(b, x->options->due)));
    }
    return err_ok();
}

static err check_named_batch(struct bank_tables *b, const char *name)
{
    const struct bank_tables_batch *batch = bank_tables_batch(b, name);
    if (batch == NULL) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "no batch %s; a batch has the name of its file, without .xml", name);
    }
    if (count_orders(b, batch, MATCH_BOOKED) > 0) {
        return err_fail(&b->session.why, ERR_DENIED,
                        "the bank has executed orders of %s, so its file would repeat them", name);
    }
    if (count_orders(b, batch, MATCH_OPEN) == 0) {
        return err_fail(&b->session.why, ERR_DENIED, "%s has no open order, and so no file", name);
    }
    return err_ok();
}

err bank_export_files(struct bank_export *x)
{
    const struct bank_tables *b = x->tables;
    const char *named = x->options->batch;
    if (named != NULL) {
        TRY(check_named_batch(x->tables, named));
    }
    for (size_t i = 0; i < b->batch_count; i++) {
        if (named != NULL && strcmp(named, b->batches[i].name) != 0) {
            continue;
        }
        if (count_orders(b, &b->batches[i], MATCH_OPEN) == 0) {
            bank_plans_remove(&x->plans, b->batches[i].name);
            continue;
        }
        struct bank_file file = {0};
        json_auto_t *blocked = json_array();
        const err e = export_batch(x, &b->batches[i], &file, blocked);
        bank_file_done(&file);
        TRY(e);
    }
    return err_ok();
}
