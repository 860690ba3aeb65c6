#include "apps/common/directory/commitment.h"

#include <assert.h>
#include <stdlib.h>
#include <utf8proc.h>

#include "apps/formats/bank/sepa.h"
#include "base/hex.h"
#include "base/scoped.h"
#include "crypto/sha256.h"
#include "input/json_access.h"

/* Each ends with PEOPLE_COLUMNS. clients/python/concordat/mail_directory.py hashes rows too. */
static const enum people_column ACCOUNT[] = {PEOPLE_IBAN,    PEOPLE_BIC,    PEOPLE_HOLDER,
                                             PEOPLE_MANDATE, PEOPLE_SIGNED, PEOPLE_CREDITOR,
                                             PEOPLE_COLUMNS};
static const enum people_column DETAILS[] = {
    PEOPLE_NAME,    PEOPLE_ADDRESS, PEOPLE_STREET,   PEOPLE_POSTCODE, PEOPLE_CITY,
    PEOPLE_COUNTRY, PEOPLE_VAT,     PEOPLE_REGISTER, PEOPLE_LANGUAGE, PEOPLE_NOTE,
    PEOPLE_VISIBLE, PEOPLE_EMAIL,   PEOPLE_IBAN,     PEOPLE_BIC,      PEOPLE_HOLDER,
    PEOPLE_MANDATE, PEOPLE_SIGNED,  PEOPLE_CREDITOR, PEOPLE_COLUMNS};

/* Version 2 appends these. A row without them keeps version 1, and so its commitment. */
static const enum people_column ADDED[] = {
    PEOPLE_INVOICE_ADDRESS, PEOPLE_SERVICE_CODE, PEOPLE_ORDER,  PEOPLE_LATE_PENALTY,
    PEOPLE_RECOVERY_FEE,    PEOPLE_DISCOUNT,     PEOPLE_COLUMNS};

static_assert(sizeof DETAILS / sizeof *DETAILS == PEOPLE_FIRST_ADDED, "version 1 is fixed");
static_assert(sizeof ADDED / sizeof *ADDED == PEOPLE_COLUMNS - PEOPLE_FIRST_ADDED + 1,
              "a new column needs a new version of the commitment");

enum { ERASURE_ZEROS = 32 }; /* hexadecimal digits; no row hashes to so many */

#define ACCOUNT_TAG "concordat directory account 1"
#define NO_BREAK_SPACE "\xc2\xa0"

/* A run of white space becomes one line feed if it has a line break, and otherwise one space. */
static void collapse_spaces(const char *text, char ret[COMMITTED_VALUE_SIZE])
{
    size_t size = 0;
    char gap = '\0';
    for (; *text != '\0' && size + 2 < COMMITTED_VALUE_SIZE; text++) {
        const bool is_wide = strncmp(text, NO_BREAK_SPACE, 2) == 0;
        if (*text == '\r' || *text == '\n') {
            gap = '\n';
        } else if (*text == ' ' || *text == '\t' || is_wide) {
            gap = gap == '\n' ? '\n' : ' ';
            text += is_wide;
        } else {
            if (gap != '\0' && size > 0) {
                ret[size++] = gap;
            }
            gap = '\0';
            ret[size++] = *text;
        }
    }
    ret[size] = '\0';
}

/* To NFC, which Unicode keeps stable (UAX #15). Invalid UTF-8 stays as it is. */
static void compose_accents(char text[COMMITTED_VALUE_SIZE])
{
    const char *at = text;
    while (*at != '\0' && (uint8_t)*at < 0x80) {
        at++;
    }
    SCOPED_FREE char *composed = *at == '\0' ? NULL : (char *)utf8proc_NFC((const uint8_t *)text);
    if (composed != NULL && strlen(composed) < COMMITTED_VALUE_SIZE) {
        memcpy(text, composed, strlen(composed) + 1);
    }
}

static const char *cell_of(const struct person *p, enum people_column column)
{
    const bool defaults = column == PEOPLE_HOLDER && p->cells[column][0] == '\0';
    return p->cells[defaults ? PEOPLE_NAME : column];
}

const char *committed_value(const struct person *p, enum people_column column,
                            char ret[COMMITTED_VALUE_SIZE])
{
    const char *cell = cell_of(p, column);
    if (column == PEOPLE_IBAN) {
        (void)iban_parse(cell, ret); /* also compacts an invalid one */
    } else if (column == PEOPLE_BIC || column == PEOPLE_CREDITOR) {
        iban_compact(cell, ret);
    } else {
        collapse_spaces(cell, ret);
        compose_accents(ret);
    }
    return ret;
}

bool committed_value_equal(const struct person *a, const struct person *b,
                           enum people_column column)
{
    char first[COMMITTED_VALUE_SIZE];
    char second[COMMITTED_VALUE_SIZE];
    return strcmp(cell_of(a, column), cell_of(b, column)) == 0 ||
           strcmp(committed_value(a, column, first), committed_value(b, column, second)) == 0;
}

static bool values_equal(const struct person *a, const struct person *b,
                         const enum people_column *column)
{
    while (*column != PEOPLE_COLUMNS && committed_value_equal(a, b, *column)) {
        column++;
    }
    return *column == PEOPLE_COLUMNS;
}

bool committed_account_equal(const struct person *a, const struct person *b)
{
    return values_equal(a, b, ACCOUNT);
}

bool committed_row_equal(const struct person *a, const struct person *b)
{
    return values_equal(a, b, DETAILS) && values_equal(a, b, ADDED);
}

static void add_text(struct sha256 *hash, const char *text)
{
    sha256_add(hash, text, strlen(text) + 1);
}

static void hash_row(const char *tag, const char *contract, const struct person *p,
                     const char *salt, const enum people_column *column,
                     char ret[COMMITMENT_TEXT_SIZE])
{
    char value[COMMITTED_VALUE_SIZE];
    uint8_t digest[SHA256_SIZE];
    struct sha256 hash;
    sha256_init(&hash);
    add_text(&hash, tag);
    add_text(&hash, contract);
    add_text(&hash, p->cells[PEOPLE_PARTY]);
    add_text(&hash, salt);
    for (; *column != PEOPLE_COLUMNS; column++) {
        add_text(&hash, committed_value(p, *column, value));
    }
    sha256_end(&hash, digest);
    hex_encode(bytes_of(digest, sizeof digest), ret);
}

struct commitment commitment_of(const char *contract, const struct person *p,
                                const uint8_t salt[SALT_BYTES])
{
    struct commitment c = {0};
    char salt_text[(2 * SALT_BYTES) + 1];
    hex_encode(bytes_of(salt, SALT_BYTES), salt_text);
    if (people_uses_added_columns(p)) {
        enum people_column all[PEOPLE_COLUMNS];
        memcpy(all, DETAILS, sizeof DETAILS);
        memcpy(all + PEOPLE_FIRST_ADDED - 1, ADDED, sizeof ADDED); /* over the end mark */
        hash_row("concordat directory details 2", contract, p, salt_text, all, c.details);
    } else {
        hash_row("concordat directory details 1", contract, p, salt_text, DETAILS, c.details);
    }
    if (p->cells[PEOPLE_IBAN][0] != '\0') {
        hash_row(ACCOUNT_TAG, contract, p, salt_text, ACCOUNT, c.account);
    }
    return c;
}

bool commitment_equal(const struct commitment *a, const struct commitment *b)
{
    return strcmp(a->details, b->details) == 0 && strcmp(a->account, b->account) == 0;
}

struct commitment commitment_of_erasure(const uint8_t *salt)
{
    struct commitment c = {0};
    uint8_t digest[SHA256_SIZE] = {0};
    if (salt != NULL) {
        const struct bytes part = bytes_of(salt, SALT_BYTES);
        sha256_tagged("concordat directory erasure 1\n", &part, 1, digest);
    }
    hex_encode(bytes_of(digest, sizeof digest), c.details);
    memset(c.details, '0', ERASURE_ZEROS);
    return c;
}

bool commitment_is_erasure(const struct commitment *c)
{
    return strspn(c->details, "0") >= ERASURE_ZEROS;
}

bool commitment_erases(const struct commitment *c, const uint8_t salt[SALT_BYTES])
{
    const struct commitment of_this = commitment_of_erasure(salt);
    const struct commitment of_any = commitment_of_erasure(NULL);
    return commitment_equal(c, &of_this) || commitment_equal(c, &of_any);
}

json_t *commitment_proof(const struct person *p, const uint8_t salt[SALT_BYTES])
{
    char text[COMMITTED_VALUE_SIZE];
    json_t *values = json_array();
    for (const enum people_column *column = ACCOUNT; *column != PEOPLE_COLUMNS; column++) {
        json_array_append_new(values, json_string(committed_value(p, *column, text)));
    }
    hex_encode(bytes_of(salt, SALT_BYTES), text);
    return json_pack("{ss so}", "salt", text, "values", values);
}

bool commitment_check_proof(const char *contract, const json_t *proof, const char *account,
                            struct person *p)
{
    char computed[COMMITMENT_TEXT_SIZE];
    const char *salt = json_get_text_or_null(proof, "salt");
    bool complete = salt != NULL;
    p->cells[PEOPLE_NAME] = "";
    for (size_t i = 0; ACCOUNT[i] != PEOPLE_COLUMNS; i++) {
        p->cells[ACCOUNT[i]] =
            json_string_value(json_array_get(json_object_get(proof, "values"), i));
        complete = complete && p->cells[ACCOUNT[i]] != NULL;
    }
    if (!complete) {
        return false;
    }
    hash_row(ACCOUNT_TAG, contract, p, salt, ACCOUNT, computed);
    return strcmp(computed, account) == 0;
}
