/* From feature level 4 on, these functions replace some "token expected" messages with advice on
 * what to write. The ledger records these texts for rejected contracts. */
#ifndef RULES_SYNTAX_REMEDIES_H
#define RULES_SYNTAX_REMEDIES_H

#include "rules/model/compile.h"

/* May replace c->diag->message, which is about that token. */
void remedy_at_token(struct compile *c, uint32_t token);

/* Replaces the message's hint about the formatter with one that names the current command. */
void remedy_update_fmt_hint(struct compile *c);

#endif
