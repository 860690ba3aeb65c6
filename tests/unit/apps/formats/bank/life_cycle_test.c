/* Reports, batches and take-backs in every order of arrival, one import each, against a ledger and
 * a directory that keep the results. A seed chooses the orders and the bank's habits.
 *
 * By default it tries a sample of each seed's permutations. `bank_life_cycle_test N` tries all
 * permutations of N seeds. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "tests/unit/apps/formats/bank/life_cycle_office.h"

enum { FILES_MAX = 5, SEEDS = 60, SAMPLES = 4, FEE = 300 };

static uint64_t exhaustive_seeds;

/* ---- a bank with random habits ---- */

enum fate { EXECUTED, NET, GROSS };

struct bank {
    uint64_t random;
    int64_t cents[ORDERS];
    enum fate fates[ORDERS];
    bool itemizes, names_batch, has_references, names_orders;
    int64_t fee, fees;
    const char *files[FILES_MAX];
    size_t file_count;
    struct arena arena;
};

static uint32_t draw(struct bank *b, uint32_t below)
{
    b->random = b->random * 6364136223846793005U + 1442695040888963407U;
    return (uint32_t)(b->random >> 33) % below;
}

static const char *money(struct bank *b, int64_t cents)
{
    char text[SEPA_AMOUNT_SIZE];
    return arena_printf(&b->arena, AMOUNT("%s") TAG(CdtDbtInd, "%s"),
                        sepa_amount(llabs(cents), text), cents < 0 ? "DBIT" : "CRDT");
}

static const char *detail(struct bank *b, size_t i, int64_t cents, const char *more)
{
    return arena_printf(
        &b->arena, DETAIL(TAG(Refs, "%s") "%s%s"),
        arena_printf(&b->arena, b->names_orders ? TAG(EndToEndId, "B1-%zu") : TAG(MndtId, "M-%zu"),
                     i + 1),
        money(b, cents), more);
}

/* One statement a day; its balances are not those of the ledger. */
static void add_statement(struct bank *b, int day, int64_t cents, const char *details)
{
    const char *ref = b->has_references ? arena_printf(&b->arena, "REF000%d", day) : "";
    b->files[b->file_count++] = arena_printf(
        &b->arena,
        DOCUMENT(TAG(Stmt, ACCOUNT(OWN) BALANCE("OPBD", IN("1000"), "%d")
                               BALANCE("CLBD", "%s", "%d") ENTRY("%s", "%d", "%s", DETAILS("%s")))),
        day - 1, money(b, 100000 + cents), day, money(b, cents), day, ref, details);
}

static void write_files(struct bank *b)
{
    const char *details = b->names_batch ? BATCH("B1") : TAG(Btch, "");
    int64_t sum = 0;
    for (size_t i = 0; i < ORDERS; i++) {
        if (b->fates[i] != NET) {
            sum += b->cents[i];
            details = arena_printf(&b->arena, "%s%s", details,
                                   b->itemizes ? detail(b, i, b->cents[i], "") : "");
        }
        if (b->fates[i] != EXECUTED) {
            b->files[b->file_count++] = arena_printf(
                &b->arena,
                REPORT("B1", "", BLOCK("B1", ORDER_LINE("B1-%zu", "RJCT", REASON("AC04")))), i + 1);
        }
        if (b->fates[i] == GROSS) {
            const int64_t back = -b->cents[i] - b->fee;
            const char *more =
                arena_printf(&b->arena, TAG(AmtDtls, TAG(InstdAmt, "%s")) TAG(Chrgs, "%s") RETURNED,
                             money(b, b->cents[i]), money(b, b->fee));
            add_statement(b, draw(b, 2) == 0 ? 12 + (int)i : 18 + (int)i, back,
                          detail(b, i, back, more));
            b->fees -= b->fee;
        }
    }
    add_statement(b, 17, sum, details);
}

static void make_bank(uint64_t seed, struct bank *b)
{
    *b = (struct bank){.random = seed};
    arena_init(&b->arena, 1 << 20);
    const int sign = draw(b, 2) == 0 ? 1 : -1;
    const bool equal = draw(b, 4) == 0;
    for (size_t i = 0; i < ORDERS; i++) {
        b->cents[i] = sign * (equal ? 1200 : 1100 << i);
    }
    for (int rejections = 0; rejections < 2; rejections++) {
        /* With equal amounts, a net sum does not say which order it lacks until all are known. */
        b->fates[draw(b, ORDERS)] = draw(b, 2) == 0 && !equal ? NET : GROSS;
    }
    b->itemizes = draw(b, 2) == 0;
    b->names_batch = draw(b, 2) == 0;
    b->has_references = draw(b, 2) == 0;
    b->names_orders = draw(b, 3) != 0;
    b->fee = draw(b, 2) * FEE;
    write_files(b);
}

/* The permutation with that number. */
static void arrange(const struct bank *b, size_t number, const char *ret[FILES_MAX])
{
    memcpy(ret, b->files, sizeof b->files);
    for (size_t i = 0; i < b->file_count; i++) {
        const size_t other = i + number % (b->file_count - i);
        const char *file = ret[other];
        number /= b->file_count - i;
        ret[other] = ret[i];
        ret[i] = file;
    }
}

static const char *fault_in_books(const struct bank *b)
{
    for (size_t i = 0; i < ORDERS; i++) {
        const struct match_order *o = &office.orders[i];
        if (total(o->who) != (b->fates[i] == EXECUTED ? o->cents : 0)) {
            return "a party's total is wrong";
        }
        if ((o->rejection != NULL) != (b->fates[i] != EXECUTED) || o->state == MATCH_OPEN) {
            return "an order's state is wrong";
        }
    }
    return total("office") != b->fees ? "the fees are wrong"
           : office.left > 0          ? "an entry is left"
                                      : NULL;
}

static void the_order_of_arrival_does_not_matter(void **state)
{
    for (uint64_t seed = 1; seed <= (exhaustive_seeds > 0 ? exhaustive_seeds : SEEDS); seed++) {
        struct bank b;
        const char *files[FILES_MAX];
        make_bank(seed, &b);
        size_t permutations = 1;
        for (size_t i = 2; i <= b.file_count; i++) {
            permutations *= i;
        }
        for (size_t turn = 0; turn < (exhaustive_seeds > 0 ? permutations : SAMPLES); turn++) {
            const size_t number = exhaustive_seeds > 0 ? turn : draw(&b, (uint32_t)permutations);
            arrange(&b, number, files);
            begin(b.cents);
            for (size_t i = 0; i < b.file_count; i++) {
                import(files[i]);
                if (draw(&b, 4) == 0) {
                    import(files[draw(&b, (uint32_t)i + 1)]);
                }
            }
            const char *fault = fault_in_books(&b);
            for (size_t i = 0; i < b.file_count && fault == NULL; i++) {
                import(files[i]);
                fault = office.steps + office.left > 0 ? "a second import changes something" : NULL;
            }
            if (fault != NULL) {
                fail_msg("seed %llu, permutation %zu: %s", (unsigned long long)seed, number, fault);
            }
        }
        arena_done(&b.arena);
    }
}

/* ---- single cases ---- */

static const int64_t DEBITS[ORDERS] = {1200, 2400, 3600, 4800};
#define ALONE(amount, day, ref, more) DOCUMENT(STATEMENT(amount, ENTRY(amount, day, ref, more)))
#define WHOLE_BATCH ALONE(IN("120"), "17", "BATCH001", DETAILS(BATCH("B1")))
#define TAKE_BACK ALONE(OUT("24"), "18", "RETURN01", ONE(ID("B1-2") RETURNED))
#define REJECTION REPORT("B1", "", BLOCK("B1", ORDER_LINE("B1-2", "RJCT", REASON("AC04"))))
#define TABLE_OF(rows) "date;amount;iban;text;type\n" rows
#define PAID_TO_BOB "2026-08-17;-24,00;" BOB ";care;overboeking\n"
#define BACK_FROM_BOB "2026-08-17;24,00;" BOB ";care;retour\n"
#define STRANGER(ref) ENTRY(IN("5"), "10", ref, ONE(TEXT("thanks")))

static void an_order_withdrawn_without_a_reason_is_taken_back(void **state)
{
    const char *const files[] = {WHOLE_BATCH, TAKE_BACK};
    for (size_t first = 0; first < 2; first++) {
        begin(DEBITS);
        office.orders[1].state = MATCH_WITHDRAWN;
        import(files[first]);
        import(files[1 - first]);
        assert_int_equal(total("bob"), 0);
        assert_int_equal(office.left, 0);
    }
}

static void a_whole_rejected_file_is_taken_back_in_one_entry(void **state)
{
    begin(DEBITS);
    import(REPORT("B1", TAG(GrpSts, "RJCT"), ""));
    import(WHOLE_BATCH);
    assert_int_equal(office.left, ORDERS);
    import(ALONE(OUT("120"), "18", "RETURN01", DETAILS(BATCH("B1"))));
    assert_int_equal(office.left, 0);
    assert_int_equal(office.booking_count, 0);
}

static struct match_order *replace_bobs_transfer(void)
{
    static const int64_t TRANSFERS[ORDERS] = {-1200, -2400, -3600, -2400};
    begin(TRANSFERS);
    struct match_order *replacement = &office.orders[3];
    replacement->batch = "B2";
    replacement->id = "B2-1";
    replacement->who = replacement->holder = "bob";
    import(REJECTION);
    return replacement;
}

/* Booked against the replacement, the pair would make the amount due a third time. */
static void a_pair_without_ids_is_of_the_rejected_order_not_of_its_replacement(void **state)
{
    static const char *const TABLES[] = {TABLE_OF(PAID_TO_BOB BACK_FROM_BOB),
                                         TABLE_OF(BACK_FROM_BOB PAID_TO_BOB)};
    for (size_t i = 0; i < sizeof TABLES / sizeof *TABLES; i++) {
        const struct match_order *replacement = replace_bobs_transfer();
        import(TABLES[i]);
        assert_int_equal(office.booking_count, 0);
        assert_int_equal(office.left, 0);
        assert_int_equal(replacement->state, MATCH_OPEN);
    }
}

static void a_later_take_back_without_an_id_does_not_undo_the_replacement(void **state)
{
    replace_bobs_transfer();
    import(TABLE_OF(PAID_TO_BOB));
    import(TABLE_OF("2026-08-18;24,00;" BOB ";care;retour\n"));
    assert_int_equal(total("bob"), -2400);
    assert_int_equal(office.left, 1);
}

static void a_share_that_is_never_taken_back_can_be_assigned(void **state)
{
    begin(DEBITS);
    import(REJECTION);
    import(WHOLE_BATCH);
    office.word = (struct match_word){.ref = "BATCH001#2", .to = "bob"};
    import(NULL);
    import(WHOLE_BATCH);
    assert_int_equal(total("bob"), 2400);
    assert_int_equal(office.left, 0);
}

static void her_own_payment_is_not_taken_for_the_share(void **state)
{
    begin(DEBITS);
    import(ALONE(IN("24"), "17", "BYHAND01", ONE(DEBTOR(BOB))));
    import(REJECTION);
    import(TAKE_BACK);
    assert_int_equal(total("bob"), 2400);
}

static void a_kept_entry_is_no_duplicate_of_its_equal_neighbour(void **state)
{
    begin(DEBITS);
    office.word = (struct match_word){.ref = "STRANGE1", .to = "ann"};
    import(DOCUMENT(STATEMENT(IN("10"), STRANGER("STRANGE1") STRANGER("STRANGE2"))));
    import(NULL);
    import(NULL);
    assert_int_equal(office.left, 1);
    office.word = (struct match_word){.ref = "STRANGE2", .to = "bob"};
    import(NULL);
    assert_int_equal(total("bob"), 500);
}

static void a_kept_entry_counts_once_in_another_format(void **state)
{
    begin(DEBITS);
    import(CSV("10.08.2026;5,00;;thanks\n"));
    office.word = (struct match_word){.ref = "STRANGE1", .to = "ann"};
    import(DOCUMENT(STATEMENT(IN("5"), STRANGER("STRANGE1"))));
    assert_int_equal(total("ann"), 500);
    assert_int_equal(office.left, 0);
}

#define NAMED_ROW(name, text) "Date;Name;Text;Amount\n2026-08-20;" name ";" text ";6.00\n"

static void a_kept_entry_outlasts_an_equal_payment_of_another_payer(void **state)
{
    const char *unknown = NAMED_ROW("Eve Adler", "rent");
    begin(DEBITS);
    import(unknown);
    const json_t *entries = json_object_get(json_array_get(office.kept, 0), "entries");
    const char *ref = copy(json_string_value(json_object_get(json_array_get(entries, 0), "ref")));
    /* This table has the whole day, so it shows the same payment. */
    import(NAMED_ROW("EVE ADLER", "rent for August") "2026-08-19;;dan;1\n2026-08-21;;dan;2\n");
    assert_int_equal(office.left, 1);
    import(unknown);
    import(NAMED_ROW("Bob Berg", "bob"));
    assert_int_equal(office.left, 1);
    import(NULL);
    assert_int_equal(office.left, 1);
    office.word = (struct match_word){.ref = ref, .to = "ann"};
    import(unknown);
    assert_int_equal(office.left, 0);
    assert_int_equal(total("ann"), 600);
    assert_int_equal(total("bob"), 600);
}

static void a_refused_change_does_not_keep_a_booked_entry(void **state)
{
    const char *file = DOCUMENT(STATEMENT(IN("5"), STRANGER("STRANGE1")));
    struct match_share too_much[] = {{"ann", 300}, {"bob", 300}};
    struct match_share fitting[] = {{"ann", 300}, {"bob", 200}};
    const struct match_word accepted[] = {
        {.ref = "STRANGE1", .to = "dan"},
        {.ref = "STRANGE1", .to = "ann", .shares = fitting, .share_count = 2},
        {.ref = "STRANGE1", .undo = true}};
    const struct match_word refused[] = {
        {.ref = "STRANGE1", .to = "B1-1"},
        {.ref = "STRANGE1", .to = "ann", .shares = too_much, .share_count = 2}};
    begin(DEBITS);
    office.word = refused[1];
    import(file);
    assert_int_equal(json_array_size(office.kept), 1); /* it is not booked yet */
    for (size_t i = 0; i < sizeof accepted / sizeof *accepted; i++) {
        office.word = accepted[i];
        import(file);
        assert_int_equal(office.left, 0);
        for (size_t k = 0; k < sizeof refused / sizeof *refused; k++) {
            office.word = refused[k];
            import(file);
            assert_int_equal(office.left, 1);
            assert_int_equal(json_array_size(office.kept), 0);
        }
    }
}

static void a_kept_payment_keeps_its_place_in_its_entry(void **state)
{
    begin(DEBITS);
    import(ALONE(IN("12"), "10", "SEVERAL1", DETAILS(DETAIL(IN("7") DEBTOR(ANN)) DETAIL(IN("5")))));
    import(NULL);
    office.word = (struct match_word){.ref = "SEVERAL1#2", .to = "dan"};
    import(NULL);
    assert_int_equal(total("dan"), 500);
}

static void a_skip_is_remembered_until_the_entry_is_assigned(void **state)
{
    const char *file = DOCUMENT(STATEMENT(IN("5"), STRANGER("STRANGE1")));
    begin(DEBITS);
    import(file);
    import(WHOLE_BATCH);
    assert_int_equal(office.left, 1);
    assert_int_equal(office.left_of_files, 0);
    for (int twice = 0; twice < 2; twice++) {
        office.word = (struct match_word){.ref = "STRANGE1"};
        import(NULL);
    }
    import(file);
    assert_int_equal(office.left, 0);
    office.word = (struct match_word){.ref = "STRANGE1", .to = "office"};
    import(file);
    assert_int_equal(total("office"), 500);
}

/* ---- reports that contradict each other ---- */

static void shuffle(struct bank *b, const char **items, size_t count)
{
    for (size_t i = count; i > 1; i--) {
        const size_t other = draw(b, (uint32_t)i);
        const char *item = items[other];
        items[other] = items[i - 1];
        items[i - 1] = item;
    }
}

static const char *joined(struct bank *b, const char **items, size_t count)
{
    const char *text = "";
    shuffle(b, items, count);
    for (size_t i = 0; i < count; i++) {
        text = arena_printf(&b->arena, "%s%s", text, items[i]);
    }
    return text;
}

struct report {
    uint32_t minute;
    const char *status;
    const char *reasons[2], *lines[ORDERS];
};

static struct report draw_report(struct bank *b)
{
    static const char *const STATUSES[] = {"RJCT", "RJCT", "ACTC", "ACSC", "PDNG", "PART"};
    static const char *const REASONS[] = {
        "", "", "", REASON("FF01"), REASON("NARR"), REASON("DU01")};
    struct report r = {.minute = draw(b, 6)};
    r.status = STATUSES[draw(b, 6)];
    for (size_t i = 0; i < 2; i++) {
        r.reasons[i] = REASONS[draw(b, 6)];
    }
    for (size_t i = 0; i < ORDERS; i++) {
        const char *status = draw(b, 3) == 0 ? "ACCP" : "RJCT";
        r.lines[i] = draw(b, 4) != 0
                         ? ""
                         : arena_printf(&b->arena, ORDER_LINE("B1-%zu", "%s", REASON("AC04")),
                                        i + 1, status);
    }
    return r;
}

/* For each order, whether the next export would order it again. */
static unsigned due_again_after(struct bank *b, struct report *reports, size_t count)
{
    const char *files[FILES_MAX];
    unsigned due = 0;
    for (size_t i = 0; i < count; i++) {
        struct report *r = &reports[i];
        const char *reasons = joined(b, r->reasons, 2);
        files[i] = arena_printf(
            &b->arena, REPORT_AT("08:0%u:00", "B1", TAG(GrpSts, "%s") "%s", BLOCK("B1", "%s")),
            r->minute, r->status, reasons, joined(b, r->lines, ORDERS));
    }
    shuffle(b, files, count);
    begin(DEBITS);
    for (size_t i = 0; i < count; i++) {
        import(files[i]);
        import(files[draw(b, (uint32_t)i + 1)]);
    }
    for (size_t i = 0; i < ORDERS; i++) {
        const struct match_order *o = &office.orders[i];
        due |= (unsigned)(o->state == MATCH_WITHDRAWN && !o->reports.revived) << i;
    }
    return due;
}

static void any_order_of_reports_and_statuses_makes_the_same_orders_due(void **state)
{
    size_t seeds_with_due = 0;
    const uint64_t seeds = exhaustive_seeds > 0 ? exhaustive_seeds : 4 * SEEDS;
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        struct bank b = {.random = seed};
        struct report reports[FILES_MAX];
        const size_t count = 2 + draw(&b, FILES_MAX - 2);
        arena_init(&b.arena, 1 << 20);
        for (size_t i = 0; i < count; i++) {
            reports[i] = draw_report(&b);
        }
        const unsigned due = due_again_after(&b, reports, count);
        for (size_t turn = 0; turn < SAMPLES; turn++) {
            if (due_again_after(&b, reports, count) != due) {
                fail_msg("seed %llu: other orders are due", (unsigned long long)seed);
            }
        }
        seeds_with_due += due != 0;
        arena_done(&b.arena);
    }
    assert_in_range(seeds_with_due, 1, seeds - 1);
}

static void a_rejected_file_that_is_sent_again_is_booked_by_its_statement(void **state)
{
    const char *const reports[] = {REPORT_AT("08:00:00", "B1", TAG(GrpSts, "RJCT"), ""),
                                   REPORT_AT("09:00:00", "B1", TAG(GrpSts, "ACCP"), "")};
    for (size_t first = 0; first < 2; first++) {
        begin(DEBITS);
        import(reports[first]);
        import(reports[1 - first]);
        import(ALONE(IN("120"), "17", "BATCH001", DETAILS(TAG(Btch, ""))));
        assert_int_equal(office.left, 0);
        assert_int_equal(total("dan"), 4800);
    }
}

/* ---- tables ---- */

#define HEADER "Date;Libelle;Detail de l'ecriture;Montant\n"
#define BATCH_ROW "17/08/2026;REMISE PRLV B1;;120,00\n"
#define RETURN_ROW "20/08/2026;IMPAYE B1-2;;-24,00\n"
#define TRANSFER_ROW(detail) "18/08/2026;VIR RECU;" detail ";5,00\n"
#define RETURN_REF "260820D2400-006f28-1@"

static void import_rows(struct bank *b, const char **rows, size_t count)
{
    import(arena_printf(&b->arena, HEADER "%s", joined(b, rows, count)));
}

static void any_order_of_rows_books_the_same_once(void **state)
{
    const char *rows[] = {BATCH_ROW,
                          RETURN_ROW,
                          TRANSFER_ROW("ann"),
                          TRANSFER_ROW("cat"),
                          TRANSFER_ROW("thanks"),
                          "17/08/2026;dan;for the roof;7,00\n"};
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct bank b = {.random = seed};
        arena_init(&b.arena, 1 << 20);
        begin(DEBITS);
        office.word = (struct match_word){.ref = RETURN_REF, .to = "B1-2"};
        for (int twice = 0; twice < 2; twice++) {
            import_rows(&b, rows, sizeof rows / sizeof *rows);
            assert_int_equal(total("ann"), 1200 + 500);
            assert_int_equal(total("bob"), 0);
            assert_int_equal(total("cat"), 3600 + 500);
            assert_int_equal(total("dan"), 4800 + 700);
            assert_int_equal(office.left, 1);
        }
        arena_done(&b.arena);
    }
}

static void rows_that_release_0_5_has_booked_are_not_booked_again(void **state)
{
    begin(DEBITS);
    office.bookings[office.booking_count++] = (struct match_booking){
        .ref = "260818C500-00c93b-2@", .who = "cat", .cents = 500, .day = AUGUST_17 + 1};
    import(HEADER TRANSFER_ROW("ann") TRANSFER_ROW("cat"));
    assert_int_equal(total("ann"), 500);
    assert_int_equal(total("cat"), 500);
    assert_string_equal(office.bookings[1].ref, "260818C500-00c93b-1@");
}

#define MANDATE_HEADER "Date;Montant;Libelle;Mandate;Type\n"
#define DEBIT_OF(mandate) "17/08/2026;20,00;PRLV;" mandate ";\n"
#define RETURN_OF(mandate) "17/08/2026;-20,00;AC04;" mandate ";Rejet\n"

static const int64_t EQUAL_DEBITS[ORDERS] = {2000, 2000, 2000, 2000};

static void assert_totals(int64_t ann, int64_t bob, int64_t cat)
{
    assert_int_equal(total("ann"), ann);
    assert_int_equal(total("bob"), bob);
    assert_int_equal(total("cat"), cat);
}

static void mandates_tell_equal_rows_apart_in_any_order(void **state)
{
    const char *const earlier[] = {
        MANDATE_HEADER DEBIT_OF("M-2"),
        MANDATE_HEADER DEBIT_OF("M-2") DEBIT_OF("M-1") RETURN_OF("M-1"),
        /* Another text gives other references. */
        MANDATE_HEADER "17/08/2026;20,00;SEPA;M-3;\n",
    };
    const char *rows[] = {DEBIT_OF("M-1"),  DEBIT_OF("M-2"),  DEBIT_OF("M-3"),
                          RETURN_OF("M-1"), RETURN_OF("M-2"), "16/08/2026;7,00;dan;;\n"};
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct bank b = {.random = seed};
        arena_init(&b.arena, 1 << 20);
        begin(EQUAL_DEBITS);
        import(earlier[seed % (sizeof earlier / sizeof *earlier)]);
        for (int twice = 0; twice < 2; twice++) {
            import(arena_printf(&b.arena, MANDATE_HEADER "%s",
                                joined(&b, rows, sizeof rows / sizeof *rows)));
            assert_totals(0, 0, 2000);
            assert_int_equal(office.left, 0);
        }
        import(MANDATE_HEADER RETURN_OF("M-2") DEBIT_OF("M-3"));
        assert_int_equal(office.steps + office.left, 0);
        arena_done(&b.arena);
    }
}

/* The user may have assigned it to the party that has the booking. */
static void a_row_whose_reference_is_booked_for_another_mandate_waits(void **state)
{
    begin(EQUAL_DEBITS);
    import(MANDATE_HEADER DEBIT_OF("M-1") DEBIT_OF("M-2") RETURN_OF("M-1"));
    import(MANDATE_HEADER RETURN_OF("M-2") DEBIT_OF("M-3") DEBIT_OF("M-2"));
    assert_int_equal(office.left, 2);
    assert_totals(0, 2000, 0);
}

static void a_row_that_quotes_an_order_is_offered_as_its_return(void **state)
{
    begin(DEBITS);
    import(HEADER RETURN_ROW BATCH_ROW);
    char *kept = json_dumps(office.kept, 0);
    const bool names_order = strstr(kept, "--assign '" RETURN_REF "=B1-2'") != NULL;
    free(kept);
    assert_true(names_order);
}

int main(int argc, char **argv)
{
    exhaustive_seeds = argc > 1 ? strtoull(argv[1], NULL, 10) : 0;
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_order_of_arrival_does_not_matter),
        cmocka_unit_test_teardown(a_refused_change_does_not_keep_a_booked_entry, finish),
        cmocka_unit_test(an_order_withdrawn_without_a_reason_is_taken_back),
        cmocka_unit_test(a_whole_rejected_file_is_taken_back_in_one_entry),
        cmocka_unit_test(a_pair_without_ids_is_of_the_rejected_order_not_of_its_replacement),
        cmocka_unit_test(a_later_take_back_without_an_id_does_not_undo_the_replacement),
        cmocka_unit_test(a_share_that_is_never_taken_back_can_be_assigned),
        cmocka_unit_test(her_own_payment_is_not_taken_for_the_share),
        cmocka_unit_test(a_kept_entry_is_no_duplicate_of_its_equal_neighbour),
        cmocka_unit_test(a_kept_entry_counts_once_in_another_format),
        cmocka_unit_test(a_kept_entry_outlasts_an_equal_payment_of_another_payer),
        cmocka_unit_test(a_kept_payment_keeps_its_place_in_its_entry),
        cmocka_unit_test(a_skip_is_remembered_until_the_entry_is_assigned),
        cmocka_unit_test(any_order_of_reports_and_statuses_makes_the_same_orders_due),
        cmocka_unit_test(a_rejected_file_that_is_sent_again_is_booked_by_its_statement),
        cmocka_unit_test(any_order_of_rows_books_the_same_once),
        cmocka_unit_test(rows_that_release_0_5_has_booked_are_not_booked_again),
        cmocka_unit_test(mandates_tell_equal_rows_apart_in_any_order),
        cmocka_unit_test(a_row_whose_reference_is_booked_for_another_mandate_waits),
        cmocka_unit_test(a_row_that_quotes_an_order_is_offered_as_its_return),
    };
    return cmocka_run_group_tests(tests, NULL, finish);
}
