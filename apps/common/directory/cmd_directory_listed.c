/* concordat directory check-listed: the gateway asks it before its registrar invites somebody. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/list_in_force.h"
#include "cli/common/show.h"
#include "rules/host/lookup.h"

static const struct option OPTIONS[] = {
    {"party", "PARTY", "who must be in the list", true},
    OWNER_OPTION,
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static err find_missing(struct directory_command *c, struct list_in_force *list, json_t *missing)
{
    list->stored.quick = true;
    TRY(stored_list_open(&list->stored));
    if (!list->registration.registered) {
        TRY(stored_list_refresh(&list->stored));
    }
    for (size_t i = 0; given_each(c->given, "party", i) != NULL; i++) {
        const char *party = given_each(c->given, "party", i);
        TRY(directory_command_check_party(c, party));
        TRY(in_force_read_entries(list, party));
        if (in_force_row(list, index_versions(list->stored.index, party)) == NULL) {
            json_array_append_new(missing, json_string(party));
        }
    }
    return stored_list_status(&list->stored);
}

static err check_listed(struct directory_command *c)
{
    char owner[PARTY_SIZE];
    struct list_in_force list;
    TRY(directory_command_owner(c, owner));
    if (!rules_declares_party(law_today(&c->law), bytes_text(owner))) {
        c->code = complain(EXIT_REFUSED, "%s does not manage %s", owner, c->law.name);
        return err_ok();
    }
    json_auto_t *missing = json_array();
    err e = in_force_find(&c->law, &c->folder, owner, &list);
    e = failed(e) ? e : find_missing(c, &list, missing);
    for (size_t i = 0; i < json_array_size(missing) && !failed(e); i++) {
        c->code = complain(EXIT_REFUSED, "%s is not in your people list; add her first",
                           json_string_value(json_array_get(missing, i)));
    }
    if (!failed(e) && c->given->json) {
        show_json_line(json_pack("{sO}", "missing", missing));
    }
    in_force_done(&list);
    return e;
}

static int run(const struct given *g)
{
    return directory_command_run(g, g->arguments[0], check_listed);
}

const struct command DIRECTORY_CHECK_LISTED = {
    "directory check-listed",
    "CONTRACT",
    1,
    1,
    "Check that people are in your stored list\n\n"
    "The exit code is 1 if one is not, or if the contract's header does not name you. In a\n"
    "registered list, only signed rows count. The gateway runs this before it invites.",
    OPTIONS,
    "  concordat directory check-listed solar.roq --party solar.roq.m17\n",
    run};
