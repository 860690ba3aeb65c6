/* concordat directory prune: deletes the documents and former entries of a people list that no
 * retained row needs. The ledger comes first, because a seal without its file is an error. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/archive/archive.h"
#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/kept_entries.h"
#include "apps/common/directory/list_store.h"
#include "apps/common/directory/open_amounts.h"
#include "apps/common/retention/retention.h"
#include "cli/common/show.h"
#include "rules/host/lookup.h"
#include "rules/model/civil.h"

static const struct option OPTIONS[] = {
    OWNER_OPTION,
    {"dry-run", NULL, "show what would be deleted; change nothing", false},
    {"holds-checked", NULL, "no legal hold that this profile cannot read concerns these files",
     false},
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

enum { SEALS_PER_EVENT = 500, NAMES_SHOWN = 20 };

struct pruning {
    struct directory_command *command;
    bool dry_run;
    char owner[PARTY_SIZE];
    int32_t floor;
    struct list_in_force list;
    struct archive archive;
    struct registry_writer writer;
    json_t *held, *in_use; /* sets of texts */
    json_t *documents;     /* to delete */
    json_t *people;        /* to erase */
    json_t *marks;         /* erasure marks to remove from the ledger */
    json_t *idle;          /* still listed, although no row names them */
};

/* ---- what has expired ---- */

/* A document's number is that of its row, perhaps with a suffix such as "-2". */
static bool has_row(const struct pruning *p, const char *number)
{
    for (size_t size = strlen(number); size > 0; size--) {
        if (strchr("-/._ ", number[size]) != NULL &&
            json_object_getn(p->in_use, number, size) != NULL) {
            return true;
        }
    }
    return false;
}

static err find_documents(struct pruning *p)
{
    json_t *old = NULL;
    TRY(archive_list_before(&p->archive, p->floor, &old));
    for (size_t i = 0; i < json_array_size(old); i++) {
        json_t *document = json_array_get(old, i);
        const char *who = json_string_value(json_object_get(document, "who"));
        if (json_object_get(p->held, who) == NULL &&
            !has_row(p, json_string_value(json_object_get(document, "number")))) {
            json_array_append(p->documents, document);
        }
    }
    json_decref(old);
    return err_ok();
}

static bool is_needed(const struct pruning *p, const char *party)
{
    return json_object_get(p->held, party) != NULL || json_object_get(p->in_use, party) != NULL ||
           rules_declares_party(law_today(&p->command->law), bytes_text(party));
}

static void on_person(void *context, const char *party)
{
    struct pruning *p = context;
    const struct index_versions versions = index_versions(p->list.stored.index, party);
    if (versions.count == 0 || is_needed(p, party) ||
        registry_day(&p->command->law, versions.rows[0].kept_s) >= p->floor) {
        return;
    }
    const bool listed =
        index_listed(versions) != NULL || registry_entries_listed(&p->list.entries, party) != NULL;
    json_array_append_new(listed ? p->idle : p->people, json_string(party));
}

static err find_people(struct pruning *p)
{
    const struct law *law = &p->command->law;
    TRY(stored_list_open(&p->list.stored));
    TRY(in_force_read_entries(&p->list, NULL));
    TRY(in_force_check_readable(&p->list));
    index_each_person(p->list.stored.index, on_person, p);
    TRY(stored_list_status(&p->list.stored));
    for (size_t i = json_array_size(p->people); i-- > 0;) {
        const err owed = open_amounts_check(law, json_string_value(json_array_get(p->people, i)));
        if (err_is(owed, ERR_CONFLICT)) {
            json_array_remove(p->people, i);
        } else {
            TRY(owed);
        }
    }
    for (size_t i = 0; i < p->list.entries.count; i++) {
        const struct registry_entry *entry = p->list.entries.list[i];
        if (entry->erased && !is_needed(p, entry->party) &&
            registry_day(law, entry->status.changed_s) < p->floor) {
            json_array_append_new(p->marks, json_string(entry->party));
        }
    }
    return err_ok();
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
        e = registry_writer_add(&p->writer, action, args);
    }
    json_decref(fixed);
    return e;
}

static err unseal(struct pruning *p, const char *issuer)
{
    json_t *keys = json_array();
    for (size_t i = 0; i < json_array_size(p->documents); i++) {
        const json_t *document = json_array_get(p->documents, i);
        if (json_is_true(json_object_get(document, "sealed"))) {
            json_array_append(keys, json_object_get(document, "key"));
        }
    }
    const err e = send_items(
        p, "unseal", json_pack("{ss ss}", "list_of", p->command->law.name, "issuer", issuer),
        "numbers", keys, SEALS_PER_EVENT);
    json_decref(keys);
    return e;
}

static err update_ledger(struct pruning *p)
{
    struct directory_command *c = p->command;
    TRY(registry_writer_open(&c->session, p->owner, NULL, &p->writer));
    for (size_t i = 0; i < p->list.line.count; i++) {
        TRY(unseal(p, p->list.line.parties[i]));
    }
    TRY(send_items(p, "forget", json_pack("{ss}", "list_of", c->law.name), "people", p->marks,
                   REGISTRY_ITEMS_MAX));
    return registry_writer_flush(&p->writer);
}

static err delete_expired(struct pruning *p)
{
    size_t versions = 0;
    char floor[CIVIL_DATE_TEXT_MAX];
    civil_day_print(p->floor, floor);
    TRY(p->list.registration.registered ? update_ledger(p) : err_ok());
    for (size_t i = 0; i < json_array_size(p->documents); i++) {
        TRY(archive_remove(&p->archive, json_array_get(p->documents, i)));
    }
    if (json_object_size(p->held) == 0) { /* a kept entry may be anybody's */
        TRY(kept_entries_prune(&p->command->folder, floor, &p->command->session.why));
    }
    return json_array_size(p->people) == 0 ? err_ok()
                                           : in_force_forget(&p->list, p->people, &versions);
}

/* ---- the command ---- */

static err open_directory(struct pruning *p)
{
    struct directory_command *c = p->command;
    TRY(directory_command_owner(c, p->owner));
    TRY(list_check_owner(&c->law, p->owner));
    TRY(p->dry_run ? err_ok() : folder_lock(&c->folder, &c->session.why));
    TRY(in_force_find(&c->law, &c->folder, p->owner, &p->list));
    if (in_force_is_inherited(&p->list)) {
        return err_fail(&c->session.why, ERR_CONFLICT,
                        "the list is still that of %s; first store it as yours",
                        p->list.stored.owner);
    }
    const struct archive_request request = {.law = &c->law,
                                            .folder = &c->folder,
                                            .issuer = p->owner,
                                            .registered = p->list.registration.registered};
    TRY(archive_begin(&request, &p->archive));
    if (!p->archive.as_issuer) { /* rows that it cannot read would seem to be gone */
        return err_fail(&c->session.why, ERR_DENIED, "this profile does not act for %s", p->owner);
    }
    return err_ok();
}

static err prune_directory(struct pruning *p)
{
    const struct law *law = &p->command->law;
    struct retention_floors floors;
    int64_t hidden = 0;
    TRY(retention_read_floors(law, NULL, &floors));
    TRY(retention_require_floor(law, floors.earliest, true));
    p->floor = floors.earliest;
    TRY(open_directory(p));
    TRY(retention_read_holds(law, p->held, &hidden));
    if (hidden > 0 && !given_has(p->command->given, "holds-checked")) {
        return err_fail(&law->session->why, ERR_CONFLICT,
                        "%s has legal holds that this profile cannot read (%lld); show its "
                        "custodians the result of --dry-run --holds-checked first",
                        law->name, (long long)hidden);
    }
    TRY(retention_read_texts(law, p->in_use));
    TRY(find_documents(p));
    TRY(find_people(p));
    return p->dry_run ? err_ok() : delete_expired(p);
}

static void print_names(const char *heading, const json_t *parties)
{
    const size_t count = json_array_size(parties);
    printf("%s: %zu\n", heading, count);
    for (size_t i = 0; i < count && i < NAMES_SHOWN; i++) {
        printf("  %s\n", json_string_value(json_array_get(parties, i)));
    }
    if (count > NAMES_SHOWN) {
        printf("  and %zu more; --json lists all\n", count - NAMES_SHOWN);
    }
}

static void report(const struct pruning *p)
{
    char floor[CIVIL_DATE_TEXT_MAX];
    civil_day_print(p->floor, floor);
    if (p->command->given->json) {
        show_json_line(json_pack("{ss sb sO sO sO sO}", "floor", floor, "dry_run", p->dry_run,
                                 "documents", p->documents, "people", p->people, "erasure_marks",
                                 p->marks, "listed_without_rows", p->idle));
        return;
    }
    show_plain_output();
    printf("documents archived before %s, %s: %zu\n", floor, p->dry_run ? "to delete" : "deleted",
           json_array_size(p->documents));
    print_names(p->dry_run ? "people to erase" : "people erased", p->people);
    if (json_array_size(p->idle) > 0) {
        print_names("still listed, although no row names them", p->idle);
        puts("If they have left, store the list without them and run this again.");
    }
}

static err prune(struct directory_command *c)
{
    struct pruning p = {.command = c,
                        .dry_run = given_has(c->given, "dry-run"),
                        .held = json_object(),
                        .in_use = json_object(),
                        .documents = json_array(),
                        .people = json_array(),
                        .marks = json_array(),
                        .idle = json_array()};
    json_t *owned[] = {p.held, p.in_use, p.documents, p.people, p.marks, p.idle};
    const err e = prune_directory(&p);
    if (!failed(e)) {
        report(&p);
    }
    for (size_t i = 0; i < sizeof owned / sizeof(json_t *); i++) {
        json_decref(owned[i]);
    }
    registry_writer_done(&p.writer);
    archive_done(&p.archive);
    in_force_done(&p.list);
    return e;
}

static int run(const struct given *g)
{
    return directory_command_run(g, g->arguments[0], prune);
}

const struct command DIRECTORY_PRUNE = {
    "directory prune",
    "CONTRACT",
    1,
    1,
    "Delete expired documents and former people\n\n"
    "Run it after `row forget`. It deletes what dates from before the contract's retention\n"
    "floor and belongs to no remaining row, unless the person is under a legal hold.",
    OPTIONS,
    "  concordat directory prune solar.roq --dry-run\n",
    run};
