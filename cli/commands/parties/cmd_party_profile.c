/* concordat party write-profile: the folder with which a person reads by her key alone. */
#include "cli/commands/commands.h"

#include <stdio.h>

#include "base/name.h"
#include "cli/common/person_profile.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "clients/core/profile.h"

static const struct option OPTIONS[] = {
    {"dir", "DIR", "output directory; created if missing", false},
    {"auditor", NULL, "read with the auditor permissions granted to the party", false},
    {NULL, NULL, NULL, false},
};

static int run(const struct given *g)
{
    const char *party = g->arguments[0];
    const char *dir = given_value(g, "dir");
    struct profile p;
    struct errtext why;
    if (dir == NULL) {
        return complain(EXIT_USAGE, "party write-profile needs --dir DIR");
    }
    if (!name_party_valid(bytes_text(party)) || name_party_reserved(bytes_text(party))) {
        return complain(EXIT_USAGE, "'%s' is no name of a person or an office, as lea.martin is",
                        party);
    }
    err e = profile_load(g, &p, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    const char *path = arena_printf(&p.arena, "%s/profile.json", dir);
    const char *key = arena_printf(&p.arena, "%s/%s.key", dir, party);
    e = person_profile_write(&p, party, given_has(g, "auditor"), dir, &why);
    if (!failed(e) && g->json) {
        show_json(json_pack("{so so}", "profile", show_text(bytes_text(path)), "key",
                            show_text(bytes_text(key))));
    } else if (!failed(e)) {
        printf("wrote %s; it looks for the party's key in %s\n", path, key);
    }
    profile_done(&p);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command PARTY_WRITE_PROFILE = {
    "party write-profile",
    "PARTY",
    1,
    1,
    "Write a profile that authenticates with a party's key\n\n"
    "The directory receives the addresses and CA certificates of your own profile,\n"
    "and no secrets. The person adds their key as PARTY.key. Reading with this\n"
    "profile requires feature level 2.",
    OPTIONS,
    "  concordat party write-profile lea.martin --dir lea\n"
    "  concordat party write-profile rekenkamer --dir rekenkamer --auditor\n",
    run};
