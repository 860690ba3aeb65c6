#include "apps/common/archive/seals.h"

#include <stdlib.h>

#include "apps/common/archive/record.h"
#include "apps/common/paused.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/profile_options.h"
#include "cli/common/sender.h"
#include "cli/common/submission.h"
#include "cli/common/unsigned.h"
#include "clients/core/request.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "rules/host/row_filter.h"

#define SEALS_CONTRACT "registry.directory"
#define SEALS_EVENT "seal"

enum { SEALS_PER_REQUEST = 500, NUMBER_KEY = 2 };

/* `key` and `who` may each be NULL. */
static err read_owner(struct archive *a, const char *owner, const char *key, const char *who,
                      json_t *seals)
{
    struct bytes recipient = session_text(who);
    struct condition to_her = {bytes_text("who"), ROW_ONE_OF, &recipient, 1};
    SCOPED(arena) arena = arena_empty(ARCHIVE_FILE_MAX);
    struct rows rows;
    const char *start = arena_printf(&arena, "issued[\"%s\", \"%s\"", owner, a->request.law->name);
    struct rows_query query = {.request = {.contract = bytes_text(SEALS_CONTRACT),
                                           .place = bytes_text(arena_printf(&arena, "%s]", start)),
                                           .page_size = PAGE_SIZE_MAX,
                                           .where = &to_her,
                                           .where_count = who != NULL,
                                           .local = a->request.local},
                               .view = ROWS_VISIBLE};
    if (key != NULL) { /* ',' follows the '+' of a revision */
        query.request.from_place = bytes_text(arena_printf(&arena, "%s, \"%s\"]", start, key));
        query.request.before_place = bytes_text(arena_printf(&arena, "%s, \"%s,\"]", start, key));
    }
    rows_open(&rows, a->request.law->session, &query);
    while (rows_next(&rows)) {
        json_set_text(seals, json_string_value(json_array_get(rows.row.keys, NUMBER_KEY)),
                      field_text(&rows.row, "seal"));
    }
    return rows_close(&rows);
}

static err read_owners(struct archive *a, const char *key, const char *who, json_t *seals)
{
    for (size_t i = 0; a->request.registered && i < json_array_size(a->owners); i++) {
        TRY(read_owner(a, json_string_value(json_array_get(a->owners, i)), key, who, seals));
    }
    return err_ok();
}

err archive_seals_read(struct archive *a, const char *key, json_t *seals)
{
    return read_owners(a, key, NULL, seals);
}

err archive_seals_read_to(struct archive *a, const char *who, json_t *seals)
{
    require(who != NULL);
    return read_owners(a, NULL, who, seals);
}

err archive_seals_check_pause(struct archive *a)
{
    return a->request.registered ? paused_check(a->request.law->session, SEALS_CONTRACT) : err_ok();
}

void archive_seals_queue(struct archive *a, const json_t *record)
{
    const char *key = json_get_text(record, "key");
    if (a->request.registered && a->as_issuer) {
        json_object_set_new(a->unsealed, key,
                            json_pack("{ss ss ss}", "number", key, "who",
                                      json_get_text(record, "who"), "seal",
                                      json_get_text(record, "seal")));
    }
}

struct sealing {
    struct archive *archive;
    struct law directory;
    struct signers signers;
    struct arena arena;
    void *next; /* iterates over the unsealed documents */
    struct body body;
    struct event event;
};

static struct bytes next_arguments(struct sealing *s)
{
    json_t *documents = json_array();
    while (s->next != NULL && json_array_size(documents) < SEALS_PER_REQUEST) {
        json_array_append(documents, json_object_iter_value(s->next));
        s->next = json_object_iter_next(s->archive->unsealed, s->next);
    }
    json_auto_t *args =
        json_pack("{ss so}", "list_of", s->archive->request.law->name, "documents", documents);
    SCOPED_FREE char *text = json_dumps(args, JSON_COMPACT);
    require(text != NULL);
    const struct bytes json = arena_copy(&s->arena, bytes_text(text));
    return json;
}

static err fill_request(struct sealing *s)
{
    arena_reset(&s->arena);
    struct law_event typed = {.action = bytes_text(SEALS_EVENT), .json = next_arguments(s)};
    TRY(law_type_event(&s->directory, &typed, &s->arena));
    s->event = event_from_typed(&s->directory, &typed);
    s->body =
        submission_body(s->directory.session, bytes_text(s->archive->request.issuer), &s->event, 1);
    return err_ok();
}

static err submit(struct sealing *s)
{
    struct session *session = s->directory.session;
    struct submit_reply *reply = NULL;
    TRY(submission_send(session, &s->body, &s->signers, &s->arena, &reply));
    for (size_t i = 0; i < reply->outcome_count; i++) {
        const struct event_outcome *o = &reply->outcomes[i];
        if (o->end != END_ACCEPTED) {
            return err_fail(&session->why, ERR_CONFLICT,
                            "the ledger rejects the documents' seals: %s; run `concordat directory "
                            "verify` before you send them",

                            arena_text(&s->arena, outcome_reason(o)));
        }
    }
    return err_ok();
}

static err seal_all(struct sealing *s, struct unsigned_requests *unsent)
{
    const struct archive_request *request = &s->archive->request;
    struct session *session = request->law->session;
    TRY(law_load(session, SEALS_CONTRACT, &s->directory));
    if (unsent == NULL) {
        TRY(signers_add_party(&s->signers, &session->profile, request->issuer, &session->why));
    }
    while (s->next != NULL) {
        TRY(fill_request(s));
        TRY(unsent == NULL ? submit(s) : unsigned_add(unsent, &s->directory, &s->body));
    }
    json_object_clear(s->archive->unsealed);
    return err_ok();
}

err archive_seal(struct archive *a, struct unsigned_requests *unsent)
{
    const size_t count = json_object_size(a->unsealed);
    const char *issuer = a->request.issuer;
    require(!a->grouping);
    if (count == 0) {
        return err_ok();
    }
    if (unsent == NULL && profile_key_path(&a->request.law->session->profile, issuer) == NULL) {
        report_warning(
            "documents without a seal on the ledger: %zu; run this again with the key of %s, "
            "or with --unsigned",
            count, issuer);
        return err_ok();
    }
    struct sealing s = {.archive = a, .next = json_object_iter(a->unsealed)};
    arena_init(&s.arena, ARCHIVE_FILE_MAX);
    const err e = seal_all(&s, unsent);
    arena_done(&s.arena);
    signers_done(&s.signers);
    law_done(&s.directory);
    return e;
}
