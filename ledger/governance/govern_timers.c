/* Governance and timers (ledger/state/timers.h): its own, and failed ones that it retries or
 * abandons. */
#include "ledger/governance/govern_deed.h"
#include "ledger/state/outcome.h"
#include "ledger/state/timers.h"

#define SLICE_PAUSE_NS UINT64_C(20000000) /* leaves most of the time to requests */

void govern_schedule_slice(struct deed *d, const char *action, struct bytes args)
{
    const struct ledger_head *head = &d->l->apply.head;
    struct timer timer = {
        .at = rules_time_of_ns(head->time_ns + SLICE_PAUSE_NS),
        .position = head->position,
        .ordinal = 1,
        .legal = d->l->apply.day,
        .contract = bytes_text(GOVERNANCE_CONTRACT),
        .event = bytes_text(action),
        .args = args,
    };
    memcpy(timer.salt, d->salt, sizeof timer.salt);
    event_hash(head->digest, timer.ordinal, timer.hash);
    timer_enqueue(d->l, &timer);
}

static bool refused_find(struct deed *d, struct timer *ret)
{
    const int64_t position = d->numbers[ARG_POSITION];
    if (position < 0 || !timers_refused_find(&d->l->timers, d->args[ARG_CONTRACT],
                                             (uint64_t)position, &d->l->apply.event_arena, ret)) {
        deed_reject(d, "30.1",
                    "args.position: the contract has no refused timer there; `concordat %s` "
                    "lists those that are kept",
                    deed_command(d, "timers", "timer list"));
    }
    return d->clause == NULL;
}

/* ["timer_retry","30",0,"mobility.bonus",17] */
static void effect_put(struct deed *d, const char *action)
{
    buf_printf(&d->effects, "[[\"%s\",\"30\",0,", action);
    json_put_string(&d->effects, d->args[ARG_CONTRACT]);
    buf_printf(&d->effects, ",%lld]]", (long long)d->numbers[ARG_POSITION]);
}

/* A contract is run by the institutions that have registered a party which signs one of the events
 * of its newest version. Returns NULL if the signer's institution is among them, or if there are
 * none; otherwise one of them. */
static const char *run_by_other(const struct deed *d)
{
    const struct rules_program *program =
        contracts_find(&d->l->contracts, d->args[ARG_CONTRACT], 0, next_height(d->l))->program;
    const char *other = NULL;
    for (size_t i = 0; i < rules_program_facts(program)->event_count; i++) {
        const struct rules_event_facts *event = rules_program_event(program, i);
        for (size_t k = 0; k < event->signer_count; k++) {
            const struct party *party = parties_find(&d->l->parties, event->signers[k]);
            if (party == NULL || !deed_takes_part(d->l, party->institution)) {
                continue;
            }
            if (strcmp(party->institution, d->institution) == 0) {
                return NULL;
            }
            other = party->institution;
        }
    }
    return other;
}

void govern_timer_retry(struct deed *d)
{
    struct timer timer;
    if (!refused_find(d, &timer)) {
        return;
    }
    const char *other = run_by_other(d);
    if (other != NULL) {
        deed_reject(d, "30.2", "no party of %s signs in this contract: ask an officer of %s",
                    d->institution, other);
        return;
    }
    timers_refused_remove(&d->l->timers, timer.contract, (uint64_t)d->numbers[ARG_POSITION]);
    timer_enqueue(d->l, &timer);
    effect_put(d, "timer_retry");
}

void govern_timer_abandon(struct deed *d)
{
    struct timer timer;
    if (!refused_find(d, &timer) || d->trial) {
        return;
    }
    timers_refused_remove(&d->l->timers, timer.contract, (uint64_t)d->numbers[ARG_POSITION]);
    effect_put(d, "timer_abandon");
}
