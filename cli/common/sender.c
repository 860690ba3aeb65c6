#include "cli/common/sender.h"

#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/profile_options.h"
#include "cli/common/submission.h"

struct event event_from_typed(const struct law *law, const struct law_event *typed)
{
    return (struct event){.contract = bytes_text(law->name),
                          .action = typed->action,
                          .args = typed->args,
                          .has_legal_date = typed->has_legal,
                          .legal_date = typed->legal};
}

err typed_event_make(struct law *law, const char *action, const json_t *args, struct arena *a,
                     struct typed_event *ret)
{
    SCOPED_FREE char *json = json_dumps(args, JSON_COMPACT);
    if (json == NULL) {
        return err_fail(&law->session->why, ERR_INVALID, "%s: an argument is not UTF-8", action);
    }
    struct law_event typed = {.action = bytes_text(action), .json = bytes_text(json)};
    TRY(law_type_event(law, &typed, a));
    *ret = (struct typed_event){
        .event = event_from_typed(law, &typed), .bound = typed.bound, .facts = typed.facts};
    return err_ok();
}

struct bytes outcome_reason(const struct event_outcome *o)
{
    return o->text.size > 0 ? o->text : o->kind;
}

err sender_load_key(struct sender *s)
{
    struct session *session = s->law->session;
    if (s->unsent != NULL || s->keys.count > 0) {
        return err_ok();
    }
    return signers_add_party(&s->keys, &session->profile, s->signer, &session->why);
}

static err deliver(struct sender *s, const struct body *body)
{
    struct submit_reply *reply = NULL;
    if (s->unsent != NULL) {
        return unsigned_add(s->unsent, s->law, body);
    }
    TRY(sender_load_key(s));
    TRY(submission_send(s->law->session, body, &s->keys, &s->arena, &reply));
    return s->on_reply(s->ctx, reply);
}

err sender_flush(struct sender *s)
{
    if (s->fill.events == 0) {
        return err_ok();
    }
    struct body body =
        submission_body(s->law->session, bytes_text(s->signer), s->events, s->fill.events);
    body.atomic = s->atomic;
    if (s->filter != NULL) {
        TRY(s->filter(s->ctx, &body));
    }
    if (body.event_count > 0) {
        TRY(deliver(s, &body));
        s->requests++;
    }
    s->fill = (struct request_fill){0};
    arena_done(&s->arena);
    return err_ok();
}

err sender_add(struct sender *s, const char *action, json_t *args)
{
    require(s->events_max > 0);
    require(s->events_max <= SENDER_EVENTS_MAX);
    json_auto_t *owned = args;
    SCOPED(arena) scratch = arena_empty(SESSION_ARENA);
    struct typed_event typed;
    TRY(typed_event_make(s->law, action, owned, &scratch, &typed));
    /* One event always fits an empty request, so this flushes at most once. */
    while (s->fill.events == s->events_max ||
           !request_fill_add(&s->fill, &typed.event, &typed.bound)) {
        TRY(sender_flush(s));
    }
    if (s->fill.events == 1) {
        arena_init(&s->arena, SESSION_ARENA);
    }
    typed.event.args = arena_copy(&s->arena, typed.event.args);
    s->events[s->fill.events - 1] = typed.event;
    return err_ok();
}

void sender_done(struct sender *s)
{
    signers_done(&s->keys);
    arena_done(&s->arena);
}
