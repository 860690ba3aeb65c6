/* Finds whose data a response shows, for the access log (declared in access_control.h). */
#include <string.h>

#include "ledger/apply/read_observer.h"
#include "proto/service.h"
#include "rules/access/owners_scan.h"
#include "rules/access/subjects.h"
#include "server/access/contract_view.h"
#include "server/parts.h"

static struct trail *trail_of(const struct principal *s, enum access_kind kind,
                              struct bytes contract)
{
    struct access_log_dedup_name name = {s->institution, s->officer ? "officer" : "client", s->name,
                                         kind, contract};
    if (s->token.kind != TOKEN_NONE) {
        name.role = s->token.kind == TOKEN_AUDITOR ? "auditor" : "person";
        name.name = s->token.party;
    }
    return access_log_trail(s->node, &name);
}

/* A person whom the contract does not name has inferred rights only to that person's own file, even
 * if others occur in it. */
static bool reads_others(const struct contract_view *v)
{
    bool others = v->s->token.kind != TOKEN_PERSON;
    for (size_t i = 0; !others && i < v->book.rights->viewer_count; i++) {
        others = principal_reads_as(v->s, v->book.rights->viewers[i].party);
    }
    return others;
}

/* Returns NULL if only what the policy opens is to be logged. */
static struct trail *trail_in(const struct contract_view *v, enum access_kind kind)
{
    return reads_others(v) ? trail_of(v->s, kind, v->contract.name) : NULL;
}

struct noting {
    const struct principal *s;
    struct trail *trail;
};

static void note_party(void *ctx, struct bytes party)
{
    const struct noting *n = ctx;
    const struct session_token *own = &n->s->token;
    if (party.size > 0 &&
        (own->kind == TOKEN_NONE || !bytes_equal(party, bytes_text(own->party)))) {
        access_log_dedup_note(n->trail, party);
    }
}

/* For a reader who is no party. */
static void note_any(void *trail, struct bytes party)
{
    access_log_dedup_note(trail, party);
}

void access_note_party(const struct principal *s, enum access_kind kind, struct bytes party)
{
    struct noting n = {s, access_is_unrestricted(s) ? NULL : trail_of(s, kind, bytes_text(""))};
    if (n.trail != NULL && party.size == 0) {
        note_any(n.trail, party);
    } else if (n.trail != NULL) {
        note_party(&n, party);
    }
}

/* ---- single items ---- */

static bool is_secret(const struct contract_view *v, const struct rules_subject *subject)
{
    return subject->kind == RULES_SUBJECT_ARGUMENT ? view_event_secret(v, subject->name)
                                                   : rules_filter_is_secret(&v->book, subject);
}

static bool note_and_go_on(const void *ctx, struct bytes party)
{
    struct noting n = *(const struct noting *)ctx;
    note_party(&n, party);
    return false;
}

/* The parties in an item and, if `lookups`, those that the policy finds from it. */
static void note_owners(const struct contract_view *v, enum access_kind kind,
                        const struct rules_item *item, bool lookups)
{
    struct noting n = {v->s, trail_of(v->s, kind, v->contract.name)};
    if (n.trail == NULL) {
        return;
    }
    (void)rules_filter_owns(&v->book, item,
                            &(struct rules_reader){.owns = note_and_go_on, .ctx = &n});
    if (lookups && v->book.policy != NULL) {
        rules_policy_parties(v->book.policy, item, &v->reader, &n, note_party);
    }
}

struct own_search {
    const struct principal *s;
    bool found;
};

static void find_own(void *ctx, struct bytes party)
{
    struct own_search *search = ctx;
    search->found = search->found || principal_reads_as(search->s, party);
}

static bool is_own_file(const struct contract_view *v, const struct rules_item *item)
{
    struct own_search search = {v->s, rules_filter_owns(&v->book, item, &v->who)};
    if (!search.found) {
        rules_policy_parties(v->book.policy, item, &v->reader, &search, find_own);
    }
    return search.found;
}

void access_note_item(const struct contract_view *v, enum access_kind kind,
                      const struct rules_item *item)
{
    struct buf holder;
    if (access_is_unrestricted(v->s) || is_secret(v, &item->subject)) {
        return;
    }
    buf_init(&holder, NAME_BYTES_MAX);
    const bool by_policy = v->book.policy != NULL && v->reader.party_count > 0 &&
                           rules_policy_allows(v->book.policy, item, &v->reader, &holder);
    struct trail *trail = holder.size > 0 ? trail_of(v->s, kind, v->contract.name) : NULL;
    if (trail != NULL) {
        note_any(trail, buf_bytes(&holder));
    }
    if (reads_others(v) || (by_policy && holder.size == 0 && !is_own_file(v, item))) {
        note_owners(v, kind, item, true);
    }
    buf_done(&holder);
}

/* Whether the policy may find parties that a scan of the JSON, which is much faster, does not.
 * `name`: of a table; empty for effects. */
static bool needs_items(const struct contract_view *v, struct bytes name)
{
    const struct rules_policy *policy = v->book.policy;
    const bool scanned = reads_others(v);
    for (size_t i = 0; policy != NULL && i < rules_policy_facts(policy)->route_count; i++) {
        const struct rules_route *route = rules_policy_route(policy, i);
        const bool unnamed =
            route->kind == RULES_ROUTE_LOOKUP || route->representatives ||
            (route->kind == RULES_ROUTE_FIELD && route->subject.kind == RULES_SUBJECT_EMIT);
        if (route->subject.kind != RULES_SUBJECT_ARGUMENT && (unnamed || !scanned) &&
            (name.size == 0 || bytes_equal(name, route->subject.name))) {
            return true;
        }
    }
    return false;
}

/* ---- responses ---- */

void access_note_account(const struct contract_view *v, enum access_kind kind, struct bytes place)
{
    struct trail *trail = v->book.policy == NULL ? trail_in(v, kind) : NULL;
    struct errtext why;
    struct buf key;
    size_t family = 0;
    if (v->book.policy == NULL && (trail == NULL || access_log_dedup_repeats(trail, place))) {
        return;
    }
    buf_init(&key, ROW_BYTES_MAX);
    if (!failed(rules_account_key(v->book.program, place, &key, &family, &why))) {
        const struct rules_item item = {
            .subject.kind = RULES_SUBJECT_ACCOUNT,
            .subject.name = rules_program_family(v->book.program, family)->name,
            .key = buf_bytes(&key),
        };
        access_note_item(v, kind, &item);
    }
    buf_done(&key);
}

static void note_row_items(const struct contract_view *v, const struct rules_subject *table,
                           const struct bytes *rows, size_t count)
{
    struct arena a;
    struct rules_item item = {.subject = *table};
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    for (size_t i = 0; i < count; i++) {
        if (rules_item_parse_row(rows[i], &a, &item)) {
            access_note_item(v, ACCESS_ROWS, &item);
        }
        arena_reset(&a);
    }
    arena_done(&a);
}

void access_note_rows(const struct principal *s, const struct ledger_place *place,
                      const struct bytes *rows, size_t count)
{
    struct contract_view v;
    struct rules_subject subject;
    if (access_is_unrestricted(s) || !view_open_table(s, place, &v, &subject)) {
        return;
    }
    const size_t table = rules_declared_find(v.book.program, subject.name).index;
    struct noting n = {s, v.book.rights->table_has_party[table] ? trail_in(&v, ACCESS_ROWS) : NULL};
    if (n.trail != NULL) {
        const struct rules_owners each = s->token.kind == TOKEN_NONE
                                             ? (struct rules_owners){note_any, n.trail, NULL}
                                             : (struct rules_owners){note_party, &n, NULL};
        rules_owners_scan_rows(v.book.program, table, rows, count, &each);
    }
    if (needs_items(&v, subject.name)) {
        note_row_items(&v, &subject, rows, count);
    }
}

struct effect_notes {
    struct contract_view view;
    enum access_kind kind;
};

static void note_effect_item(void *ctx, const struct rules_item *item)
{
    const struct effect_notes *notes = ctx;
    access_note_item(&notes->view, notes->kind, item);
}

void access_note_entries(const struct principal *s, enum access_kind kind,
                         const struct watch_entry *entries, size_t count)
{
    struct noting n = {s, NULL};
    const struct rules_owners each = {note_party, &n, NULL};
    struct effect_notes notes = {.kind = kind};
    bool by_item = false;
    if (access_is_unrestricted(s)) {
        return;
    }
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || !bytes_equal(entries[i].contract, entries[i - 1].contract)) {
            const bool known = view_open(s, entries[i].contract, &notes.view);
            by_item = known && needs_items(&notes.view, bytes_text(""));
            n.trail = known && !by_item ? trail_in(&notes.view, kind) : NULL;
        }
        if (by_item) {
            rules_filter_each_item(entries[i].effects, &notes, note_effect_item);
        } else if (n.trail != NULL) {
            rules_owners_scan_effects(notes.view.book.program, notes.view.book.rights->table_secret,
                                      entries[i].effects, &each);
        }
    }
}

void access_note_effects(const struct principal *s, enum access_kind kind, struct bytes contract,
                         struct bytes effects)
{
    access_note_entries(s, kind, &(struct watch_entry){.contract = contract, .effects = effects},
                        1);
}

/* ---- texts ---- */

/* To find that a word is no party takes a read of the database, and the arguments of one event can
 * have tens of thousands of words. So each is looked up only once. */
struct word_search {
    struct noting noting;
    struct map looked_up;
};

static void note_words(struct word_search *search, struct bytes text)
{
    struct ledger_party party;
    for (size_t from = 0, i = 0; i <= text.size; i++) {
        if (i < text.size && strchr("\"\\[], ", text.data[i]) == NULL) {
            continue;
        }
        const struct bytes word = bytes_of(text.data + from, i - from);
        if (word.size > 0 && map_put(&search->looked_up, word, search) == NULL &&
            ledger_party_find(search->noting.s->node->ledger, word, &party)) {
            note_party(&search->noting, word);
        }
        from = i + 1;
    }
}

static void note_strings(struct word_search *search, struct bytes json)
{
    for (size_t i = 0; i < json.size; i++) {
        if (json.data[i] != '"') {
            continue;
        }
        const size_t from = ++i;
        while (i < json.size && json.data[i] != '"') {
            i += json.data[i] == '\\' ? 2 : 1;
        }
        note_words(search, bytes_of(json.data + from, (i < json.size ? i : json.size) - from));
    }
}

/* Returns false if nothing of this event is logged. */
static bool word_search_begin(const struct principal *s, enum access_kind kind,
                              struct bytes contract, struct bytes action, struct word_search *ret)
{
    struct contract_view v;
    if (access_is_unrestricted(s) || !view_open(s, contract, &v) || view_event_secret(&v, action)) {
        return false;
    }
    ret->noting = (struct noting){s, trail_in(&v, kind)};
    const uint64_t *seed = s->node->reads.tokens.seed; /* random, and cheaper than a new one */
    map_init(&ret->looked_up, seed[0], seed[1]);
    return ret->noting.trail != NULL;
}

void access_note_text(const struct principal *s, enum access_kind kind, struct bytes contract,
                      struct bytes action, struct bytes text)
{
    struct word_search search;
    if (text.size > 0 && word_search_begin(s, kind, contract, action, &search)) {
        note_words(&search, text);
        map_done(&search.looked_up);
    }
}

void access_note_trace(const struct principal *s, enum access_kind kind, struct bytes contract,
                       struct bytes action, struct bytes json)
{
    struct word_search search;
    if (json.size > 0 && word_search_begin(s, kind, contract, action, &search)) {
        note_strings(&search, json);
        map_done(&search.looked_up);
    }
}

/* ---- dry runs ---- */

void access_note_dry_run(const struct principal *s, const struct ledger_read *read)
{
    struct contract_view v;
    struct rules_item item;
    if (!access_is_unrestricted(s) && view_open_key(s, read->key, &v, &item)) {
        item.stored = read->row;
        note_owners(&v, ACCESS_SIMULATION, &item,
                    read->kind != LEDGER_READ_RANGE && read->kind != LEDGER_READ_COUNT);
    }
}
