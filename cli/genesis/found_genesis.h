/* The genesis during founding: joined from the founders' files, signed by each, and completed with
 * the others' signatures. */
#ifndef CLI_GENESIS_FOUND_GENESIS_H
#define CLI_GENESIS_FOUND_GENESIS_H

#include "cli/common/keygen.h"
#include "cli/genesis/founder.h"

struct found_join {
    struct text_list founders, contracts; /* paths */
    struct text_list measures;            /* empty: the defaults */
    const char *zone;
    bool public_reading;
};

/* Reads all files into *ret, in the arena. Fails with INVALID, CONFLICT, NOT_FOUND or IO. */
err found_genesis_join(const struct found_join *join, struct arena *a, struct genesis *ret,
                       struct errtext *reterr) ERR_MUST_USE;

/* As genesis_file_make, and refuses a genesis with which no ledger could work. */
err found_genesis_make(struct genesis *from, struct genesis_file *ret,
                       struct errtext *reterr) ERR_MUST_USE;

/* Compares the institution's part with the file that it sent. Fails with INVALID or CONFLICT. */
err found_genesis_check_part(const struct founder *own, const struct genesis_file *f,
                             struct arena *a, struct errtext *reterr) ERR_MUST_USE;

/* The entry of the node whose files are in the subfolder with that index, or NULL. */
const struct node_entry *found_genesis_node(const struct founder *own, const struct genesis_file *f,
                                            size_t index, struct arena *a);

/* How many nodes of the genesis have a subfolder here. */
size_t found_genesis_node_count(const struct founder *own, const struct genesis_file *f,
                                struct arena *a);

/* INSTITUTION.sig in the working directory. */
const char *found_genesis_signature_path(const struct founder *own, struct arena *a);

/* Writes that file, and keeps the genesis in the folder. See genesis_sign for the errors. */
err found_genesis_sign(const struct founder *own, const struct genesis_file *f, struct arena *a,
                       struct errtext *reterr) ERR_MUST_USE;

/* Reads the signed genesis and stores all signatures beside it. Call genesis_file_done also on
 * failure. NOT_FOUND: not signed yet; otherwise as genesis_signatures_merge. */
err found_genesis_complete(const struct founder *own, struct text_list signatures, struct arena *a,
                           struct genesis_file *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
