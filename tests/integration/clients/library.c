/* All of concordat.h against real nodes. What has to happen to them is asked of library.py, a line
 * on standard output, which answers when it is done. */
#include "tests/integration/clients/library.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "crypto/sign.h"

#define ID(text) (&(struct concordat_options){.id = (text)})
#define ODD "a \"b\", [c]\\ \u00e9"

struct concordat_error *error;

void library_good(bool holds, const char *fact, const char *file, int line)
{
    if (!holds || error != NULL) {
        die("%s:%d: %s: %s", file, line, fact, error == NULL ? "does not hold" : error->message);
    }
}

void library_fails(bool failed, enum concordat_kind kind, const char *words, const char *file,
                   int line)
{
    if (!failed || error == NULL || error->kind != kind || strstr(error->message, words) == NULL ||
        error->remedy[0] == '\0' || strstr(error->message, error->remedy) == NULL) {
        die("%s:%d: no error %d with '%s', but %s: %s", file, line, kind, words,
            error == NULL ? "none" : error->name, error == NULL ? "" : error->message);
    }
    printf("say %s: %s\n", error->name, error->message);
    concordat_error_clear(&error);
}

bool same(const char *a, const char *b)
{
    return a != NULL && b != NULL && strcmp(a, b) == 0;
}

struct concordat_ledger *open_patient(const char *profile, const char *as)
{
    struct concordat_ledger *l = concordat_open(profile, as, &error);
    GOOD(l != NULL);
    concordat_set_timeout(l, PATIENCE_MS);
    return l;
}

static bool hsm_sign(void *context, const uint8_t *message, size_t size,
                     uint8_t signature[CONCORDAT_SIGNATURE_SIZE])
{
    struct hsm *hsm = context;
    hsm->calls++;
    sign_message(hsm->key, bytes_of(message, size - (hsm->state == HSM_WRONG)), signature);
    return hsm->state != HSM_OFF;
}

struct concordat_signer *hsm_signer(struct hsm *hsm, const char *party, const char *key_file)
{
    uint8_t public[SIGN_PUBLIC_SIZE];
    *hsm = (struct hsm){.state = HSM_WELL};
    require(!failed(sign_key_read(key_file, &hsm->key, NULL)));
    sign_key_public(hsm->key, public);
    return concordat_signer_new(party, public, hsm_sign, hsm, &error);
}

static void have(const char *done)
{
    char answer[16];
    printf("do %s\n", done);
    require(fgets(answer, sizeof answer, stdin) != NULL);
}

static struct concordat_request *payment(struct concordat_ledger *l, const char *creditor,
                                         const char *amount, const struct concordat_options *o)
{
    const struct concordat_event pay = {KINDS, "pay",
                                        .texts = TEXTS("debtor=anna", creditor, amount)};
    return concordat_prepare(l, &pay, 1, o, &error);
}

/* On a busy machine any request may need a second attempt, whose answer is a duplicate. */
enum sent { SENT_FAILED, SENT_NEW, SENT_DUPLICATE };
static unsigned new_count;

/* Sends and frees it. */
static enum sent sent(struct concordat_request *r)
{
    struct concordat_done *done = concordat_request_send(r, 0, &error);
    const enum sent how = done == NULL ? SENT_FAILED : done->duplicate ? SENT_DUPLICATE : SENT_NEW;
    new_count += how == SENT_NEW;
    concordat_done_free(done);
    concordat_request_free(r);
    return how;
}

static struct concordat_request *copy(struct concordat_ledger *l, const struct concordat_request *r)
{
    size_t size = 0;
    const uint8_t *bytes = concordat_request_bytes(r, &size);
    return concordat_restore(l, bytes, size, &error);
}

static bool has(struct concordat_ledger *l, const char *who, const char *amount)
{
    struct concordat_amount a;
    return concordat_balance(l, KINDS, "wallet", TEXTS(who), &a, &error) && same(a.text, amount);
}

/* ---- writing ---- */

static void a_request_is_recorded_once(struct concordat_ledger *l)
{
    struct concordat_request *r = payment(l, "creditor=mill", "amount=12.34 EUR", ID("first"));
    GOOD(concordat_outcome_of(l, ID("first"), &error) == NULL);
    struct concordat_done *done = concordat_request_send(r, CONCORDAT_WITH_RECEIPT, &error);
    GOOD(done != NULL && done->accepted && done->outcome_count == 1);
    GOOD(done->outcomes[0]->position == done->position && same(done->outcomes[0]->action, "pay"));
    GOOD(sent(copy(l, r)) == SENT_DUPLICATE);
    GOOD(sent(payment(l, "creditor=mill", "amount=12.340 EUR", ID("first"))) == SENT_DUPLICATE);
    const struct concordat_options other_bytes = {.id = "first", .not_after_ns = INT64_MAX};
    GOOD(sent(payment(l, "creditor=mill", "amount=12.34 EUR", &other_bytes)) == SENT_DUPLICATE);
    FAILS(sent(payment(l, "creditor=mill", "amount=12.35 EUR", ID("first"))), CONCORDAT_REUSED_ID,
          "a new request id");
    GOOD(has(l, "mill", "12.34 EUR") && has(l, "nobody", "0.00 EUR"));
    struct concordat_done *again = concordat_outcome_of(
        l, &(struct concordat_options){.raw_id = concordat_request_id(r)}, &error);
    GOOD(again != NULL && again->position == done->position && again->time_ns == done->time_ns);
    char shown[2 * CONCORDAT_ID_SIZE + 1];
    for (size_t i = 0; i < CONCORDAT_ID_SIZE; i++) {
        snprintf(shown + 2 * i, 3, "%02x", concordat_request_id(r)[i]);
    }
    FAILS(concordat_outcome_of(l, ID(shown), &error), CONCORDAT_BAD_ARGUMENT, "raw_id");

    char *policy = concordat_policy(l, &error);
    char *receipt = concordat_receipt(l, done->position, &error);
    for (int i = 0; i < 2; i++) {
        struct concordat_record *proved =
            concordat_verify_receipt(i == 0 ? receipt : done->receipt, policy, &error);
        GOOD(proved != NULL && proved->position == done->position &&
             same(proved->contract, KINDS) &&
             memcmp(proved->request_hash, done->request_hash, CONCORDAT_HASH_SIZE) == 0);
        concordat_record_free(proved);
    }
    receipt[40] = receipt[40] == 'A' ? 'B' : 'A';
    FAILS(concordat_verify_receipt(receipt, policy, &error), CONCORDAT_NOT_PROVED, "verification");
    concordat_free(policy);
    concordat_free(receipt);
    concordat_done_free(again);
    concordat_done_free(done);
    concordat_request_free(r);
}

static void rejections_are_recorded(struct concordat_ledger *l)
{
    const struct concordat_event events[] = {
        {KINDS, "pay", .texts = TEXTS("debtor=anna", "creditor=both", "amount=1 EUR")},
        {KINDS, "pay", .texts = TEXTS("debtor=anna", "creditor=both", "amount=0 EUR")}};
    sent(concordat_prepare(l, events, 2, ID("each"), &error));
    require(concordat_error_is(error, CONCORDAT_REJECTED) && !error->done->accepted);
    require(error->done->outcomes[0]->end == CONCORDAT_END_ACCEPTED);
    require(same(error->done->outcomes[1]->clause, "6"));
    FAILS(false, CONCORDAT_REJECTED, "clause 6: an amount above zero is needed");
    FAILS(
        sent(concordat_prepare(l, events, 2, &(struct concordat_options){.atomic = true}, &error)),
        CONCORDAT_REJECTED, "by clause 6");
    GOOD(has(l, "both", "1.00 EUR"));
    struct concordat_done *done = concordat_outcome_of(l, ID("each"), &error);
    GOOD(done != NULL && !done->accepted && done->outcome_count == 2);
    concordat_done_free(done);
}

static void several_sign(struct concordat_ledger *l)
{
    const struct concordat_event agree = {KINDS, "agree", .json = "{\"number\": 1}"};
    struct hsm hsm;
    struct concordat_signer *ben = hsm_signer(&hsm, "ben", "ben.key");
    struct concordat_request *r = concordat_prepare(l, &agree, 1, NULL, &error);
    FAILS(sent(copy(l, r)), CONCORDAT_REFUSED, "concordat_request_sign");
    hsm.state = HSM_OFF;
    FAILS(concordat_request_sign(r, ben, &error), CONCORDAT_ERROR, "has not signed");
    hsm.state = HSM_WRONG;
    FAILS(concordat_request_sign(r, ben, &error), CONCORDAT_ERROR, "not of its public key");
    hsm.state = HSM_WELL;
    GOOD(concordat_request_sign(r, ben, &error) && concordat_request_sign(r, ben, &error));
    GOOD(sent(r) != SENT_FAILED);

    struct concordat_options both = {.id = "both",
                                     .as = "ben",
                                     .signers = (const struct concordat_signer *[]){
                                         concordat_party(l, "anna", &error), ben, NULL}};
    hsm.calls = 0;
    GOOD(sent(concordat_prepare(l, &agree, 1, &both, &error)) != SENT_FAILED && hsm.calls == 2);
    both.signers = (const struct concordat_signer *[]){both.signers[0], NULL};
    GOOD(sent(concordat_prepare(l, &agree, 1, &both, &error)) == SENT_DUPLICATE);
    concordat_signer_free(ben);
    sign_key_free(hsm.key);

    FAILS(concordat_signer_from_file("ben", "locked.key", NULL, &error), CONCORDAT_PROFILE_ERROR,
          "encrypted");
    FAILS(concordat_signer_from_file("ben", "locked.key", "no", &error), CONCORDAT_PROFILE_ERROR,
          "passphrase");
    ben = concordat_signer_from_file("ben", "locked.key", "open sesame", &error);
    r = concordat_prepare(l, &agree, 1, NULL, &error);
    GOOD(concordat_request_sign(r, ben, &error) && sent(r) != SENT_FAILED);
    concordat_signer_free(ben);
}

static void wrong_steps_name_their_remedy(struct concordat_ledger *l)
{
    const struct concordat_options late = {.not_after_ns = 1};
    const struct concordat_options carl = {.as = "carl"};
    FAILS(concordat_submit(l, "kinds.tset", "pay", NULL, NULL, &error), CONCORDAT_UNKNOWN_CONTRACT,
          "concordat contract list");
    FAILS(concordat_submit(l, KINDS, "pya", NULL, NULL, &error), CONCORDAT_BAD_ARGUMENT, "pay");
    FAILS(concordat_submit(l, KINDS, "pay", "{", NULL, &error), CONCORDAT_BAD_ARGUMENT, "schema");
    FAILS(payment(l, "creditor=mill", "amount=12,50 EUR", NULL), CONCORDAT_BAD_ARGUMENT,
          "12.50 EUR");
    FAILS(payment(l, "creditor=mill", "amount", NULL), CONCORDAT_BAD_ARGUMENT, "NAME=VALUE");
    FAILS(payment(l, "creditor=\xff", "amount=1 EUR", NULL), CONCORDAT_BAD_ARGUMENT, "creditor=?");
    FAILS(payment(l, "creditor=mill", "amount=1 kWh", NULL), CONCORDAT_BAD_UNIT, "in EUR");
    FAILS(payment(l, "creditor=mill", "amount=1 EUR", ID("")), CONCORDAT_BAD_ARGUMENT, "empty");
    FAILS(sent(payment(l, "creditor=mill", "amount=1 EUR", &late)), CONCORDAT_EXPIRED,
          "new request");
    sent(payment(l, "creditor=mill", "amount=1 EUR", &carl));
    require(concordat_error_is(error, CONCORDAT_REFUSED) && same(error->reason, "UNKNOWN_KEY"));
    require(concordat_error_is(error, CONCORDAT_ERROR) &&
            !concordat_error_is(error, CONCORDAT_EXPIRED));
    require(sent(payment(l, "creditor=mill", "amount=1 EUR", NULL)) == SENT_FAILED);
    FAILS(false, CONCORDAT_UNKNOWN_PARTY, "concordat party add");
    GOOD(has(l, "mill", "12.34 EUR"));
    FAILS(concordat_restore(l, "\x0a\x01x", 3, &error), CONCORDAT_BAD_ARGUMENT,
          "no signed request");
    FAILS(concordat_submit(NULL, KINDS, "pay", NULL, NULL, &error), CONCORDAT_ERROR, "is NULL");
    FAILS(payment(l, "a", "b", &(struct concordat_options){.reserved = {l}}), CONCORDAT_ERROR,
          "reserved");
}

static void profiles_are_checked(void)
{
    static const char *const CERTIFICATES[][2] = {{"foreign.json", "concordat certificate new"},
                                                  {"expired.json", "expired"},
                                                  {"unfit.json", "\"key\""},
                                                  {"other_ca.json", "\"ca\""},
                                                  {"other_ca.json", "PROFILE.authorities"}};
    FAILS(concordat_open("none.json", NULL, &error), CONCORDAT_PROFILE_ERROR, "none.json");
    FAILS(concordat_open("ben.key", NULL, &error), CONCORDAT_PROFILE_ERROR, "ben.key:1:");
    FAILS(concordat_open("profile.json", "dora", &error), CONCORDAT_UNKNOWN_PARTY, "\"parties\"");
    for (size_t i = 0; i < sizeof CERTIFICATES / sizeof *CERTIFICATES; i++) {
        struct concordat_ledger *l = concordat_open(CERTIFICATES[i][0], "anna", &error);
        concordat_set_timeout(l, PATIENCE_MS);
        FAILS(concordat_submit(l, KINDS, "nothing", NULL, NULL, &error),
              CONCORDAT_CERTIFICATE_ERROR, CERTIFICATES[i][1]);
        concordat_close(l);
    }
    struct concordat_ledger *l = open_patient("marked.json", NULL);
    size_t size = 0;
    uint8_t *status = concordat_call(l, "/concordat.v1.Operator/Status", NULL, 0, &size, &error);
    GOOD(status != NULL && memmem(status, size, "concordat.example/lab", 21) != NULL);
    concordat_free(status);
    FAILS(concordat_call(l, "/concordat.v1.Ledger/Watch", NULL, 0, &size, &error), CONCORDAT_ERROR,
          "concordat_watch_new");
    FAILS(concordat_submit(l, KINDS, "nothing", NULL, NULL, &error), CONCORDAT_UNKNOWN_PARTY, "as");
    concordat_close(l);
}

/* Her key is in no profile, and opens her sessions too. */
static void a_person_signs_elsewhere(struct concordat_ledger *office)
{
    struct hsm hsm;
    struct concordat_signer *anna = hsm_signer(&hsm, "anna", "anna.key");
    struct concordat_ledger *l = concordat_open_with("person.json", anna, &error);
    concordat_set_timeout(l, PATIENCE_MS);
    hsm.state = HSM_OFF;
    FAILS(has(l, "anna", ""), CONCORDAT_ERROR, "has not signed");
    hsm.state = HSM_WELL;
    GOOD(sent(payment(l, "creditor=ben", "amount=0.66 EUR", ID("by key"))) != SENT_FAILED);
    GOOD(has(l, "anna", "-14.00 EUR"));
    concordat_close(l);
    l = open_patient("ben.json", NULL);
    GOOD(has(l, "ben", "0.66 EUR"));
    FAILS(has(l, "anna", ""), CONCORDAT_OTHERS_DATA, "OTHERS_DATA");
    concordat_close(l);

    /* An auditor may not submit, which says nothing of a copy that was sent before. */
    l = open_patient("auditor.json", NULL);
    struct concordat_request *r = payment(office, "creditor=ben", "amount=1 EUR", NULL);
    FAILS(sent(copy(l, r)), CONCORDAT_OUTCOME_UNKNOWN, "an earlier copy");
    concordat_request_free(r);
    concordat_close(l);
    concordat_signer_free(anna);
    sign_key_free(hsm.key);
}

static void a_new_version_is_read(struct concordat_ledger *l)
{
    FAILS(concordat_submit(l, KINDS, "added", NULL, NULL, &error), CONCORDAT_BAD_ARGUMENT, "added");
    have("deploy");
    struct concordat_done *done = concordat_submit(l, KINDS, "added", NULL, NULL, &error);
    GOOD(done != NULL);
    concordat_done_free(done);
    /* Each event of one request gets the day of its own zone. */
    const struct concordat_event zones[] = {{.contract = KINDS, .action = "west"},
                                            {.contract = KINDS, .action = "nothing"},
                                            {.contract = KINDS, .action = "added"}};
    GOOD(sent(concordat_prepare(l, zones, 3, NULL, &error)) != SENT_FAILED);
}

static void a_pause_is_reported_at_once(struct concordat_ledger *l)
{
    struct concordat_request *r = payment(l, "creditor=patient", "amount=1 EUR", NULL);
    have("pause-contract");
    FAILS(concordat_request_send(r, 0, &error), CONCORDAT_PAUSED, "is paused");
    have("resume-contract");
    GOOD(sent(r) != SENT_FAILED && has(l, "patient", "1.00 EUR"));
}

/* ---- reading ---- */

/* The numbers of the rows of one label, as digits. */
static bool rows_are(struct concordat_ledger *l, const struct concordat_rows_options *o,
                     const char *digits)
{
    struct concordat_rows *rows = concordat_rows_new(l, KINDS, "note", TEXTS(ODD), o, &error);
    const char *row;
    while ((row = concordat_rows_next(rows, &error)) != NULL &&
           strstr(row, "],\"row\"")[-1] == *digits) {
        digits++;
    }
    concordat_rows_free(rows);
    return row == NULL && *digits == '\0';
}

static void rows_are_read(struct concordat_ledger *l)
{
    static const char *const NUMBERS[] = {"number=1", "number=2", "number=3", "number=4",
                                          "number=5"};
    const char *texts[6][5];
    struct concordat_event events[6];
    struct concordat_amount a;
    for (size_t i = 0; i < 6; i++) {
        const char *one[] = {"due=2026-07-01", i < 5 ? "label=" ODD : "label=b", NUMBERS[i % 5],
                             "money=0.50 EUR", NULL};
        memcpy(texts[i], one, sizeof one);
        events[i] = (struct concordat_event){KINDS, "book", .texts = texts[i]};
    }
    GOOD(sent(concordat_prepare(l, events, 6, NULL, &error)) != SENT_FAILED);
    GOOD(rows_are(l, NULL, "12345"));
    GOOD(rows_are(l, &(struct concordat_rows_options){.page_size = 2}, "12345"));
    GOOD(
        rows_are(l, &(struct concordat_rows_options){.descending = true, .page_size = 2}, "54321"));
    GOOD(rows_are(l, &(struct concordat_rows_options){.from = TEXTS("2"), .through = TEXTS("4")},
                  "234"));
    GOOD(rows_are(l, &(struct concordat_rows_options){.before = TEXTS("3")}, "12"));
    const char *const *where = TEXTS("number=1", "number=4", "number=5", "number<5");
    GOOD(rows_are(l, &(struct concordat_rows_options){.where = where}, "14"));
    GOOD(concordat_balance(l, KINDS, "jar", TEXTS(ODD, "3"), &a, &error) && a.count == 50 &&
         a.decimals == 2 && same(a.unit, "EUR"));
    FAILS(concordat_balance(l, KINDS, "purse", TEXTS("a"), &a, &error), CONCORDAT_REFUSED, "purse");
    FAILS(concordat_balance(l, "none", "jar", NULL, &a, &error), CONCORDAT_NOT_FOUND, "none");
}

/* The numbers of anna's postings, as digits. */
static bool postings_are(struct concordat_ledger *l, const struct concordat_statement_options *o,
                         const char *digits)
{
    struct concordat_statement *s =
        concordat_statement_new(l, KINDS, "wallet", TEXTS("anna"), o, &error);
    const struct concordat_posting *p;
    while ((p = concordat_statement_next(s, &error)) != NULL &&
           p->number + '0' == (uint8_t)*digits) {
        digits++;
    }
    concordat_statement_free(s);
    return p == NULL && *digits == '\0';
}

static void statements_are_read(struct concordat_ledger *l)
{
    struct concordat_statement *s =
        concordat_statement_new(l, KINDS, "wallet", TEXTS("anna"), NULL, &error);
    concordat_statement_next(s, &error);
    const struct concordat_posting *p = concordat_statement_next(s, &error);
    GOOD(p != NULL && p->amount.count == -100 && same(p->balance.text, "-13.34 EUR") &&
         same(p->counter, "wallet[both]") && same(p->clause, "6"));
    typedef struct concordat_statement_options options;
    GOOD(postings_are(l, &(options){.page_size = 4}, "123456789"));
    GOOD(postings_are(l, &(options){.newest_first = true, .page_size = 4}, "987654321"));
    GOOD(postings_are(l, &(options){.from_position = p->position}, "23456789"));
    GOOD(postings_are(l, &(options){.to_position = p->position}, "1"));
    GOOD(postings_are(l, &(options){.since_ns = p->time_ns, .until_ns = p->time_ns + 1}, "2"));
    concordat_statement_free(s);
}

static void a_watch_goes_on_at_its_checkpoint(struct concordat_ledger *l)
{
    struct concordat_watch_options o = {
        .contract = KINDS, .actions = TEXTS("book"), .checkpoint = "place", .until_now = true};
    concordat_done_free(concordat_submit(l, KINDS, "nothing", NULL, NULL, &error));
    struct concordat_watch *w = concordat_watch_new(l, &o, &error);
    const struct concordat_entry *e = concordat_watch_next(w, -1, &error);
    GOOD(e != NULL && same(e->action, "book") && same(e->record->legal_date, "2026-07-01") &&
         e->end == CONCORDAT_END_ACCEPTED && strstr(e->effects, "0.50 EUR") != NULL);
    const uint64_t first = e->record->position;
    GOOD(concordat_watch_next(w, -1, &error) != NULL && !concordat_watch_ended(w));
    concordat_watch_free(w);
    have("spoil");
    w = concordat_watch_new(l, &o, &error);
    for (uint64_t i = 1; i < 6; i++) {
        e = concordat_watch_next(w, -1, &error);
        GOOD(e != NULL && e->record->position == first + i);
    }
    GOOD(concordat_watch_next(w, -1, &error) == NULL && concordat_watch_ended(w));
    concordat_watch_free(w);
    w = concordat_watch_new(l, &o, &error);
    GOOD(concordat_watch_next(w, -1, &error) == NULL && concordat_watch_ended(w));
    concordat_watch_free(w);

    o.checkpoint = "place.digest";
    w = concordat_watch_new(l, &o, &error);
    FAILS(concordat_watch_next(w, -1, &error), CONCORDAT_REFUSED, "RECORDS_REPLACED");
    concordat_watch_free(w);
    o.checkpoint = "place.ledger_id";
    FAILS(concordat_watch_new(l, &o, &error), CONCORDAT_ERROR, "another ledger");
    o.checkpoint = "place.next_position";
    FAILS(concordat_watch_new(l, &o, &error), CONCORDAT_ERROR, "no checkpoint");
    o.checkpoint = "none/place";
    FAILS(concordat_watch_new(l, &o, &error), CONCORDAT_ERROR, "can be written");
    o.actions = TEXTS("book", "bok");
    FAILS(concordat_watch_new(l, &o, &error), CONCORDAT_BAD_ARGUMENT, "'bok'");
    o.contract = "kinds.tset";
    FAILS(concordat_watch_new(l, &o, &error), CONCORDAT_UNKNOWN_CONTRACT, "contract list");
}

/* ---- nodes that fail ---- */

/* The profile names one node. Each is lost in turn while payments go on, and a watch follows. */
static void nodes_are_lost(struct concordat_ledger *l, int count, const char *how)
{
    struct concordat_done *start = concordat_submit(l, KINDS, "nothing", NULL, NULL, &error);
    GOOD(start != NULL);
    const struct concordat_watch_options o = {.from_position = start->position + 1,
                                              .checkpoint = "following"};
    struct concordat_watch *w = concordat_watch_new(l, &o, &error);
    GOOD(concordat_watch_next(w, 50, &error) == NULL && !concordat_watch_ended(w));
    for (int i = 0; i < count; i++) {
        if (i % (count / 3) == 1) {
            have(how);
        }
        GOOD(sent(payment(l, "creditor=shop", "amount=1 EUR", NULL)) != SENT_FAILED);
        const struct concordat_entry *e = concordat_watch_next(w, -1, &error);
        GOOD(e != NULL && e->record->position == o.from_position + (uint64_t)i);
    }
    struct concordat_amount a;
    GOOD(concordat_balance(l, KINDS, "wallet", TEXTS("shop"), &a, &error) &&
         a.count == 100 * count);
    concordat_watch_free(w);
    concordat_done_free(start);
}

/* Its node is the last of the profile; the others would leave records out. */
static void an_officer_misses_nothing(void)
{
    struct concordat_ledger *l = open_patient("officer.json", "anna");
    struct concordat_watch *w =
        concordat_watch_new(l, &(struct concordat_watch_options){.until_now = true}, &error);
    uint64_t count = 0;
    for (const struct concordat_entry *e; (e = concordat_watch_next(w, -1, &error)) != NULL;) {
        GOOD(e->record->position == count++);
    }
    GOOD(count > 0 && concordat_watch_ended(w));
    concordat_watch_free(w);
    concordat_close(l);
}

static void without_a_quorum_nothing_is_known(struct concordat_ledger *l)
{
    struct concordat_request *r = payment(l, "creditor=late", "amount=1 EUR", NULL);
    struct concordat_statement *s =
        concordat_statement_new(l, KINDS, "wallet", TEXTS("late"), NULL, &error);
    have("leave-one");
    concordat_set_timeout(l, 400);
    FAILS(concordat_request_send(r, 0, &error), CONCORDAT_NO_QUORUM, "same request again");
    FAILS(concordat_submit(l, "not.read", "pay", NULL, NULL, &error), CONCORDAT_NO_QUORUM,
          "concordat status");
    FAILS(concordat_statement_next(s, &error), CONCORDAT_UNAVAILABLE, "concordat status");
    have("leave-none");
    struct concordat_watch *w = concordat_watch_new(l, NULL, &error);
    FAILS(concordat_watch_next(w, -1, &error), CONCORDAT_UNAVAILABLE, "concordat status");
    have("start");
    concordat_set_timeout(l, PATIENCE_MS);
    GOOD(sent(r) != SENT_FAILED && has(l, "late", "1.00 EUR"));
    GOOD(concordat_statement_next(s, &error) != NULL &&
         concordat_statement_next(s, &error) == NULL);
    GOOD(concordat_watch_next(w, -1, &error) != NULL);
    concordat_watch_free(w);
    concordat_statement_free(s);
}

int main(int argc, char **argv)
{
    struct sigaction before[NSIG];
    struct sigaction after;
    require(argc == 4);
    setvbuf(stdout, NULL, _IOLBF, 0);
    for (int number = 1; number < SIGSYS; number++) {
        sigaction(number, NULL, &before[number]);
    }
    GOOD(concordat_version()[0] != '\0');
    library_vectors(argv[1]);
    profiles_are_checked();
    struct concordat_ledger *l = open_patient("profile.json", "anna");
    a_request_is_recorded_once(l);
    rejections_are_recorded(l);
    several_sign(l);
    wrong_steps_name_their_remedy(l);
    library_nulls(l);
    a_person_signs_elsewhere(l);
    rows_are_read(l);
    statements_are_read(l);
    a_watch_goes_on_at_its_checkpoint(l);
    a_new_version_is_read(l);
    a_pause_is_reported_at_once(l);
    an_officer_misses_nothing();
    concordat_close(l);
    l = open_patient("one_node.json", "anna");
    nodes_are_lost(l, (int)strtol(argv[2], NULL, 10), argv[3]);
    require(chdir("/") == 0);
    without_a_quorum_nothing_is_known(l);
    concordat_close(l);
    GOOD(new_count > 0);
    for (int number = 1; number < SIGSYS; number++) {
        GOOD(sigaction(number, NULL, &after) != 0 || after.sa_handler == before[number].sa_handler);
    }
    return 0;
}
