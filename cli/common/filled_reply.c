#include "cli/common/filled_reply.h"

#include "cli/common/show.h"
#include "clients/core/contract_fetch.h"
#include "rules/explain/placeholders.h"

static void fill_reason(struct session *s, uint64_t time_ns, struct event_outcome *outcome)
{
    const uint64_t day_ns = 86400 * UINT64_C(1000000000);
    struct law law;
    if (outcome->text.size > 0 && memchr(outcome->text.data, '{', outcome->text.size) != NULL &&
        !failed(law_load_version(s, arena_text(&s->arena, outcome->contract),
                                 outcome->contract_version, &law))) {
        outcome->text = bytes_text(rules_filled(
            outcome->text, law.programs[0], (int32_t)(time_ns / day_ns), RULES_ENGLISH, &s->arena));
        law_done(&law);
    }
}

void filled_reply_show(struct session *s, const struct submit_reply *reply)
{
    struct submit_reply shown = *reply;
    struct event_outcome *outcomes =
        arena_new(&s->arena, reply->outcome_count + 1, sizeof *outcomes);
    for (size_t i = 0; i < reply->outcome_count; i++) {
        outcomes[i] = reply->outcomes[i];
        if (!s->given->json) {
            fill_reason(s, reply->time_ns, &outcomes[i]);
        }
    }
    shown.outcomes = outcomes;
    show_reply(&shown, s->given->json);
}

void filled_reply_show_outcome(struct session *s, uint64_t time_ns, struct event_outcome outcome)
{
    fill_reason(s, time_ns, &outcome);
    show_outcome_line(&outcome);
}

void filled_reply_show_simulation(struct session *s, struct simulate_reply *reply)
{
    for (size_t i = 0; !s->given->json && i < reply->event_count; i++) {
        fill_reason(s, reply->now_ns, &reply->events[i].outcome);
    }
    show_simulation(reply, s->given->json);
}
