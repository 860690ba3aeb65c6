#include "server/service/watch_filter.h"

#include <string.h>

#include "ledger/governance/govern_forms.h"
#include "ledger/state/contracts.h"
#include "rules/access/owners_scan.h"
#include "server/access/secrets.h"
#include "server/parts.h"

enum { FILTER_ARENA_MAX = 32 * QUERY_BYTES_MAX }; /* keys are kept as asked, and as effects say */

static err count_check(size_t count, struct errtext *reterr)
{
    return count <= WATCH_ITEMS_MAX
               ? err_ok()
               : err_fail(reterr, ERR_INVALID, "at most %d, not %zu", WATCH_ITEMS_MAX, count);
}

static err in_list(const char *list, err e, struct errtext *reterr)
{
    return failed(e) ? err_wrapf(reterr, e, "%s", list) : e;
}

static err names_add(struct watch_filter *f, struct watch_names *to, const struct bytes *names,
                     size_t count, struct errtext *reterr)
{
    TRY(count_check(to->count + count, reterr));
    for (size_t i = 0; i < count; i++) {
        if (names[i].size == 0 || names[i].size > NAME_BYTES_MAX) {
            return err_fail(reterr, ERR_INVALID, "a name has 1 to %d bytes", NAME_BYTES_MAX);
        }
        if (to->items == NULL) {
            to->items = arena_new(&f->arena, WATCH_ITEMS_MAX, sizeof *to->items);
        }
        to->items[to->count++] = arena_copy(&f->arena, names[i]);
    }
    return err_ok();
}

static err ends_add(struct watch_filter *f, const enum end *ends, size_t count,
                    struct errtext *reterr)
{
    for (size_t i = 0; i < count; i++) {
        if (ends[i] == END_UNSPECIFIED) {
            return err_fail(reterr, ERR_INVALID,
                            "ends[%zu]: END_ACCEPTED, END_REJECTED or END_FAULT", i);
        }
        f->ends |= 1U << ends[i];
    }
    return err_ok();
}

static err account_read(const struct ledger *l, struct bytes text, struct arena *a,
                        struct watch_account *ret, struct errtext *reterr)
{
    const struct bytes own = arena_copy(a, text);
    const uint8_t *slash = memchr(own.data, '/', own.size);
    struct ledger_contract contract;
    if (slash == NULL) {
        return err_fail(reterr, ERR_INVALID, "an account is CONTRACT/FAMILY[KEYS]");
    }
    const size_t at = (size_t)(slash - own.data);
    ret->place =
        (struct ledger_place){bytes_of(own.data, at), bytes_of(slash + 1, own.size - at - 1)};
    if (!ledger_contract_find(l, ret->place.contract, 0, &contract)) {
        return err_fail(reterr, ERR_NOT_FOUND, "contract: '%.*s' is not known",
                        (int)(at < NAME_BYTES_MAX ? at : NAME_BYTES_MAX), (const char *)own.data);
    }
    struct buf key;
    struct buf keys;
    size_t family = 0;
    buf_init(&key, ROW_BYTES_MAX);
    buf_init(&keys, ROW_BYTES_MAX);
    err e = rules_account_key(contract.program, ret->place.place, &key, &family, reterr);
    if (!failed(e) && failed(rules_key_print(contract.program, buf_bytes(&key), &keys))) {
        e = err_fail(reterr, ERR_INVALID, "the keys are too long");
    }
    if (!failed(e)) {
        ret->family = arena_copy(a, rules_program_family(contract.program, family)->name);
        ret->keys = arena_copy(a, buf_bytes(&keys));
    }
    buf_done(&keys);
    buf_done(&key);
    return e;
}

static err accounts_copy(struct watch_filter *f, const struct watch_request *request,
                         const struct ledger *l, struct errtext *reterr)
{
    TRY(in_list("accounts", count_check(request->account_count, reterr), reterr));
    if (request->account_count > 0) {
        f->accounts = arena_new(&f->arena, request->account_count, sizeof *f->accounts);
    }
    for (; f->account_count < request->account_count; f->account_count++) {
        const size_t i = f->account_count;
        err e = account_read(l, request->accounts[i], &f->arena, &f->accounts[i], reterr);
        if (failed(e)) {
            return err_wrapf(reterr, e, "accounts[%zu]", i);
        }
    }
    return err_ok();
}

err watch_filter_init(struct watch_filter *f, const struct watch_request *q, const struct ledger *l,
                      struct errtext *reterr)
{
    *f = (struct watch_filter){.ends = 0};
    arena_init(&f->arena, FILTER_ARENA_MAX);
    TRY(in_list("contract", names_add(f, &f->contracts, &q->contract, q->contract.size > 0, reterr),
                reterr));
    TRY(in_list("contracts", names_add(f, &f->contracts, q->contracts, q->contract_count, reterr),
                reterr));
    TRY(in_list("actions", names_add(f, &f->actions, q->actions, q->action_count, reterr), reterr));
    TRY(in_list("parties", names_add(f, &f->parties, q->parties, q->party_count, reterr), reterr));
    TRY(ends_add(f, q->ends, q->end_count, reterr));
    return accounts_copy(f, q, l, reterr);
}

void watch_filter_done(struct watch_filter *f)
{
    arena_done(&f->arena);
}

bool watch_filter_permit(const struct watch_filter *f, const struct principal *who,
                         struct refusal *no)
{
    for (size_t i = 0; i < f->account_count; i++) {
        struct refusal one = {.reason = REASON_NONE};
        access_check_account(who, &f->accounts[i].place, &one);
        if (one.reason != REASON_NONE) {
            *no = refusal_of(one.reason, "accounts[%zu]: %s", i, one.text);
            return false;
        }
    }
    for (size_t i = 0; i < f->account_count; i++) {
        access_authorize_account(who, &f->accounts[i].place, ACCESS_RECORDS, no);
    }
    return true;
}

static bool names_hold(const struct watch_names *names, struct bytes name)
{
    size_t i = 0;
    while (i < names->count && !bytes_equal(names->items[i], name)) {
        i++;
    }
    return i < names->count;
}

/* Whether a record of this contract and action can match at all. */
static bool wants(const struct watch_filter *f, struct bytes contract, struct bytes action)
{
    bool may_touch = f->parties.count > 0 ? !bytes_equal(contract, bytes_text(GOVERNANCE_CONTRACT))
                                          : f->account_count == 0;
    for (size_t i = 0; !may_touch && i < f->account_count; i++) {
        may_touch = bytes_equal(f->accounts[i].place.contract, contract);
    }
    return may_touch && (f->contracts.count == 0 || names_hold(&f->contracts, contract)) &&
           (f->actions.count == 0 || names_hold(&f->actions, action));
}

bool watch_filter_event(const struct watch_filter *f, const struct watch_entry *entry)
{
    return (f->ends == 0 || (f->ends & 1U << entry->end) != 0) &&
           wants(f, entry->contract, entry->action);
}

typedef bool action_test(const void *ctx, struct bytes contract, struct bytes action);

/* Whether the test holds for a governance action, or for an event of any contract version that is
 * not pending on that day. */
static bool any_action(const struct ledger *l, int32_t day, action_test *test, const void *ctx,
                       struct arena *a)
{
    size_t count = 0;
    const struct action_form *forms = deed_action_forms(&count);
    for (size_t i = 0; i < count; i++) {
        if (test(ctx, bytes_text(GOVERNANCE_CONTRACT), bytes_text(forms[i].name))) {
            return true;
        }
    }
    const struct ledger_contract *all = ledger_contracts(l, a, &count);
    for (size_t i = 0; i < count; i++) {
        if (all[i].effective > day &&
            ledger_contract_in_force(l, all[i].name, day)->is.version != all[i].version) {
            continue;
        }
        const struct contract_names events = ledger_contract_entry(l, &all[i])->events;
        for (size_t k = 0; k < events.count; k++) {
            if (test(ctx, all[i].name, events.list[k])) {
                return true;
            }
        }
    }
    return test(ctx, bytes_text(GOVERNANCE_CONTRACT), bytes_text(GOVERNANCE_TIMER_EVENT));
}

static bool is_named(const void *name, struct bytes contract, struct bytes action)
{
    (void)contract;
    return bytes_equal(*(const struct bytes *)name, action);
}

err watch_filter_check_names(const struct watch_filter *f, const struct ledger *l, struct arena *a,
                             struct errtext *reterr)
{
    for (size_t i = 0; i < f->contracts.count; i++) {
        const struct bytes name = f->contracts.items[i];
        struct ledger_contract contract;
        if (!bytes_equal(name, bytes_text(GOVERNANCE_CONTRACT)) &&
            !ledger_contract_find(l, name, 0, &contract)) {
            return err_fail(reterr, ERR_NOT_FOUND,
                            "contracts: no contract '%.*s' on this ledger; `concordat contract "
                            "list` shows all",
                            (int)name.size, (const char *)name.data);
        }
    }
    for (size_t i = 0; i < f->actions.count; i++) {
        const struct bytes name = f->actions.items[i];
        if (!any_action(l, INT32_MAX, is_named, &name, a)) {
            return err_fail(reterr, ERR_NOT_FOUND,
                            "actions: no contract has an event '%.*s'; `concordat contract schema "
                            "CONTRACT` shows all",
                            (int)name.size, (const char *)name.data);
        }
    }
    return err_ok();
}

struct filtered_access {
    const struct watch_filter *filter;
    const struct principal *who;
    bool governance;
};

static bool is_hidden(const void *ctx, struct bytes contract, struct bytes action)
{
    const struct filtered_access *s = ctx;
    return (s->governance || !bytes_equal(contract, bytes_text(GOVERNANCE_CONTRACT))) &&
           wants(s->filter, contract, action) &&
           !access_may_read_decision(s->who, contract, action);
}

bool watch_filter_filtered(const struct watch_filter *f, const struct principal *who,
                           bool governance, struct arena *a)
{
    return !access_may_read_all(who) &&
           any_action(who->node->ledger, access_today(who->node), is_hidden,
                      &(struct filtered_access){f, who, governance}, a);
}

struct finding {
    const struct watch_names *parties;
    bool found;
};

static void find_party(void *ctx, struct bytes party)
{
    struct finding *finding = ctx;
    finding->found = finding->found || names_hold(finding->parties, party);
}

bool watch_filter_effects(const struct watch_filter *f, const struct principal *who,
                          const struct watch_entry *entry)
{
    const struct ledger *l = who->node->ledger;
    struct finding finding = {.parties = &f->parties};
    struct ledger_contract contract;
    for (size_t i = 0; i < f->account_count; i++) {
        const struct watch_account *account = &f->accounts[i];
        if (bytes_equal(account->place.contract, entry->contract) &&
            rules_effects_post(entry->effects, account->family, account->keys)) {
            return true;
        }
    }
    if (f->parties.count > 0 && ledger_contract_find(l, entry->contract, 0, &contract)) {
        rules_owners_scan_effects(contract.program, secrets_tables(who, entry->contract),
                                  entry->effects,
                                  &(struct rules_owners){find_party, &finding, NULL});
    }
    return finding.found || f->account_count + f->parties.count == 0;
}
