/* Signatures of the founding document: made, kept apart from the document, and merged. */
#ifndef CLI_GENESIS_GENESIS_SIGN_H
#define CLI_GENESIS_GENESIS_SIGN_H

#include "cli/genesis/genesis_file.h"

struct genesis_signing {
    const char *institution, *key; /* who signs, with which governance key (a file) */
    const char *sig;               /* the file that gets the signature */
};

/* Adds the institution's signature to the file `sig`, which may be absent; *ret_count: how many it
 * has then.
 * UNSUPPORTED, INVALID: a level that this release does not found. */
err genesis_sign(const struct genesis_file *f, const struct genesis_signing *s, uint32_t *ret_count,
                 struct errtext *reterr) ERR_MUST_USE;

/* Puts the signatures of all files into one, each checked. IO, INVALID, CONFLICT (of another
 * document), DENIED (who is missing or whose is false). */
err genesis_signatures_merge(const struct genesis_file *f, const char *const paths[], size_t count,
                             const char *out, struct errtext *reterr) ERR_MUST_USE;

#endif
