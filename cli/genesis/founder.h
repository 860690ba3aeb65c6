/* The one public file of an institution that founds a ledger: a description (genesis_spec.h) of
 * itself alone, with certificates and keys in it instead of paths. `founding keygen` writes it,
 * `founding join` puts several together. */
#ifndef CLI_GENESIS_FOUNDER_H
#define CLI_GENESIS_FOUNDER_H

#include <jansson.h>

#include "cli/genesis/genesis_file.h"

enum { FOUNDER_NODES_MAX = 2 };

/* A folder that `founding keygen` has filled: DIR/institution, client, parties, and a subfolder
 * for each of its nodes. */
struct founder {
    const char *dir;
    char institution[NAME_BYTES_MAX + 1];
    char origin[ORIGIN_BYTES_MAX + 1];
};

/* Whose folder it is. NOT_FOUND with the remedy; IO, INVALID. */
err founder_read(const char *dir, struct founder *ret, struct errtext *reterr) ERR_MUST_USE;

/* The path of DIR/NAME, in the arena. */
const char *founder_path(const struct founder *f, struct arena *a, const char *name);

/* The subfolder of the institution's node with that index: "node", "node2". */
const char *founder_node_folder(size_t index, struct arena *a);

/* The path of a file in that subfolder, in the arena. */
const char *founder_node_path(const struct founder *f, size_t index, struct arena *a,
                              const char *name);

/* The name of that node: "ville", "ville2". */
const char *founder_node_name(const struct founder *f, size_t index, struct arena *a);

/* DIR/NAME-founder.json, in the arena. */
const char *founder_file(const struct founder *f, struct arena *a);

/* Writes the public file out of the folder's certificates and public keys. */
struct founder_addresses {
    const char *peer, *client; /* host:port */
};
err founder_write(const struct founder *f, const struct founder_addresses *nodes, size_t node_count,
                  struct errtext *reterr) ERR_MUST_USE;

/* Adds one such file to a description: its institution, nodes (with the next numbers) and parties.
 * Checks that it belongs to the same ledger and that each node's certificate says what the file
 * says. The origin of an empty description becomes that of the file. */
err founder_join(json_t *description, const char *path, struct errtext *reterr) ERR_MUST_USE;

/* The fingerprint of one such file, as genesis_part_text gives it for the whole document. */
err founder_fingerprint(const char *path, char *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
