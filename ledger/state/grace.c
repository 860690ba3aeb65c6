#include "ledger/state/grace.h"

#include "base/require.h"

static bool posts_the_same(const struct rules_out *one, const struct rules_out *other)
{
    if (one->posting_count != other->posting_count) {
        return false;
    }
    for (size_t i = 0; i < one->posting_count; i++) {
        const struct rules_posting *a = &one->postings[i];
        const struct rules_posting *b = &other->postings[i];
        if (a->quanta != b->quanta || a->debit_family != b->debit_family ||
            a->credit_family != b->credit_family) {
            return false;
        }
    }
    return true;
}

/* Clauses 0.x reject the arguments, the signers or the legal date, whatever the time; only the
 * limits of accounts (0.4) depend on what the contract has done. */
static bool is_rejected_on_form(const struct rules_out *out)
{
    return out->end == RULES_REJECTED && bytes_has_prefix(out->clause, bytes_text("0.")) &&
           !bytes_equal(out->clause, bytes_text("0.4"));
}

static bool could_gain(const struct rules_program *program, const struct rules_event *event,
                       const struct rules_out *present)
{
    if (present->end != RULES_ACCEPTED) {
        return !is_rejected_on_form(present);
    }
    return rules_program_event_find(program, event->name)->anyone;
}

static bool gains(const struct rules_out *present, const struct rules_out *earlier)
{
    return earlier->end == RULES_ACCEPTED &&
           (present->end != RULES_ACCEPTED || !posts_the_same(present, earlier));
}

void grace_choose_time(const struct brake_status *status, const struct rules_program *program,
                       const struct rules_store *store, struct rules_event *event)
{
    uint64_t now_ns = 0;
    require(!event->timer);
    if (!rules_time_to_ns(event->now, &now_ns) || now_ns >= status->grace_end_ns ||
        now_ns < status->outage_end_ns) {
        return;
    }
    const uint64_t replayed_ns = status->outage_begin_ns + (now_ns - status->outage_end_ns);
    const uint64_t times_ns[] = {status->outage_begin_ns, replayed_ns};
    const size_t times = replayed_ns < status->outage_end_ns ? 2 : 1;

    struct arena arenas[2];
    struct rules_out present;
    arena_init(&arenas[0], RULES_APPLY_ARENA_MAX);
    arena_init(&arenas[1], RULES_APPLY_ARENA_MAX);
    rules_apply(program, event, store, &arenas[0], &present);
    for (size_t i = 0; i < times && !event->moved && could_gain(program, event, &present); i++) {
        struct rules_event moved = *event;
        struct rules_out earlier;
        moved.now = rules_time_of_ns(times_ns[i]);
        moved.moved = true;
        arena_reset(&arenas[1]);
        rules_apply(program, &moved, store, &arenas[1], &earlier);
        if (gains(&present, &earlier)) {
            *event = moved;
        }
    }
    arena_done(&arenas[0]);
    arena_done(&arenas[1]);
}
