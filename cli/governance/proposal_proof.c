#include "cli/governance/proposal_proof.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/hex.h"
#include "base/scoped.h"
#include "cli/common/proofs.h"
#include "cli/common/show.h"
#include "cli/governance/margin_change.h"
#include "cli/governance/proposal_diff.h"
#include "cli/governance/provenance_show.h"
#include "cli/governance/sentences.h"
#include "cli/governance/version_review.h"
#include "crypto/keyfile.h"
#include "crypto/proof.h"
#include "crypto/sha256.h"
#include "input/json_access.h"
#include "rules/rules.h"
#include "verify/verify.h"

#define FORMAT "concordat proposal 1"

enum { FILE_BYTES_MAX = 8 << 20, LINE_BYTES_MAX = 8192 };
enum { CHANGED_LINES_MAX = 400 }; /* a new release of a template changes thousands */
enum { EFFECT_NUMBER = 3, EFFECT_INSTITUTION = 4 }; /* in ["propose","20",0,7,"ville",...] */

/* ---- exporting ---- */

static err fetch_receipt(struct session *s, uint64_t position, struct bytes *ret)
{
    const struct get_receipt_request q = {.has_position = true, .position = position};
    struct get_receipt_reply *r = NULL;
    struct bytes answer;
    get_receipt_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_GET_RECEIPT, &answer));
    TRY(get_receipt_reply_decode(answer, &s->arena, &r, &s->why));
    *ret = arena_copy(&s->arena, r->receipt);
    return err_ok();
}

static bool is_deployment(const struct proposal_shown *p)
{
    return bytes_equal(p->action, bytes_text("contract_deploy"));
}

static void put_changed_lines(const json_t *parts, struct buf *text)
{
    size_t count = 0;
    JSON_EACH (part, parts) {
        const json_t *lines = json_object_get(part, "lines");
        if (count < CHANGED_LINES_MAX) {
            buf_printf(text, "%s (%s)\n", json_get_text_or_null(part, "part"),
                       json_get_text_or_null(part, "change"));
        }
        for (size_t k = 0; k < json_array_size(lines); k++) {
            if (count++ < CHANGED_LINES_MAX) {
                buf_printf(text, "  %s\n", json_string_value(json_array_get(lines, k)));
            }
        }
    }
    if (count > CHANGED_LINES_MAX) {
        buf_printf(text, "and %zu more changed lines\n", count - CHANGED_LINES_MAX);
    }
}

static const char *contract_remarks(const json_t *difference, const struct reader *r)
{
    const json_t *other = json_object_get(difference, "compared_with");
    const json_t *version = other != NULL ? other : json_object_get(difference, "replaces");
    const json_t *parts = json_object_get(difference, "parts");
    struct buf text;
    buf_init_in(&text, r->arena, FILE_BYTES_MAX / 4);
    buf_put_text(&text, version_review_text(difference, r));
    if (json_is_integer(version)) {
        buf_printf(&text, "%s\n",
                   TOLD(r, WORD_AGAINST,
                        arena_printf(r->arena, "%lld", (long long)json_integer_value(version))));
        put_changed_lines(parts, &text);
    }
    if (json_is_integer(version) && json_array_size(parts) == 0) {
        buf_printf(&text, "%s\n", words_text(r->language, WORD_SAME_TEXT));
    }
    return arena_text(r->arena, buf_bytes(&text));
}

/* What only a node knows: which node a number means and what the change does to the others, or how
 * a contract differs from its earlier versions. */
static err make_remarks(struct session *s, const struct proposal_shown *p, const char **ret)
{
    const struct reader english = {RULES_ENGLISH, &s->arena};
    struct proposal_diff difference;
    *ret = "";
    if (!margin_change_applies(p->action) && !is_deployment(p)) {
        return err_ok();
    }
    TRY(proposal_diff_make(s, p, &difference));
    *ret = is_deployment(p) ? contract_remarks(difference.json, &english)
                            : proposal_diff_membership(&difference, &english);
    json_decref(difference.json);
    return err_ok();
}

err proposal_proof_export(struct session *s, uint64_t number, const char *path)
{
    struct list_proposals_reply *r = NULL;
    struct bytes receipt;
    struct record_content content;
    const char *remarks = NULL;
    uint32_t level = 0;
    TRY(session_level(s, &level));
    TRY(proposals_ask(s, &(struct list_proposals_request){.number = number, .with_request = true},
                      &r));
    if (r->proposal_count != 1 || r->proposals[0].state != PROPOSAL_STATE_OPEN) {
        return err_fail(&s->why, ERR_INVALID, "proposal %" PRIu64 " takes no more votes", number);
    }
    if (r->request.size == 0) {
        return err_fail(&s->why, ERR_INVALID,
                        "the node does not show the request of proposal %" PRIu64
                        ": upgrade it, or propose again in a request without other events",
                        number);
    }
    const struct bytes request = arena_copy(&s->arena, r->request);
    const uint64_t position = r->proposals[0].position;
    TRY(make_remarks(s, &r->proposals[0], &remarks));
    TRY(fetch_receipt(s, position, &receipt));
    TRY(proofs_content(s, position, &content));
    char *encoded = arena_new(&s->arena, base64_length(request.size) + 1, 1);
    base64_encode(request, encoded);
    json_auto_t *file =
        json_pack("{s:s,s:o,s:s,s:o,s:o,s:i}", "format", FORMAT, "receipt", show_text(receipt),
                  "request", encoded, "effects", show_text(content.effects), "remarks",
                  show_text(bytes_text(remarks)), "level", (int)level);
    SCOPED_FREE char *text = json_dumps(file, JSON_INDENT(2));
    return proofs_write(path, bytes_text(text), &s->why);
}

/* ---- verifying ---- */

struct parts {
    struct bytes receipt, request, effects;
    const char *remarks;
    uint32_t level;
};

static err read_file(const char *path, struct arena *a, struct bytes *ret, struct errtext *reterr)
{
    SCOPED(buf) content = buf_empty(FILE_BYTES_MAX);
    const err e = keyfile_read_public(path, &content, reterr);
    *ret = arena_copy(a, buf_bytes(&content));
    return e;
}

static const char *text_of(const json_t *file, const char *key, struct arena *a)
{
    const char *text = json_get_text_or_null(file, key);
    return arena_printf(a, "%s", text == NULL ? "" : text);
}

static err read_parts(const char *path, struct arena *a, struct parts *ret, struct errtext *reterr)
{
    struct bytes wire;
    TRY(read_file(path, a, &wire, reterr));
    json_auto_t *file =
        json_loadb((const char *)wire.data, wire.size, JSON_REJECT_DUPLICATES, NULL);
    const bool known = strcmp(text_of(file, "format", a), FORMAT) == 0;
    const struct bytes encoded = bytes_text(text_of(file, "request", a));
    uint8_t *request = arena_new(a, encoded.size + 1, 1);
    size_t size = 0;
    *ret = (struct parts){.receipt = bytes_text(text_of(file, "receipt", a)),
                          .effects = bytes_text(text_of(file, "effects", a)),
                          .remarks = text_of(file, "remarks", a),
                          .level = (uint32_t)json_get_int(file, "level")};
    if (!known || failed(base64_decode(encoded, request, &size))) {
        return err_fail(reterr, ERR_INVALID, "%s is no file of `concordat proposal export`", path);
    }
    ret->request = bytes_of(request, size);
    return err_ok();
}

/* A rejected `propose` has no such effect. */
static err take_proposal(const struct record *record, const struct event *event,
                         struct bytes effects, struct arena *a, struct proposal_shown *ret,
                         struct errtext *reterr)
{
    const struct proposal_shown asked = {.args = event->args};
    json_auto_t *list = json_loadb((const char *)effects.data, effects.size, 0, NULL);
    const json_t *first = json_array_get(list, 0);
    const char *effect = json_string_value(json_array_get(first, 0));
    const char *institution = json_string_value(json_array_get(first, EFFECT_INSTITUTION));
    const bool opens = record->kind == RECORD_GOVERNANCE && effect != NULL &&
                       strcmp(effect, "propose") == 0 && institution != NULL &&
                       bytes_equal(event->action, bytes_text("propose"));
    if (opens) {
        *ret = proposal_asked_by(event->action, event->args);
        ret->number = (uint64_t)json_integer_value(json_array_get(first, EFFECT_NUMBER));
        ret->institution = arena_copy(a, bytes_text(institution));
        ret->note = proposal_argument(&asked, "note");
        ret->opened_ns = record->time_ns;
        ret->closes_ns = (uint64_t)proposal_number(&asked, "closes") * NS_PER_S;
        ret->from_ns = (uint64_t)proposal_number(&asked, "from") * NS_PER_S;
        ret->after = (uint64_t)proposal_number(&asked, "after");
    }
    return opens ? err_ok() : err_fail(reterr, ERR_DENIED, "its record opens no proposal");
}

static err check_parts(const struct verify_trust *trust, const struct parts *parts, struct arena *a,
                       struct proposal_proof *ret, struct errtext *reterr)
{
    const struct verify_claim claim = {.envelope = parts->request, .effects = parts->effects};
    const struct envelope *request = NULL;
    struct verify_receipt receipt;
    TRY(verify_receipt(trust, parts->receipt, a, &receipt, reterr));
    TRY(verify_claim(trust, &receipt.record, &claim, a, &request, reterr));
    memcpy(ret->ledger_id, request->body.ledger_id, sizeof ret->ledger_id);
    ret->origin = arena_copy(a, receipt.head.checkpoint.origin);
    ret->policy_seal = arena_printf(a, "%s", trust->seal);
    ret->remarks = parts->remarks;
    ret->level = parts->level;
    return take_proposal(&receipt.record, &request->body.events[receipt.record.index],
                         parts->effects, a, &ret->proposal, reterr);
}

err proposal_proof_verify(const char *path, const char *policy_path, struct arena *a,
                          struct proposal_proof *ret, struct errtext *reterr)
{
    struct parts parts;
    struct bytes policy;
    struct verify_trust trust;
    TRY(read_parts(path, a, &parts, reterr));
    TRY(read_file(policy_path, a, &policy, reterr));
    err e = verify_trust(policy, true, &trust, reterr);
    if (failed(e)) {
        return err_wrapf(reterr, e, "--policy %s", policy_path);
    }
    e = check_parts(&trust, &parts, a, ret, reterr);
    verify_trust_done(&trust);
    if (failed(e)) {
        const struct errtext why = *reterr;
        return err_fail(reterr, ERR_DENIED,
                        "%s is NOT PROVED: %.300s. Get it again; if the nodes have changed, also "
                        "the policy, from each host",
                        path, why.text);
    }
    return err_ok();
}

/* ---- showing ---- */

/* Long values and those of several lines, such as a contract, are named by their hash. */
static const char *value_text(const struct rules_arg *arg, struct arena *a)
{
    uint8_t hash[SHA256_SIZE];
    char hex[2 * SHA256_SIZE + 1];
    const struct bytes value = arg->bytes;
    if (arg->kind != RULES_ARG_TEXT && arg->kind != RULES_ARG_OCTETS) {
        return arena_printf(a, "%lld", (long long)arg->number);
    }
    if (arg->kind == RULES_ARG_TEXT && value.size <= LINE_BYTES_MAX &&
        (value.size == 0 || memchr(value.data, '\n', value.size) == NULL)) {
        return arena_text(a, value);
    }
    if (value.size <= SHA256_SIZE) {
        hex_encode(value, hex);
        return arena_printf(a, "%s", hex);
    }
    sha256(value.data, value.size, hash);
    hex_encode(bytes_of(hash, sizeof hash), hex);
    return arena_printf(a, "SHA-256 %s", hex);
}

static json_t *arguments_json(const struct proposal_shown *p)
{
    json_t *all = json_object();
    SCOPED(arena) a = arena_empty(PROPOSAL_PROOF_ARENA_MAX);
    struct rules_arg arg;
    size_t at = 0;
    bool more = false;
    while (!failed(rules_args_next(p->args, &at, &arg, &more)) && more) {
        json_object_set_new(all, arena_text(&a, arg.name),
                            show_text(bytes_text(value_text(&arg, &a))));
    }
    return all;
}

/* Of the proved text, by the reader's own copy of the templates. NULL unless it is a contract. */
static json_t *provenance_of(const struct proposal_shown *p)
{
    return is_deployment(p)
               ? provenance_json(proposal_argument(p, "text"), proposal_argument(p, "policy"))
               : NULL;
}

json_t *proposal_proof_json(const struct proposal_proof *proof)
{
    const struct proposal_shown *p = &proof->proposal;
    return json_pack(
        "{s:o,s:o,s:s,s:I,s:o,s:o,s:o,s:o,s:o,s:o,s:I,s:o,s:o*}", "origin",
        show_text(proof->origin), "ledger_id", show_hex(bytes_of(proof->ledger_id, 32)),
        "policy_sha256", proof->policy_seal, "number", (json_int_t)p->number, "institution",
        show_text(p->institution), "action", show_text(p->action), "arguments", arguments_json(p),
        "note", show_text(p->note), "closes", show_time_json(p->closes_ns), "from",
        p->from_ns == 0 ? json_null() : show_time_json(p->from_ns), "after", (json_int_t)p->after,
        "remarks", show_text(bytes_text(proof->remarks)), "provenance", provenance_of(p));
}

void proposal_proof_print(const struct proposal_proof *proof, const struct reader *r)
{
    struct proposal_shown p = proof->proposal;
    json_auto_t *arguments = arguments_json(&p);
    const char *name = NULL;
    json_t *value = NULL;
    printf("%s\n\n", TOLD(r, WORD_PROVED, arena_text(r->arena, proof->origin), proof->policy_seal));
    proposal_print_content(&p, r);
    printf("  %s\n", TOLD(r, WORD_UNTIL, reader_time(r, p.closes_ns)));
    p.waiting = p.after != 0;
    const struct sentences dates = sentences_rule(&p, r);
    for (size_t i = 0; i < dates.count; i++) {
        printf("  %s\n", dates.list[i]);
    }
    putchar('\n');
    json_object_foreach(arguments, name, value)
    {
        printf("  %s = %s\n", name, json_string_value(value));
    }
    json_auto_t *provenance = provenance_of(&p);
    if (provenance != NULL) {
        (void)provenance_print(provenance, r);
    }
    if (proof->remarks[0] != '\0') {
        printf("\n%s\n", words_text(r->language, WORD_NOT_PROVED));
    }
    for (const char *line = proof->remarks; *line != '\0';) { /* none may pass for proved text */
        const size_t size = strcspn(line, "\n");
        printf("  | %.*s\n", (int)size, line);
        line += size + (line[size] == '\n');
    }
}
