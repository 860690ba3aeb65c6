/* What `keygen` does, for itself and for `found`, which makes several keys at once. Options are
 * taken from *g, as the command's own; each tells on standard output which files it wrote. */
#ifndef CLI_COMMANDS_KEYGEN_H
#define CLI_COMMANDS_KEYGEN_H

#include "base/bytes.h"
#include "cli/common/command.h"

enum { KEYGEN_PATH_MAX = 4096 };

/* An Ed25519 key to be made. */
struct keygen_key {
    const char *what, *path;
    struct bytes passphrase; /* empty: the file is not encrypted */
};

/* Writes it, and its public text in PATH.pub. EXISTS unless --force is given; IO. */
err keygen_sign_key(const struct given *g, const struct keygen_key *key,
                    struct errtext *reterr) ERR_MUST_USE;

/* `keygen institution` and `keygen party`, when the passphrase is known (empty: none). */
err keygen_institution(const struct given *g, struct bytes passphrase,
                       struct errtext *reterr) ERR_MUST_USE;
err keygen_party(const struct given *g, struct bytes passphrase,
                 struct errtext *reterr) ERR_MUST_USE;

/* ca.key and ca.crt of an institution in a folder that is there. */
err keygen_ca(const struct given *g, const char *institution, const char *dir,
              struct errtext *reterr) ERR_MUST_USE;

/* The file from which later commands take institution and origin. */
err keygen_names(const char *dir, const char *institution, const char *origin,
                 struct errtext *reterr) ERR_MUST_USE;

/* "WHAT: PATH", or a line of JSON. */
void keygen_tell(const struct given *g, const char *what, const char *path);

/* With --force an old key is removed first: a private key is never overwritten by accident. */
void keygen_make_way(const struct given *g, const char *path);

/* PATH_MAX of ret: DIR/NAME. */
void keygen_join(char ret[KEYGEN_PATH_MAX], const char *dir, const char *name);

#endif
