/* The one public file of an institution that founds a ledger: a description (genesis_spec.h) of
 * itself alone, with certificates and keys in it instead of paths. `founding keygen` writes it,
 * `founding join` puts several together. */
#ifndef CLI_GENESIS_FOUNDER_H
#define CLI_GENESIS_FOUNDER_H

#include <jansson.h>

#include "cli/genesis/genesis_file.h"

enum { FOUNDER_BYTES_MAX = 1 << 20 };

/* A folder that `founding keygen` has filled: DIR/institution, node, client, parties. */
struct founder {
    const char *dir;
    char institution[NAME_BYTES_MAX + 1];
    char origin[ORIGIN_BYTES_MAX + 1];
};

/* Whose folder it is. NOT_FOUND with the remedy; IO, INVALID. */
err founder_read(const char *dir, struct founder *ret, struct errtext *reterr) ERR_MUST_USE;

/* The path of DIR/NAME, in the arena. */
const char *founder_path(const struct founder *f, struct arena *a, const char *name);

/* DIR/NAME-founder.json, in the arena. */
const char *founder_file(const struct founder *f, struct arena *a);

/* Writes the public file out of the folder's certificates and public keys. */
struct founder_addresses {
    const char *peer, *client; /* host:port */
};
err founder_write(const struct founder *f, const struct founder_addresses *at,
                  struct errtext *reterr) ERR_MUST_USE;

/* Adds one such file to a description: its institution, nodes (with the next numbers) and parties.
 * Checks that it belongs to the same ledger and that each node's certificate says what the file
 * says. The origin of an empty description becomes that of the file. */
err founder_join(json_t *description, const char *path, struct errtext *reterr) ERR_MUST_USE;

/* The fingerprint of one such file, as genesis_part_text gives it for the whole document. */
err founder_fingerprint(const char *path, char *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
