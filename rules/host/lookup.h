/* Where the state of a contract can be searched for a party without scanning a table. */
#ifndef RULES_HOST_LOOKUP_H
#define RULES_HOST_LOOKUP_H

#include "base/arena.h"
#include "rules/rules.h"

enum { RULES_LOOKUPS_MAX = 256 };

struct rules_lookup {
    bool account;      /* otherwise the rows of a table */
    const char *start; /* of a place, up to the party: `wallet[` or `point["used",` */
};

/* Lists the contract's own tables whose first key is a party, or whose second key is one after an
 * enumeration, and its accounts with a party as their only key. The texts are in the arena. */
size_t rules_party_lookups(const struct rules_program *program, struct arena *a,
                           struct rules_lookup ret[RULES_LOOKUPS_MAX]);

/* Sets which key of an account family is the first that is a party. False if none is. */
bool rules_family_party_key(const struct rules_program *program, size_t family, size_t *ret);

/* Whether the contract's header declares that party. */
bool rules_declares_party(const struct rules_program *program, struct bytes party);

/* Whether a `uses` table lists the owner's first fields in their order. Only then can the importing
 * program print the stored rows. */
bool rules_import_has_layout(const struct rules_program *program, size_t table,
                             const struct rules_program *owner);

/* The name under which the header declares its party number `index`; empty after the last. */
struct bytes rules_role_name(const struct rules_program *program, size_t index);

/* The party that the header declares under that name; empty if none. */
struct bytes rules_party_in_role(const struct rules_program *program, struct bytes role);

bool rules_has_term(const struct rules_program *program, struct bytes name);

/* The day from which the text gives a term its value of that day; INT32_MIN if it has none. */
int32_t rules_term_since(const struct rules_program *program, struct bytes name, int32_t day);

/* The value of a string term on a day; empty if there is none. */
struct bytes rules_term_text(const struct rules_program *program, struct bytes name, int32_t day);

/* Whether there is such a Boolean term, and it is false on that day. */
bool rules_term_is_false(const struct rules_program *program, struct bytes name, int32_t day);

/* The value of an int or amount term on a day, in its measure's quanta; 0 if there is none. */
int64_t rules_term_number(const struct rules_program *program, struct bytes name, int32_t day);

#endif
