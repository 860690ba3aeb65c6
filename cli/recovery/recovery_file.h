/* The document by which institutions go on after most nodes were lost (ledger/state/recovery.h), as
 * a file that goes from one to the next: a request, or its body while nobody has signed it.
 *
 * With an annex (recovery_annex.h) the file is
 *
 *   "concordat recovery 2\n" | sized request | sized annex | for each follow-up: sized envelope
 *
 * The request's salt is then the annex's hash and its id the salt's, so the signatures cover the
 * annex, and a request that was separated from it is recognised. */
#ifndef CLI_RECOVERY_RECOVERY_FILE_H
#define CLI_RECOVERY_RECOVERY_FILE_H

#include <jansson.h>

#include "base/arena.h"
#include "cli/recovery/recovery_followup.h"
#include "clients/core/request.h"
#include "ledger/state/recovery.h"

#define RECOVERY_FILE_ARENA_MAX ((size_t)1 << 30) /* for reading it again after each key */

struct recovery_file {
    const char *path;
    struct bytes wire;        /* of the request, in the arena */
    struct envelope envelope; /* signature_count 0: nobody has signed yet */
    struct recovery recovery;
    struct bytes annex; /* JSON; empty: it has none */
    struct recovery_followups followups;
};

/* Reads one into the arena. INVALID: it is something else; IO. */
err recovery_file_read(const char *path, struct arena *a, struct recovery_file *ret,
                       struct errtext *reterr) ERR_MUST_USE;

/* The new nodes, from a description like that of a founding (cli/genesis/genesis_spec.h). */
err recovery_nodes(const char *path, struct arena *a, struct recovery *ret,
                   struct errtext *reterr) ERR_MUST_USE;

/* Writes the document, which nobody has signed yet, on behalf of the party "ledger.X". */
err recovery_file_write(const char *path, const uint8_t ledger_id[32], const char *on_behalf,
                        const struct recovery *r, const json_t *annex,
                        struct errtext *reterr) ERR_MUST_USE;

/* Adds the signature of a governance key, and writes the file again. Beside the key a note is kept
 * of the document that it signed for an epoch (KEY.recovered): CONFLICT for another one of the same
 * epoch, because nodes of both would have the same numbers. DENIED: the annex, which need not be
 * in the file and may be NULL, lists the governance keys, and this is none. */
err recovery_file_sign(const struct recovery_file *f, const json_t *annex, const char *key,
                       struct errtext *reterr) ERR_MUST_USE;

/* The document without the signatures of keys that the ledger does not know or has revoked, with a
 * warning for each: one of them would void all others. In the arena. Fails with INVALID. */
err recovery_file_drop_strangers(const struct recovery_file *f, const struct ledger *l,
                                 struct arena *a, struct recovery_file *ret,
                                 struct errtext *reterr) ERR_MUST_USE;

/* What it says: as JSON, and in words. */
json_t *recovery_file_json(const struct recovery_file *f);
void recovery_file_tell(const struct recovery_file *f);

#endif
