#include "apps/common/retention/hold_events.h"

#include <stdlib.h>
#include <string.h>

#include "apps/common/people/counterparties.h"
#include "base/require.h"
#include "cli/common/profile_options.h"
#include "cli/common/submission.h"
#include "clients/core/rows.h"
#include "rules/host/lookup.h"

/* ---- events ---- */

err hold_event_type(const struct hold_event *from, struct arena *a, struct event *ret)
{
    char *text = json_dumps(from->arguments, JSON_COMPACT);
    json_decref(from->arguments);
    if (text == NULL) {
        return err_fail(&from->law->session->why, ERR_INVALID, "%s: an argument is not UTF-8",
                        from->action);
    }
    struct law_event typed = {.action = bytes_text(from->action), .json = bytes_text(text)};
    const err e = law_type_event(from->law, &typed, a);
    free(text);
    TRY(e);
    *ret = (struct event){.contract = bytes_text(from->law->name),
                          .action = typed.action,
                          .args = typed.args,
                          .has_legal_date = typed.has_legal,
                          .legal_date = typed.legal};
    return err_ok();
}

static err submit(const struct hold_event *from, const json_t *parties, struct signers *keys,
                  struct arena *a, uint64_t *ret_position)
{
    struct session *s = from->law->session;
    struct submit_reply *reply = NULL;
    struct event event;
    TRY(hold_event_type(from, a, &event));
    TRY(signers_add_party(keys, &s->profile, from->signer, &s->why));
    for (size_t i = 0; i < json_array_size(parties); i++) {
        const char *party = json_string_value(json_array_get(parties, i));
        TRY(strcmp(party, from->signer) == 0
                ? err_ok()
                : signers_add_party(keys, &s->profile, party, &s->why));
    }
    const struct body body = submission_body(s, bytes_text(from->signer), &event, 1);
    TRY(submission_send(s, &body, keys, a, &reply));
    if (reply->outcome_count != 1) {
        return err_fail(&s->why, ERR_INVALID, "the node's answer has no outcome");
    }
    const struct event_outcome *o = &reply->outcomes[0];
    if (o->end != END_ACCEPTED) {
        return err_fail(&s->why, ERR_CONFLICT, "%s rejects %s by %s: %s", from->law->name,
                        from->action, from->signer,
                        arena_text(a, o->text.size > 0 ? o->text : o->kind));
    }
    if (ret_position != NULL) {
        *ret_position = o->position;
    }
    return err_ok();
}

static err submit_as(struct hold_event event, const json_t *parties, uint64_t *ret_position)
{
    struct signers keys = {0};
    struct arena a;
    arena_init(&a, SESSION_ARENA);
    const err e = submit(&event, parties, &keys, &a, ret_position);
    signers_done(&keys);
    arena_done(&a);
    return e;
}

err hold_event_submit(struct hold_event event, uint64_t *ret_position)
{
    return submit_as(event, NULL, ret_position);
}

err hold_event_submit_jointly(struct hold_event event, const json_t *parties)
{
    return submit_as(event, parties, NULL);
}

static err dry_run(const struct hold_event *from, struct arena *a, bool *ret_tried,
                   bool *ret_accepted)
{
    struct session *s = from->law->session;
    struct simulate_reply *reply = NULL;
    struct event event;
    TRY(hold_event_type(from, a, &event));
    const struct body body = submission_body(s, bytes_text(from->signer), &event, 1);
    const err e = submission_try(s, &body, NULL, &reply);
    *ret_tried = !failed(e);
    *ret_accepted = !failed(e) && reply->accepted;
    return session_is_hidden(s, e) ? err_ok() : e;
}

err hold_event_try(struct hold_event event, bool *ret_accepted)
{
    struct arena a;
    bool tried = false;
    arena_init(&a, SESSION_ARENA);
    const err e = dry_run(&event, &a, &tried, ret_accepted);
    arena_done(&a);
    return e;
}

err hold_event_may_try(struct hold_event event, bool *ret)
{
    struct arena a;
    bool accepted = false;
    arena_init(&a, SESSION_ARENA);
    const err e = dry_run(&event, &a, ret, &accepted);
    arena_done(&a);
    return e;
}

/* ---- a contract's own holds ---- */

err hold_each_contract(struct session *s, void *ctx, err (*on_contract)(void *ctx, struct law *law))
{
    json_t *names = json_array();
    err e = law_list_names(s, names);
    for (size_t i = 0; i < json_array_size(names) && !failed(e); i++) {
        struct law law = {0};
        arena_reset(&s->arena);
        e = law_load(s, json_string_value(json_array_get(names, i)), &law);
        e = failed(e) ? e : on_contract(ctx, &law);
        law_done(&law);
    }
    json_decref(names);
    return e;
}

json_t *hold_header_signers(const struct law *law)
{
    json_t *parties = counterparties_of_header(law);
    for (size_t i = json_array_size(parties); i > 0; i--) {
        const char *party = json_string_value(json_array_get(parties, i - 1));
        if (profile_key_path(&law->session->profile, party) == NULL) {
            json_array_remove(parties, i - 1);
        }
    }
    return parties;
}

struct listing {
    json_t *signer_of; /* placer: the party that can lift her holds */
    json_t *holds;
};

/* A former holder of a role who still has another one lifts her holds herself. */
static err add_placers(struct law *law, const char *signer, json_t *signer_of)
{
    struct law_parties former;
    json_object_set_new(signer_of, signer, json_string(signer));
    TRY(law_predecessors(law, bytes_text(signer), &former));
    for (size_t i = 0; i < former.count; i++) {
        if (!rules_declares_party(law_today(law), former.names[i])) {
            json_object_setn_new(signer_of, (const char *)former.names[i].data,
                                 former.names[i].size, json_string(signer));
        }
    }
    return err_ok();
}

static void on_hold(void *ctx, struct table_row *row)
{
    const struct listing *l = ctx;
    const char *by = field_text(row, "by");
    json_t *signer = json_object_get(l->signer_of, by);
    if (signer != NULL) {
        json_array_append_new(l->holds,
                              json_pack("{ss ss ss sb sO}", "who", field_text(row, "who"), "by", by,
                                        "since", field_text(row, "since"), "shared",
                                        field_true(row, "shared"), "signer", signer));
    }
}

err hold_list_own(struct law *law, json_t *holds)
{
    struct listing listing = {json_object(), holds};
    const struct table_scan scan = {law->programs[0], "legal_hold", NULL,
                                    ROWS_OPTIONAL,    on_hold,      &listing};
    json_t *signers = hold_header_signers(law);
    struct rows rows;
    err e = err_ok();
    for (size_t i = 0; i < json_array_size(signers) && !failed(e); i++) {
        e = add_placers(law, json_string_value(json_array_get(signers, i)), listing.signer_of);
    }
    if (!failed(e) && json_array_size(signers) > 0) {
        e = rows_for_each(law->session, &scan, false, &rows);
    }
    json_decref(signers);
    json_decref(listing.signer_of);
    return e;
}

struct hold_event hold_event_for(struct law *law, const char *action, const json_t *hold)
{
    const char *signer = json_string_value(json_object_get(hold, "signer"));
    const char *by = json_string_value(json_object_get(hold, "by"));
    require(signer != NULL);
    require(by != NULL);
    return (struct hold_event){law, signer, action,
                               json_pack("{sO ss*}", "who", json_object_get(hold, "who"),
                                         "placed_by", strcmp(by, signer) == 0 ? NULL : by)};
}
