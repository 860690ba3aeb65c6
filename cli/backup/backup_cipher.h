/* Files of a backup, encrypted (crypto/cipher.h), in pieces of BACKUP_PIECE_BYTES. The manifest
 * is not: it names the key, and has sizes and sums of what the files hold. */
#ifndef CLI_BACKUP_BACKUP_CIPHER_H
#define CLI_BACKUP_BACKUP_CIPHER_H

#include "cli/backup/catalog.h"
#include "crypto/cipher.h"

enum { BACKUP_PIECE_BYTES = 1 << 20 };

/* How long the file is that holds so many bytes. */
uint64_t backup_cipher_size(uint64_t size);

/* Makes a plain backup of an encrypted one in the directory `to`, with the key in a file. The
 * manifest comes last. CORRUPT: a file is missing or damaged. DENIED: another key. INVALID: it is
 * not encrypted. FULL, IO. */
err backup_decrypt(const struct backup *b, const char *key_path, const char *to, bool silent,
                   struct errtext *reterr) ERR_MUST_USE;

#endif
