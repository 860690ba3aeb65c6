/* Passphrases of people's keys: of governance, officers and parties, and of an authority if one
 * gave it one. They come from a file (--passphrase-file, then $CONCORDAT_PASSPHRASE_FILE), one a
 * line, or else a person is asked on the terminal. What opened one key is tried on the next. */
#ifndef CLI_COMMON_PASSPHRASE_H
#define CLI_COMMON_PASSPHRASE_H

#include "crypto/cert.h"
#include "crypto/sign.h"

enum { PASSPHRASE_BYTES_MAX = 1023 }; /* what libcrypto takes */

/* Sets the passphrase file that the command line names. `path` is NULL if it names none. */
void passphrase_file(const char *path);

/* Whether a file is named: then new keys of people are encrypted, too. */
bool passphrase_file_named(void);

/* Whether somebody can be asked. */
bool passphrase_terminal(void);

/* As sign_key_from_pem and cert_key_read, of a key that may be encrypted. INVALID when there is
 * nobody to ask, with what to do; DENIED: no passphrase opens it. */
err passphrase_sign_key(const char *path, struct bytes pem, struct sign_key **ret,
                        struct errtext *reterr) ERR_MUST_USE;
err passphrase_cert_key(const char *path, struct cert_key **ret,
                        struct errtext *reterr) ERR_MUST_USE;

/* Prompts once, for a buffer with room for PASSPHRASE_BYTES_MAX. Known passphrases are not tried,
 * since a token counts failures. INVALID: no terminal; CANCELLED. */
err passphrase_ask_pin(const char *token, struct buf *ret, struct errtext *reterr) ERR_MUST_USE;

/* One for new keys: the first line of the file, or typed twice. The view lasts as long as the
 * process. With may_be_none an empty one is an answer. INVALID as above. */
err passphrase_new(const char *whose, bool may_be_none, struct bytes *ret,
                   struct errtext *reterr) ERR_MUST_USE;

#endif
