#include "clients/core/node_table.h"

#include <stdlib.h>
#include <string.h>

err node_table_ask(struct session *s, bool ever, struct nodes_reply **ret)
{
    struct bytes answer;
    struct nodes_request q = {.ever = ever};
    nodes_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_NODES, &answer));
    return nodes_reply_decode(answer, &s->arena, ret, &s->why);
}

bool node_table_is_called(const struct node_entry_shown *n, const char *text)
{
    const char *slash = strchr(text, '/');
    bool institution =
        slash == NULL || bytes_equal(n->institution, bytes_of(text, (size_t)(slash - text)));
    return institution && bytes_equal(n->name, bytes_text(slash == NULL ? text : slash + 1));
}

const struct node_entry_shown *node_table_find(const struct nodes_reply *r, const char *name,
                                               const char *address)
{
    const struct node_entry_shown *found = NULL;
    unsigned best = 0;
    for (size_t i = 0; i < r->node_count; i++) {
        const struct node_entry_shown *row = &r->nodes[i];
        const unsigned match = bytes_equal(row->client_address, bytes_text(address)) ? 4
                               : node_table_is_called(row, name)                     ? 2
                                                                                     : 0;
        const unsigned rank = match + (row->wish != NODE_WISH_REMOVED);
        if (match > 0 && rank >= best) {
            found = row;
            best = rank;
        }
    }
    return found;
}

err node_table_resolve(struct session *s, const char *text, uint64_t *ret)
{
    struct nodes_reply *r = NULL;
    uint64_t found = 0;
    if (text[0] != '\0' && text[strspn(text, "0123456789")] == '\0' && strlen(text) < 19) {
        *ret = strtoull(text, NULL, 10);
        return err_ok();
    }
    TRY(node_table_ask(s, false, &r));
    for (size_t i = 0; i < r->node_count; i++) {
        if (r->nodes[i].wish == NODE_WISH_REMOVED || !node_table_is_called(&r->nodes[i], text)) {
            continue;
        }
        if (found != 0) {
            return err_fail(&s->why, ERR_INVALID, "several nodes are called %s: say INSTITUTION/%s",
                            text, text);
        }
        found = r->nodes[i].id;
    }
    if (found == 0) {
        return err_fail(&s->why, ERR_NOT_FOUND, "no node is called %s; see `concordat node list`",
                        text);
    }
    *ret = found;
    return err_ok();
}
