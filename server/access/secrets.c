#include "server/access/secrets.h"

#include <string.h>

#include "ledger/apply/read_observer.h"
#include "ledger/state/level.h"
#include "rules/access/subjects.h"
#include "rules/access/trace_filter.h"
#include "server/access/contract_view.h"
#include "server/parts.h"

/* Spares ledgers below level 5 the lookups. */
static bool may_exist(const struct principal *s)
{
    return ledger_level(s->node->ledger) >= LEVEL_5;
}

/* ---- tables and events ---- */

bool secrets_table(const struct principal *s, const struct ledger_place *place)
{
    struct contract_view v;
    struct rules_subject table;
    return may_exist(s) && view_open_table(s, place, &v, &table) &&
           rules_filter_is_secret(&v.book, &table);
}

const bool *secrets_tables(const struct principal *s, struct bytes contract)
{
    struct contract_view v;
    return may_exist(s) && view_open(s, contract, &v) ? v.book.rights->table_secret : NULL;
}

bool secrets_kept_in(const struct principal *s, struct bytes key)
{
    struct contract_view v;
    struct rules_item item;
    return may_exist(s) && view_open_key(s, key, &v, &item) && view_keeps_secret(&v, &item.subject);
}

bool secrets_kept_by(const struct principal *s, struct bytes contract, struct bytes action)
{
    struct contract_view v;
    return may_exist(s) && view_open(s, contract, &v) && view_event_secret(&v, action) &&
           !access_may_read_decision(s, contract, action);
}

bool secrets_keeper(const struct principal *s, struct bytes contract, struct bytes action)
{
    struct contract_view v;
    if (!secrets_kept_by(s, contract, action) || !view_open(s, contract, &v)) {
        return false;
    }
    for (size_t i = 0; i < v.book.rights->viewer_count; i++) {
        if (principal_reads_as(s, v.book.rights->viewers[i].party)) {
            return true;
        }
    }
    return false;
}

/* ---- decisions ---- */

/* Marks the kept tables of a version, with those that it uses, and nothing else. Returns false if
 * the version has no such table, or lacks the event. */
static bool find_kept(const struct principal *s, const struct rules_program *p, struct bytes action,
                      struct arena *a, struct rules_secrets *ret)
{
    const struct rules_facts *facts = rules_program_facts(p);
    const struct rules_event_facts *event = rules_program_event_find(p, action);
    bool found = false;
    if (event == NULL) {
        return false;
    }
    *ret = (struct rules_secrets){.tables = arena_new(a, facts->table_count + 1, sizeof(bool)),
                                  .families = arena_new(a, facts->family_count + 1, sizeof(bool)),
                                  .arguments = arena_new(a, event->arg_count + 1, sizeof(bool))};
    const bool has_own = secrets_tables(s, facts->contract) != NULL;
    for (size_t i = 0; i < facts->table_count; i++) {
        const struct rules_table_facts *table = rules_program_table(p, i);
        ret->tables[i] = (has_own || !bytes_equal(table->owner, facts->contract)) &&
                         secrets_kept_in(s, rules_declared_find(p, table->name).prefix);
        found |= ret->tables[i];
    }
    return found;
}

/* It is the last member of an evaluator's outcome. One that the ledger made has spent nothing. */
struct bytes secrets_without_steps(struct bytes outcome_json, struct arena *a)
{
    size_t size = outcome_json.size;
    while (size > 0 && outcome_json.data[--size] != ',') {
    }
    const struct bytes last = bytes_of(outcome_json.data + size, outcome_json.size - size);
    if (!bytes_has_prefix(last, bytes_text(",\"spent\":"))) {
        return outcome_json;
    }
    uint8_t *copy = arena_try(a, size + 1, 1);
    if (copy == NULL) {
        return bytes_text("");
    }
    memcpy(copy, outcome_json.data, size);
    copy[size] = '}';
    return bytes_of(copy, size + 1);
}

/* The same reason can then come after different numbers of steps. */
static bool failed_on_secret(const struct principal *s, const struct ledger_record *r)
{
    const struct ledger_outcome *o = &r->outcome;
    struct ledger_contract version;
    struct rules_secrets kept;
    struct arena a;
    if (o->end == LEDGER_ACCEPTED || r->record.contract_version == 0 ||
        !ledger_contract_find(s->node->ledger, r->record.contract, r->record.contract_version,
                              &version)) {
        return false;
    }
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    const bool depends = find_kept(s, version.program, o->action, &a, &kept) &&
                         rules_trace_hides_line(version.program, o->action, o->line, &kept);
    arena_done(&a);
    return depends;
}

struct bytes secrets_outcome(const struct principal *s, const struct ledger_record *r,
                             struct arena *a)
{
    const bool hidden =
        may_exist(s) && !access_may_read_all(s) &&
        (secrets_kept_by(s, r->record.contract, r->outcome.action) || failed_on_secret(s, r));
    return hidden ? secrets_without_steps(r->outcome_json, a) : r->outcome_json;
}

struct read_search {
    const struct principal *s;
    bool found;
};

static void find_read(void *ctx, const struct ledger_read *read)
{
    struct read_search *search = ctx;
    search->found = search->found || secrets_kept_in(search->s, read->key);
}

static bool may_have_read(const struct principal *s, const struct ledger_explanation *x,
                          struct arena *scratch)
{
    struct read_search search = {s, false};
    struct read_observer observer = {.on_read = find_read, .ctx = &search};
    return !ledger_explain_reads(s->node->ledger, x, &observer, scratch) || search.found;
}

bool secrets_filter_decision(const struct principal *s, const struct ledger_explanation *x,
                             struct arena *a, struct rules_decision *decision)
{
    const struct bytes action = x->record.outcome.action;
    struct rules_secrets kept;
    struct arena scratch;
    struct buf trace;
    bool filtered = false;
    if (x->program == NULL || !may_exist(s) || access_may_read_all(s)) {
        return false;
    }
    arena_init(&scratch, LEDGER_QUERY_ARENA_MAX);
    if (find_kept(s, x->program, action, &scratch, &kept) && may_have_read(s, x, &scratch)) {
        buf_init_in(&trace, a, x->trace_json.size + 2);
        filtered = !rules_trace_filter(x->program, action, x->trace_json, &kept, &trace);
    }
    if (filtered) {
        decision->trace = trace.overflow ? bytes_text("[]") : buf_bytes(&trace);
        decision->missing = bytes_text("");
    }
    arena_done(&scratch);
    return filtered;
}
