#include "cli/common/rejected_item.h"

#include <jansson.h>
#include <stdlib.h>

#include "base/scoped.h"
#include "cli/common/command.h"
#include "cli/common/submission.h"
#include "proto/service.h"

enum { JSON_BYTES_MAX = 1 << 26, SHOWN_BYTES_MAX = 300 };

struct search {
    struct session *session;
    const struct rules_program *program;
    struct bytes owner;
    struct event event;
    json_t *args;
    const char *name; /* of the longest list */
    json_t *items;    /* owned */
};

/* An overdraft counts on the final balances, so it is no item's fault. */
enum verdict { UNKNOWN, ACCEPTED, REJECTED };

static enum verdict verdict_of(const struct event_outcome *outcome)
{
    if (outcome->end == END_ACCEPTED) {
        return ACCEPTED;
    }
    return outcome->clause.size == 0 || bytes_has_prefix(outcome->clause, bytes_text("0."))
               ? UNKNOWN
               : REJECTED;
}

static enum verdict try_beginning(struct search *s, size_t count)
{
    json_t *items = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append(items, json_array_get(s->items, i));
    }
    json_object_set_new(s->args, s->name, items);
    SCOPED_FREE char *text = json_dumps(s->args, JSON_COMPACT);
    struct event event = s->event;
    struct simulate_reply *r = NULL;
    SCOPED(buf) args = buf_empty(BODY_BYTES_MAX);
    err e =
        rules_args_from_json(s->program, event.action, session_text(text), &args, &s->session->why);
    event.args = buf_bytes(&args);
    const struct body body = submission_body(s->session, s->owner, &event, 1);
    if (!failed(e)) {
        arena_reset(&s->session->arena);
        e = submission_try(s->session, &body, rules_program_event_find(s->program, event.action),
                           &r);
    }
    enum verdict verdict = UNKNOWN;
    for (size_t i = 0; !failed(e) && i < r->event_count; i++) {
        if (!r->events[i].timer) {
            verdict = verdict_of(&r->events[i].outcome);
        }
    }
    return verdict;
}

/* The index of the item that ends the shortest rejected beginning, or SIZE_MAX. */
static size_t find_item(struct search *s)
{
    size_t passing = 0;
    size_t rejected = json_array_size(s->items);
    if (try_beginning(s, rejected) != REJECTED) {
        return SIZE_MAX;
    }
    while (rejected - passing > 1) {
        const size_t middle = passing + ((rejected - passing) / 2);
        *(try_beginning(s, middle) == REJECTED ? &rejected : &passing) = middle;
    }
    return try_beginning(s, passing) == ACCEPTED ? passing : SIZE_MAX;
}

static void choose_list(struct search *s)
{
    json_t *longest = NULL;
    for (void *at = json_object_iter(s->args); at != NULL;
         at = json_object_iter_next(s->args, at)) {
        if (json_array_size(json_object_iter_value(at)) > json_array_size(longest)) {
            longest = json_object_iter_value(at);
            s->name = json_object_iter_key(at);
        }
    }
    s->items = json_incref(longest);
}

void rejected_item_print(struct session *session, const struct rules_program *program,
                         struct bytes owner, const struct event *event, const char *prefix)
{
    struct search s = {.session = session, .program = program, .owner = owner, .event = *event};
    const struct client_refusal before = session->refusal;
    SCOPED(buf) json = buf_empty(JSON_BYTES_MAX);
    if (rules_args_to_json(program, event->action, event->args, &json)) {
        s.args = json_loadb((const char *)json.data, json.size, 0, NULL);
        choose_list(&s);
    }
    const size_t index = json_array_size(s.items) > 1 ? find_item(&s) : SIZE_MAX;
    if (index != SIZE_MAX) {
        SCOPED_FREE char *item = json_dumps(json_array_get(s.items, index), JSON_ENCODE_ANY);
        (void)fflush(stdout);
        report_note("%sthe first rejected item is args.%s[%zu]: %.*s", prefix, s.name, index,
                    SHOWN_BYTES_MAX, item);
    }
    session->refusal = before;
    json_decref(s.items);
    json_decref(s.args);
}

void rejected_item_print_request(struct session *s, const struct body *body,
                                 const struct event_outcome *outcome)
{
    SCOPED(arena) a = arena_empty(JSON_BYTES_MAX);
    struct law law;
    if (body->event_count != 1 || verdict_of(outcome) != REJECTED ||
        bytes_equal(outcome->contract, bytes_text("ledger"))) {
        return;
    }
    const struct client_refusal before = s->refusal;
    struct event event = body->events[0];
    event.contract = arena_copy(&a, event.contract);
    event.action = arena_copy(&a, event.action);
    event.args = arena_copy(&a, event.args);
    const struct bytes owner = arena_copy(&a, body->on_behalf);
    if (!failed(
            law_load_version(s, arena_text(&a, event.contract), outcome->contract_version, &law))) {
        rejected_item_print(s, law.programs[0], owner, &event, "");
        law_done(&law);
    }
    s->refusal = before;
}
