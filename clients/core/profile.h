/* A profile: whom to ask and who one is, so that commands are short. JSON:
 *
 *   { "origin": "concordat.example/roquefort", "ledger_id": "64 hex digits",
 *     "nodes": [ {"name": "ville", "address": "127.0.0.1:7101"} ],
 *     "ca": ["ville/ca.crt"], "cert": "client.crt", "key": "client.key",
 *     "parties": {"enedis": "enedis.key"}, "governance": {"ville": "governance.key"},
 *     "officers": {"ville.anna": "officer.key"} }
 *
 * Paths are relative to the profile's folder. Only origin, ledger_id, nodes, ca, cert and key must
 * be there. In place of cert and key, "person" or "auditor" names one of the parties: the command
 * opens sessions with its key (login.h). Or "session" names a file that holds one which was opened
 * elsewhere; it counts at one node, so the profile has one. */
#ifndef CLI_PROFILE_H
#define CLI_PROFILE_H

#include "base/arena.h"
#include "base/err.h"

enum { PROFILE_NODES_MAX = 16, PROFILE_CAS_MAX = 32, PROFILE_KEYS_MAX = 256 };

struct profile_node {
    const char *name, *address;
    const char *institution, *gateway; /* for browsers, of `written`; or NULL */
};

struct profile_key {
    const char *name, *path;
};

struct profile;
struct sign_key;

/* What the program that reads a profile does in its own way. */
struct profile_host {
    /* Gives the key of the profile's person or auditor, which the caller frees. */
    err (*read_key)(const struct profile *p, struct sign_key **ret, struct errtext *reterr);
    void (*warn)(const char *text); /* may be NULL */
    const char *party;              /* whose key it has without the profile, or NULL */
    void *ctx;
};

struct profile {
    struct profile_host host;
    struct arena arena; /* holds all texts */
    const char *path;
    const char *origin;
    uint8_t ledger_id[32];
    struct profile_node nodes[PROFILE_NODES_MAX]; /* as the ledger last told them (addresses.h) */
    size_t node_count;
    uint64_t nodes_height;                          /* of that (revision.h); 0: it never did */
    struct profile_node written[PROFILE_NODES_MAX]; /* as they stand in the file */
    size_t written_count;
    const char *cas[PROFILE_CAS_MAX];
    size_t ca_count;
    const char *cert, *key; /* both NULL, or ... */
    const char *party;      /* ... this one: who reads by its key */
    bool auditor;
    const char *session; /* of that party, in place of its key; or NULL */
    /* Names as signing parties: "enedis", "ledger.ville", "ledger.ville.anna". */
    struct profile_key keys[PROFILE_KEYS_MAX];
    size_t key_count;
    uint32_t invitation_days; /* the default expiry of invitations; 0: none */
};

/* Reads one profile, whose name is copied. NOT_FOUND: it cannot be read; CORRUPT: no JSON;
 * INVALID, LIMIT. */
err profile_read(const char *path, const struct profile_host *host, struct profile *ret,
                 struct errtext *reterr) ERR_MUST_USE;

/* Frees the texts; accepts an all-zero struct. */
void profile_done(struct profile *p);

/* The key file of a signing party, or NULL. */
const char *profile_key_path(const struct profile *p, const char *party);

#endif
