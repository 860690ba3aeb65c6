/* An office for tests: a ledger and a directory that keep the results of each import.
 * Include it after cmocka.h. */
#ifndef TESTS_UNIT_APPS_FORMATS_BANK_LIFE_CYCLE_OFFICE_H
#define TESTS_UNIT_APPS_FORMATS_BANK_LIFE_CYCLE_OFFICE_H

#include "apps/formats/bank/kept.h"
#include "apps/formats/bank/status_match.h"
#include "tests/unit/apps/formats/bank/statement.h"

enum { ORDERS = 4, ITEMS_MAX = 32 };

static const struct sepa_holder HOLDERS[ORDERS] = {{.party = "ann", .iban = ANN, .mandate = "M-1"},
                                                   {.party = "bob", .iban = BOB, .mandate = "M-2"},
                                                   {.party = "cat", .iban = ZOE, .mandate = "M-3"},
                                                   {.party = "dan", .mandate = "M-4"}};
static const char *const KNOWN[] = {"ann", "bob", "cat", "dan", "office"};

static struct {
    struct match_order orders[ORDERS];
    struct match_booking bookings[ITEMS_MAX];
    struct match_decision decisions[ITEMS_MAX];
    size_t booking_count, decision_count;
    json_t *kept;
    struct match_word word;
    bool asks_about_fees;              /* as without --fees */
    size_t left, left_of_files, steps; /* of the last import */
    int64_t skipped_cents;             /* likewise */
    struct arena arena;
} office;

static const char *copy(const char *text)
{
    return text == NULL ? NULL : arena_text(&office.arena, bytes_text(text));
}

static int finish(void **state)
{
    json_decref(office.kept);
    arena_done(&office.arena);
    memset(&office, 0, sizeof office);
    return 0;
}

static void begin(const int64_t cents[ORDERS])
{
    finish(NULL);
    arena_init(&office.arena, 1 << 24);
    for (uint32_t i = 0; i < ORDERS; i++) {
        office.orders[i] = (struct match_order){.batch = "B1",
                                                .id = arena_printf(&office.arena, "B1-%u", i + 1),
                                                .who = KNOWN[i],
                                                .holder = KNOWN[i],
                                                .no = i + 1,
                                                .cents = cents[i],
                                                .due = AUGUST_17};
    }
}

static void record(const struct match_step *s)
{
    for (size_t i = 0; i < office.booking_count; i++) {
        struct match_booking *b = &office.bookings[i];
        assert_string_not_equal(b->ref, s->booking.ref);
        b->undone |= s->of != NULL && strcmp(b->ref, s->of) == 0;
    }
    for (const struct match_order *o = office.orders; o < office.orders + ORDERS; o++) {
        /* Nobody pays, or is paid, by an order that is known to be rejected. */
        const bool is_of_other_batch = s->batch != NULL && strcmp(s->batch, o->batch) != 0;
        assert_false(o->rejection != NULL && s->of == NULL && office.word.to == NULL &&
                     !is_of_other_batch && strcmp(o->who, s->booking.who) == 0);
    }
    assert_true(office.booking_count < ITEMS_MAX);
    struct match_booking *b = &office.bookings[office.booking_count++];
    *b = (struct match_booking){.ref = copy(s->booking.ref),
                                .who = copy(s->booking.who),
                                .cents = s->booking.cents,
                                .day = s->booking.day,
                                .undone = s->of != NULL};
}

static void record_all(const struct match *m)
{
    int64_t cents = m->skipped_cents + m->cancelled_cents;
    office.left_of_files = 0;
    for (size_t i = 0; i < m->step_count; i++) {
        record(&m->steps[i]);
    }
    for (size_t i = 0; i < office.booking_count; i++) {
        cents += match_explains(m, &office.bookings[i]) ? office.bookings[i].cents : 0;
    }
    for (size_t i = 0; i < m->left_count; i++) {
        office.left_of_files += !m->left[i].kept;
        cents += m->left[i].kept || m->left[i].is_settled ? 0 : m->left[i].booking.cents;
    }
    if (!m->recalls) { /* a correction without a statement has no totals to agree with */
        assert_int_equal(cents, m->in_cents + m->out_cents);
    }
    for (size_t i = 0; i < m->decision_count; i++) {
        const struct match_decision *d = &m->decisions[i];
        assert_true(office.decision_count < ITEMS_MAX);
        office.decisions[office.decision_count++] =
            (struct match_decision){copy(d->ref), copy(d->order), d->cents, d->day};
    }
    for (struct match_order *o = office.orders; o < office.orders + ORDERS; o++) {
        o->ref = o->state == MATCH_BOOKED ? copy(o->ref) : NULL;
        o->rejection = copy(o->rejection);
        o->return_code = NULL;
    }
    json_decref(office.kept);
    office.kept = kept_statements(m, NULL);
    office.left = m->left_count;
    office.steps = m->step_count;
    office.skipped_cents = m->skipped_cents;
    office.word = (struct match_word){0};
}

/* A form feed separates the files, which may be NULL. */
static void import(const char *files)
{
    struct findings f = {0};
    struct camt c;
    struct status_match reports;
    struct match_contract contract = {.holders = HOLDERS,
                                      .holder_count = ORDERS,
                                      .known = KNOWN,
                                      .known_count = ORDERS + 1,
                                      .holders_pay = true};
    struct match m = {.contracts = &contract,
                      .contract_count = 1,
                      .camt = &c,
                      .orders = office.orders,
                      .order_count = ORDERS,
                      .bookings = office.bookings,
                      .booking_count = office.booking_count,
                      .decided = office.decisions,
                      .decided_count = office.decision_count,
                      .words = &office.word,
                      .word_count = office.word.ref != NULL,
                      .recalls = files == NULL && office.word.undo,
                      .fees = office.asks_about_fees ? NULL : "office"};
    camt_init(&c, OWN, &f);
    for (const char *at = files; at != NULL && *at != '\0'; at += *at != '\0') {
        read_bytes(&c, at, strcspn(at, "\f"));
        at += strcspn(at, "\f");
    }
    for (size_t i = 0; i < json_array_size(office.kept); i++) {
        assert_true(kept_add_statement(&c, json_array_get(office.kept, i)));
    }
    camt_finish(&c);
    assert_int_equal(f.fault_count, 0);
    status_match_run(&c, office.orders, ORDERS, 0, &reports);
    for (struct match_order *o = office.orders; o < office.orders + ORDERS; o++) {
        o->state = o->state == MATCH_OPEN && o->rejection != NULL ? MATCH_WITHDRAWN : o->state;
    }
    match_run(&m);
    assert_true(office.word.ref == NULL || office.word.used);
    record_all(&m);
    match_done(&m);
    status_match_done(&reports);
    camt_done(&c);
    findings_done(&f);
}

static int64_t total(const char *who)
{
    int64_t cents = 0;
    for (size_t i = 0; i < office.booking_count; i++) {
        cents += strcmp(office.bookings[i].who, who) == 0 ? office.bookings[i].cents : 0;
    }
    return cents;
}

#endif
