/* concordat institution add, remove, list: who keeps the ledger together. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "base/scoped.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "clients/core/node_table.h"
#include "rules/rules.h"

#define SIGN_OPTIONS                                                                               \
    {"key", "INSTITUTION=FILE", "governance key; default: all governance keys in the profile",     \
     true},                                                                                        \
    {                                                                                              \
        "out", "FILE", "write the request to a file for others to sign; do not submit it", false   \
    }

static const struct option ADD_OPTIONS[] = {
    {"ca", "FILE", "the institution's first CA certificate (ca.crt)", false},
    {"governance-key", "FILE", "the institution's first governance key (governance.key.pub)",
     false},
    SIGN_OPTIONS,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};
static const struct option REMOVE_OPTIONS[] = {
    SIGN_OPTIONS, SESSION_OPTIONS, {NULL, NULL, NULL, false}};
static const struct option LIST_OPTIONS[] = {SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static err put_authority(struct buf *args, const char *path, struct errtext *reterr)
{
    SCOPED(buf) der = buf_empty(2 * CERT_BYTES_MAX);
    TRY(govern_certificate(path, &der, reterr));
    rules_args_put_octets(args, "certificate", buf_bytes(&der));
    return err_ok();
}

/* The files are read before anybody is asked. */
static err put_newcomer(const struct given *g, struct buf *args, struct errtext *reterr)
{
    uint8_t key[SIGN_PUBLIC_SIZE];
    TRY(put_authority(args, given_value(g, "ca"), reterr));
    TRY(govern_new_key(given_value(g, "governance-key"), key, reterr));
    rules_args_put_octets(args, "key", bytes_of(key, sizeof key));
    return err_ok();
}

static int decide(const struct given *g, const char *action, const struct buf *args)
{
    struct session s;
    uint64_t height = 0;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = govern_decide(&s, action, args, &code, &height);
    return session_finish(&s, e, code);
}

static int run_add(const struct given *g)
{
    SCOPED(buf) args = buf_empty(ARGS_BYTES_MAX);
    struct errtext why;
    if (given_value(g, "ca") == NULL || given_value(g, "governance-key") == NULL) {
        return complain(EXIT_USAGE, "institution add needs --ca FILE and --governance-key FILE");
    }
    rules_args_put_text(&args, "institution", bytes_text(g->arguments[0]));
    err e = put_newcomer(g, &args, &why);
    int code = failed(e) ? complain_err(e, &why) : decide(g, "institution_add", &args);
    return code;
}

static int run_remove(const struct given *g)
{
    SCOPED(buf) args = buf_empty(ARGS_BYTES_MAX);
    rules_args_put_text(&args, "institution", bytes_text(g->arguments[0]));
    int code = decide(g, "institution_remove", &args);
    return code;
}

/* ---- list ---- */

static bool is_host(const struct nodes_reply *table, struct bytes institution)
{
    for (size_t i = 0; i < table->node_count; i++) {
        const struct node_entry_shown *n = &table->nodes[i];
        if (n->wish != NODE_WISH_REMOVED && bytes_equal(n->institution, institution)) {
            return true;
        }
    }
    return false;
}

/* Only if some member is none. */
static void print_hosts(const struct institutions_reply *r, const struct nodes_reply *table)
{
    const char *before = "\nOnly these run a node and hold the data: ";
    bool all = true;
    for (size_t i = 0; i < r->institution_count; i++) {
        const struct institution_shown *one = &r->institutions[i];
        all = all && (one->left_height != 0 || is_host(table, one->name));
    }
    for (size_t i = 0; i < r->institution_count && !all; i++) {
        if (is_host(table, r->institutions[i].name)) {
            printf("%s%.*s", before, BYTES_ARG(r->institutions[i].name));
            before = ", ";
        }
    }
    printf("%s", all ? "" : "\n");
}

static void print_table(const struct institutions_reply *r, const struct nodes_reply *table)
{
    printf("%-14s %8s  %s\n", "INSTITUTION", "SINCE", "UNTIL");
    for (size_t i = 0; i < r->institution_count; i++) {
        const struct institution_shown *one = &r->institutions[i];
        printf("%-14.*s %8llu  ", BYTES_ARG(one->name), (unsigned long long)one->joined_height);
        if (one->left_height == 0) {
            printf("takes part\n");
        } else {
            printf("left in block %llu\n", (unsigned long long)one->left_height);
        }
    }
    print_hosts(r, table);
}

static void print_json(const struct institutions_reply *r, const struct nodes_reply *table)
{
    json_t *j = show_at(&r->at);
    json_t *hosts = json_array();
    json_t *list = json_array();
    for (size_t i = 0; i < r->institution_count; i++) {
        const struct institution_shown *one = &r->institutions[i];
        json_array_append_new(list, json_pack("{s:o,s:I,s:I}", "name", show_text(one->name),
                                              "joined_height", (json_int_t)one->joined_height,
                                              "left_height", (json_int_t)one->left_height));
        if (is_host(table, one->name)) {
            json_array_append_new(hosts, show_text(one->name));
        }
    }
    json_object_set_new(j, "hosts", hosts);
    json_object_set_new(j, "institutions", list);
    show_json_line(j);
}

static err list_institutions(struct session *s)
{
    const struct given *g = s->given;
    struct institutions_reply *r = NULL;
    struct nodes_reply *table = NULL;
    TRY(govern_ask(s, &r));
    TRY(node_table_ask(s, false, &table));
    (g->json ? print_json : print_table)(r, table);
    return err_ok();
}

static int run_list(const struct given *g)
{
    return session_run(g, list_institutions);
}

const struct command INSTITUTION_ADD = {
    "institution add",
    "INSTITUTION",
    1,
    1,
    "Add an institution to the ledger\n\n"
    "From the next block it votes and counts toward every majority, so add its node\n"
    "immediately, as `concordat-configure --join` does; until then, receipts may survive\n"
    "fewer node failures, and the command warns of that. The institution runs `concordat\n"
    "founding keygen` and provides the two public files. `concordat ledger list-settings`\n"
    "shows how many institutions must approve. Requires feature level 2.",
    ADD_OPTIONS,
    "  concordat institution add sigra --ca sigra/ca.crt \\\n"
    "      --governance-key sigra/governance.key.pub\n",
    run_add};

const struct command INSTITUTION_REMOVE = {
    "institution remove",
    "INSTITUTION",
    1,
    1,
    "Permanently remove an institution\n\n"
    "Remove its nodes first (`concordat node remove`). At least three institutions\n"
    "must remain. Its certificates and the keys of its officers and parties become\n"
    "invalid. `concordat party assign` lets its people keep their accounts.",
    REMOVE_OPTIONS,
    "  concordat institution remove sigra\n",
    run_remove};

const struct command INSTITUTION_LIST = {"institution list",
                                         "",
                                         0,
                                         0,
                                         "List current and former institutions, and the hosts",
                                         LIST_OPTIONS,
                                         "  concordat institution list\n",
                                         run_list};
