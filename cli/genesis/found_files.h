/* The files that nobody should have to write by hand: a node's configuration and a profile. */
#ifndef CLI_GENESIS_FOUND_FILES_H
#define CLI_GENESIS_FOUND_FILES_H

#include "cli/genesis/founder.h"

struct found_files {
    struct founder own;
    const struct genesis_file *genesis;
    const char *data;   /* directory of the node's data; NULL: beside its node.yaml */
    const char *listen; /* the first node's host to listen on; NULL for listen_at's default */
    const char *gateways[INSTITUTIONS_MAX]; /* URLs, in the genesis' order; NULL: none */
    struct cert *rotated_ca; /* set by found_files_write; NULL if the genesis has the CA */
};

/* Takes one --gateway: "URL" for the own institution, or "INSTITUTION=URL". Fails with INVALID. */
err found_files_add_gateway(struct found_files *files, const char *option,
                            struct errtext *reterr) ERR_MUST_USE;

/* The URL of an institution's gateway, or NULL. */
const char *found_files_gateway(const struct found_files *files, struct bytes institution);

/* The path of the officer's profile. Returns NULL if the folder is of release 0.2, which made no
 * certificate for it. */
const char *found_files_officer(const struct found_files *files, struct arena *a);

/* Writes each node's node.yaml and backup profile, and the profiles for people and the officer;
 * DIR/gateway too, if the own institution has a gateway. Settings in an existing node.yaml or
 * gateway.yaml are kept. Fails with IO, INVALID or NOT_FOUND. */
err found_files_write(const struct found_files *files, struct arena *a,
                      struct errtext *reterr) ERR_MUST_USE;

#endif
