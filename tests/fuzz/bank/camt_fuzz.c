/* Targets: camt_read with one file of any bytes, and downloads.h, lines.h, status_match_run,
 * match_run and kept.h on what it takes. No cent is lost or made on the way. Also pain_compare, and
 * kept_read_payment on the bytes themselves. */
#include <stdlib.h>

#include "apps/formats/bank/downloads.h"
#include "apps/formats/bank/kept.h"
#include "apps/formats/bank/match.h"
#include "apps/formats/bank/pain_compare.h"
#include "apps/formats/bank/returns.h"
#include "apps/formats/bank/status_match.h"
#include "base/scoped.h"
#include "input/figures.h"
#include "rules/model/civil.h"
#include "tests/unit/apps/formats/bank/statement.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* 2026-08-18. With this retention floor, a changed date moves an entry across it. */
enum { DAY_AFTER_SEEDS = 20683, ARENA_MAX = 1 << 30 };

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
static void keep(const struct camt_payment *p, uint32_t no)
{
    struct camt_payment again;
    json_t *stored = kept_payment(p, no);
    require(kept_read_payment(stored, &again));
    require(again.cents == p->cents && again.no == no);
    json_decref(stored);
}

static void read_as_kept(const uint8_t *data, size_t size)
{
    struct camt_payment p;
    json_t *stored = json_loadb((const char *)data, size, 0, NULL);
    if (kept_read_payment(stored, &p)) {
        require(camt_main_text_size(&p) < sizeof p.text);
        keep(&p, p.no);
    }
    json_decref(stored);
}

/* False for a conflict. */
static bool record(const struct camt *c, struct line_account *account, int32_t replace_from,
                   struct arena *a)
{
    struct hmac salt;
    struct download *downloads = NULL;
    struct line_outcome outcome = {0};
    bool is_recorded = true;
    hmac_init(&salt, bytes_text("salt"));
    const size_t count = downloads_make(c, &salt, a, &downloads);
    lines_begin(account);
    for (size_t i = 0; i < count && is_recorded; i++) {
        is_recorded = lines_record(account, &downloads[i], replace_from, &outcome);
    }
    require(is_recorded || count > 1);
    if (is_recorded) {
        downloads_add_details(c, account, a, &outcome.unknown);
        lines_end(account);
        require(count > 1 || account->state.gap == 0);
    }
    free((void *)outcome.unknown.at);
    return is_recorded;
}

static void check_amounts(const struct match *m, const struct line_account *account)
{
    int64_t cents = 0;
    for (size_t i = 0; i < account->lines.count; i++) {
        require(account->lines.at[i]->day >= account->floor);
        cents += account->lines.at[i]->cents;
    }
    for (size_t i = 0; i < m->step_count; i++) {
        require(m->steps[i].booking.cents != 0);
        require(strlen(m->steps[i].booking.ref) < LINE_REF_SIZE);
        cents -= m->steps[i].booking.cents;
    }
    for (size_t i = 0; i < m->waiting_count; i++) {
        require(m->waiting[i]->why != NULL);
        cents -= m->waiting[i]->cents;
    }
    require(cents == 0);
}

static void assign(const struct camt *c, struct line_account *account, const char *rejection)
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
    struct match m = {.accounts = &account,
                      .account_count = 1,
                      .contracts = &contract,
                      .contract_count = 1,
                      .orders = orders,
                      .order_count = 2,
                      .fees = "c01"};
    orders[1].rejection = rejection;
    apply_reports(c, orders, 2);
    match_run(&m);
    require(m.failure == NULL);
    check_amounts(&m, account);
    match_done(&m);
}

static void reconcile(const struct camt *c, const char *rejection, int32_t floor,
                      int32_t replace_from)
{
    SCOPED(arena) a = arena_empty(ARENA_MAX);
    struct line_account account = {.id = "account", .floor = floor, .state = lines_new_state()};
    if (record(c, &account, replace_from, &a)) {
        assign(c, &account, rejection);
    }
    lines_done(&account);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct findings f = {0};
    struct camt c;
    camt_init(&c, OWN, &f);
    read_bytes(&c, data, size);
    camt_finish(&c);
    if (f.fault_count == 0) {
        reconcile(&c, NULL, CIVIL_DAY_MIN, NO_DAY);
        reconcile(&c, "AC04", CIVIL_DAY_MIN, AUGUST_17);
        reconcile(&c, NULL, DAY_AFTER_SEEDS, NO_DAY);
        for (size_t i = 0; i < c.payment_count; i++) {
            if (c.payments[i].cents != 0) { /* else it never waits */
                keep(&c.payments[i], (uint32_t)i + 1);
            }
        }
    }
    findings_done(&f);
    camt_done(&c);
    read_as_kept(data, size);

    struct pain_difference difference;
    require(pain_compare(bytes_of(data, size), bytes_of(data, size), &difference));
    require(pain_compare(bytes_of(data, size / 2), bytes_of(data, size), &difference) ||
            difference.line > 0);
    return 0;
}
