#include "apps/common/directory/pruning.h"

#include "apps/common/archive/sent.h"
#include "apps/common/directory/kept_entries.h"
#include "apps/common/directory/list_store.h"
#include "apps/common/directory/open_amounts.h"
#include "apps/common/directory/pruned_people.h"
#include "apps/common/retention/retention.h"
#include "base/clock.h"
#include "base/require.h"
#include "cli/common/submission.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

enum { SEALS_PER_EVENT = 500 };

static const char *text_at(const json_t *array, size_t index)
{
    return json_string_value(json_array_get(array, index));
}

/* ---- what has expired ---- */

static bool is_named(const struct pruning *p, const char *party)
{
    return json_object_get(p->texts, party) != NULL ||
           rules_declares_party(law_today(p->request.law), bytes_text(party));
}

static bool has_any(json_t *people, const json_t *set)
{
    for (void *at = json_object_iter(people); at != NULL; at = json_object_iter_next(people, at)) {
        if (json_object_get(set, json_object_iter_key(at)) != NULL) {
            return true;
        }
    }
    return false;
}

/* No row names a representative until she acts, but her own row is visible to her client. */
static bool is_shown_to_named(const struct pruning *p, const struct index_row *row)
{
    if (row == NULL) {
        return false;
    }
    json_auto_t *readers = json_object();
    in_force_add_readers(&p->list, row, readers);
    const bool is_shown = has_any(readers, p->texts);
    return is_shown;
}

static void on_person(void *context, const char *party)
{
    struct pruning *p = context;
    const struct index_versions versions = index_versions(p->list.stored.index, party);
    if (versions.count == 0) {
        return;
    }
    const struct index_row *row = index_listed(versions);
    const bool listed = row != NULL || registry_entries_listed(&p->list.entries, party) != NULL;
    const bool is_old = registry_day(p->request.law, versions.rows[0].kept_s) < p->request.floor;
    if (!is_old || (listed && (is_named(p, party) || is_shown_to_named(p, row)))) {
        json_object_set_new(p->in_use, party, json_true());
    } else {
        json_array_append_new(listed               ? p->idle
                              : is_named(p, party) ? p->former
                                                   : p->people,
                              json_string(party));
    }
}

/* Takes those with a balance out of the array, and appends them to `others` unless it is NULL. */
static err spare_balances(const struct law *law, json_t *people, json_t *others)
{
    json_auto_t *balances = json_object();
    const err e = open_amounts_find_balances(law, people, balances);
    for (size_t i = json_array_size(people); i-- > 0;) {
        if (json_object_get(balances, text_at(people, i)) != NULL) {
            json_array_append(others, json_array_get(people, i));
            json_array_remove(people, i);
        }
    }
    return e;
}

static err find_people(struct pruning *p)
{
    const struct law *law = p->request.law;
    TRY(stored_list_open(&p->list.stored));
    TRY(in_force_read_entries(&p->list, NULL));
    TRY(in_force_check_readable(&p->list));
    index_each_person(p->list.stored.index, on_person, p);
    TRY(stored_list_status(&p->list.stored));
    for (size_t i = 0; i < p->list.entries.count; i++) {
        const struct registry_entry *entry = p->list.entries.list[i];
        if (entry->erased && !is_named(p, entry->party) &&
            registry_day(law, entry->status.changed_s) < p->request.floor) {
            json_array_append_new(p->marks, json_string(entry->party));
        }
    }
    TRY(spare_balances(law, p->people, p->former));
    return spare_balances(law, p->idle, NULL);
}

static err open_directory(struct pruning *p)
{
    const struct pruning_request *r = &p->request;
    struct errtext *why = &r->law->session->why;
    TRY(list_check_owner(r->law, r->owner));
    if (!r->dry_run) {
        TRY(folder_lock(r->folder, why));
    }
    TRY(in_force_find(r->law, r->folder, r->owner, &p->list));
    if (in_force_is_inherited(&p->list)) {
        return err_fail(why, ERR_CONFLICT, "the list is still that of %s; first store it as yours",
                        p->list.stored.owner);
    }
    TRY(in_force_check_own(&p->list));
    const struct archive_request request = {.law = r->law,
                                            .folder = r->folder,
                                            .issuer = r->owner,
                                            .registered = p->list.registration.registered};
    TRY(archive_begin(&request, &p->archive));
    return p->archive.as_issuer
               ? err_ok()
               : err_fail(why, ERR_DENIED, "this profile does not act for %s", r->owner);
}

/* Rows that the profile cannot read would seem to be gone, and balances to be settled. */
static err check_reads_as_owner(struct pruning *p)
{
    struct law *law = p->request.law;
    const char *owner = p->request.owner;
    bool reads = true;
    if (json_object_size(p->hidden) > 0) {
        TRY(submission_reads_as(law->session, bytes_text(law->name), bytes_text(owner), &reads));
    }
    return reads ? err_ok()
                 : err_fail(&law->session->why, ERR_DENIED,
                            "this profile does not read the rows of %s; its certificate must name "
                            "her (`concordat certificate new --party`)",
                            owner);
}

err pruning_find(const struct pruning_request *request, struct pruning *ret)
{
    require(request->floor != NO_DAY);
    *ret = (struct pruning){
        .request = *request,
        .documents = json_array(),
        .people = json_array(),
        .named = json_array(),
        .doubtful = json_array(),
        .marks = json_array(),
        .idle = json_array(),
        .former = json_array(),
        .hidden = json_object(),
        .in_use = json_object(),
        .entries = {.law = request->law, .folder = request->folder, .floor = request->floor},
        .texts = json_object()};
    TRY(care_clients_read(request->law, &ret->clients));
    TRY(open_directory(ret));
    TRY(expired_documents_begin(&ret->archive, request->floor, &ret->archived));
    struct text_search search = {ret->texts, ret->hidden, expired_documents_see, &ret->archived};
    TRY(retention_read_texts(request->law, &search));
    TRY(check_reads_as_owner(ret));
    expired_documents_list(&ret->archived, ret->texts, ret->documents);
    TRY(expired_entries_find(&ret->entries));
    return find_people(ret);
}

void pruning_add_idle(struct pruning *p)
{
    json_array_extend(p->people, p->idle);
    json_array_clear(p->idle);
}

/* ---- legal holds ---- */

struct concerned {
    json_t *people;      /* set of all whom a deletion would concern */
    json_t *by_document; /* a set for each of the documents */
    json_t *by_person;   /* a set for each of those to erase; see in_force_circle */
    json_t *held;        /* set */
};

static err find_concerned(struct pruning *p, const struct concerned *c)
{
    for (size_t i = 0; i < json_array_size(p->documents); i++) {
        json_t *people = json_object();
        json_array_append_new(c->by_document, people);
        TRY(expired_documents_find_people(&p->archive, p->list.stored.index,
                                          json_array_get(p->documents, i), people));
        json_object_update(c->people, people);
    }
    for (size_t i = 0; i < json_array_size(p->people); i++) {
        const char *party = text_at(p->people, i);
        json_t *circle =
            in_force_circle(&p->list, party, json_object_get(p->clients.by_caregiver, party));
        json_array_append_new(c->by_person, circle);
        json_object_update(c->people, circle);
    }
    return stored_list_status(&p->list.stored);
}

/* Whoever the register does not name in its answer counts as held. */
static err ask_register(struct hold_register *holds, const char *archivist,
                        const struct concerned *c)
{
    json_auto_t *released = json_object();
    const err e = hold_register_release(holds, archivist, c->people, released);
    for (void *at = json_object_iter(c->people); at != NULL;
         at = json_object_iter_next(c->people, at)) {
        if (json_object_get(released, json_object_iter_key(at)) == NULL) {
            json_object_set_new(c->held, json_object_iter_key(at), json_true());
        }
    }
    return e;
}

static void remove_held(json_t *people, const json_t *held)
{
    for (size_t i = json_array_size(people); i-- > 0;) {
        if (json_object_get(held, text_at(people, i)) != NULL) {
            json_array_remove(people, i);
        }
    }
}

/* `concerns` has a set of people for each item. */
static void remove_concerning(json_t *items, const json_t *concerns, const json_t *held)
{
    require(json_array_size(items) == json_array_size(concerns));
    for (size_t i = json_array_size(items); i-- > 0;) {
        if (has_any(json_array_get(concerns, i), held)) {
            json_array_remove(items, i);
        }
    }
}

static void spare(struct pruning *p, const struct concerned *c)
{
    remove_concerning(p->documents, c->by_document, c->held);
    remove_concerning(p->people, c->by_person, c->held);
    remove_held(p->idle, c->held);
    remove_held(p->marks, c->held);
}

static err spare_held(struct pruning *p, const json_t *held, struct hold_register *holds,
                      const char *archivist)
{
    if (json_object_size(held) == 0 && archivist == NULL) {
        return err_ok();
    }
    if (p->clients.is_partial && !p->request.caregivers_checked) {
        p->unchecked = json_array_size(p->people);
        json_array_extend(p->former, p->people);
        json_array_clear(p->people);
    }
    const struct concerned c = {.people = json_object(),
                                .by_document = json_array(),
                                .by_person = json_array(),
                                .held = json_deep_copy(held)};
    err e = find_concerned(p, &c);
    if (!failed(e) && archivist != NULL && !p->request.dry_run) {
        e = ask_register(holds, archivist, &c);
    }
    if (!failed(e)) {
        spare(p, &c);
    }
    json_decref(c.people);
    json_decref(c.by_document);
    json_decref(c.by_person);
    json_decref(c.held);
    return e;
}

static const char *key_at(const json_t *documents, size_t index)
{
    return json_get_text_or_null(json_array_get(documents, index), "key");
}

/* A bank file names all its payees, and stays whole as long as one of them needs it. */
static err find_still_named(struct pruning *p)
{
    json_auto_t *going = json_object();
    json_auto_t *named = json_object();
    err e = err_ok();
    for (size_t i = 0; i < json_array_size(p->documents); i++) {
        json_object_set_new(going, key_at(p->documents, i), json_true());
    }
    for (size_t i = 0; i < json_array_size(p->archived.old) && !failed(e); i++) {
        if (json_object_get(going, key_at(p->archived.old, i)) == NULL) {
            e = expired_documents_find_people(&p->archive, p->list.stored.index,
                                              json_array_get(p->archived.old, i), named);
        }
    }
    for (size_t i = 0; i < json_array_size(p->people); i++) {
        if (json_object_get(named, text_at(p->people, i)) != NULL) {
            json_array_append(p->named, json_array_get(p->people, i));
        }
    }
    return failed(e) ? e : stored_list_status(&p->list.stored);
}

/* The older entries are reported anyway, as open cases. */
static err find_doubtful_entries(struct pruning *p)
{
    const struct pruning_request *r = &p->request;
    char floor[CIVIL_DATE_TEXT_MAX];
    struct bank_identity identity = bank_identity_new();
    const struct kept_search search = {
        .contract = r->law->name, .identity = &identity, .doubtful = p->doubtful};
    err e = in_force_identify(&p->list, p->people, &identity);
    e = failed(e) ? e : kept_entries_find(r->folder, &search, &r->law->session->why);
    bank_identity_done(&identity);
    civil_day_print(r->floor, floor);
    for (size_t i = json_array_size(p->doubtful); i-- > 0;) {
        const json_t *day = json_object_get(json_array_get(p->doubtful, i), "day");
        if (strcmp(json_string_value(day), floor) < 0) {
            json_array_remove(p->doubtful, i);
        }
    }
    return e;
}

err pruning_spare_held(struct pruning *p, const json_t *held, struct hold_register *holds,
                       const char *archivist)
{
    TRY(spare_held(p, held, holds, archivist));
    if (json_array_size(p->people) == 0) {
        return err_ok();
    }
    TRY(find_still_named(p));
    return find_doubtful_entries(p);
}

/* ---- deleting ---- */

/* Sends the items in events of at most `most`. Takes `fixed`, the other arguments. */
static err send_items(struct pruning *p, const char *action, json_t *fixed, const char *name,
                      const json_t *items, size_t most)
{
    err e = err_ok();
    for (size_t first = 0; first < json_array_size(items) && !failed(e); first += most) {
        json_t *part = json_array();
        for (size_t i = first; i < first + most && i < json_array_size(items); i++) {
            json_array_append(part, json_array_get(items, i));
        }
        json_t *args = json_copy(fixed);
        json_object_set_new(args, name, part);
        e = sender_add(&p->writer.sender, action, args);
    }
    json_decref(fixed);
    return e;
}

static err unseal(struct pruning *p, const char *issuer)
{
    json_auto_t *keys = json_array();
    JSON_EACH (document, p->documents) {
        if (json_get_bool(document, "sealed")) {
            json_array_append(keys, json_object_get(document, "key"));
        }
    }
    return send_items(p, "unseal",
                      json_pack("{ss ss}", "list_of", p->request.law->name, "issuer", issuer),
                      "numbers", keys, SEALS_PER_EVENT);
}

/* An erased person gets no erasure mark, which would name her for another period. */
static err remove_entries(struct pruning *p)
{
    json_auto_t *parties = json_copy(p->marks);
    for (size_t i = 0; i < json_array_size(p->people); i++) {
        if (registry_entries_listed(&p->list.entries, text_at(p->people, i)) != NULL) {
            json_array_append(parties, json_array_get(p->people, i));
        }
    }
    return send_items(p, "forget", json_pack("{ss}", "list_of", p->request.law->name), "people",
                      parties, REGISTRY_ITEMS_MAX);
}

static err update_ledger(struct pruning *p)
{
    TRY(registry_writer_open(p->request.law->session, p->request.owner, NULL, &p->writer));
    for (size_t i = 0; i < p->list.line.count; i++) {
        TRY(unseal(p, p->list.line.parties[i]));
    }
    TRY(remove_entries(p));
    return sender_flush(&p->writer.sender);
}

static bool reads_all_orders(const struct pruning *p)
{
    return program_has_field(p->request.law->programs[0], "bank_item", "batch") &&
           json_object_get(p->hidden, "bank_item") == NULL;
}

static err remember_people(const struct pruning *p)
{
    const struct pruning_request *r = &p->request;
    uint64_t now_ns = 0;
    TRY(law_ledger_now(r->law->session, &now_ns));
    const struct pruned_people pruned = {
        r->owner, p->people, registry_day(r->law, (int64_t)(now_ns / NS_PER_S)), r->floor};
    return pruned_people_record(r->folder, &pruned, &r->law->session->why);
}

err pruning_delete(struct pruning *p)
{
    const struct pruning_request *r = &p->request;
    size_t versions = 0;
    require(!r->dry_run);
    if (p->list.registration.registered) {
        TRY(update_ledger(p));
    }
    for (size_t i = 0; i < json_array_size(p->documents); i++) {
        TRY(archive_remove(&p->archive, json_array_get(p->documents, i)));
    }
    TRY(sent_prune(&p->archive));
    TRY(expired_decisions_delete(&p->entries));
    TRY(expired_origins_delete(r->folder, r->floor, &r->law->session->why));
    if (reads_all_orders(p)) {
        TRY(expired_reasons_delete(r->folder, p->texts, &r->law->session->why));
    }
    TRY(remember_people(p));
    return json_array_size(p->people) == 0 ? err_ok()
                                           : in_force_forget(&p->list, p->people, &versions);
}

json_t *pruning_json(const struct pruning *p)
{
    char floor[CIVIL_DATE_TEXT_MAX];
    civil_day_print(p->request.floor, floor);
    return json_pack("{ss sb sO sO sO sO sO sI sO}", "floor", floor, "dry_run", p->request.dry_run,
                     "documents", p->documents, "people", p->people, "still_named", p->named,
                     "erasure_marks", p->marks, "listed_without_rows", p->idle, "kept_entries",
                     (json_int_t)expired_entries_count(&p->entries), "doubtful_entries",
                     p->doubtful);
}

void pruning_done(struct pruning *p)
{
    json_t *owned[] = {p->documents, p->people, p->named, p->marks,  p->idle,
                       p->former,    p->hidden, p->texts, p->in_use, p->doubtful};
    for (size_t i = 0; i < sizeof owned / sizeof(json_t *); i++) {
        json_decref(owned[i]);
    }
    json_decref(p->clients.by_caregiver);
    expired_documents_done(&p->archived);
    expired_entries_done(&p->entries);
    registry_writer_done(&p->writer);
    archive_done(&p->archive);
    in_force_done(&p->list);
}
