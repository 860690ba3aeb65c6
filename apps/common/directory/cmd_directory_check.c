/* concordat directory check */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/directory/list_store.h"
#include "cli/common/findings_report.h"
#include "cli/common/session.h"
#include "cli/common/show.h"

static const struct option CHECK_OPTIONS[] = {
    {"contract", "NAME", "contract of the list; needed for member numbers and --owner", false},
    {"owner", "PARTY", "also check that the contract's header names this party", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int check_owner(const struct given *g, const char *contract, const char *owner)
{
    struct session s;
    struct law law;
    if (contract == NULL) {
        return complain(EXIT_USAGE, "--owner needs --contract");
    }
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = law_load(&s, contract, &law);
    if (!failed(e)) {
        e = list_check_owner(&law, owner);
        law_done(&law);
    }
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

static int run_check(const struct given *g)
{
    const char *contract = given_value(g, "contract");
    const char *owner = given_value(g, "owner");
    struct findings findings = {0};
    struct people people;
    const int code = owner == NULL ? EXIT_DONE : check_owner(g, contract, owner);
    if (code != EXIT_DONE) {
        return code;
    }
    people_read(g->arguments[0], contract, &people, &findings);
    list_check_people(&people, false, &findings);
    const bool good = findings_report(&findings);
    if (good && g->json) {
        show_json_line(json_pack("{so}", "people", list_people_json(&people, people.count)));
    } else if (good) {
        printf("people: %zu\n", people.count);
    }
    people_done(&people);
    return good ? EXIT_DONE : EXIT_USAGE;
}

const struct command DIRECTORY_CHECK = {
    "directory check",
    "[CONTRACT] FILE",
    1,
    1,
    "Check a people list for a gateway's directory\n\n"
    "`directory store` runs this check too. Only --owner needs a ledger.",
    CHECK_OPTIONS,
    "  concordat directory check people.csv\n"
    "  concordat directory check solar.roq members.xlsx --json\n",
    run_check};
