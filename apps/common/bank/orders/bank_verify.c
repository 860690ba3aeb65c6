#include "apps/common/bank/orders/bank_verify.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/common/bank/orders/bank_file.h"
#include "apps/common/bank/tables/bank_obstacle.h"
#include "apps/common/bank/tables/bank_options.h"
#include "apps/formats/bank/pain_compare.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "storage/smallfile.h"

static bool contains(struct bytes content, const char *text)
{
    return content.size > 0 && memmem(content.data, content.size, text, strlen(text)) != NULL;
}

static const struct bank_tables_batch *find_batch(struct bank_tables *b, struct bytes content)
{
    for (size_t i = 0; i < b->batch_count; i++) {
        if (contains(content, arena_printf(&b->arena, "<MsgId>%s<", b->batches[i].name))) {
            return &b->batches[i];
        }
    }
    return NULL;
}

/* In a file of transfers, the payer comes before the first payment. */
static bool has_payer_address(struct bytes content)
{
    static const char PAYMENT[] = "<CdtTrfTxInf>";
    const uint8_t *first = memmem(content.data, content.size, PAYMENT, strlen(PAYMENT));
    return first != NULL &&
           contains(bytes_of(content.data, (size_t)(first - content.data)), "<PstlAdr>");
}

static err add_order(struct bank_tables *b, const struct match_order *o, struct bytes content,
                     struct bank_file *file)
{
    struct errtext *why = &b->session.why;
    if (o->state == MATCH_BOOKED) {
        return err_fail(why, ERR_DENIED, "the bank has already executed the order for %s", o->who);
    }
    if (o->state == MATCH_WITHDRAWN) {
        return contains(content, arena_printf(&b->arena, ">%s<", o->id))
                   ? err_fail(why, ERR_DENIED, "the order for %s is withdrawn", o->who)
                   : err_ok();
    }
    const struct bank_plans none = {0};
    const struct bank_obstacle obstacle = bank_obstacle_to_file(b, &none, file->batch, o);
    if (obstacle.cause != NULL) {
        return err_fail(why, ERR_DENIED, "%s: %s", o->who, obstacle.why);
    }
    file->payments[file->count++] =
        (struct bank_payment){.pain = {.id = o->id,
                                       .cents = llabs(o->cents),
                                       .holder = holders_find(&b->holders, o->holder),
                                       .text = o->who},
                              .who = o->who};
    return err_ok();
}

/* Renders the file that ledger and list call for, so that no added element goes unnoticed. */
static err compare(struct bank_tables *b, struct bytes content, struct bank_file *ret)
{
    struct errtext *why = &b->session.why;
    const struct bank_tables_batch *batch = find_batch(b, content);
    if (batch == NULL) {
        return err_fail(why, ERR_DENIED, "it is not a batch that %s has recorded", b->law.name);
    }
    if (!contains(content, b->own->iban)) {
        report_warning(
            "the file is not for the account of %s; for a predecessor's file, add --own PARTY",
            b->own->party);
    }
    TRY(bank_check_creditor(b, batch));
    const char *old_format = arena_printf(&b->arena, "%s\"", pain_name(PAIN_2009, batch->collects));
    *ret = (struct bank_file){.batch = batch,
                              .edition = contains(content, old_format) ? PAIN_2009 : PAIN_2019,
                              .own = b->own,
                              .payments =
                                  arena_new(&b->arena, batch->count + 1, sizeof *ret->payments)};
    for (size_t i = batch->first; i < batch->first + batch->count; i++) {
        TRY(add_order(b, &b->orders[i], content, ret));
    }
    if (ret->count == 0) {
        return err_fail(why, ERR_DENIED, "%s has no open order", batch->name);
    }
    if (has_payer_address(content)) { /* files of release 0.4 lack it, and stay valid */
        (void)bank_file_add_payer_address(b, ret);
    }

    SCOPED(buf) expected = buf_empty(BANK_FILE_BYTES_MAX);
    struct pain_difference d;
    err e = err_ok();
    bank_file_render(ret, &expected);
    if (!pain_compare(buf_bytes(&expected), content, &d)) {
        e = err_fail(
            why, ERR_DENIED, "line %zu (%s) differs from the ledger and the list; expected: %s",
            d.line, d.payment == 0 ? "header" : ret->payments[d.payment - 1].who,
            d.expected.size == 0 ? "the end of the file" : arena_text(&b->arena, d.expected));
    }
    return e;
}

static void print_match(struct bank_tables *b, const struct bank_file *file)
{
    const bool registered = b->holders.source.registered;
    int64_t sum = 0;
    for (size_t i = 0; i < file->count; i++) {
        sum += file->payments[i].pain.cents;
    }
    if (!registered) {
        report_warning("the list is not registered, so the ledger does not confirm its accounts");
    }
    if (b->settings.json) {
        show_json_line(json_pack("{s:s,s:s,s:I,s:s,s:b}", "kind", BANK_FILE_KIND, "number",
                                 file->batch->name, "orders", (json_int_t)file->count, "sum",
                                 bank_tables_amount(b, sum), "registered", registered));
    } else {
        printf("%s matches the ledger and the list: %zu order%s, %s, due %s\n", file->batch->name,
               file->count, file->count == 1 ? "" : "s", bank_tables_amount(b, sum),
               bank_tables_day(b, file->batch->due));
    }
}

static err verify(struct bank_tables *b, const char *path, struct buf *content)
{
    struct bank_file file = {0};
    const struct fileops files = fileops_reading();
    TRY(smallfile_read(&files, path, content, &b->session.why));
    TRY(bank_tables_read_orders(b));
    const err e = compare(b, buf_bytes(content), &file);
    if (failed(e)) {
        return err_wrapf(&b->session.why, e, "do not use %s", path);
    }
    print_match(b, &file);
    return err_ok();
}

int bank_verify_file(const struct given *g, const char *contract, const char *path)
{
    struct bank_settings settings = bank_options_settings(g);
    settings.contract = contract;
    settings.needs_people = true;
    settings.for_orders = true;
    struct bank_tables b;
    const int code = bank_options_open(g, settings, &b);
    if (code != EXIT_DONE) {
        return code;
    }
    SCOPED(buf) content = buf_empty(BANK_FILE_BYTES_MAX);
    const err e = verify(&b, path, &content);
    return bank_tables_close(&b, e, EXIT_DONE);
}
