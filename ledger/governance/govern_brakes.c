/* The emergency brake (ledger/state/brakes.h): pausing and resuming a contract, and cancelling its
 * timers. A contract may have millions of timers, so a decision only starts a sweep over them. A
 * timer of the contract `ledger` drives it, one slice in each block. */
#include <inttypes.h>
#include <string.h>

#include "base/require.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/state/outcome.h"

#define SECOND_NS UINT64_C(1000000000)

/* These are part of the format. */
enum {
    GRACE_SECONDS_MAX = 366 * 86400,
    SLICE_TIMERS = 1024,
    SLICE_BYTES = 4 << 20, /* of their arguments */
};

/* ---- the sweep ---- */

static void schedule_slice(struct deed *d, const struct brake *brake)
{
    struct buf args;
    buf_init(&args, 2 * (size_t)NAME_BYTES_MAX);
    rules_args_put_text(&args, "contract", bytes_text(brake->contract));
    govern_schedule_slice(d, brake->kind == BRAKE_CANCEL ? "timer_cancel" : "contract_resume",
                          buf_bytes(&args));
    buf_done(&args);
}

/* Cancels all timers, or postpones those that are due before the grace period ends. */
static bool is_in_range(const struct brake *brake, struct bytes key)
{
    return brake->kind == BRAKE_CANCEL ||
           (brake->grace_end_ns > 0 && timer_key_due(key, brake->grace_end_ns - 1));
}

static bool is_selected(const struct brake *brake, const struct timer *timer)
{
    return brake->event[0] == '\0' || bytes_equal(timer->event, bytes_text(brake->event));
}

/* Reads the next slice and moves the cursor behind it. Returns whether more timers follow. */
static bool read_slice(struct ledger *l, struct brake *brake, struct timer *ret, size_t *ret_count)
{
    struct arena *a = &l->apply.event_arena;
    uint8_t(*keys)[TIMER_KEY_SIZE] = arena_new(a, SLICE_TIMERS + 1, sizeof *keys);
    const size_t found =
        timer_queue_keys(l, bytes_text(brake->contract), brake->cursor, keys, SLICE_TIMERS + 1);
    size_t bytes = 0;
    *ret_count = 0;
    for (size_t i = 0; i < found; i++) {
        const struct bytes key = bytes_of(keys[i], TIMER_KEY_SIZE);
        if (!is_in_range(brake, key)) {
            break;
        }
        if (i == SLICE_TIMERS || bytes >= SLICE_BYTES) {
            memcpy(brake->cursor, keys[i], TIMER_KEY_SIZE);
            return true;
        }
        timers_get(&l->timers, key, a, &ret[*ret_count]);
        bytes += ret[*ret_count].args.size;
        *ret_count += is_selected(brake, &ret[*ret_count]);
    }
    return false;
}

/* Nanoseconds count the postponed timers, so that they keep their order. */
static void postpone(struct ledger *l, struct brake *brake, struct timer *timer, uint64_t number)
{
    static_assert(LEVEL_3_TIMERS_MAX < SECOND_NS / 2, "also with retried timers");
    timer->at = rules_time_of_ns(brake->grace_end_ns + number);
    timer->postponed = true;
    timer_enqueue(l, timer);
}

/* A contract's sweeps run one after another, in the order of their decisions. */
static struct brake *oldest_sweep(struct ledger *l, struct bytes contract)
{
    size_t count = 0;
    struct brake *list = brakes_of(&l->brakes, contract, &count);
    for (size_t i = 0; i < count; i++) {
        if (list[i].swept_height == BRAKE_SWEEPING) {
            return &list[i];
        }
    }
    return NULL;
}

/* ["timer_step","35",0,"club.town","cancel",1024,false]: how many so far, and whether it is all */
void govern_brake_due(struct deed *d, const struct timer *timer)
{
    struct ledger *l = d->l;
    const bool decoded = deed_arguments(d, timer->args);
    require(decoded);
    struct brake *brake = oldest_sweep(l, d->args[ARG_CONTRACT]);
    require(brake != NULL);
    struct timer *slice = arena_new(&l->apply.event_arena, SLICE_TIMERS, sizeof *slice);
    size_t count = 0;
    const bool more = read_slice(l, brake, slice, &count);
    /* Backwards, so that the queue has to find its new first timer only once. */
    for (size_t i = count; i-- > 0;) {
        timer_dequeue(l, &slice[i]);
        if (brake->kind == BRAKE_RESUME) {
            postpone(l, brake, &slice[i], brake->swept + i);
        }
    }
    if (brake->kind == BRAKE_CANCEL && count > 0) {
        timer_growth_forget(&l->timer_growth, d->args[ARG_CONTRACT]);
    }
    brake->swept += count;
    brake->swept_height = more ? BRAKE_SWEEPING : l->apply.head.height;
    brake_store(l, brake);
    buf_put_text(&d->effects, "[[\"timer_step\",\"35\",0,");
    json_put_string(&d->effects, d->args[ARG_CONTRACT]);
    buf_printf(&d->effects, ",\"%s\",%" PRIu64 ",%s]]",
               brake->kind == BRAKE_CANCEL ? "cancel" : "postpone", brake->swept,
               more ? "false" : "true");
    const struct brake *next = oldest_sweep(l, d->args[ARG_CONTRACT]);
    if (next != NULL) {
        schedule_slice(d, next);
    }
}

/* ---- the decisions ---- */

/* Includes the decisions of this block. False: rejected. */
static bool find_status(struct deed *d, struct brake_status *ret)
{
    const struct bytes contract = d->args[ARG_CONTRACT];
    if (contracts_find(&d->l->contracts, contract, 0, next_height(d->l)) == NULL) {
        deed_reject(d, "35.1",
                    "args.contract: no contract has this name; see `concordat contract list`");
        return false;
    }
    *ret = brakes_status(&d->l->brakes, contract, UINT64_MAX);
    return true;
}

static struct brake decision(const struct deed *d, enum brake_kind kind)
{
    const struct ledger_head *head = &d->l->apply.head;
    const struct bytes contract = d->args[ARG_CONTRACT];
    struct brake brake = {
        .kind = kind, .position = head->position, .height = head->height, .time_ns = head->time_ns};
    require(contract.size <= NAME_BYTES_MAX);
    memcpy(brake.contract, contract.data, contract.size);
    return brake;
}

/* Keeps the decision, and begins its effect with the name of the contract. */
static void decide(struct deed *d, const char *action, struct brake *brake, bool sweeps)
{
    if (sweeps && oldest_sweep(d->l, d->args[ARG_CONTRACT]) == NULL) {
        schedule_slice(d, brake);
    }
    brake->swept_height = sweeps ? BRAKE_SWEEPING : 0;
    brake_add(d->l, brake);
    buf_printf(&d->effects, "[[\"%s\",\"35\",0,", action);
    json_put_string(&d->effects, d->args[ARG_CONTRACT]);
}

/* ["contract_pause","35",0,"club.town"] */
void govern_contract_pause(struct deed *d)
{
    struct brake_status status;
    if (find_status(d, &status) && status.paused) {
        deed_reject(d, "35.2", "args.contract: this contract is paused already");
    }
    if (d->clause != NULL || d->trial) {
        return;
    }
    struct brake brake = decision(d, BRAKE_PAUSE);
    decide(d, "contract_pause", &brake, false);
    buf_put_text(&d->effects, "]]");
}

/* People rely on an announced grace period, and its timers are already postponed to its end. */
static uint64_t announced_end_ns(const struct deed *d)
{
    size_t count = 0;
    const struct brake *list = brakes_of(&d->l->brakes, d->args[ARG_CONTRACT], &count);
    uint64_t end_ns = 0;
    for (size_t i = 0; i < count; i++) {
        end_ns = list[i].kind == BRAKE_RESUME ? list[i].grace_end_ns : end_ns;
    }
    return end_ns > d->l->apply.head.time_ns ? end_ns : 0;
}

/* By default the grace period is as long as the outage. */
static uint64_t grace_end_ns(const struct deed *d, const struct brake_status *status)
{
    const uint64_t now_ns = d->l->apply.head.time_ns;
    const uint64_t outage_s = ((now_ns - status->outage_begin_ns) / SECOND_NS) + 1;
    uint64_t grace_s = outage_s < GRACE_SECONDS_MAX ? outage_s : GRACE_SECONDS_MAX;
    if (d->args[ARG_GRACE].data != NULL) {
        grace_s = (uint64_t)d->numbers[ARG_GRACE];
    }
    const uint64_t asked_ns =
        grace_s == 0 ? 0 : (((now_ns + SECOND_NS - 1) / SECOND_NS) + grace_s) * SECOND_NS;
    const uint64_t announced_ns = announced_end_ns(d);
    return asked_ns > announced_ns ? asked_ns : announced_ns;
}

/* ["contract_resume","35",0,"club.town",1798761600]: the end of the grace period, or 0 */
void govern_contract_resume(struct deed *d)
{
    struct brake_status status;
    if (!find_status(d, &status)) {
        return;
    }
    if (!status.paused) {
        deed_reject(d, "35.3", "args.contract: this contract is not paused");
    } else if (d->numbers[ARG_GRACE] < 0 || d->numbers[ARG_GRACE] > GRACE_SECONDS_MAX) {
        deed_reject(d, "35.4", "args.grace: a number of seconds from 0 to 366 days is expected");
    }
    if (d->clause != NULL || d->trial) {
        return;
    }
    struct brake brake = decision(d, BRAKE_RESUME);
    uint8_t first[1][TIMER_KEY_SIZE];
    brake.grace_end_ns = grace_end_ns(d, &status);
    const bool postpones =
        timer_queue_keys(d->l, d->args[ARG_CONTRACT], brake.cursor, first, 1) == 1 &&
        is_in_range(&brake, bytes_of(first[0], TIMER_KEY_SIZE));
    decide(d, "contract_resume", &brake, postpones);
    buf_printf(&d->effects, ",%" PRIu64 "]]", brake.grace_end_ns / SECOND_NS);
}

/* ["timer_cancel","35",0,"club.town","charge"]: the event, or "" for all */
void govern_timer_cancel(struct deed *d)
{
    struct brake_status status;
    const struct bytes event = d->args[ARG_EVENT];
    const bool filtered = event.data != NULL;
    if (find_status(d, &status) && filtered &&
        (event.size > NAME_BYTES_MAX ||
         !contracts_have_event(&d->l->contracts, d->args[ARG_CONTRACT], event))) {
        deed_reject(d, "35.5",
                    "args.event: no version of the contract has this event; see `concordat timer "
                    "list`");
    }
    if (d->clause != NULL || d->trial) {
        return;
    }
    struct brake brake = decision(d, BRAKE_CANCEL);
    if (filtered) {
        memcpy(brake.event, event.data, event.size);
    }
    decide(d, "timer_cancel", &brake, true);
    buf_put_u8(&d->effects, ',');
    json_put_string(&d->effects, bytes_text(brake.event));
    buf_put_text(&d->effects, "]]");
}
