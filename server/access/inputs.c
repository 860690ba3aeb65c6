#include "server/access/inputs.h"

#include "ledger/apply/read_observer.h"
#include "ledger/query/committed.h"
#include "ledger/state/settings.h"
#include "rules/access/subjects.h"
#include "rules/access/trace_filter.h"
#include "server/access/contract_view.h"
#include "server/access/secrets.h"
#include "server/parts.h"

/* ---- one read ---- */

static bool is_any_party(const void *ctx, struct bytes party)
{
    (void)ctx;
    (void)party;
    return true;
}

static bool is_own_or_represented(const void *ctx, struct bytes party)
{
    const struct contract_view *v = ctx;
    return principal_reads_as(v->s, party) ||
           (v->book.policy != NULL && rules_policy_represents(v->book.policy, &v->reader, party));
}

static bool names(const struct contract_view *v, const struct rules_item *item,
                  bool (*test)(const void *ctx, struct bytes party))
{
    return rules_filter_owns(&v->book, item, &(struct rules_reader){.owns = test, .ctx = v});
}

/* The rows found are checked one by one; this decides on the fact that there are no others. */
static bool sees_range(const struct contract_view *v, const struct rules_item *item)
{
    const enum rules_reach reach = view_reach(v, &item->subject);
    if (reach == RULES_REACH_ALL || !names(v, item, is_any_party)) {
        return reach != RULES_REACH_NONE;
    }
    return rules_filter_owns(&v->book, item, &v->who) ||
           (view_policy_reach(v, &item->subject) != RULES_REACH_NONE &&
            names(v, item, is_own_or_represented));
}

/* A row that was missing has often been created by the decision itself. */
static bool sees_current_row(const struct contract_view *v, struct rules_item item)
{
    struct ledger_committed *state = ledger_committed_new(v->s->node->ledger);
    const struct rules_store *store = ledger_committed_store(state);
    const bool sees = store->get(store->ctx, item.key, &item.stored) &&
                      rules_filter_allows(&v->book, &item, &v->who);
    ledger_committed_free(state);
    return sees;
}

static bool sees_read(const struct contract_view *v, const struct rules_item *item,
                      enum ledger_read_kind kind)
{
    return kind == LEDGER_READ_RANGE
               ? sees_range(v, item)
               : rules_filter_allows(&v->book, item, &v->who) ||
                     (kind == LEDGER_READ_MISSING && sees_current_row(v, *item));
}

/* Returns false for a read whose value reaches no expression. */
static bool open_read(const struct principal *who, const struct ledger_read *read,
                      struct contract_view *ret, struct rules_item *ret_item)
{
    if (read->kind == LEDGER_READ_COUNT || !view_open_key(who, read->key, ret, ret_item)) {
        return false;
    }
    ret_item->stored = read->row;
    return true;
}

/* ---- dry runs ---- */

static bool is_public(const struct contract_view *v, const struct rules_subject *subject)
{
    if (v->book.policy == NULL) {
        return false;
    }
    const struct rules_policy_reader nobody = {.store = v->reader.store, .now = v->reader.now};
    return rules_policy_reach(v->book.policy, subject, &nobody) == RULES_REACH_ALL;
}

void inputs_probe_add(const struct principal *who, const struct ledger_read *read,
                      struct inputs_probe *probe)
{
    struct contract_view v;
    struct rules_item item;
    if (secrets_kept_in(who, read->key)) {
        probe->secret = true;
        return;
    }
    if (probe->related || !ledger_strict_reads(who->node->ledger) ||
        !open_read(who, read, &v, &item)) {
        return;
    }
    if (!sees_read(&v, &item, read->kind)) {
        probe->sensitive = probe->sensitive || view_sensitive(&v);
    } else if (read->kind == LEDGER_READ_ROW || read->kind == LEDGER_READ_RANGE) {
        probe->related = names(&v, &item, is_own_or_represented) ||
                         (read->kind == LEDGER_READ_ROW && !is_public(&v, &item.subject));
    }
}

/* ---- explanations ---- */

bool inputs_concern(const struct principal *who, const struct ledger_explanation *x,
                    struct arena *a)
{
    struct contract_view v;
    return view_open(who, x->record.record.contract, &v) && v.book.policy != NULL &&
           !access_is_unrestricted(who) && access_may_read_record(who, &x->record, a, NULL);
}

struct judging {
    const struct principal *who;
    const struct rules_program *program; /* the version that decided */
    struct rules_secrets secrets;
};

static void judge_read(void *ctx, const struct ledger_read *read)
{
    struct judging *j = ctx;
    struct contract_view v;
    struct rules_item item;
    if (!open_read(j->who, read, &v, &item)) {
        return;
    }
    const size_t index = rules_declared_find(j->program, item.subject.name).index;
    bool *hidden =
        read->kind == LEDGER_READ_BALANCE ? &j->secrets.families[index] : &j->secrets.tables[index];
    *hidden = *hidden || view_keeps_secret(&v, &item.subject) || !sees_read(&v, &item, read->kind);
    if (!*hidden && read->kind != LEDGER_READ_RANGE) {
        access_note_item(&v, ACCESS_EXPLANATION, &item);
    }
}

static bool sees_whole(const struct judging *j, struct bytes name)
{
    struct contract_view v;
    struct rules_item item;
    return view_open_key(j->who, rules_declared_find(j->program, name).prefix, &v, &item) &&
           view_reach(&v, &item.subject) == RULES_REACH_ALL;
}

static void judge_reads(struct judging *j, const struct ledger_explanation *x, struct arena *a)
{
    const struct rules_program *p = j->program;
    struct read_observer observer = {.on_read = judge_read, .ctx = j};
    if (ledger_explain_reads(j->who->node->ledger, x, &observer, a)) {
        return;
    }
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        j->secrets.tables[i] = !sees_whole(j, rules_program_table(p, i)->name);
    }
    for (size_t i = 0; i < rules_program_facts(p)->family_count; i++) {
        j->secrets.families[i] = !sees_whole(j, rules_program_family(p, i)->name);
    }
}

static void judge_arguments(struct judging *j, const struct ledger_explanation *x,
                            const struct rules_event_facts *declared)
{
    const struct record *record = &x->record.record;
    const struct access_event event = {record->contract, declared->name, x->args, x->on_behalf};
    for (uint32_t i = 0; i < declared->arg_count; i++) {
        const struct bytes name = rules_argument_name(j->program, declared->name, i);
        j->secrets.arguments[i] =
            !access_may_read_argument(j->who, &event, name, ACCESS_EXPLANATION);
    }
    j->secrets.signer = true;
}

void inputs_filter_decision(const struct principal *who, const struct ledger_explanation *x,
                            bool signer, struct arena *a, struct rules_decision *decision)
{
    const struct rules_program *p = x->program;
    const struct rules_event_facts *declared =
        p == NULL ? NULL : rules_program_event_find(p, x->record.outcome.action);
    struct judging j = {.who = who, .program = p};
    struct arena scratch;
    struct buf trace;
    decision->trace = bytes_text("[]");
    decision->missing = bytes_text("");
    if (declared == NULL) {
        return;
    }
    arena_init(&scratch, LEDGER_QUERY_ARENA_MAX);
    j.secrets.tables = arena_new(&scratch, rules_program_facts(p)->table_count + 1, sizeof(bool));
    j.secrets.families =
        arena_new(&scratch, rules_program_facts(p)->family_count + 1, sizeof(bool));
    j.secrets.arguments = arena_new(&scratch, declared->arg_count + 1, sizeof(bool));
    if (!signer) {
        judge_arguments(&j, x, declared);
    }
    judge_reads(&j, x, &scratch);
    buf_init_in(&trace, a, x->trace_json.size + 2);
    if (rules_trace_filter(p, declared->name, x->trace_json, &j.secrets, &trace)) {
        decision->missing = x->missing;
    }
    if (!trace.overflow) {
        decision->trace = buf_bytes(&trace);
    }
    arena_done(&scratch);
}
