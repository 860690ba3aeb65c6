/* Targets: camt_read with one file of any bytes, and status_match_run, match_run and kept.h on what
 * it takes. No cent is lost or made on the way. Also pain_compare. */
#include "apps/formats/bank/kept.h"
#include "apps/formats/bank/pain_compare.h"
#include "apps/formats/bank/returns.h"
#include "apps/formats/bank/status_match.h"
#include "input/figures.h"
#include "tests/unit/apps/formats/bank/statement.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* 2026-08-18. With this retention floor, a changed date moves an entry across it. */
enum { DAY_AFTER_SEEDS = 20683 };

/* A report rejects only with a valid code. */
static void apply_reports(const struct camt *c, struct match_order *orders, size_t count)
{
    struct status_match reports;
    status_match_run(c, orders, count, 0, &reports);
    require((reports.report_count > 0) == (c->status_count > 0));
    for (size_t i = 0; i < count; i++) {
        require(reports.rejected_by[i] == NULL || return_code_is_valid(orders[i].rejection));
        orders[i].state = orders[i].rejection != NULL ? MATCH_WITHDRAWN : orders[i].state;
    }
    for (size_t i = 0; i < reports.note_count; i++) {
        require(reports.notes[i].why[0] != '\0');
    }
    status_match_done(&reports);
}

/* A file that an import has written must not stop the next one. */
static void keep(const struct match *m)
{
    struct findings f = {0};
    struct camt c;
    json_t *statements = kept_statements(m, NULL);
    camt_init(&c, OWN, &f);
    for (size_t i = 0; i < json_array_size(statements); i++) {
        require(kept_add_statement(&c, json_array_get(statements, i)));
    }
    json_decref(statements);
    camt_done(&c);
    findings_done(&f);
}

static void reconcile(const struct camt *c, const char *rejection, int32_t floor)
{
    struct match_order orders[] = {OPEN_ORDER("DD1", 1, "c01", 100),
                                   OPEN_ORDER("DD1", 2, "c02", 200)};
    const struct sepa_holder holder = {.party = "c01", .iban = ANN, .mandate = "M-1"};
    const char *const known[] = {"c01", "539007547034"}; /* RF18 5390 0754 7034 */
    const struct match_document invoice = {.number = "RE-2027-0005", .who = "c02", .cents = 100};
    struct match_contract contract = {.holders = &holder,
                                      .holder_count = 1,
                                      .known = known,
                                      .known_count = 2,
                                      .holders_pay = true,
                                      .documents = &invoice,
                                      .document_count = 1};
    struct match m = {.contracts = &contract,
                      .contract_count = 1,
                      .camt = c,
                      .orders = orders,
                      .order_count = 2,
                      .floor = floor,
                      .latest_floor = floor,
                      .fees = "c01"};
    int64_t cents = 0;
    orders[1].rejection = rejection;
    apply_reports(c, orders, 2);
    match_run(&m);
    keep(&m);
    for (size_t i = 0; i < m.step_count; i++) {
        cents += m.steps[i].booking.cents;
    }
    for (size_t i = 0; i < m.left_count; i++) {
        cents += m.left[i].booking.cents;
    }
    require(m.there == 0 || c->statement_count > 1);
    require(floor != NO_DAY || m.before_floor_cents == 0);
    require(cents + m.cancelled_cents + m.before_floor_cents == m.in_cents + m.out_cents);
    match_done(&m);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct findings f = {0};
    struct camt c;
    camt_init(&c, OWN, &f);
    read_bytes(&c, data, size);
    camt_finish(&c);
    if (f.fault_count == 0) {
        reconcile(&c, NULL, NO_DAY);
        reconcile(&c, "AC04", NO_DAY);
        reconcile(&c, NULL, DAY_AFTER_SEEDS);
    }
    findings_done(&f);
    camt_done(&c);

    struct pain_difference difference;
    require(pain_compare(bytes_of(data, size), bytes_of(data, size), &difference));
    require(pain_compare(bytes_of(data, size / 2), bytes_of(data, size), &difference) ||
            difference.line > 0);
    return 0;
}
