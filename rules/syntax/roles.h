/* Infers the roles of tokens from their neighbours, for a text that the parser cannot take by
 * itself: a source with modules, a module, a read policy or a test file. */
#ifndef RULES_SYNTAX_ROLES_H
#define RULES_SYNTAX_ROLES_H

#include "rules/model/lex.h"

enum { ROLES_BRACKETS_MAX = 200 }; /* more than the compiler's limits for blocks and expressions */

/* Sets the roles that the layout depends on, and marks a contract's title as silent. The tokens end
 * with TOKEN_END. Returns NULL, or a bracket that is unmatched or nested too deeply. */
const struct token *roles_infer(struct token *tokens);

/* Whether the name is a unit in some registry. Variables begin in lower case, currencies do not. */
bool roles_may_be_unit(struct bytes name);

/* Whether t is the `needs` of a module's `needs a == b`. */
bool roles_begins_comparison(const struct token *t);

/* Whether t begins a section of a `keep`, once its role is set. */
bool roles_is_section(const struct token *t);

#endif
