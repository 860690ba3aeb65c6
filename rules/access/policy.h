/* Read policies (docs/reference/read-policies.md): readers that NAME.access adds to those inferred
 * from NAME.rules (rights.h), and inferred ones that it removes. A policy is evaluated on reads
 * only, never by apply. From level 6 a deployment compiles it, so whether a source of language 1
 * to 3 compiles must not change. A rule that cannot be evaluated, such as a lookup of a missing
 * row, adds no reader.
 *
 *     access 1 for version 3
 *     representatives "A mandate is in force" from latest: agent for holder if runs(this.id)
 *     allow "Holders read their budget" on account avail, spent
 *         to budget[this.budget].holder and representatives
 *
 * A compiled policy is immutable and may be shared between threads. */
#ifndef RULES_ACCESS_POLICY_H
#define RULES_ACCESS_POLICY_H

#include "rules/rules.h"

enum {
    RULES_POLICY_BYTES_MAX = 64 << 10, /* of the source with its tests */
    RULES_POLICY_RULES_MAX = 1024,     /* one for each subject and reader of an `allow` */
    RULES_POLICY_STEPS_MAX = 50000,    /* for one item and one party: under 1,000 row lookups */
    RULES_POLICY_ARENA_MAX = 4 << 20,  /* static bound on the memory of one expression */
    RULES_POLICY_HOPS_MAX = 4,         /* lookups that an index follows; longer chains scan */
};

/* Versions of the language: the number after `access`. */
enum {
    RULES_POLICY_ADDING = 1,   /* only adds readers */
    RULES_POLICY_REMOVING = 2, /* has `only`, which nodes enforce from feature level 4 */
    RULES_POLICY_HIDING = 3,   /* has `secret`, from feature level 5 */
};

struct rules_policy;

/* The version that a source declares, also if the rest does not compile; 0: it declares none. */
uint32_t rules_policy_language(struct bytes text);

/* Whether a `secret` statement of the source names that table, also if the rest does not compile.
 * Apply asks this from level 5, so its answers must never change. */
bool rules_policy_source_hides(struct bytes text, struct bytes table);

/* Compiles a policy for one contract version. The result shares the declarations of `program`,
 * so after that is freed, the policy can only be freed too. It does not refer to `text`.
 * INVALID or LIMIT, with a position in `text`. */
err rules_policy_compile(const struct rules_program *program, struct bytes text,
                         struct rules_policy **ret, struct rules_diag *reterr) ERR_MUST_USE;

/* The same in read-only pages of its own, which a host can evict. They may be empty. */
err rules_policy_compile_compact(const struct rules_program *program, struct bytes text,
                                 struct rules_policy **ret, struct rules_diag *reterr) ERR_MUST_USE;
struct bytes rules_policy_pages(const struct rules_policy *policy);

/* Accepts NULL. */
void rules_policy_free(struct rules_policy *policy);

/* As rules_uses_check. While it fails for an import, rules that read imported tables add nobody. */
err rules_policy_uses_check(const struct rules_policy *policy, const struct rules_program *owner,
                            struct errtext *reterr) ERR_MUST_USE;

/* ---- decisions ---- */

enum rules_subject_kind {
    RULES_SUBJECT_TABLE,
    RULES_SUBJECT_ACCOUNT,
    RULES_SUBJECT_EMIT,
    RULES_SUBJECT_ARGUMENT,
};

/* What a rule opens. Unknown names are valid and have no rules. */
struct rules_subject {
    enum rules_subject_kind kind;
    struct bytes name;     /* of the table, account family, emitted event or event */
    struct bytes argument; /* ARGUMENT only. In a rule, empty means all arguments */
};

/* One row, account, emitted event or argument, in stored or in parsed JSON form. It may come from
 * any version of the contract; a rule that needs a missing field adds no reader. */
struct rules_item {
    struct rules_subject subject;
    struct bytes key;         /* the full stored key of a row or account */
    struct bytes stored;      /* the stored row (empty if deleted), or the event's Args message */
    const struct raw *keys;   /* instead of `key`: the JSON list of its components */
    const struct raw *fields; /* instead of `stored`: the JSON object; NULL for a deleted row */
};

/* Who reads, when, and on which state. */
struct rules_policy_reader {
    const struct rules_store *store; /* `owner` must be set on a ledger; `count` is not used */
    struct rules_time now;
    const struct bytes *parties; /* the caller's own, not those it represents; may be none */
    size_t party_count;
    /* Optional, for callers with too many parties to list. These match where a rule names a
     * party, but are not tried as representatives or in `anyone as` conditions. */
    bool (*owns)(const void *ctx, struct bytes party);
    const void *ctx;
};

/* Whether the policy lets the reader read the item now, directly or as a representative. The item
 * is decoded before the store is used; do not call this from a `scan` callback of the same store.
 * If `ret_represented` is not NULL and only a mandate allows the read, the represented party is
 * appended to it. */
bool rules_policy_allows(const struct rules_policy *policy, const struct rules_item *item,
                         const struct rules_policy_reader *reader, struct buf *ret_represented);

/* How much of a subject the policy opens to a reader now, in ascending order. */
enum rules_reach {
    RULES_REACH_NONE,
    RULES_REACH_INDEXED, /* some items, all found through FIELD and LOOKUP routes */
    RULES_REACH_SCAN,    /* some items; each must be tried */
    RULES_REACH_ALL,
};

enum rules_reach rules_policy_reach(const struct rules_policy *policy,
                                    const struct rules_subject *subject,
                                    const struct rules_policy_reader *reader);

/* Whether `only` or `secret` takes a table or account family from a party of the header. It does
 * not if a rule opens all of it to that party, or to everybody, without a condition. */
bool rules_policy_removes(const struct rules_policy *policy, const struct rules_subject *subject,
                          struct bytes party);

/* Whether a `secret` statement names it. */
bool rules_policy_hides(const struct rules_policy *policy, const struct rules_subject *subject);

/* Whether one of the reader's listed parties represents `holder` now. Not transitive. */
bool rules_policy_represents(const struct rules_policy *policy,
                             const struct rules_policy_reader *reader, struct bytes holder);

/* Calls on_party for each party that a FIELD or LOOKUP route finds for the item, whatever the
 * rule's condition: whose data it is, for the access log. A secret row is nobody's. Uses only the
 * reader's store and time. */
void rules_policy_parties(const struct rules_policy *policy, const struct rules_item *item,
                          const struct rules_policy_reader *reader, void *ctx,
                          void (*on_party)(void *ctx, struct bytes party));

/* ---- for an index ---- */

enum rules_route_kind {
    RULES_ROUTE_PUBLIC,  /* everybody */
    RULES_ROUTE_HEADER,  /* a party of the contract's header */
    RULES_ROUTE_UNIFORM, /* a condition or party that does not depend on the item */
    RULES_ROUTE_FIELD,   /* a party, or list of parties, in the item */
    RULES_ROUTE_LOOKUP,  /* the same in a row that is reached through `hops` */
    RULES_ROUTE_SCAN,    /* anything else */
};

/* A lookup by a full key. Only the last hop of a route can be in another contract. */
struct rules_hop {
    struct bytes contract, table;
    const struct bytes *keys; /* for each key, a field of the item or of the previous hop's row */
    size_t key_count;
};

/* The shape of one rule. A FIELD or LOOKUP rule may have a condition too. */
struct rules_route {
    struct rules_subject subject;
    enum rules_route_kind kind;
    bool representatives; /* of the party also read */
    struct bytes party;   /* HEADER: the party. FIELD, LOOKUP: the name of the field */
    struct rules_hop hops[RULES_POLICY_HOPS_MAX];
    size_t hop_count;
};

struct rules_policy_facts {
    size_t route_count, test_count;
    bool sensitive;              /* it marks some data as sensitive or secret */
    const struct bytes *imports; /* the contracts that its own `uses` declarations name */
    size_t import_count;
    /* The table of mandates, whose two keys are parties. The rows whose key number `agent_key` is
     * an agent give the parties that this agent may represent. The names are empty if there are no
     * representatives. */
    struct bytes mandate_contract, mandate_table;
    size_t agent_key;
};

/* Both live as long as the policy. */
const struct rules_policy_facts *rules_policy_facts(const struct rules_policy *policy);
const struct rules_route *rules_policy_route(const struct rules_policy *policy, size_t index);

#endif
