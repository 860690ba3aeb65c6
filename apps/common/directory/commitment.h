/* Salted hashes of a person's row. Ledgers hold them, so neither the encoding nor the normalization
 * may ever change (docs/reference/directory.md). */
#ifndef APPS_COMMON_DIRECTORY_COMMITMENT_H
#define APPS_COMMON_DIRECTORY_COMMITMENT_H

#include <jansson.h>

#include "apps/common/people/people.h"

enum {
    SALT_BYTES = 32,
    COMMITMENT_TEXT_SIZE = 65,
    COMMITTED_VALUE_SIZE = 8 * PEOPLE_CELL_MAX, /* a name is joined from up to six cells */
};

/* In hexadecimal. */
struct commitment {
    char details[COMMITMENT_TEXT_SIZE];
    char account[COMMITMENT_TEXT_SIZE]; /* empty if the person has no IBAN */
};

/* A cell without what saving or typing may vary: spacing, line endings, the encoding of accents,
 * the case of an IBAN. The account holder defaults to the name. Returns `ret`. */
const char *committed_value(const struct person *p, enum people_column column,
                            char ret[COMMITTED_VALUE_SIZE]);

bool committed_value_equal(const struct person *a, const struct person *b,
                           enum people_column column);
bool committed_account_equal(const struct person *a, const struct person *b);
bool committed_row_equal(const struct person *a, const struct person *b);

/* The owner is not hashed, so that an account keeps its commitment under her successor. */
struct commitment commitment_of(const char *contract, const struct person *p,
                                const uint8_t salt[SALT_BYTES]);

bool commitment_equal(const struct commitment *a, const struct commitment *b);

/* Replaces the commitment of an erased person. It identifies her salt and nothing else, so that a
 * restored copy of her rows can be told from a new entry. Without a salt, it stands for any. */
struct commitment commitment_of_erasure(const uint8_t *salt);
bool commitment_is_erasure(const struct commitment *c);
bool commitment_erases(const struct commitment *c, const uint8_t salt[SALT_BYTES]);

/* {salt, values}: what a browser needs to compute the account's commitment. */
json_t *commitment_proof(const struct person *p, const uint8_t salt[SALT_BYTES]);

/* Whether a proof gives this account commitment for p's party. Sets p's account cells to views. */
bool commitment_check_proof(const char *contract, const json_t *proof, const char *account,
                            struct person *p);

#endif
