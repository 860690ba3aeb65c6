/* concordat history show, prune: what the ledger keeps, and a proposal to delete old records. */
#include "cli/commands/commands.h"

#include <inttypes.h>

#include "cli/commands/governance/propose.h"
#include "cli/common/show.h"
#include "cli/governance/history.h"

static const struct option OPTIONS[] = {SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static void print_json(const struct history_reply *r)
{
    show_json_line(json_pack(
        "{s:I,s:I,s:I,s:o,s:I,s:o,s:b,s:o,s:I,s:I}", "history_days", (json_int_t)r->history_days,
        "oldest_position", (json_int_t)r->cut.position, "pruned_height", (json_int_t)r->cut.height,
        "pruned_until", r->cut.height == 0 ? json_null() : show_time_json(r->cut.time_ns),
        "records", (json_int_t)(r->at.size - r->cut.position), "phase", show_text(r->phase),
        "purged", r->purged, "waits_for",
        r->waits_for.size == 0 ? json_null() : show_text(r->waits_for), "space_needed_bytes",
        (json_int_t)r->space_needed_bytes, "space_free_bytes", (json_int_t)r->space_free_bytes));
}

static void print_text(const struct history_reply *r)
{
    char time[SHOW_TIME_SIZE];
    if (r->history_days == 0) {
        printf("period    none: all history is kept\n");
    } else {
        printf("period    %" PRIu64 " days, after which a vote may prune history\n",
               r->history_days);
    }
    printf("records   %" PRIu64 ", from position %" PRIu64 "\n", r->at.size - r->cut.position,
           r->cut.position);
    if (bytes_equal(r->phase, bytes_text("holds"))) {
        printf("progress  a pruning is decided, and looks for records under a legal hold\n");
        return;
    }
    if (r->cut.height == 0) {
        printf("pruned    nothing\n");
        return;
    }
    show_time(r->cut.time_ns, time);
    printf("pruned    up to block %" PRIu64 " of %s\n", r->cut.height, time);
    if (!bytes_equal(r->phase, bytes_text("idle"))) {
        printf("progress  deleting, phase '%.*s'\n", (int)r->phase.size,
               (const char *)r->phase.data);
    } else if (!r->purged && r->waits_for.size > 0) {
        const bool turn = bytes_equal(r->waits_for, bytes_text("turn"));
        printf("progress  deleted; this node waits for %s to rewrite its files\nspace     ",
               turn ? "its turn" : "disk space");
        history_print_space(r);
        printf("\n");
    } else {
        printf("progress  %s\n", r->purged ? "complete on this node"
                                           : "deleted; this node is still rewriting its files");
    }
}

static err show_history(struct session *s)
{
    const struct given *g = s->given;
    struct history_reply *r = NULL;
    TRY(history_ask_space(s, s->client, 0, &r));
    (g->json ? print_json : print_text)(r);
    return err_ok();
}

static int run(const struct given *g)
{
    return session_run(g, show_history);
}

const struct command HISTORY_SHOW = {
    "history show",
    "",
    0,
    0,
    "Show how much history the ledger holds\n\n"
    "After a pruning, ask each node with --node whether it has rewritten its files.\n"
    "A node that waits for disk space or for its turn says so.",
    OPTIONS,
    "  concordat history show\n"
    "  concordat history show --node energie --json\n",
    run};

static const struct option PRUNE_OPTIONS[] = {
    {"before", "DATE", "the first day to keep; required", false},
    {"dry-run", NULL, "show what would be deleted and the disk space needed", false},
    PROPOSE_OPTIONS,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int run_prune(const struct given *g)
{
    return propose_run(g, history_prune_args);
}

const struct command HISTORY_PRUNE = {
    "history prune",
    "",
    0,
    0,
    "Propose to delete the history before a date\n\n"
    "Deletes requests, records and postings that are older than the setting\n"
    "history_days, and parties that were closed before that date. Balances, rows and\n"
    "timers stay. Voting lasts at least 14 days, and one institution's no ends it.\n"
    "Archive the journals of those years first. If a record is under a legal hold, the\n"
    "nodes keep its calendar year and all later ones.",
    PRUNE_OPTIONS,
    "  concordat history prune --before 2027-01-01 --dry-run\n"
    "  concordat history prune --before 2027-01-01 --note 'Yearly run'\n",
    run_prune};
