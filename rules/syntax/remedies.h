/* From feature level 4 on, says what to write where a message would only name the expected token.
 * The ledger records these texts for rejected contracts. */
#ifndef RULES_SYNTAX_REMEDIES_H
#define RULES_SYNTAX_REMEDIES_H

#include "rules/model/compile.h"

/* May replace c->diag->message, which is about that token. */
void remedy_at_token(struct compile *c, uint32_t token);

/* Names the formatter by its current command. */
void remedy_respell(struct compile *c);

#endif
