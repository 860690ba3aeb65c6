/* concordat upgrade status: which release each node runs, which node is next, and what a higher
 * level of the ledger would bring. upgrade raise: decides on that level. */
#include "cli/commands/commands.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/scoped.h"
#include "base/version.h"
#include "cli/commands/cluster/status.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "cli/governance/release.h"
#include "ledger/state/level.h"
#include "rules/rules.h"

enum { STATUS_ARENA = 16 << 20, WHY_SIZE = 256 };

struct upgrade {
    const struct status_reply *status;
    struct release newest; /* of all nodes and this command */
    size_t older;          /* nodes whose release is older or unknown */
    const struct node_status *next;
    char wait[WHY_SIZE]; /* why no node should be stopped now; empty if it is safe */
};

static bool is_older(const struct upgrade *u, const struct node_status *n)
{
    const struct release r = release_of_node(n);
    return release_compare(&r, &u->newest) < 0;
}

/* Standbys first, the leader last: so leadership moves once. */
static int upgrade_order(const struct node_status *n)
{
    return n->role == NODE_ROLE_LEADER ? 2 : n->role == NODE_ROLE_STANDBY ? 0 : 1;
}

/* One node at a time: while it is away the others must be a quorum, and none far behind. */
static void find_reason_to_wait(struct upgrade *u)
{
    const struct status_reply *r = u->status;
    for (size_t i = 0; i < r->node_count && u->wait[0] == '\0'; i++) {
        const struct node_status *n = &r->nodes[i];
        if (!n->connected) {
            snprintf(u->wait, sizeof(u->wait), "%.*s does not answer: start it, or look at its log",
                     BYTES_ARG(n->name));
        } else if (n->role == NODE_ROLE_CATCHING_UP) {
            snprintf(u->wait, sizeof(u->wait),
                     "%.*s is %" PRIu64 " blocks behind: wait until it "
                     "has caught up",
                     BYTES_ARG(n->name), n->lag);
        }
    }
    if (u->wait[0] == '\0' && r->failures_survived == 0) {
        snprintf(
            u->wait, sizeof(u->wait),
            "%u of %u voters answer and %u are needed: stopping one more would lose the quorum",
            r->voters_reachable, r->voters, r->quorum);
    }
    for (size_t i = 0; i < r->node_count && u->wait[0] == '\0'; i++) {
        if (r->nodes[i].building_row_index) {
            snprintf(u->wait, sizeof(u->wait),
                     "%.*s is building its row index; until then its lists are slow",
                     BYTES_ARG(r->nodes[i].name));
        }
    }
}

static void upgrade_assess(struct upgrade *u, const struct status_reply *r)
{
    *u = (struct upgrade){.status = r, .newest = release_of(bytes_text(version_text()))};
    for (size_t i = 0; i < r->node_count; i++) {
        const struct release one = release_of_node(&r->nodes[i]);
        if (release_compare(&one, &u->newest) > 0) {
            u->newest = one;
        }
    }
    for (size_t i = 0; i < r->node_count; i++) {
        const struct node_status *n = &r->nodes[i];
        if (is_older(u, n)) {
            u->older++;
            if (u->next == NULL || upgrade_order(n) < upgrade_order(u->next)) {
                u->next = n;
            }
        }
    }
    find_reason_to_wait(u);
}

/* ---- levels ---- */

/* A node whose release predates feature levels reports 0, which means level 1. */
static uint32_t level_now(const struct status_reply *r)
{
    return r->level == 0 ? 1 : r->level;
}

static bool node_knows(const struct node_status *n, uint32_t level)
{
    return n->connected && n->level_known >= level;
}

static size_t count_lacking(const struct status_reply *r, uint32_t level)
{
    size_t lacking = 0;
    for (size_t i = 0; i < r->node_count; i++) {
        lacking += !node_knows(&r->nodes[i], level);
    }
    return lacking;
}

static json_t *levels_json(const struct status_reply *r)
{
    const struct ledger_level_facts *next = ledger_level_facts(level_now(r) + 1);
    json_t *missing = json_array();
    for (size_t i = 0; i < r->node_count && next != NULL; i++) {
        if (!node_knows(&r->nodes[i], next->level)) {
            json_array_append_new(missing, show_text(r->nodes[i].name));
        }
    }
    return json_pack("{s:i,s:b,s:o,s:o}", "now", (int)level_now(r), "draft", (int)r->draft, "next",
                     next == NULL ? json_null()
                                  : json_pack("{s:i,s:b,s:s,s:s}", "level", (int)next->level,
                                              "draft", (int)next->draft, "release", next->release,
                                              "brings", next->brings),
                     "missing", missing);
}

static void print_levels(const struct status_reply *r)
{
    const struct ledger_level_facts *next = ledger_level_facts(level_now(r) + 1);
    printf("\nThe ledger is at level %u%s.", level_now(r), r->draft ? ", as a draft" : "");
    if (next == NULL) {
        printf(" This command knows no higher one.\n");
        return;
    }
    printf(" Level %u%s would bring: %s.\n", next->level,
           next->draft ? " (not finished: for trials only)" : "", next->brings);
    if (count_lacking(r, next->level) == 0) {
        printf("All nodes know it: `concordat upgrade raise%s` decides on it.\n",
               next->draft ? " --draft" : "");
        return;
    }
    printf("It needs %s or later on every node. Missing:", next->release);
    for (size_t i = 0; i < r->node_count; i++) {
        const struct node_status *n = &r->nodes[i];
        if (!node_knows(n, next->level)) {
            printf(" %.*s%s", BYTES_ARG(n->name), n->connected ? "" : " (silent)");
        }
    }
    printf("\n");
}

/* ---- output ---- */

static void release_print(const struct release *r, char ret[72])
{
    snprintf(ret, 72, "%" PRIu64 ".%" PRIu64 ".%" PRIu64, r->parts[0], r->parts[1], r->parts[2]);
}

static void print_json(const struct upgrade *u)
{
    json_t *nodes = json_array();
    char newest[72];
    for (size_t i = 0; i < u->status->node_count; i++) {
        const struct node_status *n = &u->status->nodes[i];
        json_array_append_new(
            nodes,
            json_pack("{s:o,s:o,s:s,s:o,s:b,s:b}", "institution", show_text(n->institution), "name",
                      show_text(n->name), "role", status_role(n->role), "version",
                      n->software_version.size == 0 ? json_null() : show_text(n->software_version),
                      "older", (int)is_older(u, n), "connected", (int)n->connected));
    }
    release_print(&u->newest, newest);
    show_json_line(json_pack("{s:b,s:s,s:s,s:o,s:o,s:o,s:o}", "ok", (int)(u->older == 0), "newest",
                             newest, "command", version_text(), "nodes", nodes, "next",
                             u->next == NULL ? json_null() : show_text(u->next->name), "wait",
                             u->wait[0] == '\0' ? json_null() : json_string(u->wait), "level",
                             levels_json(u->status)));
}

static void print_next_step(const struct upgrade *u, const char *newest)
{
    if (u->older == 0) {
        printf("\nAll nodes run %s.%s%s\n", newest, u->wait[0] == '\0' ? "" : " But ", u->wait);
        return;
    }
    printf("\n%zu of %zu nodes run%s an older release than %s.\n", u->older, u->status->node_count,
           u->older == 1 ? "s" : "", newest);
    if (u->wait[0] != '\0') {
        printf("Wait: %s\n", u->wait);
        return;
    }
    printf("Next: %.*s%s\n"
           "  apt install ./concordat-node_%s_*.deb      (this starts it again)\n"
           "Then run this command again, and go on when it names the next one.\n",
           BYTES_ARG(u->next->name),
           u->next->role == NODE_ROLE_LEADER ? ", which leads and hands over when it is stopped"
                                             : "",
           newest);
}

static const char *outdated_note(const struct upgrade *u, const struct node_status *n)
{
    const struct release reported = release_of(n->software_version);
    return !is_older(u, n) ? ""
           : release_compare(&reported, &u->newest) < 0
               ? "  older"
               : "  older: it lacks this release's feature level";
}

static void print_table(const struct upgrade *u)
{
    char newest[72];
    release_print(&u->newest, newest);
    printf("%-14s %-14s %-12s %s\n", "INSTITUTION", "NODE", "ROLE", "RELEASE");
    for (size_t i = 0; i < u->status->node_count; i++) {
        const struct node_status *n = &u->status->nodes[i];
        const bool known = n->software_version.size > 0;
        printf("%-14.*s %-14.*s %-12s %.*s%s%s\n", BYTES_ARG(n->institution), BYTES_ARG(n->name),
               status_role(n->role),
               BYTES_ARG(known ? n->software_version : bytes_text("not heard yet")),
               known ? outdated_note(u, n) : "",
               known && !n->connected ? "  (when it was last heard)" : "");
    }
    print_next_step(u, newest);
    print_levels(u->status);
}

static int run(const struct given *g)
{
    struct errtext why;
    struct profile p;
    SCOPED(arena) a = arena_empty(STATUS_ARENA);
    struct status_reply *r = NULL;
    struct upgrade u;
    err e = profile_load(g, &p, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    e = status_ask(&p, NULL, &a, &r, &why);
    int code = EXIT_DONE;
    if (failed(e)) {
        code = complain_err(e, &why);
    } else {
        upgrade_assess(&u, r);
        g->json ? print_json(&u) : print_table(&u);
        code = u.older == 0 ? EXIT_DONE : EXIT_REFUSED;
    }
    profile_done(&p);
    return code;
}

static const struct option OPTIONS[] = {{NULL, NULL, NULL, false}};

const struct command UPGRADE_STATUS = {
    "upgrade status",
    "",
    0,
    0,
    "Show each node's release and which to upgrade next\n\n"
    "In a rolling upgrade, nodes are upgraded one at a time while the ledger stays\n"
    "available. Lists the nodes that are older than the newest release of any node or\n"
    "of this command, and whether the next node can be stopped now. Exit codes: 0 all\n"
    "up to date, 1 some outdated, 3 no node reachable.\n\n"
    "Outcomes depend only on the ledger's feature level, never on the release. The\n"
    "command also shows what the next level adds and which nodes do not support it.",
    OPTIONS,
    "  concordat upgrade status\n"
    "  concordat upgrade status --json\n",
    run};

/* ---- raising ---- */

static const struct option RAISE_OPTIONS[] = {
    {"draft", NULL,
     "allow a draft feature level, which marks the ledger permanently;\n"
     "ignored for a final level",
     false},
    {"key", "INSTITUTION=FILE", "governance key; default: all governance keys in the profile",
     true},
    {"out", "FILE", "write the request to a file for others to sign; do not submit it", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false}};

/* The level that was named, or the next one; the command's own release has to know it. */
static err level_wanted(struct session *s, uint32_t *ret)
{
    const struct given *g = s->given;
    struct status_reply *r = NULL;
    const char *end = NULL;
    uint64_t level = g->argument_count == 0 ? 0 : strtoull(g->arguments[0], (char **)&end, 10);
    if (end != NULL && (end == g->arguments[0] || *end != '\0' || level < 2)) {
        return err_fail(&s->why, ERR_INVALID, "'%s': a level is a number from 2 on",
                        g->arguments[0]);
    }
    TRY(status_ask(&s->profile, NULL, &s->arena, &r, &s->why));
    if (level == 0) {
        level = level_now(r) + 1;
    }
    const struct ledger_level_facts *facts =
        level > LEVEL_LIMIT ? NULL : ledger_level_facts((uint32_t)level);
    if (facts == NULL) {
        return err_fail(&s->why, ERR_INVALID,
                        "the ledger is at level %u, and this command (%s) knows no level %" PRIu64,
                        level_now(r), version_text(), level);
    }
    if (facts->draft && !given_has(g, "draft") && facts->level > level_now(r)) {
        return err_fail(&s->why, ERR_INVALID,
                        "level %u is a draft until release %s, and later releases may refuse a "
                        "ledger that used it; for a test ledger, add --draft",
                        facts->level, facts->release);
    }
    if (count_lacking(r, facts->level) > 0) {
        return err_fail(&s->why, ERR_DENIED,
                        "%zu of %zu nodes are silent, or run a release that does not know level "
                        "%u: `concordat upgrade status` names them",
                        count_lacking(r, facts->level), r->node_count, facts->level);
    }
    if (!g->json) {
        fprintf(stderr,
                "from level %u to %u: %s. This is irreversible: nodes older than %s cannot take "
                "part afterwards.\n",
                level_now(r), facts->level, facts->brings, facts->release);
    }
    *ret = facts->level;
    return err_ok();
}

static int run_raise(const struct given *g)
{
    struct session s;
    SCOPED(buf) args = buf_empty(ARGS_BYTES_MAX);
    uint32_t level = 0;
    uint64_t height = 0;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = level_wanted(&s, &level);
    if (!failed(e)) {
        rules_args_put_int(&args, "level", level);
        rules_args_put_bool(&args, "draft",
                            given_has(g, "draft") && ledger_level_facts(level)->draft);
        e = govern_decide(&s, "level_raise", &args, &code, &height);
    }
    return session_finish(&s, e, code);
}

const struct command UPGRADE_RAISE = {
    "upgrade raise",
    "[LEVEL]",
    0,
    1,
    "Raise the ledger's feature level\n\n"
    "The feature level determines how nodes validate blocks. Raising it requires a\n"
    "majority of institutions, and every node must run a release that supports it\n"
    "(`concordat upgrade status`). It can never be lowered. LEVEL defaults to the\n"
    "next level.",
    RAISE_OPTIONS,
    "  concordat upgrade raise\n"
    "  concordat upgrade raise 2 --key ville=governance.key --out raise.request\n",
    run_raise};
