/* Typed stubs: the source of a module whose class stands for one contract, over the client library
 * of its language. What the languages share is here: names, texts, and what an event's doc says.
 *
 * Names of a contract begin with a letter, so those of a stub's own begin with an underscore.
 * Titles and words are written by others: they become code only through stubs_put_literal and
 * stubs_put_doc. */
#ifndef CLI_AUTHORING_STUBS_H
#define CLI_AUTHORING_STUBS_H

#include "proto/schema.h"

/* Each appends a whole module. An arena of LEDGER_QUERY_ARENA_MAX bytes does. */
void stubs_python(const struct schema_reply *s, struct arena *a, struct buf *out);
void stubs_typescript(const struct schema_reply *s, struct arena *a, struct buf *out);

/* ---- for those two ---- */

/* What a program gives, or what it is given: the libraries take more forms than they answer in. */
enum stubs_way { STUBS_TAKEN, STUBS_READ };

struct stubs {
    const struct schema_reply *schema;
    struct arena *arena;
    struct buf *out;
    const char *contract;    /* the class: "SolarRoquefort" */
    const char **records[2]; /* by way and index; NULL: no row holds that record */
    const char **rows;       /* by index of the table: "MemberRow" */
    const char **arguments;  /* by index of the event: "AdmitArgs" */
};

/* Gives each type a name of its own, and none of `reserved`: words with a blank on either side. */
struct stubs stubs_begin(const struct schema_reply *s, const char *reserved, struct arena *a,
                         struct buf *out);

/* The name of a record's type. */
const char *stubs_record(const struct stubs *g, struct bytes record, enum stubs_way way);

/* The name itself; with one more underscore if it is a reserved word and any number of them, so
 * that no two names become one: from_, from__. */
const char *stubs_name(const struct stubs *g, struct bytes name, const char *reserved);

size_t stubs_count_optional(struct schema_fields fields);

/* Whether a request can ask for it. */
bool stubs_is_callable(const struct schema_event *e);

/* Appends a string literal that both languages read alike. */
void stubs_put_literal(struct buf *out, struct bytes text);

/* Appends lines, each behind `margin`, in which nothing ends a docstring or a comment. */
void stubs_put_doc(const struct stubs *g, struct bytes text, const char *margin);

/* Lines that tell an event, or the contract; in the arena. */
struct bytes stubs_event_doc(const struct stubs *g, const struct schema_event *e);
struct bytes stubs_contract_doc(const struct stubs *g);

#endif
