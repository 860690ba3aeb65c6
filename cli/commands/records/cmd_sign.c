/* concordat sign: one's own signature under a request that others made and that goes around. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "cli/common/probe.h"
#include "cli/common/profile_options.h"
#include "cli/common/replaced_values.h"
#include "cli/common/request_list.h"
#include "cli/common/show.h"
#include "cli/governance/margin_change.h"
#include "cli/governance/pauses.h"
#include "cli/governance/proposal_diff.h"
#include "cli/governance/provenance_show.h"
#include "cli/governance/request_file.h"
#include "cli/governance/signature_count.h"
#include "cli/governance/version_review.h"
#include "clients/core/request.h"
#include "crypto/sha256.h"

enum { ARGUMENT_TEXT_FACTOR = 6 }; /* a control character takes six bytes in JSON */
enum { REVIEWED_EVENTS_MAX = 12 }; /* more are a bulk run, which has its own preview */

static const struct option OPTIONS[] = {
    {"key", "FILE", "sign with this key file", true},
    {"as", "PARTY", "sign with this party's key from the profile: enedis, ledger.ville", true},
    {"out", "FILE", "output file; default: overwrite FILE", false},
    {"text", NULL, "print only the contract source that it deploys or proposes", false},
    {"diff", NULL, "print only how that source differs from the deployed one; needs a node", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* Into j. inner: of an action that is proposed, which holds no other. */
static void describe_args(json_t *j, struct bytes args, bool inner)
{
    uint8_t digest[SHA256_SIZE];
    size_t at = 0;
    bool more = false;
    struct rules_arg arg;
    while (!failed(rules_args_next(args, &at, &arg, &more)) && more) {
        char name[NAME_BYTES_MAX + 1];
        snprintf(name, sizeof name, "%.*s", (int)arg.name.size, (const char *)arg.name.data);
        if (arg.kind == RULES_ARG_TEXT && arg.bytes.size <= 200) {
            json_object_set_new(j, name, show_text(arg.bytes));
        } else if (arg.kind == RULES_ARG_TEXT) {
            /* A contract: its hash is what the ledger shows for the deployed text. */
            sha256(arg.bytes.data, arg.bytes.size, digest);
            const bool follows_source =
                strcmp(name, "policy") == 0 && json_object_get(j, "text_sha256") != NULL;
            json_object_set_new(j, follows_source ? "policy_sha256" : "text_sha256",
                                show_hex(bytes_of(digest, sizeof digest)));
        } else if (arg.kind == RULES_ARG_OCTETS && !inner && strcmp(name, "args") == 0) {
            json_t *proposed = json_object();
            describe_args(proposed, arg.bytes, true);
            json_object_set_new(j, name, proposed);
        } else if (arg.kind == RULES_ARG_OCTETS) {
            json_object_set_new(j, name, show_hex(arg.bytes));
        } else if (arg.kind == RULES_ARG_INT) {
            json_object_set_new(j, name, json_integer((json_int_t)arg.number));
        }
    }
}

/* All of them, with amounts, dates and lists; null if they are malformed or a name repeats. */
static json_t *all_arguments(struct bytes args)
{
    struct buf text;
    buf_init(&text, (size_t)ARGUMENT_TEXT_FACTOR * ENVELOPE_BYTES_MAX);
    json_t *all = rules_args_print(args, &text)
                      ? json_loadb((const char *)text.data, text.size,
                                   JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, NULL)
                      : NULL;
    buf_done(&text);
    return all == NULL ? json_null() : all;
}

/* The contract source that an event deploys or proposes, or empty. */
static struct bytes source_of(const struct event *e)
{
    const struct proposal_shown asked = proposal_asked_by(e->action, e->args);
    return bytes_equal(e->contract, bytes_text("ledger")) &&
                   bytes_equal(asked.action, bytes_text("contract_deploy"))
               ? proposal_argument(&asked, "text")
               : bytes_text("");
}

/* What the arguments of a governance event leave unsaid. */
static void describe_meaning(json_t *j, const struct event *e)
{
    const struct proposal_shown asked = proposal_asked_by(e->action, e->args);
    if (source_of(e).size > 0) {
        json_object_set_new(j, "deploys",
                            show_text(bytes_text(proposal_heading(source_of(e)).line)));
        json_object_set_new(j, "provenance",
                            provenance_json(source_of(e), proposal_argument(&asked, "policy")));
    } else if (bytes_equal(asked.action, bytes_text("contract_resume"))) {
        char grace[PAUSE_GRACE_TEXT_SIZE] = "as long as the pause";
        int64_t seconds = 0;
        if (pause_grace_given(asked.args, &seconds)) {
            pause_grace_print(seconds, grace);
        }
        json_object_set_new(j, "grace_period", json_string(grace));
    }
}

/* What one puts one's name to. */
static json_t *describe(const struct body *b, uint32_t signatures)
{
    json_t *events = json_array();
    for (uint32_t i = 0; i < b->event_count; i++) {
        const struct event *e = &b->events[i];
        uint8_t digest[SHA256_SIZE];
        sha256(e->args.data, e->args.size, digest);
        json_t *j = json_pack("{s:o,s:o,s:i,s:o}", "contract", show_text(e->contract), "action",
                              show_text(e->action), "args_bytes", (int)e->args.size, "args_sha256",
                              show_hex(bytes_of(digest, sizeof digest)));
        describe_args(j, e->args, false);
        if (!bytes_equal(e->contract, bytes_text("ledger"))) {
            json_object_set_new(j, "arguments", all_arguments(e->args));
        } else {
            describe_meaning(j, e);
        }
        json_array_append_new(events, j);
    }
    json_t *all =
        json_pack("{s:o,s:o,s:o,s:b,s:i,s:o}", "ledger_id", show_hex(bytes_of(b->ledger_id, 32)),
                  "request_id", show_hex(bytes_of(b->request_id, sizeof b->request_id)),
                  "on_behalf", show_text(b->on_behalf), "atomic", b->atomic, "signatures",
                  (int)signatures, "events", events);
    if (b->signer_count > 0) {
        json_t *names = json_array();
        for (uint32_t i = 0; i < b->signer_count; i++) {
            json_array_append_new(names, show_text(b->signers[i]));
        }
        json_object_set_new(all, "signers", names);
    }
    return all;
}

static err add_keys(const struct given *g, struct signers *signers, struct errtext *reterr)
{
    const char *text;
    for (size_t i = 0; (text = given_each(g, "key", i)) != NULL; i++) {
        TRY(signers_add(signers, text, text, reterr));
    }
    if (given_has(g, "as")) {
        struct profile p;
        TRY(profile_load(g, &p, reterr));
        err e = err_ok();
        for (size_t i = 0; (text = given_each(g, "as", i)) != NULL && !failed(e); i++) {
            e = signers_add_party(signers, &p, text, reterr);
        }
        profile_done(&p);
        return e;
    }
    return err_ok();
}

/* Others wrote the file, so its control characters must not reach the terminal. */
static const char *printable(struct bytes text, struct arena *a)
{
    char *copy =
        arena_printf(a, "%.*s", (int)text.size, text.size == 0 ? "" : (const char *)text.data);
    for (char *c = copy; *c != '\0'; c++) {
        *c = (unsigned char)*c < ' ' ? (char)' ' : *c;
    }
    return copy;
}

/* The provenances leave the JSON for standard error, where they come last and as sentences. */
static void show_with_sources(json_t *shown, const struct body *body, struct arena *a)
{
    json_t *provenances = json_array();
    for (uint32_t i = 0; i < body->event_count; i++) {
        json_t *event = json_array_get(json_object_get(shown, "events"), i);
        json_t *provenance = json_object_get(event, "provenance");
        json_array_append(provenances, provenance == NULL ? json_null() : provenance);
        json_object_del(event, "provenance");
    }
    show_json(shown);
    fflush(stdout);
    bool deploys = false;
    for (uint32_t i = 0; i < body->event_count; i++) {
        const struct bytes source = source_of(&body->events[i]);
        if (source.size > 0) {
            deploys = true;
            report_progress("it deploys %s",
                            printable(bytes_text(proposal_heading(source).line), a));
            provenance_complain(json_array_get(provenances, i));
        }
    }
    if (deploys) {
        report_progress("read the source with --text, or its changes with --diff");
    }
    json_decref(provenances);
}

static void show_replaced(struct session *s, const struct envelope *e)
{
    if (e->body.event_count <= REVIEWED_EVENTS_MAX) {
        replaced_values_show(s, e->body_bytes, e->body.signers, e->body.signer_count);
    }
}

/* Works offline, and says more with a profile of the request's ledger and a node that answers. */
static void show_request(const struct given *g, const struct request_file *file, struct arena *a)
{
    const struct envelope *e = &file->requests[0]; /* the requests are signed together */
    const struct body all = request_file_body(file, a);
    const struct event *first = &e->body.events[0];
    struct profile p = {.path = NULL};
    struct session probe;
    struct errtext why;
    const bool has_profile = profile_available(g) && !failed(profile_load(g, &p, &why)) &&
                             memcmp(p.ledger_id, e->body.ledger_id, sizeof p.ledger_id) == 0;
    const bool may_ask = has_profile && probe_open(&p, given_value(g, "node"), &probe);
    struct signature_count count = signature_count_offline(e, has_profile ? &p : NULL);
    const bool is_online = may_ask && !failed(signature_count_ask(&probe, e, &count));
    json_t *shown = describe(&all, e->signature_count);
    if (file->count > 1) {
        json_object_set_new(shown, "requests", json_integer((json_int_t)file->count));
    }
    signature_count_to_json(&count, shown);
    if (g->json) {
        show_json(shown);
    } else {
        show_with_sources(shown, &all, a);
    }
    fflush(stdout);
    if (is_online && bytes_equal(first->contract, bytes_text("ledger"))) {
        margin_change_warn(&probe, first->action, first->args);
        probe.given = g;
        version_review_warn_request(&probe, &all);
    } else if (may_ask && !g->json && !bytes_equal(first->contract, bytes_text("ledger"))) {
        probe.given = g;
        show_replaced(&probe, e);
    }
    if (!g->json) {
        report_progress(
            "signatures: %s%s", signature_count_text(&count, a),
            count.needed == 0 && !is_online ? "; only a node can tell how many are needed" : "");
    }
    if (may_ask) {
        probe_close(&probe);
    }
    profile_done(&p);
}

static err print_difference(struct session *s, const struct event *e)
{
    const struct proposal_shown asked = proposal_asked_by(e->action, e->args);
    struct reader reader = {.arena = &s->arena};
    struct proposal_diff difference;
    TRY(proposal_diff_make(s, &asked, &difference));
    if (s->given->json) {
        show_json_line(difference.json);
        return err_ok();
    }
    (void)reader_language(NULL, &reader.language);
    proposal_diff_print(&difference, &reader);
    json_decref(difference.json);
    return err_ok();
}

static int show_differences(const struct given *g, const struct body *body)
{
    struct session s;
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = memcmp(s.profile.ledger_id, body->ledger_id, sizeof body->ledger_id) == 0
                ? err_ok()
                : err_fail(&s.why, ERR_INVALID, "%s is for another ledger than the profile's",
                           g->arguments[0]);
    for (uint32_t i = 0; i < body->event_count && !failed(e); i++) {
        e = source_of(&body->events[i]).size > 0 ? print_difference(&s, &body->events[i]) : e;
    }
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

/* --text and --diff. */
static int show_sources(const struct given *g, const struct body *body)
{
    size_t count = 0;
    for (uint32_t i = 0; i < body->event_count; i++) {
        const struct bytes source = source_of(&body->events[i]);
        count += source.size > 0;
        if (source.size > 0 && given_has(g, "text")) {
            (void)fwrite(source.data, 1, source.size, stdout);
        }
    }
    if (count == 0) {
        return complain(EXIT_USAGE, "%s deploys no contract; omit --text and --diff",
                        g->arguments[0]);
    }
    return given_has(g, "diff") ? show_differences(g, body) : EXIT_DONE;
}

/* The lines of a list are signed together, so its first stands for all. */
static void count_list(struct session *s, const json_t *lines)
{
    struct envelope *e = NULL;
    struct bytes wire;
    if (s->given->json || json_array_size(lines) == 0 ||
        failed(request_list_envelope(s, json_array_get(lines, 0), &s->arena, &wire, &e))) {
        return;
    }
    struct signature_count count = signature_count_offline(e, &s->profile);
    if (!failed(signature_count_ask(s, e, &count))) {
        report_progress("signatures of the first request: %s",
                        signature_count_text(&count, &s->arena));
    }
}

static void show_replaced_by_list(struct session *s, const json_t *lines)
{
    if (s->given->json || json_array_size(lines) > REVIEWED_EVENTS_MAX) {
        return;
    }
    for (size_t i = 0; i < json_array_size(lines); i++) {
        struct envelope *e = NULL;
        struct bytes wire;
        struct arena a;
        arena_init(&a, REQUEST_FILE_ARENA_MAX);
        if (!failed(request_list_envelope(s, json_array_get(lines, i), &a, &wire, &e))) {
            show_replaced(s, e);
        }
        arena_done(&a);
    }
}

/* Needs a node, because the lines' arguments are typed by the deployed contract. */
static int run_list(const struct given *g, const char *path, const char *to)
{
    struct session s;
    struct signers signers = {.count = 0};
    json_t *lines = NULL;
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = request_list_read(&s, path, &lines);
    e = failed(e) ? e : add_keys(g, &signers, &s.why);
    e = failed(e) ? e : request_list_sign(&s, lines, &signers);
    if (!failed(e) && signers.count > 0) {
        e = request_list_write(&s, lines, to);
    }
    if (!failed(e)) {
        show_replaced_by_list(&s, lines);
        count_list(&s, lines);
    }
    for (size_t i = 0; i < json_array_size(lines) && !failed(e); i++) {
        json_object_del(json_array_get(lines, i), "envelope");
        show_json_line(json_incref(json_array_get(lines, i)));
    }
    json_decref(lines);
    signers_done(&signers);
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

static int run(const struct given *g)
{
    struct errtext why;
    struct arena a;
    struct signers signers = {.count = 0};
    const char *path = g->arguments[0];
    const char *to = given_value(g, "out") == NULL ? path : given_value(g, "out");
    const bool only_reads = given_has(g, "text") || given_has(g, "diff");
    int code = EXIT_DONE;
    if (only_reads && (given_has(g, "key") || given_has(g, "as"))) {
        return complain(EXIT_USAGE, "--text and --diff do not sign; read first, then give the key");
    }
    if (!only_reads && request_list_is(path) && !request_file_is_governance_list(path)) {
        return run_list(g, path, to);
    }
    arena_init(&a, REQUEST_FILE_ARENA_MAX);
    struct request_file *file = arena_new(&a, 1, sizeof *file);
    err r = request_file_read(path, &a, file, &why);
    if (!failed(r)) {
        r = add_keys(g, &signers, &why);
    }
    if (!failed(r) && signers.count > 0) {
        r = request_file_sign(file, &signers, to, &a, &why);
    }
    if (!failed(r) && only_reads) {
        const struct body all = request_file_body(file, &a);
        code = show_sources(g, &all);
    } else if (!failed(r)) {
        show_request(g, file, &a);
    }
    signers_done(&signers);
    arena_done(&a);
    return failed(r) ? complain_err(r, &why) : code;
}

const struct command SIGN = {"request sign",
                             "FILE",
                             1,
                             1,
                             "Review a request file and add signatures\n\n"
                             "Without a key, only shows the request. FILE can also be a list of\n"
                             "requests that an import wrote; that needs a profile and a node.\n"
                             "For each contract in FILE, it shows the template and settings.\n\n"
                             "It reports who has signed and how many must. For a governance\n"
                             "request, it asks a node of the profile, if one answers.",
                             OPTIONS,
                             "  concordat request sign deploy.request --key governance.key\n"
                             "  concordat request sign deploy.request --diff\n"
                             "  concordat request sign reliefs.jsonl --as annecy.controle\n",
                             run};
