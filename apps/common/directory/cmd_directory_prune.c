/* concordat directory prune: deletes the documents and former entries of a people list that no
 * retained row needs. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/pruning.h"
#include "apps/common/retention/retention.h"
#include "cli/common/show.h"

static const struct option OPTIONS[] = {
    OWNER_OPTION,
    {"dry-run", NULL, "show what would be deleted; change nothing", false},
    {"holds-checked", NULL, "no legal hold that this profile cannot read concerns these files",
     false},
    CAREGIVERS_CHECKED_OPTION,
    HOLD_REGISTER_OPTION,
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct prune_command {
    struct directory_command *command;
    char owner[PARTY_SIZE];
    struct hold_register holds;
    json_t *held;       /* by the contract's own holds */
    json_t *archivists; /* of the profile; none unless the register has holds */
    struct pruning pruning;
};

static err read_contract_holds(struct prune_command *p)
{
    struct directory_command *c = p->command;
    struct hold_count count;
    int64_t hidden = 0;
    TRY(retention_count_holds(&c->law, &count));
    TRY(retention_read_holds(&c->law, p->held, &hidden));
    if (hidden == 0 || given_has(c->given, "holds-checked") ||
        (count.holds == count.shared && json_array_size(p->archivists) > 0)) {
        return err_ok();
    }
    return err_fail(&c->session.why, ERR_CONFLICT,
                    "%s has legal holds that this profile cannot read (%lld); show its "
                    "custodians the result of --dry-run --holds-checked first",
                    c->law.name, (long long)hidden);
}

/* If the contract reads the register, a held person's rows stay, and keep most of her files. */
static err find_archivist(struct prune_command *p)
{
    struct directory_command *c = p->command;
    bool has_holds = false;
    TRY(hold_register_find(&c->session, given_value(c->given, "register"), &p->holds));
    TRY(hold_register_has_holds(&p->holds, &has_holds));
    p->archivists = has_holds ? hold_register_parties(&p->holds, HOLD_ARCHIVIST) : json_array();
    if (!has_holds || json_array_size(p->archivists) > 0 ||
        (given_has(c->given, "holds-checked") &&
         retention_reads(law_today(&c->law), p->holds.name))) {
        return err_ok();
    }
    return err_fail(&c->session.why, ERR_CONFLICT, PRUNING_NO_ARCHIVIST_FORMAT, p->holds.name,
                    p->owner);
}

static err prune_directory(struct prune_command *p)
{
    struct directory_command *c = p->command;
    struct retention_floors floors;
    TRY(law_compile(&c->law));
    TRY(retention_read_floors(&c->law, NULL, &floors));
    TRY(retention_require_floor(&c->law, floors.earliest, true));
    TRY(directory_command_owner(c, p->owner));
    const struct pruning_request request = {.law = &c->law,
                                            .folder = &c->folder,
                                            .owner = p->owner,
                                            .floor = floors.earliest,
                                            .caregivers_checked = caregivers_are_checked(c->given),
                                            .dry_run = given_has(c->given, "dry-run")};
    TRY(pruning_find(&request, &p->pruning));
    TRY(find_archivist(p));
    TRY(read_contract_holds(p));
    TRY(pruning_spare_held(&p->pruning, p->held, &p->holds,
                           json_string_value(json_array_get(p->archivists, 0))));
    if (p->pruning.unchecked > 0) {
        complain(EXIT_DONE, "warning: former people stay (%zu); " CARE_CLIENTS_UNKNOWN_FORMAT,
                 p->pruning.unchecked, p->owner, "--caregivers-checked");
    }
    return request.dry_run ? err_ok() : pruning_delete(&p->pruning);
}

static void report(const struct prune_command *command)
{
    const struct pruning *p = &command->pruning;
    const bool dry_run = p->request.dry_run;
    char floor[CIVIL_DATE_TEXT_MAX];
    civil_day_print(p->request.floor, floor);
    if (command->command->given->json) {
        show_json_line(pruning_json(p));
        return;
    }
    show_plain_output();
    printf("documents archived before %s, %s: %zu\n", floor, dry_run ? "to delete" : "deleted",
           json_array_size(p->documents));
    directory_print_names("", dry_run ? "people to erase" : "people erased", p->people);
    if (json_array_size(p->named) > 0) {
        directory_print_names("", PRUNING_STILL_NAMED, p->named);
    }
    directory_print_entries("", p->doubtful);
    if (json_array_size(p->people) > 0) {
        puts("Not covered: other lists that have these people, backups and the ledger.");
    }
    if (json_array_size(p->idle) > 0) {
        directory_print_names("", "still listed, although no row names them", p->idle);
        puts("If they have left, store the list without them and run this again.");
    }
    if (dry_run && json_array_size(command->archivists) > 0) {
        printf("A real run first asks %s, and keeps what concerns a held person.\n",
               command->holds.name);
    }
}

static err prune(struct directory_command *c)
{
    struct prune_command p = {.command = c, .held = json_object()};
    const err e = prune_directory(&p);
    if (!failed(e)) {
        report(&p);
    }
    pruning_done(&p.pruning);
    hold_register_done(&p.holds);
    json_decref(p.archivists);
    json_decref(p.held);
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
    "`retention run` includes this; otherwise run it after `row forget`.\n"
    "It deletes what dates from before the contract's retention\n"
    "floor and belongs to no remaining row, unless the person is under a legal hold.",
    OPTIONS,
    "  concordat directory prune solar.roq --dry-run\n",
    run};
