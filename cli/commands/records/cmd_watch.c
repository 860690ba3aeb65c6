/* concordat watch: the records of the ledger as they come, exactly resumable. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/hex.h"
#include "cli/commands/records/personal_data.h"
#include "cli/commands/records/posting_list.h"
#include "cli/common/query_options.h"
#include "cli/common/show.h"
#include "clients/core/contract_fetch.h"
#include "proto/chunks.h"
#include "proto/reason.h"
#include "proto/record.h"

static const struct option OPTIONS[] = {
    {"from", "POSITION", "start position; default: 0", false},
    {"digest", "HEX", "expected digest of the record before the start position", false},
    {"contract", "NAME", "only records of this contract", true},
    {"version", "N", "with --contract: only records that this version decided", false},
    {"action", "NAME", "only records of this event or action", true},
    {"end", "END", "only records with this outcome: accepted, rejected or fault", true},
    {"account", "ACCOUNT", "only records that post to or from this account", true},
    {"party", "NAME", "only records whose postings or rows refer to this party", true},
    {"skip-pruned", NULL, "start at the oldest record if --from was pruned", false},
    {"postings", NULL, "print one CSV row for each posting instead of the records", false},
    {"follow", NULL, "keep waiting for new records", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* What the lists of the request point to. */
struct filter {
    struct bytes contracts[WATCH_ITEMS_MAX], actions[WATCH_ITEMS_MAX];
    struct bytes accounts[WATCH_ITEMS_MAX], parties[WATCH_ITEMS_MAX];
    enum end ends[WATCH_ITEMS_MAX];
};

struct watching {
    struct session *s;
    struct watch_request asked; /* its filter */
    uint64_t version;           /* of the contract; 0: any */
    uint64_t next;
    uint64_t last; /* of the digest, which goes on with it: the next position then; 0: none */
    uint8_t digest[32];
    struct chunks chunks;
    json_t *collected;                 /* not NULL: entries go here instead of being printed */
    bool filtered;                     /* a reply was, and the notice is printed */
    bool pruned;                       /* records were skipped */
    bool done, heard; /* heard: the node has answered, if only that there is nothing new */
    enum client_end end;
    size_t turned_away; /* so often in a row; an officer's own node may yet take it */
    uint64_t last_ns;   /* when a node was last known to serve this watch */
    err e;
};

static const char *kind_name(uint32_t kind)
{
    static const char *const names[] = {"?", "event", "timer", "governance"};
    return kind < sizeof names / sizeof *names ? names[kind] : names[0];
}

static json_t *request_json(const struct watch_entry *w)
{
    return json_pack("{s:o,s:o,s:o,s:b,s:b}", "party", show_text(w->party), "request_id",
                     show_hex(w->request_id), "args",
                     w->args.size > 0 ? show_parsed(w->args) : json_object(), "request_sifted",
                     w->request_filtered, "erased", w->erased);
}

static json_t *entry_json(const struct watch_entry *w, const uint8_t digest[32])
{
    json_t *line = json_pack("{s:I,s:I,s:o,s:s,s:o,s:I,s:o,s:s,s:o,s:i,s:o,s:o,s:o}", "position",
                             (json_int_t)w->position, "height", (json_int_t)w->height, "time",
                             show_time_json(w->time_ns), "kind", kind_name(w->kind), "contract",
                             show_text(w->contract), "version", (json_int_t)w->contract_version,
                             "action", show_text(w->action), "end", show_end(w->end),
                             "request_hash", show_hex(bytes_of(w->request_hash, 32)), "event_index",
                             (int)w->event_index, "outcome", show_parsed(w->outcome), "effects",
                             show_parsed(w->effects), "digest", show_hex(bytes_of(digest, 32)));
    json_object_update_new(line, request_json(w));
    return line;
}

static void print_entry(const struct watch_entry *w, const uint8_t digest[32], bool json)
{
    char time[SHOW_TIME_SIZE];
    if (json) {
        show_json_line(entry_json(w, digest));
        return;
    }
    show_time(w->time_ns, time);
    printf("%8llu %s  %-10s %-8s %.*s.%.*s\n", (unsigned long long)w->position, time,
           kind_name(w->kind), show_end(w->end), (int)w->contract.size,
           (const char *)w->contract.data, (int)w->action.size, (const char *)w->action.data);
    if (w->end != END_ACCEPTED) {
        printf("         %.*s\n", (int)w->outcome.size, (const char *)w->outcome.data);
    }
}

static void take_entry(struct watching *w, const struct watch_entry *entry)
{
    if (w->version != 0 && entry->contract_version != w->version) {
        return;
    }
    if (w->collected != NULL) {
        json_array_append_new(w->collected, entry_json(entry, w->digest));
    } else if (given_has(w->s->given, "postings")) {
        posting_list_print(entry, w->s->given->json, &w->s->arena);
    } else {
        print_entry(entry, w->digest, w->s->given->json);
    }
}

static void on_message(void *ctx, struct bytes message)
{
    struct watching *w = ctx;
    struct watch_reply *r;
    if (failed(w->e)) {
        return;
    }
    arena_reset(&w->s->arena);
    w->e = chunks_watch_decode(&w->chunks, message, &w->s->arena, &r, &w->s->why);
    if (failed(w->e)) {
        return;
    }
    if (r->filtered && !w->filtered) {
        w->filtered = true;
        session_note_filtered("records and effects that concern others are left out");
    }
    if (r->skipped_to > w->next) {
        w->pruned = true;
        fprintf(stderr, "concordat: the records below %llu were pruned, and are left out\n",
                (unsigned long long)r->skipped_to);
    }
    for (size_t i = 0; i < r->entry_count && !failed(w->e); i++) {
        struct record record;
        w->e = record_decode(r->entries[i].record, &record, &w->s->why);
        if (!failed(w->e)) {
            memcpy(w->digest, record.digest, sizeof w->digest);
            w->last = record.position + 1;
            take_entry(w, &r->entries[i]);
        }
    }
    if (r->entry_count > 0) {
        fflush(stdout);
    }
    w->next = r->next_position;
    if (r->digest.size > 0) {
        memcpy(w->digest, r->digest.data, sizeof w->digest);
        w->last = w->next;
    }
    w->heard = true;
}

static void on_done(void *ctx, const struct client_result *r)
{
    struct watching *w = ctx;
    w->done = true;
    w->turned_away = w->heard ? 0 : w->turned_away;
    if (r->refusal.reason == REASON_OTHERS_DATA) {
        w->turned_away++;
    }
    w->end = w->turned_away >= w->s->profile.node_count ? CLIENT_REFUSED : r->end;
    if (w->end != CLIENT_ANSWERED) {
        w->e = failed(w->e)
                   ? w->e
                   : err_fail(&w->s->why, w->end == CLIENT_REFUSED ? ERR_DENIED : ERR_TIMEOUT,
                              "%s: %.300s", r->node, r->text);
    }
}

/* One stream, from w->next on, until it ends. */
static void follow_once(struct watching *w)
{
    struct session *s = w->s;
    struct watch_request q = w->asked;
    q.from_position = w->next;
    q.chunks = q.requests = true;
    q.until_now = !given_has(s->given, "follow");
    if (w->last > 0 && w->last == w->next) { /* it may have been recovered without what was shown */
        q.digest = bytes_of(w->digest, sizeof w->digest);
    }
    buf_clear(&s->request);
    watch_request_encode(&q, &s->request);
    struct client_call call = {.path = METHOD_WATCH,
                               .message = buf_bytes(&s->request),
                               .on_message = on_message,
                               .on_done = on_done,
                               .ctx = w};
    w->done = w->heard = false;
    w->e = err_ok();
    w->end = CLIENT_REFUSED; /* if the stream is left for a reply that cannot be used */
    chunks_init(&w->chunks);
    client_start(s->client, &call);
    while (!w->done && !failed(w->e) && !ferror(stdout)) {
        client_turn(s->client, NS_PER_S);
    }
    chunks_done(&w->chunks);
    w->last_ns = w->heard ? clock_system().monotonic_ns(NULL) : w->last_ns;
}

static err follow(struct watching *w, uint64_t deadline_ns)
{
    const struct clock clock = clock_system();
    w->last_ns = clock_monotonic_ns(&clock);
    for (;;) {
        follow_once(w);
        if (ferror(stdout) || (w->end == CLIENT_ANSWERED && !failed(w->e))) {
            return err_ok();
        }
        /* A node that went away: go on at another one, from where it stopped. */
        if (w->end != CLIENT_UNKNOWN || clock_monotonic_ns(&clock) - w->last_ns > deadline_ns) {
            return w->e;
        }
        struct timespec pause = {.tv_nsec = 100 * 1000 * 1000};
        nanosleep(&pause, NULL);
    }
}

err watch_collect(struct session *s, json_t *records)
{
    struct watching w = {.s = s, .asked.skip_pruned = true, .collected = records, .filtered = true};
    const err e = follow(&w, CLIENT_DEADLINE_NS);
    buf_clear(&s->request);
    if (!w.done) { /* The open stream refers to `w`. */
        client_free(s->client);
        s->client = NULL;
    }
    return e;
}

static bool list_given(const struct given *g, const char *option, struct bytes ret[WATCH_ITEMS_MAX],
                       size_t *count)
{
    for (; *count < WATCH_ITEMS_MAX && given_each(g, option, *count) != NULL; ++*count) {
        ret[*count] = bytes_text(given_each(g, option, *count));
    }
    if (given_each(g, option, *count) != NULL) {
        complain(EXIT_USAGE, "--%s: at most %d times", option, WATCH_ITEMS_MAX);
        return false;
    }
    return true;
}

static bool ends_given(const struct given *g, enum end ret[WATCH_ITEMS_MAX], size_t *count)
{
    struct bytes words[WATCH_ITEMS_MAX];
    if (!list_given(g, "end", words, count)) {
        return false;
    }
    for (size_t i = 0; i < *count; i++) {
        ret[i] = END_ACCEPTED;
        while (ret[i] < END_FAULT && !bytes_equal(words[i], bytes_text(show_end(ret[i])))) {
            ret[i]++;
        }
        if (!bytes_equal(words[i], bytes_text(show_end(ret[i])))) {
            complain(EXIT_USAGE, "--end: accepted, rejected or fault; not '%s'",
                     (const char *)words[i].data);
            return false;
        }
    }
    return true;
}

static bool filter_given(const struct given *g, struct filter *f, struct watching *w)
{
    struct watch_request *q = &w->asked;
    *q =
        (struct watch_request){.contracts = f->contracts,
                               .actions = f->actions,
                               .accounts = f->accounts,
                               .parties = f->parties,
                               .ends = f->ends,
                               .skip_pruned = given_has(g, "skip-pruned") || !given_has(g, "from")};
    if (!list_given(g, "contract", f->contracts, &q->contract_count) ||
        !list_given(g, "action", f->actions, &q->action_count) ||
        !list_given(g, "account", f->accounts, &q->account_count) ||
        !list_given(g, "party", f->parties, &q->party_count) ||
        !ends_given(g, f->ends, &q->end_count)) {
        return false;
    }
    if (q->contract_count == 1) { /* as every node knows it */
        q->contract = f->contracts[--q->contract_count];
    }
    return true;
}

/* Fails if the version does not exist. For postings, it asks only for the events that can post, so
 * that a partial view means that postings may be hidden. */
static err narrow_to_version(struct watching *w, struct filter *f)
{
    struct session *s = w->s;
    struct law law;
    size_t count = 0;
    TRY(law_load_version(s, given_value(s->given, "contract"), w->version, &law));
    const struct rules_program *p = law.programs[0];
    const bool narrows = given_has(s->given, "postings") && w->asked.action_count == 0;
    for (size_t i = 0; narrows && i < rules_program_facts(p)->event_count; i++) {
        if (posting_list_event_posts(p, i) && count++ < WATCH_ITEMS_MAX) {
            f->actions[count - 1] = arena_copy(&s->profile.arena, rules_program_event(p, i)->name);
        }
    }
    if (count > 0 && count <= WATCH_ITEMS_MAX) {
        w->asked.action_count = count;
    }
    law_done(&law);
    return err_ok();
}

/* Corrections are made from this list, so one with gaps must not pass for complete. Whoever may
 * watch an account reads all of its postings. */
static int check_postings(const struct watching *w)
{
    const struct given *g = w->s->given;
    if (w->filtered && (w->asked.account_count == 0 || w->asked.party_count > 0)) {
        return complain(EXIT_REFUSED,
                        "the list may be incomplete: this profile may not read every event that "
                        "posts, such as timers. Use an auditor's profile with a grant on the whole "
                        "contract (`sight_grant`, place '*') or, without strict reads, an "
                        "officer's at its own node");
    }
    if (w->pruned && !given_has(g, "skip-pruned")) {
        return complain(EXIT_REFUSED, "the list may be incomplete, because records were pruned; "
                                      "give --skip-pruned to accept that");
    }
    return EXIT_DONE;
}

static int run(const struct given *g)
{
    struct session s;
    struct filter filter;
    struct watching w = {.s = &s};
    uint64_t deadline_s = CLIENT_DEADLINE_NS / NS_PER_S;
    if (!filter_given(g, &filter, &w) || !given_number(g, "from", 0, UINT64_MAX / 2, &w.next) ||
        !given_number(g, "version", 1, UINT64_MAX / 2, &w.version) ||
        !given_number(g, "deadline", 1, 86400, &deadline_s)) {
        return EXIT_USAGE;
    }
    if (w.version != 0 && w.asked.contract.size == 0) {
        return complain(EXIT_USAGE, "--version needs exactly one --contract");
    }
    const char *digest = given_value(g, "digest");
    w.last = digest == NULL ? 0 : w.next;
    if (digest != NULL && failed(hex_decode(bytes_text(digest), w.digest, sizeof w.digest))) {
        return complain(EXIT_USAGE, "--digest: 64 hexadecimal digits");
    }
    /* Keepalives distinguish an idle ledger from a node that hangs. */
    const struct session_policy policy = {.silence_ns = CLIENT_ATTEMPT_NS};
    int code = session_open_with(g, policy, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = w.version == 0 ? err_ok() : narrow_to_version(&w, &filter);
    if (!failed(e) && given_has(g, "postings") && !g->json) {
        posting_list_print_header();
    }
    e = failed(e) ? e : follow(&w, deadline_s * NS_PER_S);
    if (failed(e)) {
        return session_fail(&s, e);
    }
    return session_close(&s, given_has(g, "postings") ? check_postings(&w) : EXIT_DONE);
}

const struct command WATCH = {
    "ledger watch",
    "",
    0,
    0,
    "Stream the ledger's records in order\n\n"
    "Filters run on the node. A repeated option matches any of its values, as do\n"
    "--account and --party together. These two match a record's postings and rows,\n"
    "not its signers. With --json, prints one object per record and line, with the\n"
    "signer, request id and arguments if the profile may read them.\n\n"
    "To resume, pass the position after the last record, and that record's digest.\n"
    "Exits with 1 if that record was lost in a disaster recovery, if a contract or\n"
    "action is unknown or, without --follow, if the position is beyond the end. If\n"
    "the profile may not read everything requested, a notice is printed on standard\n"
    "error. With --postings, it then also exits with 1, since the list may be\n"
    "incomplete. A --version that does not exist is an error.",
    OPTIONS,
    "  concordat ledger watch --from 100 --follow\n"
    "  concordat ledger watch --from 100 --digest 9f86d081884c7d65... --follow\n"
    "  concordat ledger watch --contract solar.roq --json\n"
    "  concordat ledger watch --contract club.town --version 2 --postings > wrong.csv\n"
    "  concordat ledger watch --end rejected --end fault --follow\n"
    "  concordat ledger watch --account 'solar.roq/wallet[solar.roq.m1]'\n",
    run};
