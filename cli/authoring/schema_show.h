/* The schema of a contract for people, and as JSON. */
#ifndef CLI_AUTHORING_SCHEMA_SHOW_H
#define CLI_AUTHORING_SCHEMA_SHOW_H

#include <jansson.h>

#include "proto/schema.h"

/* Appends a type as a contract writes it: "list<Reading by meter, max 20>". */
void schema_put_type(struct buf *out, const struct schema_type *t);

/* Appends who must sign, to follow "signed by". */
void schema_put_signers(struct buf *out, const struct schema_signers *s);

/* Appends how the legal date is found, to follow "dated". */
void schema_put_legal_date(struct buf *out, const struct schema_legal_date *d);

/* Appends "solar.roquefort, version 1, from 2026-07-01". */
void schema_put_heading(struct buf *out, const struct contract_info *c);

/* Appends all of it as tables. */
void schema_put_tables(struct buf *out, const struct schema_reply *s);

/* A new object with the members of SchemaReply that the text decides. Kinds are in lower case, days
 * are texts, and what a kind does not have is left out. */
json_t *schema_json(const struct schema_reply *s);

#endif
