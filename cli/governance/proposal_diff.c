#include "cli/governance/proposal_diff.h"

#include <ctype.h>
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
#include "cli/governance/margin_change.h"
#include "cli/governance/predecessors.h"
#include "cli/governance/provenance_show.h"
#include "cli/governance/sentences.h"
#include "cli/governance/version_list.h"
#include "cli/governance/version_review.h"
#include "clients/core/node_table.h"
#include "input/json_access.h"
#include "rules/explain/placeholders.h"
#include "rules/modules/notice.h"
#include "rules/rules.h"

enum { PART_LINES_COMPARED_MAX = 1000 }; /* of longer parts all lines are shown: old, then new */
enum { BRACES_FOLLOWED_MAX = 64 };

/* ---- texts in parts ---- */

/* A declaration, or a clause of one, up to the next. */
struct part {
    struct bytes title; /* its first line, without the brace */
    struct bytes key;   /* what it is called whatever it says: "clause 4", "table holder" */
    size_t from, count; /* lines */
};

struct line {
    struct bytes text;         /* without blanks at the ends; not empty */
    const struct line *inside; /* the line that opens the loop or branch around it, or NULL */
};

struct text {
    struct line *lines; /* owned */
    struct part *parts; /* owned */
    size_t line_count, part_count;
    const struct line *open[BRACES_FOLLOWED_MAX]; /* `inside` at each depth of braces */
    size_t depth;
    const struct line *opening; /* a loop or branch whose brace is yet to come */
    bool has_code;              /* the leading comments are over */
};

static struct bytes trimmed(struct bytes b)
{
    while (b.size > 0 && isspace(b.data[0])) {
        b = bytes_of(b.data + 1, b.size - 1);
    }
    while (b.size > 0 && isspace(b.data[b.size - 1])) {
        b.size--;
    }
    return b;
}

/* Its first two words; an example's whole line. */
static struct bytes key_of(struct bytes line)
{
    size_t at = 0;
    if (bytes_has_prefix(line, bytes_text("test "))) {
        return line;
    }
    for (size_t words = 0; words < 2 && at < line.size; words++) {
        at += at < line.size && line.data[at] == ' ';
        while (at < line.size && strchr(" ([{:", line.data[at]) == NULL) {
            at++;
        }
    }
    return bytes_of(line.data, at);
}

static bool begins_part(struct bytes line, bool indented)
{
    return bytes_has_prefix(line, bytes_text("clause ")) || (!indented && isalpha(line.data[0]));
}

/* "else" of "} else {". */
static struct bytes without_braces(struct bytes line)
{
    const size_t closes = line.data[0] == '}';
    line = bytes_of(line.data + closes, line.size - closes);
    line.size -= line.size > 0 && line.data[line.size - 1] == '{';
    return trimmed(line);
}

static bool opens_block(struct bytes line)
{
    static const char *const WORDS[] = {"for", "if", "else", "apportion", "clear"};
    const struct bytes rest = without_braces(line);
    for (size_t i = 0; i < sizeof WORDS / sizeof *WORDS; i++) {
        const size_t size = strlen(WORDS[i]);
        if (bytes_has_prefix(rest, bytes_text(WORDS[i])) &&
            (rest.size == size || strchr(" (!", rest.data[size]) != NULL)) {
            return true;
        }
    }
    return false;
}

static const struct line *inside_at(const struct text *t, size_t depth)
{
    return t->open[depth < BRACES_FOLLOWED_MAX ? depth : BRACES_FOLLOWED_MAX - 1];
}

/* Braces decide what a statement belongs to, whatever its indentation suggests. */
static void follow_braces(struct text *t, struct line *line)
{
    const struct bytes b = line->text;
    uint8_t quote = 0;
    bool opened = false;
    line->inside = inside_at(t, t->depth - (b.data[0] == '}' && t->depth > 0));
    t->opening = opens_block(b) ? line : t->opening;
    for (size_t i = 0; i < b.size; i++) {
        const uint8_t c = b.data[i];
        if (quote != 0) {
            i += c == '\\';
            quote = c == quote ? 0 : quote;
        } else if (c == '"' || c == '\'') {
            quote = c;
        } else if (c == '/' && i + 1 < b.size && b.data[i + 1] == '/') {
            break;
        } else if (c == '{' && ++t->depth < BRACES_FOLLOWED_MAX) {
            t->open[t->depth] = t->opening != NULL ? t->opening : t->open[t->depth - 1];
            opened = true;
        } else if (c == '}' && t->depth > 0) {
            t->depth--;
        }
    }
    t->opening = opened ? NULL : t->opening;
}

static void take_line(struct text *t, struct bytes whole)
{
    const struct bytes line = trimmed(whole);
    /* The hashes of a generated text differ in every version, and say nothing to a voter. */
    if (line.size == 0 || (!t->has_code && notice_has_line(line))) {
        return;
    }
    t->has_code = t->has_code || !bytes_has_prefix(line, bytes_text("//"));
    if (t->part_count == 0 || begins_part(line, line.data != whole.data)) {
        struct bytes title = line;
        title.size -= title.data[title.size - 1] == '{';
        t->parts[t->part_count++] =
            (struct part){.title = trimmed(title), .key = key_of(line), .from = t->line_count};
    }
    t->lines[t->line_count].text = line;
    follow_braces(t, &t->lines[t->line_count++]);
    t->parts[t->part_count - 1].count++;
}

static struct text text_make(struct bytes text)
{
    size_t most = 1;
    for (size_t i = 0; i < text.size; i++) {
        most += text.data[i] == '\n';
    }
    struct text t = {.lines = mem_new(most, sizeof *t.lines),
                     .parts = mem_new(most, sizeof *t.parts)};
    for (size_t at = 0; at < text.size;) {
        const uint8_t *end = memchr(text.data + at, '\n', text.size - at);
        const size_t size = end == NULL ? text.size - at : (size_t)(end - text.data) - at;
        take_line(&t, bytes_of(text.data + at, size));
        at += size + 1;
    }
    return t;
}

static void text_done(struct text *t)
{
    free(t->lines);
    free(t->parts);
}

/* ---- lines of one part ---- */

/* Unchanged lines are not shown, so `nested` adds the loops and branches that the line is in. */
static void say_line(json_t *lines, char sign, struct line line, bool nested)
{
    struct buf text;
    buf_init(&text, SIZE_MAX / 2);
    buf_printf(&text, "%c %.*s", sign, BYTES_ARG(line.text));
    for (const struct line *in = line.inside; nested && in != NULL; in = in->inside) {
        buf_put_text(&text, in == line.inside ? "  // inside: " : ", inside: ");
        buf_put_bytes(&text, without_braces(in->text));
    }
    json_array_append_new(lines, show_text(buf_bytes(&text)));
    buf_done(&text);
}

struct lines {
    const struct line *list;
    size_t count;
};

/* None of a part that is not there. */
static struct lines lines_in(const struct text *t, const struct part *p)
{
    return p == NULL ? (struct lines){NULL, 0} : (struct lines){t->lines + p->from, p->count};
}

/* Columns move when a neighbour grows: runs of blanks before the first quote count as one. */
static bool same_text(struct bytes a, struct bytes b)
{
    size_t i = 0;
    size_t k = 0;
    while (i < a.size && k < b.size && a.data[i] == b.data[k] && strchr("\"'", a.data[i]) == NULL) {
        const bool blank = a.data[i] == ' ';
        for (i++; blank && i < a.size && a.data[i] == ' '; i++) {
        }
        for (k++; blank && k < b.size && b.data[k] == ' '; k++) {
        }
    }
    return bytes_equal(bytes_of(a.data + i, a.size - i), bytes_of(b.data + k, b.size - k));
}

/* A statement that moves into or out of a loop or branch has changed. One whose condition is
 * reworded has not, so only the kinds of the blocks are compared, by their first letter. */
static bool same_line(struct line a, struct line b)
{
    const struct line *x = a.inside;
    const struct line *y = b.inside;
    while (x != NULL && y != NULL && x->text.data[0] == y->text.data[0]) {
        x = x->inside;
        y = y->inside;
    }
    return x == NULL && y == NULL && same_text(a.text, b.text);
}

/* longest[i * (b.count + 1) + k]: lines that the rests from i and k on have in common. */
static void compare_lines(struct lines old, struct lines new, json_t *lines)
{
    const struct line *a = old.list;
    const struct line *b = new.list;
    const size_t a_count = old.count;
    const size_t b_count = new.count;
    const size_t width = b_count + 1;
    SCOPED_FREE uint16_t *longest = mem_new((a_count + 1) * width, sizeof *longest);
    for (size_t i = a_count; i-- > 0;) {
        for (size_t k = b_count; k-- > 0;) {
            const uint16_t without_a = longest[(i + 1) * width + k];
            const uint16_t without_b = longest[i * width + k + 1];
            longest[i * width + k] = same_line(a[i], b[k])
                                         ? (uint16_t)(longest[(i + 1) * width + k + 1] + 1)
                                     : without_a > without_b ? without_a
                                                             : without_b;
        }
    }
    for (size_t i = 0, k = 0; i < a_count || k < b_count;) {
        if (i < a_count && k < b_count && same_line(a[i], b[k])) {
            i++;
            k++;
        } else if (k == b_count ||
                   (i < a_count && longest[(i + 1) * width + k] >= longest[i * width + k + 1])) {
            say_line(lines, '-', a[i++], b_count > 0);
        } else {
            say_line(lines, '+', b[k++], a_count > 0);
        }
    }
}

static json_t *lines_of(struct lines a, struct lines b)
{
    json_t *lines = json_array();
    if (a.count <= PART_LINES_COMPARED_MAX && b.count <= PART_LINES_COMPARED_MAX) {
        compare_lines(a, b, lines);
        return lines;
    }
    for (size_t i = 0; i < a.count; i++) {
        say_line(lines, '-', a.list[i], false);
    }
    for (size_t i = 0; i < b.count; i++) {
        say_line(lines, '+', b.list[i], false);
    }
    return lines;
}

static const struct part *find_part(const struct text *t, struct bytes key)
{
    for (size_t i = 0; i < t->part_count; i++) {
        if (bytes_equal(t->parts[i].key, key)) {
            return &t->parts[i];
        }
    }
    return NULL;
}

static void say_part(json_t *parts, struct bytes title, const char *change, json_t *lines)
{
    if (json_array_size(lines) == 0) {
        json_decref(lines);
        return;
    }
    json_array_append_new(parts, json_pack("{s:o,s:s,s:o}", "part", show_text(title), "change",
                                           change, "lines", lines));
}

json_t *proposal_diff_of_texts(struct bytes before, struct bytes after)
{
    struct text a = text_make(before);
    struct text b = text_make(after);
    json_t *parts = json_array();
    for (size_t i = 0; i < b.part_count; i++) {
        const struct part *old = find_part(&a, b.parts[i].key);
        say_part(parts, b.parts[i].title, old == NULL ? "new" : "changed",
                 lines_of(lines_in(&a, old), lines_in(&b, &b.parts[i])));
    }
    for (size_t i = 0; i < a.part_count; i++) {
        if (find_part(&b, a.parts[i].key) == NULL) {
            say_part(parts, a.parts[i].title, "gone",
                     lines_of(lines_in(&a, &a.parts[i]), lines_in(&b, NULL)));
        }
    }
    text_done(&a);
    text_done(&b);
    return parts;
}

/* ---- contracts ---- */

/* The word after the one that is given, in "contract NAME version N effective DATE replaces M". */
static struct bytes word_after(struct bytes heading, const char *name)
{
    bool found = false;
    for (size_t at = 0; at < heading.size;) {
        size_t end = at;
        while (end < heading.size && !isspace(heading.data[end])) {
            end++;
        }
        const struct bytes word = bytes_of(heading.data + at, end - at);
        if (found && word.size > 0) {
            return word;
        }
        found = found || bytes_equal(word, bytes_text(name));
        at = end + 1;
    }
    return bytes_of("", 0);
}

static uint64_t number_after(struct bytes heading, const char *name)
{
    char text[24];
    const struct bytes word = word_after(heading, name);
    snprintf(text, sizeof text, "%.*s", BYTES_ARG(word));
    return strtoull(text, NULL, 10);
}

static err describe_policy(struct session *s, struct bytes contract, struct bytes policy,
                           json_t **ret)
{
    struct rules_registry *registry = NULL;
    struct rules_diag diag;
    TRY(registry_ask(s, &registry));
    struct rules_program *program = law_compile_deployed(contract, registry, &diag);
    *ret = program != NULL ? policy_show_json(program, policy)
                           : json_pack("{s:s}", "error", "its contract does not compile");
    rules_program_free(program);
    rules_registry_free(registry);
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
    law_done(&deployed);
    return err_ok();
}

/* The version, up to the replaced one, that would otherwise be in force on the heading's date. NULL
 * if the ledger lacks the replaced one: a contract's first deployment need not be version 1. */
static err fetch_displaced(struct session *s, struct bytes heading, struct get_contract_reply **ret)
{
    const struct bytes name = word_after(heading, "contract");
    const uint64_t replaces = number_after(heading, "replaces");
    const struct rules_program *displaced = NULL;
    int32_t day = INT32_MAX;
    struct law law;
    err e = law_load_version(s, arena_text(&s->arena, name), replaces, &law);
    if (session_is_not_found(s, e)) {
        *ret = NULL;
        return err_ok();
    }
    if (err_is(e, ERR_INVALID)) { /* a source that does not compile here can still be compared */
        return version_fetch(s, name, replaces, ret);
    }
    TRY(e);
    (void)rules_day_parse(word_after(heading, "effective"), &day);
    e = law_in_force(&law, day, &displaced);
    e = failed(e) ? e
                  : version_fetch(s, name, (uint64_t)rules_program_facts(displaced)->version, ret);
    law_done(&law);
    return e;
}

err proposal_diff_fetch_replaced(struct session *s, uint64_t awaited, struct bytes text,
                                 struct get_contract_reply **ret)
{
    const struct bytes heading = proposal_heading(text);
    struct predecessor *before = NULL;
    *ret = NULL;
    if (number_after(heading, "replaces") == 0) {
        return err_ok();
    }
    TRY(predecessors_fetch(s, awaited, &before));
    const struct predecessor *last = predecessors_find(before, word_after(heading, "contract"));
    if (last == NULL) {
        return fetch_displaced(s, heading, ret);
    }
    *ret = arena_new(&s->arena, 1, sizeof **ret);
    (*ret)->contract.version = number_after(proposal_heading(last->text), "version");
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
        if (registry == NULL && !failed(registry_ask(s, &registry))) {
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

static err contract_difference(struct session *s, const struct proposal_shown *p,
                               struct proposal_diff *ret)
{
    const struct bytes text = proposal_argument(p, "text");
    const struct bytes heading = proposal_heading(text);
    const struct bytes name = word_after(heading, "contract");
    const uint64_t replaces = number_after(heading, "replaces");
    struct bytes old = bytes_of(NULL, 0);
    json_t *policy = NULL;
    struct get_contract_reply *replaced = NULL;
    TRY(proposal_diff_fetch_replaced(s, proposal_awaited(p), text, &replaced));
    if (replaced != NULL) {
        old = replaced->text;
        policy = replaced->policy.size > 0 ? json_null() : NULL;
    }
    if (proposal_argument(p, "policy").size > 0) {
        TRY(describe_policy(s, text, proposal_argument(p, "policy"), &policy));
    }
    ret->json = json_pack("{s:o,s:I,s:o,s:o,s:o*}", "contract", show_text(name), "version",
                          (json_int_t)number_after(heading, "version"), "replaces",
                          replaced == NULL ? json_null() : json_integer((json_int_t)replaces),
                          "parts", proposal_diff_of_texts(old, text), "policy", policy);
    fill_titles(s, text, json_object_get(ret->json, "parts"), false);
    fill_titles(s, old, json_object_get(ret->json, "parts"), true);
    if (replaced != NULL && replaced->contract.version != replaces) {
        json_set_int(ret->json, "compared_with", (json_int_t)replaced->contract.version);
    }
    json_object_set_new(ret->json, "provenance",
                        provenance_json(text, proposal_argument(p, "policy")));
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
        *texts[i].field = value.size > 0 ? value : *texts[i].field;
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
        before = r->nodes[i].id == id ? r->nodes[i] : before;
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
    ret->json = ret->json == NULL && !failed(e) ? json_null() : ret->json;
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
