/* A contract with two bank accounts, whose banks use the same references. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/formats/bank/kept.h"
#include "tests/unit/apps/formats/bank/statement.h"

enum { ORDERS = 4, ITEMS_MAX = 16 };
enum account { OLD, NEW, ACCOUNTS };

#define FORMER "AT483200000012345864"
#define ALONE(amount, more) DOCUMENT(STATEMENT(amount, ENTRY(amount, "17", "REF00001", more)))
#define OLD_BATCH ALONE(IN("30"), DETAILS(BATCH("DD1")))
#define NEW_BATCH ALONE(IN("30"), DETAILS(BATCH("DD2")))
#define ANNS(amount) ALONE(IN(amount), ONE(DEBTOR(ANN)))

static const struct sepa_holder HOLDERS[] = {{.party = "ann", .iban = ANN},
                                             {.party = "bob", .iban = BOB}};
static const char *const KNOWN[] = {"ann", "bob", "cat", "dan", "eve1"};
static const char *const OWN_IBANS[] = {FORMER};

static struct {
    struct match_order orders[ORDERS];
    struct match_booking bookings[ITEMS_MAX];
    enum account origins[ITEMS_MAX];
    struct match_decision decisions[ACCOUNTS][ITEMS_MAX];
    json_t *kept[ACCOUNTS];
    size_t count, decision_count[ACCOUNTS];
    bool knows_origins;
    struct match_word word;
    struct match_word last_word;
    size_t left, transfers, withdrawn; /* of the last import */
    struct arena arena;
} office;

static int finish(void **state)
{
    json_decref(office.kept[OLD]);
    json_decref(office.kept[NEW]);
    arena_done(&office.arena);
    memset(&office, 0, sizeof office);
    return 0;
}

static int begin(void **state)
{
    const struct match_order orders[ORDERS] = {
        OPEN_ORDER("DD1", 1, "ann", 1000), OPEN_ORDER("DD1", 2, "bob", 2000),
        OPEN_ORDER("DD2", 1, "cat", 3000), OPEN_ORDER("DD3", 1, "dan", 700)};
    finish(state);
    memcpy(office.orders, orders, sizeof orders);
    office.knows_origins = true;
    arena_init(&office.arena, 1 << 20);
    return 0;
}

static const char *copy(const char *text)
{
    return text == NULL ? NULL : arena_text(&office.arena, bytes_text(text));
}

static void record(const struct match *m, enum account account)
{
    office.withdrawn = 0;
    for (const struct match_step *s = m->steps; s < m->steps + m->step_count; s++) {
        for (size_t i = 0; i < office.count; i++) {
            assert_string_not_equal(office.bookings[i].ref, s->booking.ref);
        }
        assert_true(office.count < ITEMS_MAX);
        office.origins[office.count] = account;
        office.bookings[office.count] = s->booking;
        office.bookings[office.count++].ref = copy(s->booking.ref);
        office.withdrawn += s->withdrawn != NULL;
    }
    for (size_t i = 0; i < m->decision_count; i++) {
        const struct match_decision *d = &m->decisions[i];
        assert_true(office.decision_count[account] < ITEMS_MAX);
        office.decisions[account][office.decision_count[account]++] =
            (struct match_decision){copy(d->ref), copy(d->order), d->cents, d->day};
    }
    for (struct match_order *o = office.orders; o < office.orders + ORDERS; o++) {
        o->ref = o->state == MATCH_BOOKED ? copy(o->ref) : NULL;
    }
    json_decref(office.kept[account]);
    office.kept[account] = kept_statements(m, NULL);
    office.left = m->left_count;
    office.transfers = m->transfer_count;
    office.last_word = office.word;
    office.word = (struct match_word){0};
}

/* `file` may be NULL. */
static void import(enum account account, const char *file)
{
    struct findings f = {0};
    struct camt c;
    struct match_contract contract = {.holders = HOLDERS,
                                      .holder_count = sizeof HOLDERS / sizeof *HOLDERS,
                                      .known = KNOWN,
                                      .known_count = sizeof KNOWN / sizeof *KNOWN,
                                      .holders_pay = true};
    struct match m = {.contracts = &contract,
                      .contract_count = 1,
                      .camt = &c,
                      .orders = office.orders,
                      .order_count = ORDERS,
                      .bookings = office.bookings,
                      .booking_count = office.count,
                      .decided = office.decisions[account],
                      .decided_count = office.decision_count[account],
                      .own_ibans = OWN_IBANS,
                      .own_iban_count = 1,
                      .words = &office.word,
                      .word_count = office.word.ref != NULL};
    for (size_t i = 0; i < office.count && office.knows_origins; i++) {
        office.bookings[i].account =
            office.origins[i] == account ? MATCH_THIS_ACCOUNT : MATCH_OTHER_ACCOUNT;
    }
    camt_init(&c, OWN, &f);
    if (file != NULL) {
        read_bytes(&c, file, strlen(file));
    }
    for (size_t i = 0; i < json_array_size(office.kept[account]); i++) {
        assert_true(kept_add_statement(&c, json_array_get(office.kept[account], i)));
    }
    camt_finish(&c);
    assert_int_equal(f.fault_count, 0);
    match_run(&m);
    assert_true(office.word.ref == NULL || office.word.used);
    record(&m, account);
    match_done(&m);
    camt_done(&c);
    findings_done(&f);
}

static int64_t total(void)
{
    int64_t cents = 0;
    for (size_t i = 0; i < office.count; i++) {
        cents += office.bookings[i].cents;
    }
    return cents;
}

/* Every pair, in either order, twice over, with and without the directory's record of accounts. */
static void different_entries_with_one_reference_all_count_once(void **state)
{
    static const struct {
        const char *file;
        int64_t cents;
    } ENTRIES[] = {
        {OLD_BATCH, 3000},
        {NEW_BATCH, 3000},
        {ALONE(IN("7"), DETAILS(BATCH("DD3"))), 700},
        {ANNS("4"), 400},
        {ALONE(IN("5"), ONE(DEBTOR(BOB))), 500},
        {ALONE(IN("3"), DETAILS(DETAIL(IN("1") DEBTOR(ANN)) DETAIL(IN("2") DEBTOR(BOB)))), 300},
    };
    const size_t count = sizeof ENTRIES / sizeof *ENTRIES;
    for (size_t i = 0; i < 2 * count * count; i++) {
        const size_t pair[ACCOUNTS] = {i / 2 / count, i / 2 % count};
        begin(state);
        office.knows_origins = i % 2 == 0;
        for (size_t turn = 0; turn < 4 && pair[OLD] != pair[NEW]; turn++) {
            import(turn % 2 == 0 ? OLD : NEW, ENTRIES[pair[turn % 2]].file);
            if (office.left != 0 ||
                (turn > 0 && total() != ENTRIES[pair[OLD]].cents + ENTRIES[pair[NEW]].cents)) {
                fail_msg("entries %zu and %zu, run %zu, turn %zu: %lld booked, %zu left", pair[OLD],
                         pair[NEW], i % 2, turn, (long long)total(), office.left);
            }
        }
    }
}

static void an_equal_entry_of_the_other_account_is_a_question(void **state)
{
    import(OLD, ANNS("4"));
    import(NEW, ANNS("4"));
    assert_int_equal(office.left, 1);
    office.word = (struct match_word){.ref = "REF00001", .distinct = true};
    import(NEW, NULL);
    import(NEW, ANNS("4"));
    import(OLD, ANNS("4"));
    assert_int_equal(office.left, 0);
    assert_int_equal(total(), 800);
}

static void a_mistyped_amount_stays_a_question(void **state)
{
    office.knows_origins = false;
    office.bookings[office.count++] =
        (struct match_booking){.ref = "REF00001", .who = "ann", .cents = 40, .day = AUGUST_17};
    import(OLD, ANNS("4"));
    import(OLD, NULL);
    assert_int_equal(office.left, 1);
    assert_int_equal(total(), 40);
}

static void decisions_outlast_the_loss_of_a_reference(void **state)
{
    const char *stranger = ALONE(IN("9"), ONE(DEBTOR(ZOE)));
    office.word = (struct match_word){.ref = "REF00001"};
    import(NEW, stranger);
    import(OLD, ANNS("4"));
    import(NEW, stranger);
    assert_int_equal(office.left, 0);

    begin(state);
    import(NEW, stranger);
    import(OLD, ANNS("4"));
    office.word = (struct match_word){.ref = "REF00001", .to = "cat"};
    import(NEW, NULL);
    assert_int_equal(total(), 1300);
}

static void an_option_without_effect_is_marked(void **state)
{
    office.word = (struct match_word){.ref = "REF00001", .to = "DD1"};
    import(OLD, OLD_BATCH);
    assert_false(office.last_word.superfluous);
    office.word = (struct match_word){.ref = "REF00001", .to = "DD1"};
    import(OLD, OLD_BATCH);
    assert_true(office.last_word.superfluous);
    office.word = (struct match_word){.ref = "REF00001", .distinct = true};
    import(OLD, OLD_BATCH);
    assert_true(office.last_word.superfluous);
}

static void money_between_own_accounts_is_not_booked(void **state)
{
    import(OLD, ALONE(OUT("9"), ONE(CREDITOR(FORMER))));
    assert_int_equal(office.transfers, 1);
    import(NEW, ALONE(IN("9"), ONE(DEBTOR(FORMER))));
    assert_int_equal(office.transfers, 1);
    assert_int_equal(office.left, 0);
    import(NEW, ALONE(IN("9"), ONE(DEBTOR(FORMER) TEXT("from eve1"))));
    assert_int_equal(office.left, 1);
    assert_int_equal(office.count, 0);
}

static void an_executed_withdrawn_order_is_marked(void **state)
{
    office.orders[0].state = MATCH_WITHDRAWN;
    import(OLD, OLD_BATCH);
    assert_int_equal(office.withdrawn, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(different_entries_with_one_reference_all_count_once),
        cmocka_unit_test_setup(an_equal_entry_of_the_other_account_is_a_question, begin),
        cmocka_unit_test_setup(a_mistyped_amount_stays_a_question, begin),
        cmocka_unit_test_setup(decisions_outlast_the_loss_of_a_reference, begin),
        cmocka_unit_test_setup(an_option_without_effect_is_marked, begin),
        cmocka_unit_test_setup(money_between_own_accounts_is_not_booked, begin),
        cmocka_unit_test_setup(an_executed_withdrawn_order_is_marked, begin),
    };
    return cmocka_run_group_tests(tests, NULL, finish);
}
