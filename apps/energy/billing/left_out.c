#include "apps/energy/billing/left_out.h"

#include "apps/energy/billing/invoice_checks.h"
#include "apps/formats/text/name_list.h"
#include "base/scoped.h"
#include "cli/common/command.h"

enum { COPIES_BYTES_MAX = 1 << 30 };

static bool must_be_lawful(const struct bill_options *options, const struct invoice_run *run)
{
    const bool is_issuer = run->issuing == NULL || run->issuing->archive.as_issuer;
    return bill_options_for_sending(options) ||
           (is_issuer && bill_options_write_documents(options));
}

static void add_number(struct left_out *l, const struct invoice *in)
{
    (void)map_put(&l->numbers, bytes_text(in->number), l);
}

static void find_numbers(const struct bill_options *options, const struct invoice_run *run,
                         struct left_out *l, struct arena *a)
{
    const struct invoice *end = run->invoices + run->count;
    struct map recipients = {0};
    struct name_list names = {0};
    for (const struct invoice *in = run->invoices; in < end; in++) {
        const char *party = invoice_recipient(in)->party;
        if (in->draft ||
            invoice_checks_may_send(in, options->people != NULL, options->xml != NULL)) {
            continue;
        }
        add_number(l, in);
        if (map_put(&recipients, bytes_text(party), l) == NULL) {
            name_list_add(&names, party, a);
        }
    }
    for (const struct invoice *in = run->invoices; in < end; in++) {
        if (!in->draft && !in->archived &&
            map_get(&recipients, bytes_text(invoice_recipient(in)->party)) != NULL) {
            add_number(l, in);
        }
    }
    map_done(&recipients);
    if (names.count > 0) {
        report_error("%s: left out, because a document must not be sent as it is",
                     name_list_text(&names, a));
    }
}

/* Copies those that are left out, or the others. Returns their count. */
static size_t select_invoices(const struct left_out *l, const struct invoice_run *run,
                              bool is_left_out, struct invoice *ret)
{
    size_t count = 0;
    for (size_t i = 0; i < run->count; i++) {
        if (left_out_has(l, &run->invoices[i]) == is_left_out) {
            ret[count++] = run->invoices[i];
        }
    }
    return count;
}

void left_out_find(const struct bill_options *options, const struct invoice_run *run,
                   struct left_out *ret)
{
    SCOPED(arena) a = arena_empty(COPIES_BYTES_MAX);
    struct invoice *some = arena_new(&a, run->count + 1, sizeof *some);
    const bool has_people = options->people != NULL;
    *ret = (struct left_out){0};
    if (must_be_lawful(options, run)) {
        find_numbers(options, run, ret, &a);
    }
    size_t count = select_invoices(ret, run, true, some);
    invoice_checks_report(some, count, has_people, report_error);
    count = select_invoices(ret, run, false, some);
    invoice_checks_report(some, count, has_people, report_warning);
    if (options->xml != NULL) {
        invoice_checks_report_gaps(some, count);
    }
}

bool left_out_has(const struct left_out *l, const struct invoice *in)
{
    return !in->draft && map_get(&l->numbers, bytes_text(in->number)) != NULL;
}

void left_out_done(struct left_out *l)
{
    map_done(&l->numbers);
}
