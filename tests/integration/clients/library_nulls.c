/* NULL for each required argument of concordat.h is an error, or does nothing. */
#include "tests/integration/clients/library.h"

/* Also without a place for the error. */
#define REFUSES(function, ...)                                                                     \
    (FAILS(function(__VA_ARGS__, &error), CONCORDAT_ERROR, "is NULL"),                             \
     GOOD(!function(__VA_ARGS__, NULL)))

static void writes(struct concordat_ledger *l)
{
    const struct concordat_event event = {.contract = KINDS, .action = "nothing"};
    const struct concordat_options named = {.id = "none"};
    const struct concordat_signer *anna = concordat_party(l, "anna", &error);
    struct concordat_request *r = concordat_prepare(l, &event, 1, NULL, &error);
    const uint8_t key[CONCORDAT_PUBLIC_KEY_SIZE] = {0};
    GOOD(r != NULL);
    REFUSES(concordat_signer_new, NULL, key, NULL, NULL);
    REFUSES(concordat_signer_new, "anna", NULL, NULL, NULL);
    REFUSES(concordat_signer_new, "anna", key, NULL, NULL);
    REFUSES(concordat_signer_from_file, NULL, "anna.key", NULL);
    REFUSES(concordat_signer_from_file, "anna", NULL, NULL);
    REFUSES(concordat_open, NULL, "anna");
    REFUSES(concordat_open_with, NULL, anna);
    REFUSES(concordat_open_with, "profile.json", NULL);
    REFUSES(concordat_party, NULL, "anna");
    REFUSES(concordat_party, l, NULL);
    REFUSES(concordat_prepare, NULL, &event, 1, NULL);
    REFUSES(concordat_prepare, l, NULL, 1, NULL);
    REFUSES(concordat_restore, NULL, key, sizeof key);
    REFUSES(concordat_restore, l, NULL, 1);
    REFUSES(concordat_request_sign, NULL, anna);
    REFUSES(concordat_request_sign, r, NULL);
    REFUSES(concordat_request_send, NULL, 0);
    REFUSES(concordat_submit, NULL, KINDS, "nothing", NULL, NULL);
    REFUSES(concordat_submit, l, NULL, "nothing", NULL, NULL);
    REFUSES(concordat_submit, l, KINDS, NULL, NULL, NULL);
    REFUSES(concordat_outcome_of, NULL, &named);
    REFUSES(concordat_outcome_of, l, NULL);
    concordat_request_free(r);
}

static void reads(struct concordat_ledger *l)
{
    static const char STATUS[] = "/concordat.v1.Operator/Status";
    struct concordat_amount amount;
    size_t size = 0;
    REFUSES(concordat_call, NULL, STATUS, "", 0, &size);
    REFUSES(concordat_call, l, NULL, "", 0, &size);
    REFUSES(concordat_call, l, STATUS, NULL, 1, &size);
    REFUSES(concordat_call, l, STATUS, "", 0, NULL);
    REFUSES(concordat_amount_parse, NULL, &amount);
    REFUSES(concordat_amount_parse, "1 EUR", NULL);
    REFUSES(concordat_balance, NULL, KINDS, "wallet", NULL, &amount);
    REFUSES(concordat_balance, l, NULL, "wallet", NULL, &amount);
    REFUSES(concordat_balance, l, KINDS, NULL, NULL, &amount);
    REFUSES(concordat_balance, l, KINDS, "wallet", NULL, NULL);
    REFUSES(concordat_rows_new, NULL, KINDS, "job", NULL, NULL);
    REFUSES(concordat_rows_new, l, NULL, "job", NULL, NULL);
    REFUSES(concordat_rows_new, l, KINDS, NULL, NULL, NULL);
    REFUSES(concordat_rows_next, NULL);
    REFUSES(concordat_statement_new, NULL, KINDS, "wallet", NULL, NULL);
    REFUSES(concordat_statement_new, l, NULL, "wallet", NULL, NULL);
    REFUSES(concordat_statement_new, l, KINDS, NULL, NULL, NULL);
    REFUSES(concordat_statement_next, NULL);
    REFUSES(concordat_watch_new, NULL, NULL);
    REFUSES(concordat_watch_next, NULL, 0);
    REFUSES(concordat_watch_named_effects, NULL);
    REFUSES(concordat_receipt, NULL, 0);
    REFUSES(concordat_policy, NULL);
    REFUSES(concordat_verify_receipt, NULL, "");
    REFUSES(concordat_verify_receipt, "", NULL);
}

void library_nulls(struct concordat_ledger *l)
{
    writes(l);
    reads(l);
    GOOD(!concordat_error_is(NULL, CONCORDAT_ERROR) && !concordat_rows_sifted(NULL));
    GOOD(concordat_request_id(NULL) == NULL && concordat_request_bytes(NULL, NULL) == NULL);
    GOOD(!concordat_watch_ended(NULL) && !concordat_watch_sifted(NULL));
    GOOD(concordat_watch_warning(NULL) == NULL);
    concordat_set_timeout(NULL, 1);
    concordat_error_clear(NULL);
    concordat_close(NULL);
    concordat_free(NULL);
    concordat_signer_free(NULL);
    concordat_done_free(NULL);
    concordat_request_free(NULL);
    concordat_rows_free(NULL);
    concordat_statement_free(NULL);
    concordat_watch_free(NULL);
    concordat_record_free(NULL);
}
