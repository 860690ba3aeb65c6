/* The document by which institutions go on after most nodes were lost (ledger/state/recovery.h), as
 * a file that goes from one to the next: a request, or its body while nobody has signed it. */
#ifndef CLI_RECOVERY_RECOVERY_FILE_H
#define CLI_RECOVERY_RECOVERY_FILE_H

#include <jansson.h>

#include "base/arena.h"
#include "clients/core/request.h"
#include "ledger/state/recovery.h"

struct recovery_file {
    const char *path;
    struct bytes wire;        /* of the whole file, in the arena */
    struct envelope envelope; /* signature_count 0: nobody has signed yet */
    struct recovery recovery;
};

/* Reads one into the arena, which has room for two envelopes. INVALID: it is something else; IO. */
err recovery_file_read(const char *path, struct arena *a, struct recovery_file *ret,
                       struct errtext *reterr) ERR_MUST_USE;

/* The new nodes, from a description like that of a founding (cli/genesis/genesis_spec.h). */
err recovery_nodes(const char *path, struct arena *a, struct recovery *ret,
                   struct errtext *reterr) ERR_MUST_USE;

/* Writes the document, which nobody has signed yet, on behalf of the party "ledger.X". */
err recovery_file_write(const char *path, const uint8_t ledger_id[32], const char *on_behalf,
                        const struct recovery *r, struct errtext *reterr) ERR_MUST_USE;

/* Adds the signature of a governance key, and writes the file again. Beside the key a note is kept
 * of the document that it signed for an epoch (KEY.recovered): CONFLICT for another one of the same
 * epoch, because nodes of both would have the same numbers. */
err recovery_file_sign(const struct recovery_file *f, const char *key,
                       struct errtext *reterr) ERR_MUST_USE;

/* What it says: as JSON, and in words. */
json_t *recovery_file_json(const struct recovery_file *f);
void recovery_file_tell(const struct recovery_file *f);

#endif
