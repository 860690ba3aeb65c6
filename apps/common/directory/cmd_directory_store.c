/* concordat directory store */
#include "apps/common/commands.h"

#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/list_store.h"
#include "apps/common/directory/lost_change.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"

static const struct option OPTIONS[] = {
    OWNER_OPTION,
    CHECKER_OPTION,
    {"dry-run", NULL, "show the changes without storing them", false},
    {"merge", NULL, "add or update the file's people, and keep all others", false},
    {"remove-missing", NULL,
     "accept a list that lacks most people or accounts, or members\nwhom a community may still "
     "have to bill",
     false},
    SAME_PERSON_OPTION,
    OVERWRITE_OPTION,
    {"lost", NULL, "replace a registered list whose folder is lost; its accounts wait", false},
    REVERT_ACCOUNT_OPTION,
    {"readmit", NULL, "accept people who were erased from this list", false},
    UNSIGNED_OPTION("out"),
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static err store_and_report(struct directory_command *c, const struct list_store_request *request,
                            struct list_store *store)
{
    const err prepared = list_store_prepare(request, store);
    const bool valid = findings_report(&store->findings);
    if (c->given->json &&
        (store->needs_lost || store->needs_remove_missing || store->needs_revert_account)) {
        show_json_line(list_store_json(store));
    }
    TRY(prepared);
    if (!valid) {
        c->code = EXIT_USAGE;
        return err_ok();
    }
    TRY(list_store_commit(store));
    if (request->unsent != NULL && (request->unsent->count > 0 || !c->folder.in_job)) {
        TRY(unsigned_write(request->unsent, &c->session));
    }
    if (c->given->json) {
        show_json_line(list_store_json(store));
    } else {
        list_store_print(store);
    }
    list_store_note_folder(store);
    return err_ok();
}

static err store_list(struct directory_command *c)
{
    const struct given *g = c->given;
    char owner[PARTY_SIZE];
    struct unsigned_requests unsent = {0};
    TRY(directory_command_owner(c, owner));
    const struct list_store_request request = {
        .law = &c->law,
        .folder = &c->folder,
        .path = g->arguments[0],
        .owner = owner,
        .checker = given_value(g, "checker"),
        .unsent = given_has(g, "out") ? &unsent : NULL,
        .same_people = given_all(g, "same-person"),
        .names_max = g->json ? LIST_NAMES_SHOWN_MAX : 0,
        .check = given_has(g, "dry-run"),
        .merge = given_has(g, "merge"),
        .remove_missing = given_has(g, "remove-missing"),
        .overwrite = given_has(g, "overwrite"),
        .lost = given_has(g, "lost"),
        .reverts_accounts = given_has(g, "revert-account"),
        .readmit = given_has(g, "readmit"),
    };
    struct list_store store;
    const err e = store_and_report(c, &request, &store);
    list_store_done(&store);
    unsigned_done(&unsent);
    return e;
}

static int run(const struct given *g)
{
    return directory_command_run(g, g->contract, store_list);
}

const struct command DIRECTORY_STORE = {
    "directory store",
    "CONTRACT FILE",
    1,
    1,
    "Store a people list and show what it changes\n\n"
    "FILE replaces the owner's whole list; earlier rows are kept as versions. Each change is\n"
    "signed in registry.directory, and a new or changed account is paid only after the\n"
    "checker's confirmation or seven undisputed days. The first load does not wait.\n\n"
    "With --merge, people whom FILE lacks stay, and an empty cell keeps the stored value.\n"
    "So a payer can take the lists of several funders, one at a time.\n\n"
    "What `directory edit` has changed stays if FILE still has the earlier value, and so do\n"
    "the people whom it has added or removed. --overwrite makes FILE alone count.\n\n"
    "A damaged or partial file changes nothing. After an interruption, run it again.",
    OPTIONS,
    "  concordat directory store city.care people.csv --checker city.audit\n"
    "  concordat directory store city.care people.xlsx --dry-run\n"
    "  concordat directory store city.care caseload-people.csv --merge\n",
    run};
