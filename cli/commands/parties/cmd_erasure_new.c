/* concordat erasure new request, new party: proposals to erase what requests said. */
#include "cli/commands/commands.h"

#include "cli/commands/governance/propose.h"
#include "cli/commands/parties/erase.h"
#include "cli/common/current_level.h"
#include "rules/rules.h"

static const struct option ERASE_OPTIONS[] = {
    PROPOSE_OPTIONS, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static err erase_args(struct session *s, const struct erase_list *list, const char **ret_action,
                      struct buf *args)
{
    if (!given_has(s->given, "out")) {
        TRY(level_require_current(s));
    }
    if (list->count == 1) {
        rules_args_put_int(args, "position", (int64_t)list->positions[0]);
        *ret_action = "erase";
        return err_ok();
    }
    struct buf text;
    buf_init_in(&text, &s->arena, ARGS_BYTES_MAX);
    for (size_t i = 0; i < list->count; i++) {
        buf_printf(&text, "%s%llu", i == 0 ? "" : ",", (unsigned long long)list->positions[i]);
    }
    rules_args_put_text(args, "positions", buf_bytes(&text));
    *ret_action = "erase_list";
    return err_ok();
}

static err ask_erase(struct session *s, const char **ret_action, struct buf *args)
{
    struct erase_list list;
    TRY(erase_positions(s->given, &list, &s->why));
    return erase_args(s, &list, ret_action, args);
}

static int run_erase(const struct given *g)
{
    return propose_run(g, ask_erase);
}

const struct command ERASURE_NEW_REQUEST = {
    "erasure new request",
    "POSITION...",
    1,
    ARGUMENTS_MAX,
    "Propose to permanently erase a request's content\n\n"
    "POSITION is the position of any record of the request, as shown by `submit`,\n"
    "`request show` and `statement show`. Once a majority of institutions approves\n"
    "(`proposal vote`), every node deletes the arguments and evaluation details of all its\n"
    "events. Balances, rows and outcomes remain, and receipts stay valid.\n\n"
    "One proposal takes up to 1,000 positions. The requests are erased in the blocks\n"
    "after the decision, except those under a legal hold; check them with `erasure\n"
    "status`.\n\n"
    "Warning: the note is permanent and visible to everyone. Do not put personal data\n"
    "in it.",
    ERASE_OPTIONS,
    "  concordat request explain 1742                  # check first: it cannot be undone\n"
    "  concordat erasure new request 1742 --note 'File 2026-118 of the data-protection officer'\n"
    "  concordat erasure new request 17 204 1742\n"
    "  concordat erasure status 1742 --out erased-1742.txt\n",
    run_erase};

static const struct option ERASE_PARTY_OPTIONS[] = {
    {"dry-run", NULL, "print the report without proposing", false},
    {"shared", NULL, "also erase requests that are shared with other people", false},
    {"keep", "POSITION", "keep the request that the report lists at this position", true},
    PROPOSE_OPTIONS,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static err ask_erase_party(struct session *s, const char **ret_action, struct buf *args)
{
    struct erase_list list;
    TRY(erase_party_plan(s, &list));
    return list.count == 0 || given_has(s->given, "dry-run")
               ? err_ok()
               : erase_args(s, &list, ret_action, args);
}

static int run_erase_party(const struct given *g)
{
    return propose_run(g, ask_erase_party);
}

const struct command ERASURE_NEW_PARTY = {
    "erasure new party",
    "NAME EXPORT",
    2,
    2,
    "Propose to erase all requests by and about a person\n\n"
    "EXPORT is the person's file from `concordat party export` or the web UI. A node\n"
    "checks that each request in it concerns NAME. This needs an officer's\n"
    "certificate of the institution that registered NAME, but no read permission.\n"
    "Shared requests, and records that cannot be erased, are reported and kept.\n\n"
    "One proposal takes 1,000 requests. Repeat the command after the vote: it proposes\n"
    "what is left, such as requests under a legal hold. With --json, the first line is\n"
    "the report and the second the proposal.",
    ERASE_PARTY_OPTIONS,
    "  concordat erasure new party lea.martin lea.martin.jsonl --dry-run\n"
    "  concordat erasure new party lea.martin lea.martin.jsonl --note 'File 2026-118'\n",
    run_erase_party};
