/* The note that tells a node which of its backups was last proved: the file `proved` in the
 * directory of backups, one line of text. `concordat backup verify` writes it, the node reads it.
 *
 *   concordat-proved 1 AT_NS HEIGHT RECORDS [EPOCH]     of the wall clock; what the backup has
 *
 * The first epoch is left out, as in the notes of releases up to 0.4.
 */
#ifndef STORAGE_PROVED_H
#define STORAGE_PROVED_H

#include "base/buf.h"
#include "base/err.h"

#define PROVED_FILE "proved"
enum { PROVED_BYTES_MAX = 128 };

struct proved {
    uint64_t at_ns; /* 0: none is known */
    uint64_t height, records;
    uint64_t epoch; /* of the backup (ledger/state/recovery.h) */
};

void proved_encode(const struct proved *p, struct buf *ret);

/* INVALID: it is no such line. */
err proved_decode(struct bytes text, struct proved *ret) ERR_MUST_USE;

#endif
