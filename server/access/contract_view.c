#include "server/access/contract_view.h"

#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/require.h"
#include "ledger/query/committed.h"
#include "ledger/state/contracts.h"
#include "ledger/state/days.h"
#include "ledger/state/level.h"
#include "ledger/state/read_policies.h"
#include "ledger/state/settings.h"
#include "rules/access/subjects.h"
#include "server/parts.h"

/* Of one version in force. A contract's entries stay until its next deployment, because midnight
 * can pass while a view is open. */
struct cached_rights {
    struct cached_rights *next;
    uint64_t version, newest;
    uint64_t revision, newest_revision; /* of their policies */
    uint32_t level;                     /* of the ledger; 0: nothing is loaded */
    uint32_t compilation;               /* of the program that the policy refers to */
    struct rules_rights rights;
    struct arena arena;                /* of the rights */
    struct rules_policy *policy;       /* owned; NULL: none, or it does not compile */
    struct spill_region *policy_pages; /* owned, or NULL */
};

static void cached_free(struct cached_rights *cached)
{
    while (cached != NULL) {
        struct cached_rights *next = cached->next;
        arena_done(&cached->arena);
        rules_policy_free(cached->policy);
        spill_remove(cached->policy_pages);
        free(cached);
        cached = next;
    }
}

void contract_views_done(struct contract_views *s)
{
    size_t at = 0;
    struct bytes name;
    void *cached = NULL;
    while (map_next(&s->contracts, &at, &name, &cached)) {
        cached_free(cached);
    }
    map_done(&s->contracts);
    ledger_committed_free(s->state);
    *s = (struct contract_views){.state = NULL};
}

/* Compiles a version's policy, if it has a valid one, and returns the rights under it. If the
 * policy cannot be read, *ret_revision is 0, so that the next call retries. */
static struct rules_rights load_rights(const struct ledger *l, const struct ledger_contract *c,
                                       struct arena *a, struct rules_policy **ret_policy,
                                       uint64_t *ret_revision)
{
    const bool enforces_only = ledger_level(l) >= LEVEL_4;
    const bool enforces_secret = ledger_level(l) >= LEVEL_5;
    struct ledger_read_policy stored = {.revision = 0};
    struct rules_diag diag;
    struct errtext why;
    *ret_policy = NULL;
    if (failed(ledger_read_policy(l, c->name, c->version, a, &stored, &why))) {
        log_error("cannot load the read policy of %.*s: %s", (int)c->name.size,
                  (const char *)c->name.data, why.text);
        /* It may have had `only` or `secret`. */
        stored.text = bytes_text(enforces_secret ? "access 3" : enforces_only ? "access 2" : "");
    } else if (!enforces_only && rules_policy_language(stored.text) >= RULES_POLICY_REMOVING) {
        log_warn("the read policy of %.*s has no effect below feature level 4", (int)c->name.size,
                 (const char *)c->name.data);
        stored.text = bytes_text(""); /* as on a node of release 0.3 */
    } else if (!enforces_secret && rules_policy_language(stored.text) >= RULES_POLICY_HIDING) {
        log_warn("below feature level 5, the read policy of %.*s adds no readers, and removes all "
                 "inferred rights of the header's parties",
                 (int)c->name.size, (const char *)c->name.data);
        stored.text = bytes_text("access 2"); /* as on a node of release 0.4 */
    } else if (stored.text.size > 0 &&
               failed(rules_policy_compile_compact(c->program, stored.text, ret_policy, &diag))) {
        log_warn("the read policy of %.*s adds no readers%s until it is replaced: line %u: %s",
                 (int)c->name.size, (const char *)c->name.data,
                 rules_policy_language(stored.text) >= RULES_POLICY_REMOVING
                     ? ", and removes all inferred rights of the header's parties,"
                     : "",
                 diag.line, diag.message);
    }
    *ret_revision = stored.revision;
    return rules_rights_under(c->program, stored.text, *ret_policy, a);
}

/* Renumbers a viewer's tables and account families for the newest version. Clients read all that
 * this declares, so what it adds is open to today's holder of a role that will read it. */
static struct rules_viewer renumber(struct rules_viewer viewer, const struct rules_program *from,
                                    const struct rules_permissions *to, struct arena *a)
{
    const struct rules_facts *facts = rules_program_facts(to->program);
    const struct rules_viewer *role = NULL;
    bool *tables = arena_new(a, facts->table_count + 1, sizeof *tables);
    bool *families = arena_new(a, facts->family_count + 1, sizeof *families);
    for (size_t i = 0; i < to->rights->viewer_count; i++) {
        role =
            bytes_equal(to->rights->viewers[i].name, viewer.name) ? &to->rights->viewers[i] : role;
    }
    for (size_t i = 0; i < facts->table_count; i++) {
        const struct rules_declared old =
            rules_declared_find(from, rules_program_table(to->program, i)->name);
        const bool kept = old.prefix.size > 0 && old.subject.kind == RULES_SUBJECT_TABLE;
        tables[i] = kept ? viewer.tables[old.index] : role != NULL && role->tables[i];
    }
    for (size_t i = 0; i < facts->family_count; i++) {
        const struct rules_declared old =
            rules_declared_find(from, rules_program_family(to->program, i)->name);
        const bool kept = old.prefix.size > 0 && old.subject.kind == RULES_SUBJECT_ACCOUNT;
        families[i] = kept ? viewer.families[old.index] : role != NULL && role->families[i];
    }
    viewer.tables = tables;
    viewer.families = families;
    return viewer;
}

/* Likewise for secret tables: today's policy decides on those that today's version has. */
static void renumber_secrets(const struct rules_permissions *from, const struct rules_program *to,
                             struct rules_rights *rights, struct arena *a)
{
    const size_t count = rules_program_facts(to)->table_count;
    rights->event_secret = from->rights->event_secret;
    if (from->rights->table_secret == NULL && rights->table_secret == NULL) {
        return;
    }
    bool *secret = arena_new(a, count + 1, sizeof *secret);
    bool *bears = arena_new(a, count + 1, sizeof *bears);
    for (size_t i = 0; i < count; i++) {
        const struct rules_declared old =
            rules_declared_find(from->program, rules_program_table(to, i)->name);
        const bool kept = old.prefix.size > 0 && old.subject.kind == RULES_SUBJECT_TABLE;
        secret[i] = kept ? rules_filter_is_secret(from, &old.subject)
                         : rights->table_secret != NULL && rights->table_secret[i];
        bears[i] = !secret[i] && (rights->table_has_party[i] ||
                                  (kept && from->rights->table_has_party[old.index]));
    }
    rights->table_secret = secret;
    rights->table_has_party = bears;
}

static void cached_load(struct cached_rights *cached, const struct ledger *l,
                        const struct ledger_contract *in_force,
                        const struct ledger_contract *newest)
{
    struct arena *a = &cached->arena;
    struct rules_policy *pending_policy = NULL;
    rules_policy_free(cached->policy);
    spill_remove(cached->policy_pages);
    arena_reset(a);
    cached->level = ledger_level(l);
    cached->rights = load_rights(l, in_force, a, &cached->policy, &cached->revision);
    cached->newest_revision = cached->revision;
    if (in_force->version == newest->version) {
        return;
    }
    const struct rules_rights own = cached->rights;
    cached->rights = load_rights(l, newest, a, &pending_policy, &cached->newest_revision);
    rules_policy_free(pending_policy);
    const struct rules_permissions book = {newest->program, &cached->rights, NULL};
    struct rules_viewer *viewers = arena_new(a, own.viewer_count + 1, sizeof *viewers);
    for (size_t i = 0; i < own.viewer_count; i++) {
        viewers[i] = renumber(own.viewers[i], in_force->program, &book, a);
    }
    cached->rights.viewers = viewers;
    cached->rights.viewer_count = own.viewer_count;
    renumber_secrets(&(struct rules_permissions){in_force->program, &own, NULL}, newest->program,
                     &cached->rights, a);
}

static bool is_current(const struct cached_rights *cached, const struct ledger *l,
                       const struct contract_entry *in_force)
{
    const struct bytes name = in_force->is.name;
    return cached->level == ledger_level(l) && cached->compilation == in_force->compilations &&
           cached->revision == ledger_read_policy_revision(l, name, cached->version) &&
           (cached->newest == cached->version ||
            cached->newest_revision == ledger_read_policy_revision(l, name, cached->newest));
}

static const struct cached_rights *rights_of(struct node *n, const struct contract_entry *in_force,
                                             const struct ledger_contract *newest)
{
    const struct ledger_contract *c = &in_force->is;
    struct cached_rights *first = map_get(&n->contract_views.contracts, c->name);
    if (first != NULL && first->newest != newest->version) {
        cached_free(first);
        first = NULL;
    }
    struct cached_rights *cached = first;
    while (cached != NULL && cached->version != c->version) {
        cached = cached->next;
    }
    if (cached == NULL) {
        cached = mem_new(1, sizeof *cached);
        *cached =
            (struct cached_rights){.next = first, .version = c->version, .newest = newest->version};
        /* Two versions, the renumbered copy, and the policies' sources. */
        arena_init(&cached->arena, (size_t)4 * RULES_RIGHTS_ARENA_MAX);
        (void)map_put(&n->contract_views.contracts, c->name, cached);
    }
    if (!is_current(cached, n->ledger, in_force)) {
        cached->compilation = in_force->compilations;
        cached_load(cached, n->ledger, c, newest);
        cached->policy_pages =
            cached->policy == NULL ? NULL : spill_add(n->spill, rules_policy_pages(cached->policy));
    }
    spill_touch(cached->policy_pages);
    return cached;
}

/* A clock that is behind the ledger must not prolong a mandate or a role. */
static uint64_t read_time_ns(const struct node *n)
{
    const uint64_t wall_ns = clock_wall_ns(&n->clock);
    const uint64_t block_ns = ledger_head(n->ledger).time_ns;
    return wall_ns > block_ns ? wall_ns : block_ns;
}

int32_t access_today(const struct node *n)
{
    return ledger_day(n->ledger, ledger_head(n->ledger).height + 1, read_time_ns(n));
}

static bool owns(const void *ctx, struct bytes party)
{
    const struct contract_view *v = ctx;
    return principal_reads_as(v->s, party);
}

static bool granted(const void *ctx, struct bytes place)
{
    const struct contract_view *v = ctx;
    return principal_has_grant(v->s, v->contract.name, place);
}

static void open_reader(struct contract_view *v, int32_t today)
{
    struct node *n = v->s->node;
    if (n->contract_views.state == NULL) {
        n->contract_views.state = ledger_committed_new(n->ledger);
    }
    v->reader = (struct rules_policy_reader){
        .store = ledger_committed_policy_store(n->contract_views.state, today),
        .now = rules_time_of_ns(read_time_ns(n)),
        .parties = v->parties,
        .party_count = principal_parties(v->s, v->parties),
        .owns = principal_lists_parties(v->s) ? NULL : owns,
        .ctx = v,
    };
}

bool view_open(const struct principal *s, struct bytes contract, struct contract_view *ret)
{
    struct ledger_contract newest;
    if (!ledger_contract_find(s->node->ledger, contract, 0, &newest)) {
        return false;
    }
    const int32_t today = access_today(s->node);
    const struct contract_entry *in_force =
        ledger_contract_in_force(s->node->ledger, contract, today);
    require(in_force != NULL);
    const struct cached_rights *cached = rights_of(s->node, in_force, &newest);
    ret->contract = in_force->is;
    ret->s = s;
    ret->who = (struct rules_reader){owns, granted, ret, &ret->reader};
    ret->book = (struct rules_permissions){newest.program, &cached->rights, cached->policy};
    if (cached->policy != NULL) {
        open_reader(ret, today);
    }
    return true;
}

static struct bytes up_to_zero(struct bytes key, size_t from)
{
    return bytes_of(key.data + from, strnlen((const char *)key.data + from, key.size - from));
}

bool view_open_key(const struct principal *s, struct bytes key, struct contract_view *ret,
                   struct rules_item *ret_item)
{
    const struct bytes contract = up_to_zero(key, 0);
    if (contract.size == key.size || !view_open(s, contract, ret)) {
        return false;
    }
    const struct bytes name = up_to_zero(key, contract.size + 1);
    const struct rules_declared found = rules_declared_find(ret->book.program, name);
    *ret_item = (struct rules_item){.subject = found.subject, .key = key};
    return found.prefix.size > 0;
}

bool view_open_table(const struct principal *s, const struct ledger_place *place,
                     struct contract_view *ret, struct rules_subject *ret_table)
{
    struct ledger_contract named;
    struct rules_item item;
    struct errtext why;
    struct buf prefix;
    size_t table = 0;
    buf_init(&prefix, ROW_BYTES_MAX);
    const bool valid =
        ledger_contract_find(s->node->ledger, place->contract, 0, &named) &&
        !failed(rules_row_prefix(named.program, place->place, &prefix, &table, &why)) &&
        view_open_key(s, buf_bytes(&prefix), ret, &item);
    buf_done(&prefix);
    if (valid) {
        *ret_table = item.subject;
    }
    return valid;
}

enum rules_reach view_policy_reach(const struct contract_view *v,
                                   const struct rules_subject *subject)
{
    return v->book.policy == NULL ? RULES_REACH_NONE
                                  : rules_policy_reach(v->book.policy, subject, &v->reader);
}

enum rules_reach view_reach(const struct contract_view *v, const struct rules_subject *subject)
{
    if (rules_filter_allows_subject(&v->book, subject, &v->who)) {
        return RULES_REACH_ALL;
    }
    const enum rules_reach reach = view_policy_reach(v, subject);
    if (reach != RULES_REACH_ALL && v->s->token.kind == TOKEN_AUDITOR) {
        return reach == RULES_REACH_SCAN ? reach : RULES_REACH_NONE; /* it reads as no party */
    }
    const size_t index = rules_declared_find(v->book.program, subject->name).index;
    const bool bears =
        subject->kind == RULES_SUBJECT_TABLE && v->book.rights->table_has_party[index];
    return reach == RULES_REACH_NONE && bears ? RULES_REACH_INDEXED : reach;
}

bool view_sensitive(const struct contract_view *v)
{
    return (v->book.rights->table_secret != NULL ||
            (v->book.policy != NULL && rules_policy_facts(v->book.policy)->sensitive)) &&
           ledger_strict_reads(v->s->node->ledger);
}

bool view_event_secret(const struct contract_view *v, struct bytes action)
{
    const struct rules_rights *rights = v->book.rights;
    if (rights->table_secret == NULL) {
        return false;
    }
    for (size_t i = 0; i < rules_program_facts(v->contract.program)->event_count; i++) {
        if (bytes_equal(rules_program_event(v->contract.program, i)->name, action)) {
            return rights->event_secret != NULL && rights->event_secret[i];
        }
    }
    return true;
}

bool view_keeps_secret(const struct contract_view *v, const struct rules_subject *table)
{
    return rules_filter_is_secret(&v->book, table) && !access_may_read_all(v->s) &&
           view_reach(v, table) != RULES_REACH_ALL;
}
