/* concordat node add, promote, demote, remove, replace, update: which machines take part. Each is a
 * decision of a majority of institutions; the leader then brings the configuration to it. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "cli/governance/govern.h"
#include "cli/governance/node_change.h"
#include "clients/core/node_table.h"

enum { WAIT_SECONDS_DEFAULT = 600, WAIT_SECONDS_MAX = 86400 };
#define WAIT_PAUSE_NS 200000000L

#define SIGN_OPTIONS                                                                               \
    {"key", "INSTITUTION=FILE", "governance key; default: all governance keys in the profile",     \
     true},                                                                                        \
        {"out", "FILE", "write the request to a file for others to sign; do not submit it",        \
         false},                                                                                   \
        {"wait", NULL, "wait until the change is in the Raft configuration", false},               \
    {                                                                                              \
        "wait-seconds", "N", "timeout for --wait; default: 600", false                             \
    }

static const struct option ADD_OPTIONS[] = {
    INSTITUTION_OPTION, NEW_NODE_OPTIONS, SIGN_OPTIONS, SESSION_OPTIONS, {NULL, NULL, NULL, false},
};
static const struct option CHANGE_OPTIONS[] = {
    SIGN_OPTIONS, SESSION_OPTIONS, {NULL, NULL, NULL, false}};
static const struct option NODE_OPTIONS[] = {
    NEW_NODE_OPTIONS, SIGN_OPTIONS, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

/* ---- following ---- */

static void pause_a_little(void)
{
    struct timespec pause = {.tv_nsec = WAIT_PAUSE_NS};
    nanosleep(&pause, NULL);
}

/* Asks until a node that has the block says that nothing is under way; tells what it waits for. */
static err follow(struct session *s, uint64_t height, uint64_t seconds)
{
    char last[512] = "";
    time_t until = time(NULL) + (time_t)seconds;
    while (time(NULL) < until) {
        struct nodes_reply *r = NULL;
        char now[512] = "";
        err e = node_table_ask(s, false, &r);
        if (!failed(e) && r->at.height >= height && r->pending_count == 0) {
            return err_ok();
        }
        if (!failed(e) && r->pending_count > 0) {
            const struct pending_change *p = &r->pending[0];
            snprintf(now, sizeof now, "node %llu (%.*s): %.*s", (unsigned long long)p->node,
                     (int)p->what.size, (const char *)p->what.data, (int)p->why.size,
                     (const char *)p->why.data);
        }
        if (strcmp(now, last) != 0 && now[0] != '\0') {
            report_progress("waiting: %s", now);
            memcpy(last, now, sizeof last);
        }
        arena_reset(&s->arena);
        pause_a_little();
    }
    return err_fail(&s->why, ERR_TIMEOUT,
                    "decided, but not done after %llu s (%.300s); it goes on, see `concordat node "
                    "list`",
                    (unsigned long long)seconds, last[0] == '\0' ? "no answer" : last);
}

static err enter(struct session *s, const char *action, const struct buf *args, int *code)
{
    const struct given *g = s->given;
    uint64_t seconds = WAIT_SECONDS_DEFAULT;
    uint64_t height = 0;
    if (!given_number(g, "wait-seconds", 1, WAIT_SECONDS_MAX, &seconds)) {
        return err_fail(&s->why, ERR_INVALID, "--wait-seconds");
    }
    err e = govern_decide(s, action, args, code, &height);
    if (!failed(e) && *code == EXIT_DONE && given_has(g, "wait") && !given_has(g, "out")) {
        e = follow(s, height, seconds);
    }
    return e;
}

/* ---- the commands ---- */

static int run_command(const struct given *g, const struct node_change *c)
{
    struct session s;
    struct buf args;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    buf_init(&args, ARGS_BYTES_MAX);
    err e = node_change_args(&s, c, 0, &args);
    if (!failed(e)) {
        e = enter(&s, c->action, &args, &code);
    }
    buf_done(&args);
    return failed(e) ? session_fail(&s, e) : session_close(&s, code);
}

static int run_add(const struct given *g)
{
    return run_command(g, node_change_find("add"));
}

static int run_promote(const struct given *g)
{
    return run_command(g, node_change_find("promote"));
}

static int run_demote(const struct given *g)
{
    return run_command(g, node_change_find("demote"));
}

static int run_remove(const struct given *g)
{
    return run_command(g, node_change_find("remove"));
}

static int run_replace(const struct given *g)
{
    return run_command(g, node_change_find("replace"));
}

static int run_update(const struct given *g)
{
    return run_command(g, node_change_find("update"));
}

const struct command NODE_ADD = {
    "node add",
    "NAME",
    1,
    1,
    "Add a node as a standby (non-voting learner)\n\n"
    "Requires the signatures of a majority of institutions. Afterwards, copy the\n"
    "output of `concordat node list --bootstrap` to the new machine, set `bootstrap`\n"
    "in its configuration to that file, and start the node.",
    ADD_OPTIONS,
    "  concordat node add ville2 --institution ville --peer 10.0.0.9:7102 --client 10.0.0.9:7101 "
    "\\\n"
    "      --certificate node.crt --head-key head.key.pub --wait\n"
    "  concordat node add ville2 ... --key ville=governance.key --out add.request\n",
    run_add};

const struct command NODE_PROMOTE = {
    "node promote",
    "NODE",
    1,
    1,
    "Promote a standby to voter once it has caught up\n\n"
    "In all node commands, NODE is a number, a name or INSTITUTION/NAME.",
    CHANGE_OPTIONS,
    "  concordat node promote 4 --wait\n",
    run_promote};

const struct command NODE_DEMOTE = {"node demote",
                                    "NODE",
                                    1,
                                    1,
                                    "Demote a voter to a standby that keeps replicating",
                                    CHANGE_OPTIONS,
                                    "  concordat node demote ville/ville --wait\n",
                                    run_demote};

const struct command NODE_REMOVE = {
    "node remove",
    "NODE",
    1,
    1,
    "Permanently remove a node\n\n"
    "Its number and keys can never be reused. Afterwards, run `node\n"
    "update-profile`, and `node delete-data` on its machine.",
    CHANGE_OPTIONS,
    "  concordat node remove 4 --wait\n",
    run_remove};

const struct command NODE_REPLACE = {
    "node replace",
    "NODE NAME",
    2,
    2,
    "Replace a node with a new one of the same institution\n\n"
    "Needs only one round of signatures. A running node is removed once the new node\n"
    "is a voter. A failed node is removed when the new node has nearly caught up,\n"
    "just before its promotion.",
    NODE_OPTIONS,
    "  concordat node replace 1 ville2 --peer 10.0.0.9:7102 --client 10.0.0.9:7101 \\\n"
    "      --certificate node.crt --head-key head.key.pub --wait\n",
    run_replace};

const struct command NODE_UPDATE = {
    "node update",
    "NODE",
    1,
    1,
    "Change a node's addresses or rotate its keys\n\n"
    "A new key revokes the previous one, whose earlier signatures stay valid. The\n"
    "node takes no part until the new key is installed, so the change is refused\n"
    "unless the other voters form a quorum. A new address is tested, and a wrong peer\n"
    "address raises the alarm address-unreachable.",
    NODE_OPTIONS,
    "  concordat node update 2 --peer 10.0.0.12:7102\n"
    "  concordat node update 2 --certificate new/node.crt\n",
    run_update};
