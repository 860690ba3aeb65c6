/* The founding document as commands hold it: its bytes, what they say, and its contracts. */
#ifndef CLI_GENESIS_GENESIS_FILE_H
#define CLI_GENESIS_GENESIS_FILE_H

#include "base/arena.h"
#include "proto/genesis.h"
#include "rules/rules.h"

struct genesis_file {
    struct arena arena;
    struct buf wire;
    struct genesis *genesis; /* views into wire */
    uint8_t id[32];          /* of the ledger */
    struct rules_registry *registry;
    /* Compiled, in the order of genesis->contracts; NULL: a text that does not compile. */
    struct rules_program *programs[GENESIS_CONTRACTS_MAX];
};

/* Reads one. On failure *ret is empty. Fails with NOT_FOUND, IO, LIMIT, INVALID or UNSUPPORTED. */
err genesis_file_read(const char *path, struct genesis_file *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* Makes one of what people have described (lists in any order, as genesis_spec_read leaves them).
 * Nothing is written. On failure *ret is empty. INVALID, LIMIT, UNSUPPORTED (level). */
err genesis_file_make(struct genesis *from, struct genesis_file *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* Do the examples in the contracts hold? If not, no node would start. INVALID: which does not. */
err genesis_file_examples(const struct genesis_file *f, struct errtext *reterr) ERR_MUST_USE;

/* Opens a ledger with it in a temporary folder: whatever a node would refuse at its first start is
 * refused here. Fails with INVALID. */
err genesis_file_try(const struct genesis_file *f, struct errtext *reterr) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void genesis_file_done(struct genesis_file *f);

/* A party that must sign events of a founding contract and is not among the founding parties, or
 * false. */
bool genesis_file_missing(const struct genesis_file *f, struct bytes *ret_party,
                          struct bytes *ret_contract);

/* The institution of that name, or NULL. */
const struct institution *genesis_file_institution(const struct genesis_file *f, const char *name);

/* Hash over everything that the document says of one institution: certificate authorities, keys,
 * nodes (without their numbers) and parties. The same for the file that the institution itself made
 * (`founding keygen`), so that two people can compare it on the phone. */
void genesis_part_hash(const struct genesis *g, struct bytes institution, uint8_t ret[32]);

#endif
