/* `concordat invoice write` with invoices from a JSON file in place of a ledger, for
 * documents_test.py. It takes FILE PERIOD PEOPLE. Keys and units are those of invoice.h. */
#include <jansson.h>

#include "apps/common/people/contacts.h"
#include "apps/energy/billing/invoice_files.h"
#include "apps/energy/cmd_bill.h"
#include "apps/energy/commands.h"
#include "base/require.h"
#include "cli/common/dispatch.h"
#include "cli/common/findings_report.h"

#define TEXT(key) json_string_value(json_object_get(j, key))
#define NUMBER(key) json_integer_value(json_object_get(j, key))
#define DAY(key) ((int32_t)NUMBER(key))
#define FLAG(key) json_is_true(json_object_get(j, key))

static void read_lines(const json_t *list, struct arena *a, struct invoice *in)
{
    struct invoice_line *lines = arena_new(a, json_array_size(list) + 1, sizeof *lines);
    struct invoice_usage *usage = arena_new(a, json_array_size(list) + 1, sizeof *usage);
    for (const json_t *j; (j = json_array_get(list, in->line_count)) != NULL;) {
        lines[in->line_count++] = (struct invoice_line){.item = (enum invoice_item)NUMBER("item"),
                                                        .text = TEXT("text"),
                                                        .meter = TEXT("meter"),
                                                        .quantity = NUMBER("energy"),
                                                        .price = NUMBER("price"),
                                                        .net = NUMBER("net"),
                                                        .rate = NUMBER("rate"),
                                                        .average = FLAG("average"),
                                                        .reverse = FLAG("reverse"),
                                                        .billed_before = FLAG("billed_before")};
        if (NUMBER("total") != 0) {
            usage[in->usage_count++] = (struct invoice_usage){
                .meter = TEXT("meter"), .total = NUMBER("total"), .local = NUMBER("energy")};
        }
    }
    in->lines = lines;
    in->usage = usage;
}

static struct invoice read_invoice(const json_t *j, const struct people *people, struct arena *a)
{
    const struct contact community = contacts_find(people, "office", a);
    const struct contact member = contacts_find(people, TEXT("party"), a);
    struct invoice in = {.seller = FLAG("self_billed") ? member : community,
                         .buyer = FLAG("self_billed") ? community : member,
                         .self_billed = FLAG("self_billed"),
                         .draft = FLAG("draft"),
                         .number = TEXT("number"),
                         .corrects = TEXT("corrects"),
                         .corrects_issued = DAY("corrects_issued"),
                         .smallest_debit = NUMBER("smallest_debit"),
                         .issued = DAY("issued"),
                         .due = DAY("due"),
                         .first = DAY("first"),
                         .last = DAY("last"),
                         .net = NUMBER("net"),
                         .tax = NUMBER("tax"),
                         .carried = NUMBER("carried"),
                         .earlier = NUMBER("earlier"),
                         .reference = TEXT("reference"),
                         .settled_with = TEXT("settled_with"),
                         .keeps_credit = FLAG("keeps_credit")};
    if (TEXT("seller") != NULL) {
        struct contact *agent = arena_new(a, 1, sizeof *agent);
        *agent = community;
        in.agent = agent;
        in.passes_through = true;
        in.seller = contacts_find(people, TEXT("seller"), a);
    }
    read_lines(json_object_get(j, "lines"), a, &in);
    return in;
}

static int run(const struct given *g)
{
    json_t *all = json_load_file(g->arguments[0], 0, NULL);
    struct findings findings = {0};
    struct people people;
    struct arena a;
    require(all != NULL);
    arena_init(&a, 1 << 30);
    people_read(g->arguments[2], NULL, &people, &findings);
    struct invoice *invoices = arena_new(&a, json_array_size(all) + 1, sizeof *invoices);
    struct journal_payment *payments = arena_new(&a, json_array_size(all) + 1, sizeof *payments);
    struct invoice_run r = {.period = g->arguments[1], .invoices = invoices, .payments = payments};
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *j = json_array_get(all, i);
        if (NUMBER("cents") == 0) {
            invoices[r.count++] = read_invoice(j, &people, &a);
        } else {
            payments[r.payment_count++] =
                (struct journal_payment){.party = TEXT("party"),
                                         .reference = TEXT("reference"),
                                         .day = DAY("day"),
                                         .cents = NUMBER("cents"),
                                         .role = FLAG("is_vat") ? ROLE_TAX_OFFICE : ROLE_MEMBER};
        }
    }
    struct bill_options options = cmd_bill_options(g);
    options.people = g->arguments[2];
    const int code = findings_report(&findings) ? invoice_files_write(&options, &r) : EXIT_USAGE;
    people_done(&people);
    arena_done(&a);
    json_decref(all);
    return code;
}

int main(int argc, char **argv)
{
    struct command bill = INVOICE_WRITE;
    bill.run = run;
    bill.arguments_max = 3;
    const struct command *const commands[] = {&bill, NULL};
    const struct noun nouns[] = {{NULL, NULL, NULL}};
    return command_main(&(struct command_table){commands, nouns, NULL}, argc, argv);
}
