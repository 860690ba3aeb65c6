/* What a founding document says, each thing that a signature covers: as JSON and for people. */
#ifndef CLI_GENESIS_GENESIS_SHOW_H
#define CLI_GENESIS_GENESIS_SHOW_H

#include <jansson.h>

#include "cli/genesis/genesis_file.h"

enum { PART_TEXT_SIZE = 8 * 5 }; /* "1f2e 3d4c ...": eight groups and a NUL */

/* All of it; the caller owns the reference. */
json_t *genesis_show_json(const struct genesis_file *f);

/* Sets "hosts" and "non_hosting", two lists of names. */
void genesis_show_add_hosts(const struct genesis *g, json_t *to);

/* "valid" or "FALSE" for each institution that has signed. */
json_t *genesis_show_signers(const struct genesis_sig *sig);

/* Prints it, in the order in which one reads it. */
void genesis_show_text(const struct genesis_file *f);

/* The first 128 bits of genesis_part_hash, as people read them to each other. */
void genesis_part_text(const struct genesis *g, struct bytes institution, char ret[PART_TEXT_SIZE]);

#endif
