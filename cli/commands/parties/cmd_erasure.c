/* concordat erasure status, verify: which node has confirmed an erasure, and when. */
#include "cli/commands/commands.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "base/progress.h"
#include "base/scoped.h"
#include "cli/commands/parties/erase.h"
#include "cli/common/proofs.h"
#include "cli/common/show.h"
#include "crypto/erasure.h"
#include "crypto/keyfile.h"
#include "crypto/policy.h"
#include "rules/model/num.h"

enum { WAIT_SECONDS_MAX = 86400, POLICY_ARENA_BYTES = 4 << 20 };
#define NODE_DEADLINE_NS (3 * NS_PER_S)

err erase_positions(const struct given *g, struct erase_list *ret, struct errtext *reterr)
{
    ret->count = 0;
    if (g->argument_count > ERASURES_A_LIST_MAX) {
        return err_fail(reterr, ERR_INVALID, "at most %d positions at a time: split the list",
                        ERASURES_A_LIST_MAX);
    }
    for (size_t i = 0; i < g->argument_count; i++) {
        int64_t position = 0;
        if (num_int_parse(bytes_text(g->arguments[i]), &position) != NUM_OK || position < 0) {
            return err_fail(
                reterr, ERR_INVALID,
                "'%s': the position of a record is expected; `concordat request show` shows "
                "that of a request",
                g->arguments[i]);
        }
        uint64_t *at = ret->positions;
        const uint64_t *end = at + ret->count;
        while (at < end && *at < (uint64_t)position) {
            at++;
        }
        if (at == end || *at != (uint64_t)position) {
            memmove(at + 1, at, (size_t)(end - at) * sizeof *at);
            *at = (uint64_t)position;
            ret->count++;
        }
    }
    return err_ok();
}

/* ---- telling ---- */

static size_t confirmed_count(const struct erasure_certificate *c)
{
    size_t count = 0;
    for (size_t i = 0; i < c->node_count; i++) {
        count += c->nodes[i].confirmed_s != 0;
    }
    return count;
}

static void print_json(const struct erasure_certificate *c)
{
    json_t *nodes = json_array();
    for (size_t i = 0; i < c->node_count; i++) {
        const uint64_t at_s = c->nodes[i].confirmed_s;
        json_array_append_new(
            nodes, json_pack("{s:o,s:o}", "node", show_text(c->nodes[i].name), "confirmed",
                             at_s == 0 ? json_null() : show_time_json(at_s * NS_PER_S)));
    }
    show_json_line(json_pack(
        "{s:b,s:I,s:I,s:o,s:I,s:o,s:o}", "complete", confirmed_count(c) == c->node_count,
        "position", (json_int_t)c->position, "events", (json_int_t)c->events, "request_hash",
        show_hex(bytes_of(c->request_hash, 32)), "decided", (json_int_t)c->decided_position,
        "decided_at", show_time_json(c->decided_s * NS_PER_S), "nodes", nodes));
}

static void print_lines(const struct erasure_certificate *c, const char *why_incomplete)
{
    char time[SHOW_TIME_SIZE];
    show_time(c->decided_s * NS_PER_S, time);
    printf("the request of record %" PRIu64 " (%" PRIu64 " event%s) was erased by record %" PRIu64
           ", %.19sZ\n",
           c->position, c->events, c->events == 1 ? "" : "s", c->decided_position, time);
    for (size_t i = 0; i < c->node_count; i++) {
        const struct erasure_node *node = &c->nodes[i];
        printf("  %-44.*s ", (int)node->name.size, (const char *)node->name.data);
        show_time(node->confirmed_s * NS_PER_S, time);
        if (node->confirmed_s != 0) {
            printf("off its disk since %.19sZ\n", time);
        } else {
            puts("has not confirmed");
        }
    }
    printf("%zu of %zu nodes have confirmed%s\n", confirmed_count(c), c->node_count,
           confirmed_count(c) == c->node_count ? "" : why_incomplete);
}

static int tell(const struct given *g, const struct erasure_certificate *c,
                const char *why_incomplete)
{
    if (g->json) {
        print_json(c);
    } else {
        print_lines(c, why_incomplete);
    }
    return confirmed_count(c) == c->node_count ? EXIT_DONE : EXIT_REFUSED;
}

/* ---- status ---- */

struct gathering {
    struct session s;
    struct erasure_request request;
    struct policy *policy;
    struct buf note; /* the text, and the signatures that hold */
    struct erasure_certificate certificate;
};

static err gather_begin(struct gathering *x)
{
    struct session *s = &x->s;
    struct bytes answer;
    struct erasure_reply *erasure = NULL;
    struct get_policy_reply *policy = NULL;
    erasure_request_encode(&x->request, &s->request);
    TRY(session_ask(s, METHOD_ERASURE, &answer));
    TRY(erasure_reply_decode(answer, &s->arena, &erasure, &s->why));
    TRY(erasure_text_parse(erasure->text, &x->certificate, &s->why));
    buf_init_in(&x->note, &s->arena, NOTE_BYTES_MAX);
    buf_put_bytes(&x->note, erasure->text);
    buf_put_u8(&x->note, '\n');
    get_policy_request_encode(&(struct get_policy_request){0}, &s->request);
    TRY(session_ask(s, METHOD_GET_POLICY, &answer));
    TRY(get_policy_reply_decode(answer, &s->arena, &policy, &s->why));
    x->request.local = true; /* each speaks for its own disk */
    erasure_request_encode(&x->request, &s->request);
    return policy_parse(policy->policy, &s->arena, &x->policy, &s->why);
}

static bool is_awaited(const struct erasure_certificate *c, struct bytes name)
{
    for (size_t i = 0; i < c->node_count; i++) {
        if (bytes_equal(c->nodes[i].name, name)) {
            return c->nodes[i].confirmed_s == 0;
        }
    }
    return false;
}

/* Adds the note's valid signatures of nodes that have not confirmed yet. False: one is forged. */
static bool gather_note(struct gathering *x, struct bytes wire)
{
    struct note note = {.signature_count = 0};
    err e = wire.size == 0 ? err_ok() : note_parse(wire, &note, &x->s.why);
    for (size_t i = 0; !failed(e) && i < note.signature_count; i++) {
        const struct note_signature *line = &note.signatures[i];
        const size_t before = x->note.size;
        if (is_awaited(&x->certificate, line->name)) {
            note_signature_print(line, &x->note);
            e = erasure_check(x->policy, buf_bytes(&x->note), &x->certificate, &x->s.why);
            if (is_awaited(&x->certificate, line->name)) {
                x->note.size = before;
            }
        }
    }
    return !failed(e);
}

static void gather_from(struct gathering *x, const char *node)
{
    struct session *s = &x->s;
    const struct client_options o = {.profile = &s->profile,
                                     .node = node,
                                     .deadline_ns = NODE_DEADLINE_NS,
                                     .once = true,
                                     .any_name = true};
    struct client *client = NULL;
    struct erasure_reply *r = NULL;
    struct bytes answer;
    SCOPED(arena) a = arena_empty(LEDGER_QUERY_ARENA_MAX);
    struct buf own;
    buf_init_in(&own, &a, NOTE_BYTES_MAX);
    err e = client_open(&o, &client, &s->why);
    e = failed(e) ? e : client_ask(client, METHOD_ERASURE, &s->request, &a, &answer, &s->why);
    e = failed(e) ? e : erasure_reply_decode(answer, &a, &r, &s->why);
    if (!failed(e) && r->signature.size > 0) {
        buf_put_bytes(&own, r->text);
        buf_put_u8(&own, '\n');
        buf_put_bytes(&own, r->signature);
    }
    if (!failed(e) && !(gather_note(x, r->certificate) && gather_note(x, buf_bytes(&own)))) {
        report_warning("node %s: %s", node, s->why.text);
    }
    client_free(client);
}

static void gather(struct gathering *x, uint64_t seconds)
{
    const struct clock clock = clock_system();
    const uint64_t until_ns = clock_monotonic_ns(&clock) + seconds * NS_PER_S;
    const struct erasure_certificate *c = &x->certificate;
    struct progress progress;
    progress_begin(&progress, "nodes", c->node_count, x->s.given->json || seconds == 0);
    for (;;) {
        for (size_t i = 0; i < x->s.profile.node_count && confirmed_count(c) < c->node_count; i++) {
            gather_from(x, x->s.profile.nodes[i].name);
        }
        if (confirmed_count(c) == c->node_count || clock_monotonic_ns(&clock) >= until_ns) {
            break;
        }
        progress_show(&progress, confirmed_count(c), "");
        (void)sleep(1);
    }
    progress_end(&progress, confirmed_count(c), "");
}

static int status_of(const struct given *g, uint64_t position, uint64_t seconds)
{
    struct gathering x = {.request.position = position};
    int code = session_open(g, &x.s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = gather_begin(&x);
    /* The requests of a list are erased shortly after the decision. */
    for (; err_is(e, ERR_NOT_FOUND) && g->argument_count > 1 && seconds > 0; seconds--) {
        (void)sleep(1);
        e = gather_begin(&x);
    }
    if (!failed(e)) {
        gather(&x, seconds);
    }
    if (!failed(e) && given_has(g, "out") && confirmed_count(&x.certificate) > 0) {
        e = proofs_write(given_value(g, "out"), buf_bytes(&x.note), &x.s.why);
    }
    if (failed(e)) {
        return session_fail(&x.s, e);
    }
    return session_close(&x.s, tell(g, &x.certificate,
                                    "; the others are still at work, do not answer, "
                                    "or were removed first: `concordat status`"));
}

static int run_status(const struct given *g)
{
    const struct clock clock = clock_system();
    const uint64_t began_ns = clock_monotonic_ns(&clock);
    struct erase_list list;
    struct errtext why;
    uint64_t seconds = 0;
    if (!given_number(g, "wait", 0, WAIT_SECONDS_MAX, &seconds)) {
        return EXIT_USAGE;
    }
    const err e = erase_positions(g, &list, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    if (list.count > 1 && given_has(g, "out")) {
        return complain(EXIT_USAGE, "--out takes one position: a certificate is for one request");
    }
    int code = EXIT_DONE;
    for (size_t i = 0; i < list.count && (code == EXIT_DONE || code == EXIT_REFUSED); i++) {
        const uint64_t spent = (clock_monotonic_ns(&clock) - began_ns) / NS_PER_S;
        const int one = status_of(g, list.positions[i], spent < seconds ? seconds - spent : 0);
        if (one != EXIT_DONE) {
            code = one;
        }
    }
    return code;
}

static const struct option STATUS_OPTIONS[] = {
    {"wait", "SECONDS", "keep polling for this long, until all nodes have confirmed", false},
    {"out", "FILE", "write the erasure certificate with the signatures collected so far", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false}};

const struct command ERASURE_STATUS = {
    "erasure status",
    "POSITION...",
    1,
    ARGUMENTS_MAX,
    "Check an erasure on all nodes and build its certificate\n\n"
    "A node signs once the content is gone from its state, log and snapshots. Exits\n"
    "with 1 if not all nodes have signed or no erasure of the record was approved.",
    STATUS_OPTIONS,
    "  concordat erasure status 1742\n"
    "  concordat erasure status 1742 --wait 600 --out erased-1742.txt\n",
    run_status};

/* ---- verify ---- */

static err verify(const struct given *g, struct arena *a, struct erasure_certificate *ret,
                  struct errtext *reterr)
{
    struct policy *policy = NULL;
    struct buf text;
    struct buf note;
    buf_init_in(&text, a, POLICY_BYTES_MAX);
    buf_init_in(&note, a, NOTE_BYTES_MAX);
    TRY(keyfile_read_public(given_value(g, "policy"), &text, reterr));
    TRY(policy_sealed(buf_bytes(&text), reterr));
    TRY(policy_parse(buf_bytes(&text), a, &policy, reterr));
    TRY(keyfile_read_public(g->arguments[0], &note, reterr));
    err e = erasure_check(policy, buf_bytes(&note), ret, reterr);
    return failed(e) ? err_wrapf(reterr, e, "%s", g->arguments[0]) : e;
}

static int run_verify(const struct given *g)
{
    struct erasure_certificate c = {0};
    struct errtext why;
    SCOPED(arena) a = arena_empty(POLICY_ARENA_BYTES);
    if (!given_has(g, "policy")) {
        return complain(EXIT_USAGE,
                        "--policy FILE is needed: `concordat ledger get-policy --out FILE`");
    }
    err e = verify(g, &a, &c, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    return tell(g, &c,
                "; the file has no signature of the others that this policy accepts. For the "
                "present state, also after a disaster recovery, run `concordat erasure status`");
}

static const struct option VERIFY_OPTIONS[] = {
    {"policy", "FILE", "trust policy, obtained from an institution that you trust", false},
    {NULL, NULL, NULL, false}};

const struct command ERASURE_VERIFY = {
    "erasure verify",
    "FILE",
    1,
    1,
    "Verify an erasure certificate offline\n\n"
    "Shows which nodes confirmed and when. Exits with 1 if a signature is invalid or\n"
    "not all nodes have confirmed.",
    VERIFY_OPTIONS,
    "  concordat erasure verify erased-1742.txt --policy policy.txt\n",
    run_verify};
