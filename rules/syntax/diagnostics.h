/* From feature level 2 on, rewrites "expected X" errors to name the wrong token: to the parser `12
 * EURO` ends an argument too early, but the author has misspelt a unit. */
#ifndef RULES_SYNTAX_DIAGNOSTICS_H
#define RULES_SYNTAX_DIAGNOSTICS_H

#include "rules/model/compile.h"

/* Improves c->diag->message, which is about that token; returns the token that it is about then. */
uint32_t reword_message(struct compile *c, uint32_t token);

/* The unit of the registry that a word may be meant for ("kwh", "euros", "€"), or NULL. It lives as
 * long as the registry. */
const char *reword_unit(const struct rules_registry *registry, struct bytes word);

#endif
