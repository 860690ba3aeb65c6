/* The node table as the nodes tell it. */
#ifndef CLI_NODE_TABLE_H
#define CLI_NODE_TABLE_H

#include "clients/core/session_ask.h"
#include "proto/service.h"

/* Asks a node for its table, with the removed nodes if `ever`; *ret lives in the session's
 * arena. */
err node_table_ask(struct session *s, bool ever, struct nodes_reply **ret) ERR_MUST_USE;

/* Whether the text is the node's NAME or INSTITUTION/NAME. */
bool node_table_is_called(const struct node_entry_shown *n, const char *text);

/* The node that an entry of a profile stands for: by its client address, else by its name, and a
 * present one rather than a removed one. NULL: none. */
const struct node_entry_shown *node_table_find(const struct nodes_reply *r, const char *name,
                                               const char *address);

/* "4", "ville2" or "ville/ville2" as the number of a node. NOT_FOUND, INVALID: of several. Numbers
 * are not looked up. */
err node_table_resolve(struct session *s, const char *text, uint64_t *ret) ERR_MUST_USE;

#endif
