/* Registers the key that an invitation code stands for. docs/internals/web-ui.md has the code's
 * form, and pages/src/entry/code.ts reads it. Failures are in the session's `why`. */
#ifndef APPS_COMMON_LETTERS_INVITATION_KEY_H
#define APPS_COMMON_LETTERS_INVITATION_KEY_H

#include "cli/governance/key_options.h"
#include "crypto/sign.h"
#include "proto/persons.h"
#include "proto/service.h"

enum { INVITATION_DAYS_DEFAULT = 30 }; /* a letter is posted, and opened after a holiday */

enum {
    SECRET_SYMBOLS = 26, /* of five bits each */
    CHECK_SYMBOLS = 4,
    GROUP_SYMBOLS = 5,
    CODE_SIZE = (SECRET_SYMBOLS + CHECK_SYMBOLS) / GROUP_SYMBOLS * (GROUP_SYMBOLS + 1),
};

struct invitation {
    const char *party, *officer;
    char code[CODE_SIZE];
    uint8_t key[SIGN_PUBLIC_SIZE];
    struct key_expiry expiry;
    bool known, lost;
    struct keys_reply had;
};

/* From --expires, or the profile's or the built-in default. Fails with DENIED below the current
 * feature level. */
err invitation_read_expiry(struct session *s, struct key_expiry *ret) ERR_MUST_USE;

/* Sets `known` and `had`. With closed books a name that nobody has is refused like one of others.
 * Both are taken for new, and the ledger says which it is. */
err invitation_ask_keys(struct session *s, struct invitation *v) ERR_MUST_USE;

/* Sets `code` and `key`. */
void invitation_make_code(const struct profile *p, struct invitation *v);

/* Ends the lost keys, then registers `key`; the answer is the last, or the first no. */
err invitation_enter(struct session *s, const struct invitation *v,
                     struct submit_reply **ret) ERR_MUST_USE;

/* Only revokes the keys in `had`, of which there must be one. */
err invitation_revoke_keys(struct session *s, const struct invitation *v,
                           struct submit_reply **ret) ERR_MUST_USE;

/* Returns the link that contains the code, or NULL if neither --url nor the profile names a
 * gateway. */
const char *invitation_address(struct session *s, const struct invitation *v);

#endif
