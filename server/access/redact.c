#include "server/access/redact.h"

#include <string.h>

#include "server/access/secrets.h"

/* Clause 0.4 rejects with "ACCOUNT would fall below its limit", and below level 6 with "ACCOUNT
 * would stand at BALANCE" (rules/eval/apply.c). */
#define LIMIT_CLAUSE "0.4"
#define LIMIT_WORDS " would "
#define LIMIT_REDACTED "an account that you may not read would fall below its limit"

/* The text before the last occurrence of `word`; empty if there is none. */
static struct bytes before_last(struct bytes text, const char *word)
{
    for (size_t at = text.size; at-- > 0;) {
        if (bytes_has_prefix(bytes_of(text.data + at, text.size - at), bytes_text(word))) {
            return bytes_of(text.data, at);
        }
    }
    return bytes_text("");
}

static bool reveals_balance(const struct principal *who, const struct ledger_outcome *outcome)
{
    return outcome->end == LEDGER_REJECTED &&
           bytes_equal(outcome->clause, bytes_text(LIMIT_CLAUSE)) &&
           !access_may_read_account(who, outcome->contract,
                                    before_last(outcome->text, LIMIT_WORDS));
}

/* The canonical outcome ends with its members "why" and "spent". */
static void hide_balance(struct ledger_simulated *event, struct arena *arena)
{
    const struct bytes json = event->outcome_json;
    const size_t tail = before_last(json, ",\"spent\":").size;
    struct buf redacted;
    buf_init(&redacted, json.size + sizeof LIMIT_REDACTED);
    buf_put_bytes(&redacted, before_last(json, ",\"why\":"));
    buf_put_text(&redacted, ",\"why\":\"" LIMIT_REDACTED "\"");
    buf_put(&redacted, json.data + tail, json.size - tail);
    uint8_t *copy = arena_try(arena, redacted.size, 1);
    event->outcome_json = bytes_text("");
    if (copy != NULL) {
        event->outcome_json = bytes_of(memcpy(copy, redacted.data, redacted.size), redacted.size);
    }
    buf_done(&redacted);
    event->outcome.text = bytes_text(LIMIT_REDACTED);
}

/* The events after an accepted one can read what it has derived from the secret. */
static void mark_dependents(const struct ledger_simulation *simulation, struct inputs_probe *probes)
{
    bool written = false;
    for (size_t i = 0; i < simulation->count; i++) {
        probes[i].secret |= written;
        written |= probes[i].secret && simulation->events[i].outcome.end == LEDGER_ACCEPTED;
    }
}

void redact_simulation(const struct principal *who, struct ledger_simulation *simulation,
                       struct inputs_probe *probes, struct arena *arena)
{
    size_t kept = 0;
    bool requested = false; /* timers behind the request's events are those that it retries */
    mark_dependents(simulation, probes);
    for (size_t i = 0; i < simulation->count; i++) {
        struct ledger_simulated event = simulation->events[i];
        const struct ledger_outcome *outcome = &event.outcome;
        requested = requested || !event.timer;
        if (probes[i].secret) {
            event.effects_json = event.trace_json = event.missing = bytes_text("");
        }
        if (!access_may_read_decision(who, outcome->contract, outcome->action)) {
            if (!requested &&
                access_readable_effects(who, outcome->contract, event.effects_json, arena).size ==
                    0) {
                continue;
            }
            if (reveals_balance(who, outcome)) {
                hide_balance(&event, arena);
            }
        }
        if (probes[i].secret) {
            event.outcome_json = secrets_without_steps(event.outcome_json, arena);
        }
        probes[kept] = probes[i];
        simulation->events[kept++] = event;
    }
    simulation->count = kept;
}
