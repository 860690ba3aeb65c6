/* The books of match_test.c, which keep the steps of each import. Include it after cmocka.h. */
#ifndef TESTS_UNIT_APPS_FORMATS_BANK_MATCH_BOOKS_H
#define TESTS_UNIT_APPS_FORMATS_BANK_MATCH_BOOKS_H

#include "apps/formats/bank/match.h"
#include "tests/unit/apps/formats/bank/statement.h"

enum { BOOKINGS_MAX = 32, ORDERS = 3 };

/* c02 and p02 are one household. */
static const struct sepa_holder HOLDERS[] = {{.party = "c01", .iban = ANN, .mandate = "M-1"},
                                             {.party = "c02", .iban = BOB, .mandate = "M-2"},
                                             {.party = "p02", .iban = BOB},
                                             {.party = "home"}};
static const struct match_document INVOICES[] = {
    {.number = "RE-2027-0005", .who = "c02", .cents = 1000},
    {.number = "RE-2027-0006", .who = "c02", .cents = 700},
    {.number = "RE-2027-0105", .who = "c03", .cents = 700},
    {.number = "solar.au/roof/12", .who = "c03", .cents = 700}};
static const char *const KNOWN[] = {"c01", "c02", "c03", "home", "p02"};

static struct {
    struct match_order orders[ORDERS];
    struct match_booking bookings[BOOKINGS_MAX];
    size_t count;
    struct match_word word;
    const char *fees;
    int32_t floor;
    const struct match_order *like_order; /* of the last step */
    struct arena arena;
} books;

static int begin(void **state)
{
    const struct match_order orders[ORDERS] = {OPEN_ORDER("CT1", 1, "p02", -700),
                                               OPEN_ORDER("DD1", 1, "c01", 1000),
                                               OPEN_ORDER("DD1", 2, "c02", 2000)};
    arena_done(&books.arena);
    memset(&books, 0, sizeof books);
    memcpy(books.orders, orders, sizeof orders);
    arena_init(&books.arena, 1 << 20);
    return 0;
}

static const char *kept(const char *text)
{
    return text == NULL ? NULL : arena_text(&books.arena, bytes_text(text));
}

static void keep_step(const struct match_step *s, struct buf *out)
{
    for (size_t i = 0; i < books.count; i++) {
        assert_string_not_equal(books.bookings[i].ref, s->booking.ref);
        books.bookings[i].undone |= s->of != NULL && strcmp(books.bookings[i].ref, s->of) == 0;
    }
    assert_true(books.count < BOOKINGS_MAX);
    struct match_booking *b = &books.bookings[books.count++];
    *b = s->booking;
    b->ref = kept(b->ref);
    b->undone = s->of != NULL;
    buf_printf(out, "%s %s %lld%s%s%s%s;", b->ref, b->who, (long long)b->cents,
               s->batch == NULL ? "" : " ", s->batch == NULL ? "" : s->batch,
               s->of == NULL ? "" : " undoes ", s->of == NULL ? "" : s->of);
}

/* The steps, then why the rest is left. A form feed separates files. */
static const char *import_once(const char *xml)
{
    struct findings f = {0};
    struct camt c;
    struct buf out;
    struct match_contract contract = {.holders = HOLDERS,
                                      .holder_count = sizeof HOLDERS / sizeof *HOLDERS,
                                      .known = KNOWN,
                                      .known_count = sizeof KNOWN / sizeof *KNOWN,
                                      .holders_pay = true,
                                      .documents = INVOICES,
                                      .document_count = sizeof INVOICES / sizeof *INVOICES};
    struct match m = {.contracts = &contract,
                      .contract_count = 1,
                      .camt = &c,
                      .orders = books.orders,
                      .order_count = ORDERS,
                      .bookings = books.bookings,
                      .booking_count = books.count,
                      .words = &books.word,
                      .word_count = books.word.ref != NULL,
                      .floor = books.floor,
                      .latest_floor = books.floor,
                      .fees = books.fees};
    camt_init(&c, OWN, &f);
    for (const char *at = xml; *at != '\0'; at += *at != '\0') {
        read_bytes(&c, at, strcspn(at, "\f"));
        at += strcspn(at, "\f");
    }
    books.word.alias = NULL;
    camt_finish(&c);
    assert_int_equal(f.fault_count, 0);
    match_run(&m);
    buf_init_in(&out, &books.arena, 1 << 12);
    for (size_t i = 0; i < m.step_count; i++) {
        keep_step(&m.steps[i], &out);
        books.like_order = m.steps[i].like_order;
    }
    for (size_t i = 0; i < m.left_count; i++) {
        buf_printf(&out, "left %s: %s", m.left[i].booking.ref, m.left[i].why);
        if (m.left[i].debit_of != NULL) {
            buf_printf(&out, " [debit of %s]", m.left[i].debit_of);
        }
    }
    for (size_t i = 0; i < m.expired_count; i++) {
        buf_printf(&out, "expired %s;", m.expired[i].ref);
    }
    for (size_t i = 0; i < ORDERS; i++) {
        books.orders[i].ref = kept(books.orders[i].ref);
        books.orders[i].return_code = kept(books.orders[i].return_code);
    }
    match_done(&m);
    camt_done(&c);
    findings_done(&f);
    return arena_text(&books.arena, buf_bytes(&out));
}

/* What is left is compared as far as it is given. */
static void import(const char *xml, const char *expected)
{
    const char *told = import_once(xml);
    size_t count = books.count;
    if (strstr(expected, "left ") == NULL ? strcmp(told, expected) != 0
                                          : strncmp(told, expected, strlen(expected)) != 0) {
        fail_msg("'%s', not '%s'", told, expected);
    }
    (void)import_once(xml);
    assert_int_equal(books.count, count);
    books.word.ref = NULL;
}

static int64_t total(const char *who)
{
    int64_t cents = 0;
    for (size_t i = 0; i < books.count; i++) {
        cents += strcmp(books.bookings[i].who, who) == 0 ? books.bookings[i].cents : 0;
    }
    return cents;
}

static void say(const char *ref, const char *to)
{
    books.word = (struct match_word){.ref = ref, .to = to};
}

#endif
