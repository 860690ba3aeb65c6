/* Edits an earlier version's source so that it can follow a later one. The ledger lets no version
 * drop stored data (rules_successor_check), so the later tables, fields, limits and accounts are
 * declared too. No rule of the earlier version uses them. */
#ifndef CLI_TEMPLATE_CARRY_OVER_H
#define CLI_TEMPLATE_CARRY_OVER_H

#include "cli/template/tokens.h"

/* A name of the earlier version that a carried declaration needs for itself. */
struct carry_rename {
    struct bytes name;
    const char *replacement;
    struct carry_rename *next;
};

struct carry_over {
    const struct rules_program *old, *latest;
    uint32_t level; /* of the language */
    struct arena *arena;
    const struct source_tokens *tokens; /* of `old` */
    struct token_edit *edits;           /* of these tokens; the caller's */
    /* Results: */
    const char *appended; /* declarations for the end of the source; may be empty */
    const char *notes;    /* "table late, field member.note"; may be empty */
    struct carry_rename *renames;
};

/* Fills in the edits and the results. A conflict that it cannot resolve, such as a later table
 * with the name of an event's argument, is left for the compiler to report. */
void carry_over_declarations(struct carry_over *c);

/* A scan of a table whose `max` was raised may no longer fit the type of a definition. This takes
 * the later version's list limits, which change no value. Returns whether one was higher. */
bool carry_over_list_limits(struct carry_over *c);

/* Applies the renames to another source that uses these names: the read policy. */
void carry_over_renames(const struct carry_over *c, const struct source_tokens *k,
                        struct token_edit *edits);

/* Adds to the notes. */
void carry_over_note(struct carry_over *c, const char *note);

#endif
