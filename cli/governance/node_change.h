/* What a change of the nodes asks for, from the words and options of a command. */
#ifndef CLI_GOVERNANCE_NODE_CHANGE_H
#define CLI_GOVERNANCE_NODE_CHANGE_H

#include "cli/common/session.h"

/* Options that describe a node. */
#define INSTITUTION_OPTION {"institution", "NAME", "institution that runs the node", false}
#define NEW_NODE_OPTIONS                                                                           \
    {"peer", "HOST:PORT", "the node's address for peers", false},                                  \
        {"client", "HOST:PORT", "the node's address for clients", false},                          \
        {"certificate", "FILE", "node certificate (node.crt) whose key is registered", false},     \
    {                                                                                              \
        "head-key", "FILE", "the node's public tree head key (head.key.pub)", false                \
    }

struct node_change {
    const char *verb;                /* "add" */
    const char *action;              /* of the reserved contract `ledger` */
    bool has_old, is_new, describes; /* NODE is there; NAME is new; options describe it */
};

/* Returns NULL if there is no such change. */
const struct node_change *node_change_find(const char *verb);

/* Appends the arguments of the action. NODE and NAME stand among the command's words from `first`
 * on. INVALID, NOT_FOUND, and what asking for the node table may say. */
err node_change_args(struct session *s, const struct node_change *c, size_t first,
                     struct buf *args) ERR_MUST_USE;

#endif
