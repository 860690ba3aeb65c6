/* Prunes the people lists and the archive that the profile's parties keep for a contract. */
#include "apps/common/yearly/yearly.h"

#include "apps/common/directory/folder.h"
#include "apps/common/directory/kept_entries.h"
#include "apps/common/directory/pruning.h"
#include "apps/common/retention/hold_events.h"
#include "apps/common/retention/sweep.h"
#include "rules/tools/retention.h"

/* Whether the profile misses rows of a table that expires by itself. The other tables, such as a
 * community's readings, go with rows of those. */
static bool has_hidden_cases(const struct pruning *p)
{
    const struct rules_program *program = law_today(p->request.law);
    for (size_t i = 0; i < rules_program_facts(program)->event_count; i++) {
        struct rules_forgetter forgetter;
        if (!rules_forgetter(program, i, &forgetter)) {
            continue;
        }
        const struct bytes table = rules_program_table(program, forgetter.table)->name;
        if (json_object_getn(p->hidden, (const char *)table.data, table.size) != NULL) {
            return true;
        }
    }
    return false;
}

/* A row that the owner cannot read may be anybody's. The sweeps' public counts tell whether an old
 * one is left; a case that is not old yet is for the owner to know, who took her off the list. */
static err check_hidden_rows(struct yearly *y, const struct yearly_contract *c, struct pruning *p)
{
    const struct law *law = &c->is->law;
    const size_t count = json_array_size(p->people);
    struct sweep_outcome outcome;
    if (!has_hidden_cases(p) || count == 0) {
        return err_ok();
    }
    TRY(sweep_read_outcome(law, p->request.floor, p->hidden, &outcome));
    if (outcome.open == 0 && (outcome.is_complete || (y->is_preview && c->would_be_swept))) {
        return err_ok();
    }
    json_array_extend(p->former, p->people);
    json_array_clear(p->people);
    json_auto_t *deciders = floors_deciders(law);
    yearly_tell(y, "waits", c,
                "former people stay (%zu), because old rows are left that %s does not read, and "
                "that may be theirs. %s can %s",
                count, p->request.owner, yearly_join(y, deciders),
                outcome.open > 0 ? "close those cases" : "finish the sweep");
    return err_ok();
}

/* A list for recoveries has all people of the care contract, since each may come to owe. */
static bool is_used_by_source(const struct yearly *y, const struct yearly_contract *c,
                              const char *party)
{
    for (const struct yearly_contract *source = c + 1; source < y->contracts + y->survey->count;
         source++) {
        if (json_object_get(source->in_use, party) != NULL && survey_reads(c->is, source->is)) {
            return true;
        }
    }
    return false;
}

/* Takes them out of the array, and appends them to `spared` unless it is NULL. */
static void spare_used_by_source(const struct yearly *y, const struct yearly_contract *c,
                                 json_t *people, json_t *spared)
{
    for (size_t i = json_array_size(people); i-- > 0;) {
        if (is_used_by_source(y, c, json_string_value(json_array_get(people, i)))) {
            json_array_append(spared, json_array_get(people, i));
            json_array_remove(people, i);
        }
    }
}

/* Former people count too, since a claim of theirs can still be corrected. */
static void note_in_use(const struct yearly_contract *c, const struct pruning *p)
{
    json_object_update(c->in_use, p->in_use);
    for (size_t i = 0; i < json_array_size(p->former); i++) {
        json_object_set_new(c->in_use, json_string_value(json_array_get(p->former, i)),
                            json_true());
    }
}

static void choose_people(struct yearly *y, const struct yearly_contract *c, struct pruning *p)
{
    spare_used_by_source(y, c, p->people, p->former);
    spare_used_by_source(y, c, p->idle, NULL);
    if (!has_hidden_cases(p) && json_array_size(p->idle) > 0 &&
        given_has(y->given, "remove-listed")) {
        pruning_add_idle(p);
    }
}

static void note_idle(struct yearly *y, const struct yearly_contract *c, const struct pruning *p)
{
    if (json_array_size(p->idle) > 0) {
        yearly_tell(y, "notes", c, "if the people who are still listed have left, %s",
                    !has_hidden_cases(p)
                        ? "give --remove-listed"
                        : "store the list without them; the next run then erases them");
    }
}

static bool has_work(const struct pruning *p)
{
    return json_array_size(p->documents) + json_array_size(p->people) > 0;
}

static err delete_files(struct yearly *y, const struct yearly_contract *c, struct pruning *p,
                        bool *ret_done)
{
    bool has_holds = false;
    TRY(hold_register_has_holds(y->holds, &has_holds)); /* again, since sweeps may take hours */
    json_auto_t *archivists = hold_register_parties(y->holds, HOLD_ARCHIVIST);
    const char *archivist = json_string_value(json_array_get(archivists, 0));
    has_holds = has_holds || (y->is_preview && y->register_has_holds);
    *ret_done = !has_holds || archivist != NULL || !has_work(p);
    err e = err_ok();
    if (*ret_done) {
        e = pruning_spare_held(p, y->held, y->holds, has_holds ? archivist : NULL);
        e = failed(e) || y->is_preview ? e : pruning_delete(p);
    } else {
        yearly_tell(y, "waits", c, PRUNING_NO_ARCHIVIST_FORMAT, y->holds->name, p->request.owner);
    }
    return e;
}

static err prune(struct yearly *y, const struct yearly_contract *c,
                 const struct pruning_request *request, struct pruning *p)
{
    bool is_done = false;
    TRY(pruning_find(request, p));
    choose_people(y, c, p);
    TRY(check_hidden_rows(y, c, p));
    note_in_use(c, p);
    TRY(delete_files(y, c, p, &is_done));
    if (!is_done) {
        return err_ok();
    }
    if (p->unchecked > 0) {
        yearly_tell(y, "waits", c, "former people stay (%zu); " CARE_CLIENTS_UNKNOWN_FORMAT,
                    p->unchecked, request->owner, "--caregivers-checked");
    }
    note_idle(y, c, p);
    if (json_array_size(p->people) > 0 && !y->is_preview) {
        yearly_tell(y, "notes", c,
                    "delete the erased people from your own spreadsheets too, and from the people "
                    "files of `care apply`. A list that still has one of them is refused");
    }
    for (size_t i = 0; i < json_array_size(p->people) && !y->is_preview; i++) {
        json_object_set_new(y->erased, json_string_value(json_array_get(p->people, i)),
                            json_true());
    }
    json_t *report = pruning_json(p);
    json_object_update_new(report,
                           json_pack("{ss sI sI}", "owner", request->owner, "old_documents",
                                     (json_int_t)json_array_size(p->archived.old), "former_people",
                                     (json_int_t)json_array_size(p->former)));
    json_array_append_new(json_object_get(c->report, "directories"), report);
    return err_ok();
}

static err has_old_documents(const struct pruning_request *r, bool *ret)
{
    const struct archive_request request = {.law = r->law, .folder = r->folder, .issuer = r->owner};
    struct archive archive;
    json_auto_t *old = NULL;
    err e = archive_begin(&request, &archive);
    e = failed(e) ? e : archive_list_before(&archive, r->floor, &old);
    *ret = json_array_size(old) > 0;
    archive_done(&archive);
    return e;
}

/* In a folder without any list, the bank's notes are for whichever party comes. */
static bool has_only_notes(const struct folder *folder)
{
    char path[PATH_MAX];
    json_auto_t *owners = stored_list_owners(folder);
    const bool has_list = json_array_size(owners) > 0;
    return !has_list && (folder_find(folder, KEPT_ENTRIES_FILE, path) ||
                         folder_find(folder, REJECTIONS_FILE, path));
}

/* Sets whether this folder has her files. A registered list that is elsewhere is a wait. */
static err find_files(struct yearly *y, const struct yearly_contract *c,
                      const struct pruning_request *r, bool *ret)
{
    struct list_in_force list;
    const err e = in_force_find(r->law, r->folder, r->owner, &list);
    const bool is_registered = list.registration.registered;
    *ret = !failed(e) && stored_list_exists(r->folder, list.stored.owner);
    in_force_done(&list);
    if (failed(e) || *ret) {
        return e;
    }
    if (is_registered) {
        yearly_tell(y, "waits", c,
                    "the people list of %s is not in %s. Run this where it is, or name its folder "
                    "with --directory",
                    r->owner, r->folder->path);
        return err_ok();
    }
    *ret = has_only_notes(r->folder);
    return *ret ? err_ok() : has_old_documents(r, ret);
}

static err prune_as(struct yearly *y, const struct yearly_contract *c,
                    const struct pruning_request *request)
{
    bool has_files = false;
    TRY(find_files(y, c, request, &has_files));
    if (!has_files || c->waits_for_holds) {
        return err_ok();
    }
    if (folder_is_foreign(request->folder)) {
        return err_fail(&y->session->why, ERR_CONFLICT,
                        "%s belongs to another ledger; name this one's with --directory",
                        request->folder->path);
    }
    struct pruning pruning;
    const err e = prune(y, c, request, &pruning);
    pruning_done(&pruning);
    return e;
}

/* A preview shows what goes once all have agreed. */
static int32_t floor_of_files(const struct yearly *y, const struct yearly_contract *c)
{
    struct floors floors = c->floors;
    for (size_t i = 0; i < floors.count && y->is_preview; i++) {
        floors.at[i].present = floors.at[i].proposed;
    }
    return yearly_floors(&floors).earliest;
}

err files_step(struct yearly *y, struct yearly_contract *c)
{
    struct folder folder;
    struct pruning_request request = {.law = &c->is->law,
                                      .folder = &folder,
                                      .floor = floor_of_files(y, c),
                                      .dry_run = y->is_preview,
                                      .caregivers_checked =
                                          given_has(y->given, "caregivers-checked")};
    if (request.floor == NO_DAY) {
        return err_ok();
    }
    TRY(folder_locate(given_value(y->given, "directory"), y->session, c->is->name, &folder));
    json_auto_t *owners = hold_header_signers(&c->is->law);
    err e = err_ok();
    for (size_t i = 0; i < json_array_size(owners) && !failed(e); i++) {
        request.owner = json_string_value(json_array_get(owners, i));
        e = yearly_note_problem(y, c, prune_as(y, c, &request));
    }
    folder_close(&folder);
    return e;
}
