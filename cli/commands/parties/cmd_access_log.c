/* concordat access-log show: queries each node's access log for reads of a person's data. */
#include "cli/commands/commands.h"

#include <stdio.h>

#include "cli/commands/records/personal_data.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "clients/core/addresses.h"
#include "input/json_access.h"
#include "proto/persons.h"

enum { DEADLINE_S = 3, PAGES_MAX = 4096 }; /* what a node with the largest looks_mib may need */

static const struct option OPTIONS[] = {
    {"node", "NAME", "query only this node; default: all nodes", false},
    {"deadline", "SECONDS", "timeout for each node; default: 3", false},
    {NULL, NULL, NULL, false},
};

static void take_page(const struct looks_reply *r, json_t *node)
{
    json_set_int(node, "kept_days", r->kept_days);
    json_object_set_new(node, "since",
                        r->since_ns == 0 ? json_null() : show_time_json(r->since_ns));
    json_object_set_new(node, "open_books", json_boolean(r->open_books));
    for (size_t i = 0; i < r->look_count; i++) {
        const struct look *l = &r->looks[i];
        json_array_append_new(json_object_get(node, "looks"),
                              json_pack("{so so so so sb}", "time", show_time_json(l->time_ns),
                                        "reader", show_text(l->reader), "kind", show_text(l->kind),
                                        "contract", show_text(l->contract), "everybody",
                                        l->everybody));
    }
}

static err take_pages(struct session *s, struct client *c, json_t *node)
{
    buf_clear(&s->token);
    for (size_t i = 0; i < PAGES_MAX; i++) {
        struct looks_reply *r = NULL;
        struct bytes answer;
        buf_clear(&s->request);
        looks_request_encode(&(struct looks_request){buf_bytes(&s->token)}, &s->request);
        TRY(client_ask(c, METHOD_LOOKS, &s->request, &s->arena, &answer, &s->why));
        TRY(looks_reply_decode(answer, &s->arena, &r, &s->why));
        take_page(r, node);
        if (!session_next_page(s, r->next_page_token)) {
            return err_ok();
        }
    }
    return err_fail(&s->why, ERR_LIMIT,
                    "its access log has no last page; report this to its institution");
}

static err ask_node(struct session *s, const char *name, uint64_t deadline_s, json_t *nodes)
{
    const struct client_options o = {
        .profile = &s->profile, .node = name, .deadline_ns = deadline_s * NS_PER_S};
    json_t *node = json_pack("{ss s[]}", "node", name, "looks");
    struct client *c = NULL;
    err e = client_open(&o, &c, &s->why);
    e = failed(e) ? e : take_pages(s, c, node);
    if (failed(e)) {
        json_object_set_new(node, "error", show_text(bytes_text(s->why.text)));
    }
    json_array_append_new(nodes, node);
    buf_clear(&s->request);
    client_free(c);
    return e;
}

static void print_look(const json_t *l)
{
    if (strcmp(json_get_text(l, "kind"), "lost") == 0) {
        printf("  %.19sZ  notes of about this time were lost\n", json_get_text(l, "time"));
        return;
    }
    printf("  %.19sZ  %-28s %-11s %s%s\n", json_get_text(l, "time"), json_get_text(l, "reader"),
           json_get_text(l, "kind"), json_get_text(l, "contract"),
           json_get_bool(l, "everybody") ? " (of many; yours may be among them)" : "");
}

static void print_node(const json_t *node)
{
    const json_t *looks = json_object_get(node, "looks");
    const long long days = json_get_int(node, "kept_days");
    const char *since = json_get_text(node, "since");
    printf("node %s: ", json_get_text(node, "node"));
    if (json_object_get(node, "error") != NULL) {
        printf("not known: %s\n", json_get_text(node, "error"));
    } else if (days == 0) {
        printf("keeps no access log\n");
    } else {
        printf("%zu entries%s%.10s; entries are kept for %lld days\n", json_array_size(looks),
               since[0] == '\0' ? "" : " since ", since, days);
    }
    if (json_get_bool(node, "open_books")) {
        printf("  read access control is off, so institutions' reads are not logged\n");
    }
    for (size_t i = 0; i < json_array_size(looks); i++) {
        print_look(json_array_get(looks, i));
    }
}

/* A node that has joined since the profile was written has notes, too. Any answer tells of it. */
static err learn_nodes(struct session *s)
{
    struct bytes answer;
    TRY(session_ask(s, METHOD_NODES, &answer));
    addresses_learn(s);
    return err_ok();
}

bool access_log_collect(struct session *s, uint64_t deadline_s, json_t *nodes)
{
    const char *only = given_value(s->given, "node");
    bool complete = true;
    for (size_t i = 0; i < s->profile.node_count; i++) {
        const char *name = s->profile.nodes[i].name;
        if ((only == NULL || strcmp(only, name) == 0) &&
            failed(ask_node(s, name, deadline_s, nodes))) {
            complete = false;
        }
    }
    return complete;
}

static int ask_all(struct session *s, uint64_t deadline_s)
{
    json_auto_t *nodes = json_array();
    const int code = access_log_collect(s, deadline_s, nodes) ? EXIT_DONE : EXIT_UNKNOWN;
    if (s->given->json) {
        show_json(json_pack("{ss sO}", "party", s->profile.party, "nodes", nodes));
    }
    for (size_t i = 0; !s->given->json && i < json_array_size(nodes); i++) {
        print_node(json_array_get(nodes, i));
    }
    return code;
}

int access_log_open(const struct given *g, struct session *ret)
{
    const int code = session_open(g, ret);
    if (code != EXIT_DONE) {
        return code;
    }
    if (ret->profile.party == NULL || ret->profile.auditor) {
        return session_close(
            ret, complain(EXIT_USAGE, "only the person concerned may read the access log: use a "
                                      "person's profile (`concordat party write-profile`)"));
    }
    const err e = learn_nodes(ret);
    if (failed(e)) {
        return session_fail(ret, e);
    }
    (void)session_close(ret, EXIT_DONE);
    return session_open(g, ret); /* with what was learnt */
}

static int run(const struct given *g)
{
    struct session s;
    uint64_t deadline_s = DEADLINE_S;
    if (!given_number(g, "deadline", 1, 86400, &deadline_s)) {
        return EXIT_USAGE;
    }
    const int code = access_log_open(g, &s);
    return code != EXIT_DONE ? code : session_close(&s, ask_all(&s, deadline_s));
}

const struct command ACCESS_LOG_SHOW = {
    "access-log show",
    "",
    0,
    0,
    "Show the access log of your accounts, rows and records\n\n"
    "Each node keeps its own access log, so all nodes are queried. Exits with 3 if a\n"
    "node does not return its log. Requires a person's profile (`concordat party\n"
    "profile`). An institution's direct reads of its own disk are not logged.",
    OPTIONS,
    "  concordat access-log show --profile lea/profile.json\n"
    "  concordat access-log show --node ville --json\n",
    run};
