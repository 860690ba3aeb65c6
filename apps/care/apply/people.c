/* Stores and registers the payer's people lists, if she runs the command. */
#include "apps/care/apply/run.h"

#include <stdlib.h>
#include <unistd.h>

#include "apps/care/apply/change.h"
#include "apps/common/directory/folder.h"
#include "apps/common/directory/list_store.h"
#include "base/scoped.h"
#include "cli/common/findings_report.h"
#include "input/json_access.h"

enum { KEPT_VALUES_SHOWN_MAX = 100 };

struct list {
    struct run *run;
    const char *what;
    struct list_store_request request;
    struct registration registration;
};

/* The board, or else the first funder; never the owner, who would check herself. */
static const char *checker_of(const struct run *r, const char *owner)
{
    const struct scheme_file *f = r->file;
    const char *checker = f->checker != NULL ? f->checker
                          : f->board != NULL ? f->board
                                             : f->funders->party;
    return strcmp(checker, owner) == 0 ? NULL : checker;
}

/* *ret_differs is false if there is nothing to store, or if the step has failed. */
static err store(struct list *l, bool only_checks, bool *ret_differs)
{
    struct run *r = l->run;
    struct list_store store;
    l->request.check = only_checks;
    err e = list_store_prepare(&l->request, &store);
    const struct list_changes *c = &store.changes;
    const bool is_faulty = store.findings.fault_count > 0;
    const bool is_refused = failed(e) && !err_is(e, ERR_TIMEOUT);
    *ret_differs =
        !failed(e) && !is_faulty &&
        (c->added + c->changed > 0 || !l->registration.registered || l->registration.loading ||
         strcmp(l->registration.owner, l->request.owner) != 0);
    const bool is_last = *ret_differs && (!only_checks || r->is_dry);
    if (is_faulty || is_last) {
        findings_write(&store.findings);
    }
    if (is_faulty || is_refused) {
        run_report(r, STEP_FAILED, l->what, is_faulty ? "a list has errors" : r->session->why.text);
        e = err_ok();
    } else if (is_last) {
        e = list_store_commit(&store);
    }
    if (is_last && !failed(e)) {
        shared_accounts_warn(store.shared);
        run_report(r, r->is_dry ? STEP_PLANNED : STEP_DONE, l->what,
                   RUN_TEXT(r, "%zu added, %zu changed", c->added, c->changed));
    }
    if (is_last && !failed(e) && c->changed > 0 && !r->given->json) {
        list_changes_print(c->items);
    }
    if (is_last && !failed(e) && l->registration.registered && !l->registration.loading &&
        strcmp(l->request.owner, r->roles[ROLE_PAYER]) == 0 &&
        list_changes_waiting(c->items) != NULL) {
        run_then(r, RUN_TEXT(r,
                             "new bank accounts wait for confirmation; see `concordat directory "
                             "list-waiting %s`",
                             l->request.law->name));
    }
    list_store_done(&store);
    return e;
}

/* Quoted and on one line, so that a cell cannot imitate the plan. */
static const char *quoted(struct run *r, const json_t *object, const char *key)
{
    SCOPED_FREE char *json = json_dumps(json_object_get(object, key), JSON_ENCODE_ANY);
    const char *text = arena_text(&r->arena, session_text(json));
    return text;
}

/* A line for each stored value that the files contradict. Empty cells and further readers are no
 * contradiction. */
static const char *kept_values(struct run *r, const json_t *people)
{
    const char *lines = "";
    size_t count = 0;
    JSON_EACH (person, people) {
        const json_t *fields = json_object_get(person, "fields");
        JSON_EACH (field, fields) {
            const char *name = json_get_text(field, "field");
            if (json_get_text(field, "old")[0] != '\0' &&
                strcmp(name, people_column_name(PEOPLE_VISIBLE)) != 0 &&
                count++ < KEPT_VALUES_SHOWN_MAX) {
                lines = RUN_TEXT(r, "%s\n%s %s: %s %s -> %s", lines, json_get_text(person, "party"),
                                 quoted(r, person, "name"), name, quoted(r, field, "old"),
                                 quoted(r, field, "new"));
            }
        }
    }
    return count <= KEPT_VALUES_SHOWN_MAX
               ? lines
               : RUN_TEXT(r, "%s\nand %zu more", lines, count - KEPT_VALUES_SHOWN_MAX);
}

/* A person may really have gone back to a former account. A list that cannot be compared at all has
 * been reported by `store`. */
static err report_kept_values(const struct list *l)
{
    struct run *r = l->run;
    struct list_store_request request = l->request;
    struct list_store store;
    request.check = true;
    request.skips_former = false;
    const err e = list_store_prepare(&request, &store);
    const char *lines = failed(e) ? "" : kept_values(r, store.changes.items);
    list_store_done(&store);
    if (lines[0] != '\0') {
        run_report(
            r, STEP_WAITING, RUN_TEXT(r, "update the people of %s", request.law->name),
            RUN_TEXT(r,
                     "the files have values that were replaced, so the stored ones stay in use%s",
                     lines));
        run_then(r, RUN_TEXT(r,
                             "correct the people files; to restore such a value, run `concordat "
                             "directory store %s FILE --merge` before the next bank file",
                             request.law->name));
    }
    return err_is(e, ERR_TIMEOUT) ? e : err_ok();
}

static err store_if_different(struct list *l)
{
    struct run *r = l->run;
    struct folder folder;
    bool differs = false;
    TRY(folder_open(given_value(r->given, "directory"), r->session, l->request.law->name, &folder));
    l->request.folder = &folder;
    err e = store(l, true, &differs);
    if (!failed(e) && differs && !r->is_dry) {
        e = store(l, false, &differs);
    }
    /* After a dry run, the comparison would still show the planned changes. */
    if (!failed(e) && !(differs && r->is_dry)) {
        e = report_kept_values(l);
    }
    l->request.folder = NULL;
    folder_close(&folder);
    return e;
}

/* Returns the first file that does not exist, or NULL. */
static const char *name_files(struct run *r, struct list_store_request *request)
{
    const char *missing = NULL;
    size_t count = 0;
    for (const struct file_entry *f = r->file->people; f != NULL; f = f->next) {
        count++;
    }
    const char **paths = arena_new(&r->arena, count + 1, sizeof *paths);
    count = 0;
    for (const struct file_entry *f = r->file->people; f != NULL; f = f->next, count++) {
        paths[count] = run_path(r, f->key);
        if (missing == NULL && access(paths[count], F_OK) != 0) {
            missing = paths[count];
        }
    }
    request->path = paths[0];
    request->more_paths = paths + 1;
    return missing;
}

/* The only funder is the checker, and stays so when others join. */
static void warn_of_checker(struct run *r, const struct registration *list, const char *contract)
{
    if (list->registered && r->file->funders->next != NULL &&
        scheme_file_funder(r->file, list->checker) != NULL) {
        run_warn(
            r, RUN_TEXT(r,
                        "the funder %s checks the new accounts of all funders' people, with "
                        "their names; it hands that over with `concordat submit " REGISTRY_CONTRACT
                        " appoint --arg owner=%s --arg list_of=%s --arg "
                        "checker=PARTY`",
                        list->checker, list->owner, contract));
    }
}

static err apply_list(struct run *r, enum care_contract contract)
{
    const char *name = r->file->contracts[contract];
    struct list l = {
        .run = r,
        .what = RUN_TEXT(r, "store the people list of %s", name),
        .request = {.owner = r->roles[ROLE_PAYER], .merge = true, .skips_former = true}};
    struct succession line;
    const char *missing = name_files(r, &l.request);
    TRY(run_law(r, contract, &l.request.law));
    if (l.request.law != NULL) {
        const char *holder = run_role_holder(r, law_today(l.request.law), ROLE_PAYER);
        if (holder != NULL) {
            l.request.owner = holder;
        }
        TRY(succession_find(l.request.law, l.request.owner, &line));
        TRY(registration_find(l.request.law, &line, &l.registration));
        warn_of_checker(r, &l.registration, name);
    }
    const bool is_ours = run_has_key(r, l.request.owner);
    if (!is_ours && l.registration.registered) {
        return err_ok(); /* only its owner can compare it */
    }
    const char *obstacle = l.request.law == NULL ? RUN_TEXT(r, "after the deployment of %s", name)
                           : version_list_find(&r->deployed, bytes_text(REGISTRY_CONTRACT)) == NULL
                               ? "after the deployment of " REGISTRY_CONTRACT
                           : !is_ours        ? RUN_TEXT(r, "for %s", l.request.owner)
                           : missing != NULL ? RUN_TEXT(r, "%s does not exist yet", missing)
                                             : NULL;
    if (obstacle != NULL) {
        run_report(r, STEP_WAITING, l.what, obstacle);
        run_then(r, RUN_TEXT(r,
                             "once all people lists exist (see `care import caseload`), %s runs "
                             "`concordat care apply %s` with its own profile",
                             l.request.owner, r->path));
        return err_ok();
    }
    if (!l.registration.registered) {
        l.request.checker = checker_of(r, l.request.owner);
    }
    return store_if_different(&l);
}

err people_apply(struct run *r)
{
    if (r->file->people == NULL) {
        return err_ok();
    }
    if (r->signer != NULL) {
        run_report(r, STEP_UNCHECKED, "store the people lists",
                   "their owners use `concordat directory store`");
        return err_ok();
    }
    /* The agreements get no list: their office may be a funder, and an owner sees all names. */
    TRY(apply_list(r, CONTRACT_CARE));
    return apply_list(r, CONTRACT_RECOVERY);
}
