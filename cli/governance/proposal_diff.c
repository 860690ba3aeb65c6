#include "cli/governance/proposal_diff.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/scoped.h"
#include "cli/common/law.h"
#include "cli/common/measures.h"
#include "cli/common/policy_show.h"
#include "cli/common/show.h"
#include "cli/governance/brake_review.h"
#include "cli/governance/kept_policy.h"
#include "cli/governance/margin_change.h"
#include "cli/governance/predecessors.h"
#include "cli/governance/provenance_show.h"
#include "cli/governance/read_widening.h"
#include "cli/governance/sentences.h"
#include "cli/governance/version_list.h"
#include "cli/governance/version_review.h"
#include "clients/core/node_table.h"
#include "input/json_access.h"
#include "ledger/state/level.h"
#include "rules/explain/placeholders.h"
#include "rules/modules/notice.h"
#include "rules/rules.h"

/* ---- contracts ---- */

static err describe_policy(struct session *s, struct bytes contract, struct bytes policy,
                           json_t **ret)
{
    struct rules_registry *registry = NULL;
    struct rules_diag diag;
    TRY(registry_fetch(s, &registry));
    struct rules_program *program = law_compile_deployed(contract, registry, &diag);
    *ret = program != NULL ? policy_show_json(program, policy)
                           : json_pack("{s:s}", "error", "its contract does not compile");
    rules_program_free(program);
    rules_registry_free(registry);
    return err_ok();
}

static err add_opened(struct session *s, const struct proposal_shown *p,
                      const struct rules_program *program, json_t *difference)
{
    const struct rules_facts *f = rules_program_facts(program);
    struct get_contract_reply *now = NULL;
    TRY(version_fetch(s, f->contract, (uint64_t)f->version, &now));
    json_t *opened = read_opening(&(struct read_rules){program, now->policy},
                                  &(struct read_rules){program, proposal_argument(p, "policy")});
    if (opened != NULL) {
        json_object_set_new(difference, "opens", opened);
    }
    return err_ok();
}

static err policy_difference(struct session *s, const struct proposal_shown *p,
                             struct proposal_diff *ret)
{
    const struct bytes name = proposal_argument(p, "contract");
    const int64_t version = proposal_number(p, "version");
    struct law deployed;
    TRY(law_load_version(s, arena_text(&s->arena, name), (uint64_t)version, &deployed));
    ret->json =
        json_pack("{s:o,s:I,s:o}", "contract", show_text(name), "version", (json_int_t)version,
                  "policy", policy_show_json(deployed.programs[0], proposal_argument(p, "policy")));
    const err e =
        p->ended_height == 0 ? add_opened(s, p, deployed.programs[0], ret->json) : err_ok();
    law_done(&deployed);
    if (failed(e)) {
        json_decref(ret->json);
        ret->json = NULL;
    }
    return e;
}

/* The version, up to the replaced one, that would otherwise be in force on the heading's date. NULL
 * if the ledger lacks the replaced one: a contract's first deployment need not be version 1. */
static err fetch_displaced(struct session *s, const struct proposal_heading *heading,
                           struct get_contract_reply **ret)
{
    const struct bytes name = bytes_text(heading->contract);
    const struct rules_program *displaced = NULL;
    int32_t day = INT32_MAX;
    struct law law;
    err e = law_load_version(s, heading->contract, heading->replaces, &law);
    if (session_is_not_found(s, e)) {
        *ret = NULL;
        return err_ok();
    }
    if (err_is(e, ERR_INVALID)) { /* a source that does not compile here can still be compared */
        return version_fetch(s, name, heading->replaces, ret);
    }
    TRY(e);
    (void)rules_day_parse(bytes_text(heading->effective), &day);
    e = law_in_force(&law, day, &displaced);
    e = failed(e) ? e
                  : version_fetch(s, name, (uint64_t)rules_program_facts(displaced)->version, ret);
    law_done(&law);
    return e;
}

err proposal_diff_fetch_replaced(struct session *s, uint64_t awaited, struct bytes text,
                                 struct get_contract_reply **ret)
{
    const struct proposal_heading heading = proposal_heading(text);
    struct predecessor *before = NULL;
    *ret = NULL;
    if (heading.replaces == 0) {
        return err_ok();
    }
    TRY(predecessors_fetch(s, awaited, &before));
    const struct predecessor *last = predecessors_find(before, bytes_text(heading.contract));
    if (last == NULL) {
        return fetch_displaced(s, &heading, ret);
    }
    *ret = arena_new(&s->arena, 1, sizeof **ret);
    (*ret)->contract.version = proposal_heading(last->text).version;
    (*ret)->text = last->text;
    (*ret)->policy = last->policy;
    return err_ok();
}

/* A part is named by its first line, which has a clause's title. Its lines stay as written. */
static void fill_titles(struct session *s, struct bytes text, json_t *parts, bool of_removed)
{
    struct rules_registry *registry = NULL;
    struct rules_program *program = NULL;
    struct rules_diag diag;
    JSON_EACH (part, parts) {
        const char *title = json_get_text_or_null(part, "part");
        const char *change = json_get_text_or_null(part, "change");
        if (strncmp(title, "clause ", 7) != 0 || strchr(title, '{') == NULL ||
            (strcmp(change, "gone") == 0) != of_removed) {
            continue;
        }
        if (registry == NULL && !failed(registry_fetch(s, &registry))) {
            program = law_compile_deployed(text, registry, &diag);
        }
        if (program != NULL) {
            title = rules_filled(bytes_text(title), program, 0, RULES_ENGLISH, &s->arena);
            json_object_set_new(part, "part", show_text(bytes_text(title)));
        }
    }
    rules_program_free(program);
    rules_registry_free(registry);
}

/* The proposal's own policy, or the one that its version keeps. */
static err fetch_proposed_policy(struct session *s, const struct proposal_shown *p,
                                 struct bytes *ret)
{
    const struct bytes text = proposal_argument(p, "text");
    struct predecessor *before = NULL;
    uint32_t level = 0;
    *ret = proposal_argument(p, "policy");
    if (ret->size > 0 || proposal_heading(text).replaces == 0) {
        return err_ok();
    }
    TRY(session_level(s, &level));
    if (level < LEVEL_6) {
        return err_ok();
    }
    TRY(predecessors_fetch(s, proposal_awaited(p), &before));
    return kept_policy_fetch(s, before, text, &s->arena, ret);
}

static err contract_difference(struct session *s, const struct proposal_shown *p,
                               struct proposal_diff *ret)
{
    const struct bytes text = proposal_argument(p, "text");
    const struct proposal_heading heading = proposal_heading(text);
    struct bytes old = bytes_of(NULL, 0);
    json_t *policy = NULL;
    struct get_contract_reply *replaced = NULL;
    struct bytes proposed;
    TRY(fetch_proposed_policy(s, p, &proposed));
    TRY(proposal_diff_fetch_replaced(s, proposal_awaited(p), text, &replaced));
    if (replaced != NULL) {
        old = replaced->text;
        policy = replaced->policy.size > 0 ? json_null() : NULL;
    }
    if (proposed.size > 0) {
        TRY(describe_policy(s, text, proposed, &policy));
    }
    ret->json =
        json_pack("{s:o,s:I,s:o,s:o,s:o*}", "contract", show_text(bytes_text(heading.contract)),
                  "version", (json_int_t)heading.version, "replaces",
                  replaced == NULL ? json_null() : json_integer((json_int_t)heading.replaces),
                  "parts", proposal_diff_of_texts(old, text), "policy", policy);
    fill_titles(s, text, json_object_get(ret->json, "parts"), false);
    fill_titles(s, old, json_object_get(ret->json, "parts"), true);
    if (replaced != NULL && replaced->contract.version != heading.replaces) {
        json_set_int(ret->json, "compared_with", (json_int_t)replaced->contract.version);
    }
    json_object_set_new(ret->json, "provenance", provenance_json(text, proposed));
    if (p->ended_height == 0) {
        json_object_update_new(ret->json,
                               version_review_json_after(s, proposal_awaited(p), p->args));
    }
    return err_ok();
}

/* ---- nodes ---- */

static json_t *two(size_t before, size_t after)
{
    return json_pack("{s:I,s:I}", "before", (json_int_t)before, "after", (json_int_t)after);
}

/* "ville2 of ville, voter, peers 10.0.0.9:7102, clients 10.0.0.9:7101"; "-": there is none. */
static const char *node_words(const struct reader *r, const struct node_entry_shown *n,
                              bool next_key)
{
    if (n->wish == NODE_WISH_REMOVED || n->wish == NODE_WISH_UNSPECIFIED) {
        return "-";
    }
    const enum word wish = n->wish == NODE_WISH_VOTER ? WORD_VOTER : WORD_STANDBY;
    const char *words =
        TOLD(r, WORD_NODE, arena_text(r->arena, n->name), arena_text(r->arena, n->institution),
             words_text(r->language, wish), arena_text(r->arena, n->peer_address),
             arena_text(r->arena, n->client_address));
    return next_key ? TOLD(r, WORD_NEXT_KEY, words) : words;
}

/* The row as the proposal would leave it, or the new one that takes its place. */
static struct node_entry_shown node_after(const struct proposal_shown *p,
                                          const struct node_entry_shown *before)
{
    struct node_entry_shown after = *before;
    const struct {
        const char *argument;
        struct bytes *field;
    } texts[] = {{"institution", &after.institution},
                 {"name", &after.name},
                 {"peer", &after.peer_address},
                 {"client", &after.client_address}};
    after.wish = margin_change_wish(p->action, before->wish);
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        const struct bytes value = proposal_argument(p, texts[i].argument);
        if (value.size > 0) {
            *texts[i].field = value;
        }
    }
    return after;
}

static err node_difference(struct session *s, const struct proposal_shown *p,
                           struct proposal_diff *ret)
{
    const struct reader english = {RULES_ENGLISH, &s->arena};
    struct nodes_reply *r = NULL;
    struct node_entry_shown before = {.id = 0};
    const uint64_t id = (uint64_t)proposal_number(p, "node");
    TRY(node_table_ask(s, false, &r));
    for (size_t i = 0; i < r->node_count; i++) {
        if (r->nodes[i].id == id) {
            before = r->nodes[i];
        }
    }
    const struct node_entry_shown after = node_after(p, &before);
    ret->before = before;
    ret->after = after;
    ret->next_key = proposal_argument(p, "next_transport_key").size > 0 ||
                    proposal_argument(p, "next_head_key").size > 0;
    json_object_set_new(ret->json, "node",
                        json_pack("{s:s,s:s}", "before", node_words(&english, &before, false),
                                  "after", node_words(&english, &after, ret->next_key)));
    return err_ok();
}

static err membership_difference(struct session *s, const struct proposal_shown *p,
                                 struct proposal_diff *ret)
{
    struct margin_change c;
    TRY(margin_change_ask(s, p->action, p->args, &c));
    ret->json = json_pack(
        "{s:o,s:o,s:o,s:o*,s:o*,s:s*}", "voters", two(c.before.voters, c.after.voters),
        "failures_survived", two(c.before.commits, c.after.commits), "receipt_failures_survived",
        two(c.before.receipts.failures, c.after.receipts.failures), "new_host",
        c.new_host.size > 0 ? show_text(c.new_host) : NULL, "most_voters",
        c.most_voters.size > 0 ? show_text(c.most_voters) : NULL, "receipts_stop", c.receipts_stop);
    const err e =
        bytes_has_prefix(p->action, bytes_text("node_")) ? node_difference(s, p, ret) : err_ok();
    if (failed(e)) {
        json_decref(ret->json);
        ret->json = NULL;
    }
    return e;
}

err proposal_diff_make(struct session *s, const struct proposal_shown *p, struct proposal_diff *ret)
{
    *ret = (struct proposal_diff){.json = NULL};
    err e = err_ok();
    if (bytes_equal(p->action, bytes_text("contract_deploy"))) {
        e = contract_difference(s, p, ret);
    } else if (bytes_equal(p->action, bytes_text("policy_set"))) {
        e = policy_difference(s, p, ret);
    } else if (margin_change_applies(p->action) && p->ended_height == 0) {
        e = membership_difference(s, p, ret);
    } else if (p->ended_height == 0) {
        ret->json = brake_review_json(s, p->action, p->args);
    }
    if (ret->json == NULL && !failed(e)) {
        ret->json = json_null();
    }
    return e;
}

/* ---- in words ---- */

/* Of a new contract what its clauses are called. */
static void print_titles(const json_t *parts, const struct reader *r)
{
    size_t i;
    const json_t *part;
    printf("\n%s\n", words_text(r->language, WORD_NEW_CONTRACT));
    json_array_foreach(parts, i, part)
    {
        const char *title = json_get_text_or_null(part, "part");
        if (strncmp(title, "clause ", 7) == 0) {
            printf("  %s\n", title);
        }
    }
}

void proposal_diff_print_parts(const json_t *parts, const struct reader *r)
{
    size_t i;
    size_t k;
    const json_t *part;
    const json_t *line;
    json_array_foreach(parts, i, part)
    {
        const char *change = json_get_text_or_null(part, "change");
        const enum word word = strcmp(change, "new") == 0    ? WORD_PART_NEW
                               : strcmp(change, "gone") == 0 ? WORD_PART_GONE
                                                             : WORD_PART_CHANGED;
        printf("\n%s\n", TOLD(r, word, json_get_text_or_null(part, "part")));
        json_array_foreach(json_object_get(part, "lines"), k, line)
        {
            printf("  %s\n", json_string_value(line));
        }
    }
    if (json_array_size(parts) == 0) {
        printf("%s\n", words_text(r->language, WORD_SAME_TEXT));
    }
}

static const char *two_words(const json_t *both, const struct reader *r, enum word words)
{
    const json_int_t before = json_get_int(both, "before");
    const json_int_t after = json_get_int(both, "after");
    return TOLD(r, words, reader_number(r, (uint64_t)before), reader_number(r, (uint64_t)after));
}

static const char *host_words(const json_t *name, enum host_warning which, const struct reader *r)
{
    return name == NULL ? ""
                        : arena_printf(r->arena, "%s\n\n",
                                       sentences_host_warning(
                                           which, bytes_text(json_string_value(name)), r));
}

const char *proposal_diff_membership(const struct proposal_diff *d, const struct reader *r)
{
    const char *stop = json_get_text_or_null(d->json, "receipts_stop");
    const json_t *receipts = json_object_get(d->json, "receipt_failures_survived");
    const char *node = "";
    if (d->after.wish != NODE_WISH_UNSPECIFIED) {
        node = arena_printf(r->arena, "%s\n%s\n",
                            TOLD(r, WORD_NODE_BEFORE, node_words(r, &d->before, false)),
                            TOLD(r, WORD_NODE_AFTER, node_words(r, &d->after, d->next_key)));
    }
    return arena_printf(
        r->arena, "%s%s%s%s\n%s\n%s%s%s",
        host_words(json_object_get(d->json, "new_host"), HOST_WARNING_NEW, r),
        host_words(json_object_get(d->json, "most_voters"), HOST_WARNING_MOST_VOTERS, r), node,
        two_words(json_object_get(d->json, "voters"), r, WORD_VOTERS),
        two_words(json_object_get(d->json, "failures_survived"), r, WORD_SURVIVED),
        receipts == NULL ? "" : two_words(receipts, r, WORD_RECEIPTS_SURVIVED),
        receipts == NULL ? "" : "\n",
        stop == NULL ? "" : arena_printf(r->arena, "warning: %s\n", stop));
}

void proposal_diff_print(const struct proposal_diff *d, const struct reader *r)
{
    const json_t *parts = json_object_get(d->json, "parts");
    const json_t *replaces = json_object_get(d->json, "replaces");
    const json_t *provenance = json_object_get(d->json, "provenance");
    const bool verified = provenance != NULL && provenance_print(provenance, r);
    if (json_is_integer(replaces)) {
        const json_t *other = json_object_get(d->json, "compared_with");
        const json_int_t version = json_integer_value(other != NULL ? other : replaces);
        printf("\n%s\n", TOLD(r, WORD_AGAINST, arena_printf(r->arena, "%lld", (long long)version)));
        proposal_diff_print_parts(parts, r);
    } else if (json_is_array(parts) && !verified) {
        print_titles(parts, r);
    } else if (json_object_get(d->json, "voters") != NULL) {
        printf("\n%s", proposal_diff_membership(d, r));
    }
    if (json_object_get(d->json, "policy") != NULL) {
        policy_show_print(json_object_get(d->json, "policy"), r);
    }
    version_review_print(d->json, r);
    brake_review_print(d->json, r);
}
