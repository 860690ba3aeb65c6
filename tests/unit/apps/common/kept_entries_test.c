/* The file of kept bank entries: retention, versions, and whose a payment is. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "apps/common/directory/expired_bank_notes.h"
#include "apps/common/directory/kept_entries.h"
#include "storage/dir.h"

#define ENTRY(day) "{\"day\":\"" day "\",\"payments\":[{\"cents\":1,\"open\":[{\"cents\":1}]}]}"
#define ASSIGNED(day) "{\"day\":\"" day "\",\"payments\":[{\"cents\":1}]}"
#define STATEMENT(entries) "{\"entries\":[" entries "]}"

static struct folder folder;
static struct errtext why;

static int begin(void **state)
{
    snprintf(folder.path, sizeof folder.path, "/tmp/concordat-kept-XXXXXX");
    return mkdtemp(folder.path) == NULL || failed(folder_lock(&folder, &why));
}

static int finish(void **state)
{
    folder_close(&folder);
    return failed(dir_remove(folder.path, &why));
}

static void put(const char *text)
{
    assert_false(failed(folder_put(&folder, KEPT_ENTRIES_FILE, bytes_text(text), &why)));
}

static err prune(const char *floor)
{
    struct session session = {0};
    struct law law = {.session = &session};
    struct expired_entries expired = {.law = &law, .folder = &folder};
    assert_true(rules_day_parse(bytes_text(floor), &expired.floor));
    err e = expired_entries_find(&expired);
    e = failed(e) ? e : expired_decisions_delete(&expired);
    expired_entries_done(&expired);
    return e;
}

static void pruning_keeps_waiting_entries_and_their_decisions(void **state)
{
    json_t *file = NULL;
    put("{\"version\":1,\"decisions\":[{\"day\":\"2019-06-30\"},"
        "{\"day\":\"2019-12-31\"},{\"day\":\"2020-01-01\"}],"
        "\"statements\":[" STATEMENT(ASSIGNED("2017-01-01") "," ENTRY("2018-05-01")) "," STATEMENT(
            ENTRY("2020-03-01") "," ENTRY("2019-12-31") "," ENTRY("2020-01-01")) "]}");
    assert_false(failed(prune("2020-01-01")));
    assert_false(failed(kept_entries_load(&folder, &file, &why)));
    assert_string_equal(kept_entries_oldest(file), "2018-05-01");
    const json_t *statements = json_object_get(file, "statements");
    assert_int_equal(json_array_size(statements), 2);
    assert_int_equal(json_array_size(json_object_get(json_array_get(statements, 0), "entries")), 1);
    assert_int_equal(json_array_size(json_object_get(file, "decisions")), 2);
    json_decref(file);
}

static void a_later_version_is_not_overwritten(void **state)
{
    put("{\"version\":2,\"decisions\":[{\"day\":\"2019-12-31\"}],\"statements\":[]}");
    assert_true(err_is(prune("2020-01-01"), ERR_CORRUPT));
}

#define HER_IBAN "NL91ABNA0417164300"
#define OTHER_IBAN "DE02120300000000202051"

static struct bank_identity identity_of(const char *her_name)
{
    struct index_row row = {.person = people_blank("p1")};
    row.person.cells[PEOPLE_NAME] = her_name;
    row.person.cells[PEOPLE_IBAN] = HER_IBAN;
    struct bank_identity identity = bank_identity_new();
    bank_identity_add(&identity, (struct index_versions){&row, 1});
    return identity;
}

static enum payment_link link_to(const char *her_name, json_t *payment)
{
    struct bank_identity identity = identity_of(her_name);
    json_t *folded = bank_identity_fold(payment);
    const enum payment_link link = bank_identity_link(&identity, folded);
    json_decref(folded);
    json_decref(payment);
    bank_identity_done(&identity);
    return link;
}

static void a_name_raises_a_doubt_and_proves_nothing(void **state)
{
    static const struct {
        const char *listed, *at_bank, *text;
        bool may_be_hers;
    } CASES[] = {
        {"Samira de Vries", "Samira de Vries", "", true},
        {"Samira de Vries", "DE VRIES SAMIRA", "", true},
        {"Samira de Vries", "MW S. DE VRIES-JANSEN", "", true},
        {"Omar Benali", "M OMAR BENALI", "", true},
        {"Inès Favre", "Favre, Ines", "", true},
        {"Inès Favre", "M OU MME FAVRE", "", true},
        {"I. Favre", "INES FAVRE", "", true},
        {"Jörg Müller", "MUELLER JOERG", "", true},
        {"Joerg Mueller", "Muller, Jorg", "", true},
        {"Maria Anna Sophie Huber", "Maria Huber", "", true},
        {"Ελένη Παπά", "ΠΑΠΑ ΕΛΕΝΗ", "", true},
        {"Inès Favre", "Paul Roux", "1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 for Ines Favre", true},
        {"Inès Favre", "Paul Roux", "pass on to nl91 abna 0417 1643 00", true},
        {"Inès Favre", "Paul Favre", "", false},
        {"Inès Favre", "Ines Favreau", "", false},
        {"Inès Favre", "MME", "", false},
        {"Piet van der Berg", "Jan van der Meer", "", false},
        {"Inès Favre", "", "", false},
        {"", "", "", false},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        json_t *payment = json_pack("{ss ss ss}", "iban", OTHER_IBAN, "name", CASES[i].at_bank,
                                    "text", CASES[i].text);
        if (link_to(CASES[i].listed, payment) !=
            (CASES[i].may_be_hers ? PAYMENT_MAY_BE_HERS : PAYMENT_NOT_HERS)) {
            fail_msg("'%s' and '%s'", CASES[i].listed, CASES[i].at_bank);
        }
    }
    assert_int_equal(link_to("Inès Favre", json_pack("{ss}", "iban", HER_IBAN)), PAYMENT_HERS);
}

static const char *const IDS[] = {"end_to_end", "batch", "message", "mandate"};

static void an_id_with_her_name_raises_a_doubt(void **state)
{
    static const struct {
        const char *listed, *id;
        bool may_be_hers;
    } CASES[] = {
        {"Samira de Vries", "Samira de Vries", true},
        {"Samira de Vries", "SDEVRIES2027", true},
        {"Jörg Müller", "RENT/MUELLER/01", true},
        {"Jan Bos", "BOS-2027-01", true},
        {"Li Wu", "WULI0127", true},
        {"Inès Favre", "R-" HER_IBAN, true},
        {"Samira de Vries", "DE-2027-01", false},
        {"Piet van der Berg", "ORDER-17", false},
        {"Ada Bos", "4f1adab0-77e2", false},
        {"Mme I. Favre", "MME-I-1", false},
        {"", "2027-01", false},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        for (size_t k = 0; k < sizeof IDS / sizeof *IDS; k++) {
            json_t *payment = json_pack("{ss ss}", "iban", OTHER_IBAN, IDS[k], CASES[i].id);
            if (link_to(CASES[i].listed, payment) !=
                (CASES[i].may_be_hers ? PAYMENT_MAY_BE_HERS : PAYMENT_NOT_HERS)) {
                fail_msg("'%s' and the %s '%s'", CASES[i].listed, IDS[k], CASES[i].id);
            }
        }
    }
}

static void an_erasure_replaces_only_the_ids_that_name_her(void **state)
{
    json_t *payments =
        json_pack("[{ss ss ss ss ss} {ss ss} {ss ss}]", "iban", HER_IBAN, "end_to_end", "FAVRE-01",
                  "batch", "InesFavre", "message", HER_IBAN, "mandate", "M-FAVRE", "iban", HER_IBAN,
                  "end_to_end", "2027-01-7", "iban", OTHER_IBAN, "end_to_end", "FAVRE-02");
    json_t *expected = json_pack("[{ss ss ss} {ss} {ss ss}]", "end_to_end", "erased", "batch",
                                 "erased", "message", "erased", "end_to_end", "2027-01-7", "iban",
                                 OTHER_IBAN, "end_to_end", "FAVRE-02");
    json_t *file = json_pack("{si s[] s[{s[{sO}]}]}", "version", 1, "decisions", "statements",
                             "entries", "payments", payments);
    json_t *erased = json_pack("{si s[] s[{s[{sO sb}]}]}", "version", 1, "decisions", "statements",
                               "entries", "payments", expected, "may_be_forgotten", true);
    struct bank_identity identity = identity_of("Inès Favre");
    assert_false(failed(kept_entries_save(&folder, file, &why)));
    json_decref(file);
    assert_false(failed(kept_entries_forget(&folder, &identity, &why)));
    assert_false(failed(kept_entries_load(&folder, &file, &why)));
    assert_true(json_equal(file, erased));
    bank_identity_done(&identity);
    json_decref(file);
    json_decref(erased);
    json_decref(expected);
    json_decref(payments);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(pruning_keeps_waiting_entries_and_their_decisions),
        cmocka_unit_test(a_later_version_is_not_overwritten),
        cmocka_unit_test(a_name_raises_a_doubt_and_proves_nothing),
        cmocka_unit_test(an_id_with_her_name_raises_a_doubt),
        cmocka_unit_test(an_erasure_replaces_only_the_ids_that_name_her),
    };
    return cmocka_run_group_tests(tests, begin, finish);
}
