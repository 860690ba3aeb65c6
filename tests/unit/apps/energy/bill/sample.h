/* July 2026 of a household, in parts that tests put together. Its figures are the worked example of
 * energy sharing: 120.230 kWh at 0.13 EUR with 20 % VAT, 60.115 kWh at 0.12 EUR without, and a fee
 * of 2.00 EUR make 28.37 EUR. */
#ifndef TESTS_UNIT_APPS_ENERGY_BILL_SAMPLE_H
#define TESTS_UNIT_APPS_ENERGY_BILL_SAMPLE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/energy/bill/bill.h"

enum { JULY = 20635, ISSUED = JULY + 33, FULL = 200000 };

static const struct bill_clause PRICED = {"5", "Price and VAT are those of the month"};

static inline struct bill_line sample_line(const char *seller, int64_t revision, int64_t mwh,
                                           int64_t net, int64_t tax)
{
    const bool taxed = strcmp(seller, "p2") != 0;
    return (struct bill_line){.key = {"a", seller, 0, revision},
                              .energy = mwh,
                              .price = taxed ? 13000 : 12000,
                              .rate = taxed ? FULL : 0,
                              .net = net,
                              .tax = tax,
                              .clause = &PRICED};
}

static inline void sample_document(struct bill_month *m, struct bill_line line, int64_t number,
                                   int64_t gross)
{
    const int32_t issued = ISSUED + 7 * (int32_t)(line.key.revision - 1);
    bill_add_line(m, &line);
    bill_add_issue(m, &(struct bill_issue){.key = line.key,
                                           .number = number,
                                           .cites = line.key.revision > 1 ? 7 : 0,
                                           .issued = issued,
                                           .due = issued + 14,
                                           .gross = gross});
}

static inline void sample_person(struct bill_month *m, const char *party, const char *name)
{
    struct bill_member *one = bill_member(m, party);
    one->person.name = name;
    one->person.address = "1 rue Haute\n12250 Roquefort";
}

/* from_p1: what p1 has supplied, as it stands. */
static inline struct bill_member *sample_month(struct bill_month *m, int64_t from_p1)
{
    struct bill_line fee = sample_line("pmo", 1, FIGURE_UNKNOWN, 200, 40);
    fee.kind = BILL_FEE;
    fee.price = FIGURE_UNKNOWN;
    fee.fixed = true;
    bill_init(m, JULY);
    m->contract = "energy.bill";
    m->version = 2;
    m->today = JULY + 45;
    m->records = 4711;
    m->organiser = bill_member(m, "pmo");
    sample_document(m, fee, 31, 240);
    sample_document(m, sample_line("p2", 1, 60115000, 721, 0), 3, 721);
    sample_document(m, sample_line("p1", 1, 120230000, 1563, 313), 7, 1876);
    bill_add_supply(m, &(struct bill_supply){"p1", "a", from_p1});
    bill_add_supply(m, &(struct bill_supply){"p2", "a", 60115000});
    sample_person(m, "a", "Household A");
    sample_person(m, "p1", "School");
    sample_person(m, "p2", "Barn");
    sample_person(m, "pmo", "Community");
    bill_member(m, "p1")->person.vat = "BE0000000000";
    bill_member(m, "p2")->person.note = "Small business: no VAT";
    m->organiser->person.vat = "BE0000000001";
    struct bill_member *a = bill_member(m, "a");
    const int64_t local = from_p1 + 60115000;
    for (int32_t i = 0; i < m->day_count; i++) {
        a->energy[BILL_USED].days[i] = (struct bill_day){
            .read = true, .energy = 9000000 + i % 7 * INT64_C(500000), .local = local / 31};
    }
    a->energy[BILL_USED].days[0].local += local % 31;
    a->wanted = true;
    return a;
}

#endif
