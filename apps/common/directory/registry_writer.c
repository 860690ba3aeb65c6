#include "apps/common/directory/registry_writer.h"

#include <stdlib.h>

#include "base/require.h"
#include "cli/common/profile_options.h"
#include "cli/common/submission.h"
#include "proto/methods.h"

err registry_writer_open(struct session *s, const char *signer, struct unsigned_requests *unsent,
                         struct registry_writer *ret)
{
    *ret = (struct registry_writer){.signer = signer, .unsent = unsent};
    arena_init(&ret->arena, SESSION_ARENA);
    const err e = law_load(s, REGISTRY_CONTRACT, &ret->law);
    if (session_is_not_found(s, e)) {
        return err_fail(&s->why, ERR_DENIED,
                        "this ledger cannot register lists; its institutions must first deploy "
                        "the template `directory` as " REGISTRY_CONTRACT
                        ". Until then, store the list without --register");
    }
    TRY(e);
    return unsent != NULL ? err_ok()
                          : signers_add_party(&ret->signers, &s->profile, signer, &s->why);
}

static err rejection(struct session *s, const struct submit_reply *reply)
{
    for (size_t i = 0; i < reply->outcome_count; i++) {
        const struct event_outcome *o = &reply->outcomes[i];
        /* Clauses 0.x are the engine's, which rejects the rest of an atomic request. */
        if (o->end != END_ACCEPTED &&
            (i + 1 == reply->outcome_count || !bytes_has_prefix(o->clause, bytes_text("0.")))) {
            const struct bytes text = o->text.size > 0 ? o->text : o->kind;
            return err_fail(&s->why, ERR_CONFLICT, REGISTRY_CONTRACT " rejects this: %.*s",
                            (int)text.size, (const char *)text.data);
        }
    }
    return err_fail(&s->why, ERR_CONFLICT, REGISTRY_CONTRACT " rejects this");
}

static err submit(struct registry_writer *w, const struct body *body)
{
    struct session *s = w->law.session;
    struct submit_reply *reply = NULL;
    TRY(submission_send(s, body, &w->signers, &w->arena, &reply));
    return request_accepted(reply) ? err_ok() : rejection(s, reply);
}

err registry_writer_flush(struct registry_writer *w)
{
    if (w->fill.events == 0) {
        return err_ok();
    }
    struct body body =
        submission_body(w->law.session, bytes_text(w->signer), w->events, w->fill.events);
    body.atomic = true;
    TRY(w->unsent == NULL ? submit(w, &body) : unsigned_add(w->unsent, &w->law, &body));
    w->requests++;
    w->fill = (struct request_fill){0};
    arena_reset(&w->arena);
    return err_ok();
}

static err add_event(struct registry_writer *w, struct law_event *typed, struct arena *scratch)
{
    TRY(law_type_event(&w->law, typed, scratch));
    struct event event = {.contract = bytes_text(REGISTRY_CONTRACT),
                          .action = typed->action,
                          .args = typed->args,
                          .has_legal_date = typed->has_legal,
                          .legal_date = typed->legal};
    while (w->fill.events == REGISTRY_EVENTS_MAX ||
           !request_fill_add(&w->fill, &event, &typed->bound)) {
        require(w->fill.events > 0);
        TRY(registry_writer_flush(w));
    }
    event.args = arena_copy(&w->arena, event.args);
    w->events[w->fill.events - 1] = event;
    return err_ok();
}

err registry_writer_add(struct registry_writer *w, const char *action, json_t *args)
{
    char *text = json_dumps(args, JSON_COMPACT);
    struct law_event typed = {.action = bytes_text(action), .json = session_text(text)};
    struct arena scratch;
    arena_init(&scratch, SESSION_ARENA);
    const err e = add_event(w, &typed, &scratch);
    arena_done(&scratch);
    free(text);
    json_decref(args);
    return e;
}

void registry_writer_done(struct registry_writer *w)
{
    signers_done(&w->signers);
    arena_done(&w->arena);
    law_done(&w->law);
}

int64_t registry_next_number(const struct registry_entry *current)
{
    return current == NULL ? 1 : current->no + 1;
}

err registry_writer_store(struct registry_writer *w, const char *list_of, const char *party,
                          const struct registry_entry *current, const struct commitment *commitment)
{
    json_t *item = registry_item(party, registry_next_number(current), commitment);
    TRY(registry_writer_add(w, "store",
                            json_pack("{ss s[o]}", "list_of", list_of, "entries", item)));
    return registry_writer_flush(w);
}

json_t *registry_item(const char *party, int64_t no, const struct commitment *commitment)
{
    return json_pack("{ss sI ss ss}", "who", party, "no", (json_int_t)no, "details",
                     commitment->details, "iban", commitment->account);
}
