/* concordat directory list-owners: the gateway asks it before a manager's job gets a folder. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "cli/common/session.h"
#include "cli/common/show.h"
#include "clients/core/contract_fetch.h"
#include "rules/host/lookup.h"

static const struct option OPTIONS[] = {SESSION_OPTIONS, {NULL, NULL, NULL, false}};

/* A certificate is no party and owns no list. Its read rights limit what it gets of the archive. */
static err find_owners(struct law *law, const char *party, bool *ret_manages, json_t *owners)
{
    struct law_parties earlier;
    *ret_manages = party == NULL || rules_declares_party(law_today(law), bytes_text(party));
    if (party == NULL || !*ret_manages) {
        return err_ok();
    }
    TRY(law_predecessors(law, bytes_text(party), &earlier));
    json_array_append_new(owners, json_string(party));
    for (size_t i = 0; i < earlier.count; i++) {
        const struct bytes name = earlier.names[i];
        json_array_append_new(owners, json_stringn((const char *)name.data, name.size));
    }
    return err_ok();
}

static int run(const struct given *g)
{
    struct session s;
    struct law law;
    bool manages = false;
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    json_t *owners = json_array();
    err e = law_load(&s, g->arguments[0], &law);
    if (!failed(e)) {
        e = find_owners(&law, s.profile.party, &manages, owners);
        law_done(&law);
    } else if (session_is_not_found(&s, e) || session_is_hidden(&s, e)) {
        e = err_ok(); /* a list can be checked before its contract is deployed */
    }
    if (!failed(e) && g->json) {
        show_json_line(json_pack("{sb sO}", "manages", manages, "owners", owners));
    } else if (!failed(e)) {
        for (size_t i = 0; i < json_array_size(owners); i++) {
            puts(json_string_value(json_array_get(owners, i)));
        }
    }
    json_decref(owners);
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

const struct command DIRECTORY_LIST_OWNERS = {
    "directory list-owners",
    "CONTRACT",
    1,
    1,
    "List the parties whose stored list you may use\n\n"
    "These are the profile's person, if the version in force names her, and her predecessors.\n"
    "The first who has stored a list counts. The gateway runs this before a manager's job.",
    OPTIONS,
    "  concordat directory list-owners solar.roq\n",
    run};
