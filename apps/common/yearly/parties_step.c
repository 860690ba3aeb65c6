/* Closes the institution's parties who have left, so that a pruning deletes them.
 *
 * The node says who they are (Persons.Departed), from all contracts and their records. So the step
 * needs no note of whom a run has erased, and works whichever institution did that, and when. */
#include "apps/common/yearly/yearly.h"

#include <stdio.h>

#include "apps/common/directory/folder.h"
#include "apps/common/directory/stored_list.h"
#include "base/progress.h"
#include "base/scoped.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/common/submission.h"
#include "proto/methods.h"
#include "proto/persons.h"

struct closing {
    struct yearly *y;
    char institution[NAME_BYTES_MAX + 1];
    json_t *departed; /* set; those in doubt are moved out */
    json_t *closed, *in_doubt;
};

/* One of that institution, or of any if it is "". NULL if the profile has none. */
static const char *find_officer(const struct profile *profile, const char *institution)
{
    for (size_t i = 0; i < profile->key_count; i++) {
        const char *name = profile->keys[i].name;
        if (!bytes_has_prefix(bytes_text(name), bytes_text("ledger."))) {
            continue;
        }
        const char *own = name + strlen("ledger.");
        const size_t size = strcspn(own, ".");
        if (own[size] == '.' &&
            (institution[0] == '\0' || bytes_equal(bytes_of(own, size), bytes_text(institution)))) {
            return name;
        }
    }
    return NULL;
}

/* ---- who has left ---- */

static err list_departed(struct closing *c)
{
    struct session *s = c->y->session;
    struct departed_reply *page = NULL;
    buf_clear(&s->token);
    do {
        struct bytes answer;
        departed_request_encode(&(struct departed_request){buf_bytes(&s->token)}, &s->request);
        TRY(session_ask(s, METHOD_DEPARTED, &answer));
        TRY(departed_reply_decode(answer, &s->arena, &page, &s->why));
        snprintf(c->institution, sizeof c->institution, "%.*s", (int)page->institution.size,
                 (const char *)page->institution.data);
        for (size_t i = 0; i < page->party_count; i++) {
            json_object_setn_new(c->departed, (const char *)page->parties[i].data,
                                 page->parties[i].size, json_true());
        }
    } while (session_next_page(s, page->next_page_token));
    return err_ok();
}

/* The rest of the run stands if the nodes cannot tell. */
static bool find_departed(struct closing *c)
{
    struct session *s = c->y->session;
    const err e = list_departed(c);
    if (failed(e) && session_is_hidden(s, e)) {
        yearly_tell(c->y, "notes", NULL,
                    "No party is closed, because only an officer's certificate learns who has "
                    "left. Issue one with `concordat certificate new --officer --party PARTY`");
    } else if (failed(e)) {
        yearly_tell(c->y, "waits", NULL, "No party is closed until the nodes tell who has left: %s",
                    s->why.text);
    }
    return !failed(e);
}

/* Moves those for whom `is_needed` holds. */
static void doubt_if(struct closing *c, bool (*is_needed)(void *ctx, const char *party), void *ctx)
{
    for (void *at = json_object_iter(c->departed); at != NULL;) {
        const char *party = json_object_iter_key(at);
        at = json_object_iter_next(c->departed, at);
        if (is_needed(ctx, party)) {
            json_array_append_new(c->in_doubt, json_string(party));
            json_object_del(c->departed, party);
        }
    }
}

static bool is_in(void *set, const char *party)
{
    return json_object_get(set, party) != NULL;
}

static bool is_not_in(void *set, const char *party)
{
    return !is_in(set, party);
}

static bool has_versions(void *index, const char *party)
{
    return index_versions(index, party).count > 0;
}

static err spare_list(struct closing *c, struct stored_list *list)
{
    TRY(stored_list_open(list));
    if (!list->has_index) {
        TRY(stored_list_refresh(list));
    }
    doubt_if(c, has_versions, list->index);
    return stored_list_status(list);
}

/* The ledger knows only registered lists. */
static err spare_listed(struct closing *c, struct surveyed *is)
{
    struct folder folder;
    TRY(survey_load(c->y->session, is));
    TRY(folder_locate(given_value(c->y->given, "directory"), c->y->session, is->name, &folder));
    json_auto_t *owners = stored_list_owners(&folder);
    err e = err_ok();
    for (size_t i = 0; i < json_array_size(owners) && !failed(e); i++) {
        const char *owner = json_string_value(json_array_get(owners, i));
        struct stored_list list = {.law = &is->law,
                                   .folder = &folder,
                                   .owner = owner,
                                   .header = header_naming(&is->law, owner)};
        e = spare_list(c, &list);
        stored_list_close(&list);
    }
    folder_close(&folder);
    return e;
}

static err spare_all_listed(struct closing *c)
{
    const struct survey *survey = c->y->survey;
    json_auto_t *folders =
        folder_contracts(given_value(c->y->given, "directory"), &c->y->session->profile);
    err e = err_ok();
    for (struct surveyed *is = survey->at; is < survey->at + survey->count && !failed(e); is++) {
        e = is_in(folders, is->name) ? spare_listed(c, is) : err_ok();
    }
    return e;
}

static err spare_held(struct closing *c)
{
    struct yearly *y = c->y;
    bool has_holds = false;
    TRY(hold_register_has_holds(y->holds, &has_holds));
    json_auto_t *archivists = hold_register_parties(y->holds, HOLD_ARCHIVIST);
    json_auto_t *released = json_object();
    const char *archivist = json_string_value(json_array_get(archivists, 0));
    err e = err_ok();
    doubt_if(c, is_in, y->held);
    if (has_holds && archivist == NULL && json_object_size(c->departed) > 0) {
        yearly_tell(y, "waits", NULL,
                    "%s has legal holds, and only its archivists learn whose party may be closed; "
                    "make one of this profile's parties one with `concordat proposal new upgrades "
                    "holds --settings FILE`",
                    y->holds->name);
        doubt_if(c, is_not_in, released);
    } else if (has_holds && !y->is_preview && json_object_size(c->departed) > 0) {
        e = hold_register_release(y->holds, archivist, c->departed, released);
        doubt_if(c, is_not_in, released);
    }
    return e;
}

/* An unknown or closed party, or another institution's, has no key to revoke here. */
static err doubt_if_open(struct closing *c, const char *party)
{
    struct session *s = c->y->session;
    struct keys_reply *keys = NULL;
    struct bytes answer;
    arena_reset(&s->arena);
    keys_request_encode(&(struct keys_request){bytes_text(party)}, &s->request);
    const err e = session_ask(s, METHOD_KEYS, &answer);
    if (session_is_hidden(s, e) || session_is_not_found(s, e)) {
        return err_ok();
    }
    TRY(e);
    TRY(keys_reply_decode(answer, &s->arena, &keys, &s->why));
    if (keys->key_count > 0 && bytes_equal(keys->institution, bytes_text(c->institution))) {
        json_array_append_new(c->in_doubt, json_string(party));
    }
    return err_ok();
}

/* Those whom this run has erased from a list, but whom the ledger still needs. */
static err doubt_erased(struct closing *c)
{
    json_t *erased = c->y->erased;
    for (void *at = json_object_iter(erased); at != NULL; at = json_object_iter_next(erased, at)) {
        const char *party = json_object_iter_key(at);
        if (!is_in(c->departed, party)) {
            TRY(doubt_if_open(c, party));
        }
    }
    return err_ok();
}

/* ---- closing ---- */

static err close_party(struct session *s, const char *party, const struct signers *officer)
{
    struct submit_reply *reply = NULL;
    struct buf args;
    arena_reset(&s->arena);
    buf_init_in(&args, &s->arena, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "party", bytes_text(party));
    struct event event = {.contract = bytes_text("ledger"),
                          .action = bytes_text("party_close"),
                          .args = buf_bytes(&args)};
    const struct body body = submission_body(s, bytes_text(officer->list[0].party), &event, 1);
    TRY(submission_send(s, &body, officer, &s->arena, &reply));
    if (reply->outcome_count != 1) {
        return err_fail(&s->why, ERR_INVALID, "the node's answer has no outcome");
    }
    return request_accepted(reply)
               ? err_ok()
               : err_fail(&s->why, ERR_CONFLICT, "%s cannot close %s: %s", officer->list[0].party,
                          party, arena_text(&s->arena, reply->outcomes[0].text));
}

static err close_departed(struct closing *c, const char *officer)
{
    struct session *s = c->y->session;
    SCOPED(signers) keys = {0};
    struct progress progress;
    const bool sends = !c->y->is_preview && json_object_size(c->departed) > 0;
    err e = sends ? signers_add_party(&keys, &s->profile, officer, &s->why) : err_ok();
    progress_begin(&progress, "parties", json_object_size(c->departed), c->y->given->json);
    for (void *at = json_object_iter(c->departed); at != NULL && !failed(e);
         at = json_object_iter_next(c->departed, at)) {
        e = sends ? close_party(s, json_object_iter_key(at), &keys) : err_ok();
        if (!failed(e)) {
            json_array_append_new(c->closed, json_string(json_object_iter_key(at)));
        }
        progress_show(&progress, json_array_size(c->closed), "");
    }
    progress_end(&progress, json_array_size(c->closed), "");
    return e;
}

static err close_parties(struct closing *c)
{
    struct yearly *y = c->y;
    if (!find_departed(c)) {
        return err_ok();
    }
    const char *officer = find_officer(&y->session->profile, c->institution);
    if (officer == NULL) {
        yearly_tell(y, "notes", NULL,
                    "No party is closed, because this profile has no key of an officer of %s",
                    c->institution);
        return err_ok();
    }
    json_object_set_new(y->report, "parties",
                        json_pack("{ss sO sO}", "institution", c->institution, "closed", c->closed,
                                  "in_doubt", c->in_doubt));
    TRY(doubt_erased(c));
    bool waits = false;
    if (json_object_size(c->departed) > 0) {
        TRY(holds_step_check_closing(y, &waits));
    }
    if (json_object_size(c->departed) == 0 || waits) {
        return err_ok();
    }
    TRY(spare_all_listed(c));
    TRY(spare_held(c));
    return close_departed(c, officer);
}

bool parties_step_is_wanted(const struct given *g, const struct profile *profile)
{
    return g->argument_count == 0 && find_officer(profile, "") != NULL;
}

err parties_step(struct yearly *y)
{
    if (!parties_step_is_wanted(y->given, &y->session->profile)) {
        return err_ok();
    }
    struct closing c = {
        .y = y, .departed = json_object(), .closed = json_array(), .in_doubt = json_array()};
    const err e = close_parties(&c);
    json_decref(c.departed);
    json_decref(c.closed);
    json_decref(c.in_doubt);
    return e;
}
