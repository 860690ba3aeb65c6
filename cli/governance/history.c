#include "cli/governance/history.h"

#include <inttypes.h>

#include "base/clock.h"
#include "cli/common/current_level.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "cli/governance/proposals.h"
#include "ledger/state/history.h"
#include "rules/rules.h"

enum { DAY_S = 86400 };

err history_ask_space(struct session *s, struct client *c, uint64_t before_ns,
                      struct history_reply **ret)
{
    /* An estimate of its own files needs no leader. */
    const struct history_request q = {
        .before_ns = before_ns, .local = before_ns != 0, .space = true};
    struct bytes answer;
    history_request_encode(&q, &s->request);
    const err e = client_ask_with_reason(c, METHOD_HISTORY, &s->request, &s->arena, &answer,
                                         &s->refusal, &s->why);
    buf_clear(&s->request);
    return failed(e) ? e : history_reply_decode(answer, &s->arena, ret, &s->why);
}

void history_print_space(const struct history_reply *r)
{
    const uint64_t mib = UINT64_C(1) << 20;
    printf("needs %" PRIu64 " MiB free and has %" PRIu64 " MiB",
           (r->space_needed_bytes + mib - 1) / mib, r->space_free_bytes / mib);
}

/* NULL, with the reason in s->why, if that node gives no estimate. */
static const struct history_reply *ask_node(struct session *s, const char *name, uint64_t before_ns)
{
    const struct client_options options = {
        .profile = &s->profile, .node = name, .deadline_ns = 3 * NS_PER_S, .once = true};
    struct history_reply *r = NULL;
    struct client *c = NULL;
    err e = client_open(&options, &c, &s->why);
    if (!failed(e)) {
        client_enforce_deadline(c);
        e = history_ask_space(s, c, before_ns, &r);
    }
    client_free(c);
    if (!failed(e) && r->space_needed_bytes == 0) {
        e = err_fail(&s->why, ERR_UNSUPPORTED, "its release rewrites without checking the space");
    }
    return failed(e) ? NULL : r;
}

static json_t *space_json(struct session *s, uint64_t before_ns)
{
    json_t *nodes = json_array();
    for (size_t i = 0; i < s->profile.node_count; i++) {
        const char *name = s->profile.nodes[i].name;
        const struct history_reply *r = ask_node(s, name, before_ns);
        json_array_append_new(
            nodes, r == NULL ? json_pack("{s:s,s:o}", "node", name, "error",
                                         show_text(bytes_text(s->why.text)))
                             : json_pack("{s:s,s:I,s:I}", "node", name, "space_needed_bytes",
                                         (json_int_t)r->space_needed_bytes, "space_free_bytes",
                                         (json_int_t)r->space_free_bytes));
    }
    return nodes;
}

static void print_space(struct session *s, uint64_t before_ns)
{
    printf("Each node then rewrites its files. With today's files:\n");
    for (size_t i = 0; i < s->profile.node_count; i++) {
        const char *name = s->profile.nodes[i].name;
        const struct history_reply *r = ask_node(s, name, before_ns);
        printf("  %-9s ", name);
        if (r == NULL) {
            printf("unknown: %s\n", s->why.text);
            continue;
        }
        history_print_space(r);
        printf("%s\n",
               r->space_needed_bytes > r->space_free_bytes ? ": it will wait for more space" : "");
    }
}

static err check_age(struct session *s, int64_t block_s, uint64_t history_days)
{
    const int64_t now_s = (int64_t)(clock_system().wall_ns(NULL) / NS_PER_S);
    char block[SHOW_TIME_SIZE];
    char allowed[SHOW_TIME_SIZE];
    const int64_t allowed_s = block_s + (int64_t)history_days * DAY_S;
    if (now_s >= allowed_s) {
        return err_ok();
    }
    show_time((uint64_t)block_s * NS_PER_S, block);
    show_time((uint64_t)allowed_s * NS_PER_S, allowed);
    return err_fail(&s->why, ERR_DENIED,
                    "this would delete a block of %.10s, which is kept for %" PRIu64
                    " days, until %.10s by this machine's clock; choose an earlier date",
                    block, history_days, allowed);
}

static void print_preview(struct session *s, const struct history_reply *r, uint64_t before_ns)
{
    const struct cut_shown *from = &r->cut;
    const struct cut_shown *to = &r->before;
    char time[SHOW_TIME_SIZE];
    if (s->given->json) {
        show_json_line(json_pack(
            "{s:I,s:I,s:o,s:I,s:I,s:I,s:o}", "height", (json_int_t)to->height, "position",
            (json_int_t)to->position, "time", show_time_json(to->time_ns), "blocks",
            (json_int_t)(to->height - from->height), "records",
            (json_int_t)(to->position - from->position), "postings",
            (json_int_t)(to->postings - from->postings), "nodes", space_json(s, before_ns)));
        return;
    }
    show_time(to->time_ns, time);
    printf("Pruning deletes the history up to block %" PRIu64 " of %s, permanently:\n"
           "  blocks    %" PRIu64 "\n  records   %" PRIu64 " (%" PRIu64 " later ones stay)\n"
           "  postings  %" PRIu64 "\n"
           "Balances, rows and timers stay, and saved receipts remain valid.\n",
           to->height, time, to->height - from->height, to->position - from->position,
           r->at.size - to->position, to->postings - from->postings);
    print_space(s, before_ns);
}

err history_prune_args(struct session *s, const char **ret_action, struct buf *args)
{
    struct history_reply *r = NULL;
    int64_t before_s = 0;
    if (!given_has(s->given, "before")) {
        return err_fail(&s->why, ERR_INVALID, "give --before DATE, the first day to keep");
    }
    TRY(level_require_current(s));
    TRY(govern_date(s, "before", false, &before_s));
    const uint64_t before_ns = before_s > 0 ? (uint64_t)before_s * NS_PER_S : 0;
    TRY(session_history(s, before_ns, &r));
    if (r->history_days == 0) {
        return err_fail(&s->why, ERR_DENIED,
                        "this ledger keeps all history; first vote on the setting history_days");
    }
    if (r->before.height == r->cut.height) {
        return err_fail(&s->why, ERR_DENIED, "the ledger holds no block from before %s",
                        given_value(s->given, "before"));
    }
    const int64_t time_s = (int64_t)(r->before.time_ns / NS_PER_S);
    TRY(check_age(s, time_s, r->history_days));
    print_preview(s, r, before_ns);
    rules_args_put_int(args, "height", (int64_t)r->before.height);
    rules_args_put_int(args, "position", (int64_t)r->before.position);
    rules_args_put_int(args, "time", time_s);
    *ret_action = given_has(s->given, "dry-run") ? NULL : "prune";
    return err_ok();
}

err history_check_vote(struct session *s, uint64_t number)
{
    struct list_proposals_reply *shown = NULL;
    struct history_reply *history = NULL;
    struct list_proposals_request q = {.number = number};
    const err e = proposals_ask(s, &q, &shown);
    if (err_is(e, ERR_AGAIN) || err_is(e, ERR_TIMEOUT)) {
        return e; /* each further question would wait for the deadline again */
    }
    if (failed(e) || shown->proposal_count != 1 ||
        !bytes_equal(shown->proposals[0].action, bytes_text("prune"))) {
        return err_ok(); /* the vote reports whatever is wrong with it */
    }
    const int64_t time_s = proposal_number(&shown->proposals[0], "time");
    TRY(session_history(s, 0, &history));
    return check_age(s, time_s, history->history_days);
}
