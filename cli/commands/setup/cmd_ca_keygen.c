/* concordat ca keygen: the key and certificate of an institution's next CA. */
#include "cli/commands/commands.h"

#include "cli/commands/setup/keygen.h"
#include "cli/genesis/certificates.h"

static int run(const struct given *g)
{
    const char *of = given_value(g, "institution-dir");
    const char *dir = given_value(g, "dir");
    struct issuer issuer;
    struct errtext why;
    if (of == NULL || dir == NULL) {
        return complain(EXIT_USAGE, "ca keygen needs --institution-dir DIR and --dir DIR");
    }
    const struct keygen k = keygen_given(g);
    struct keygen_institution in = {
        .name = issuer.institution, .origin = issuer.origin, .dir = dir, .ca_days = KEYGEN_CA_DAYS};
    if (!given_number(g, "days", 1, KEYGEN_CA_DAYS_MAX, &in.ca_days)) {
        return EXIT_USAGE;
    }
    err e = issuer_read_names(of, &issuer, &why);
    e = failed(e) ? e : keygen_authority(&k, &in, &why);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

static const struct option OPTIONS[] = {
    {"institution-dir", "DIR", "directory created by `institution keygen`", false},
    {"dir", "DIR", "output directory for these keys only; created if missing", false},
    {"days", "N", "validity in days; default: 3650", false},
    {"force", NULL, "overwrite an existing key", false},
    {NULL, NULL, NULL, false},
};

const struct command CA_KEYGEN = {
    "ca keygen",
    "",
    0,
    0,
    "Generate an institution's next CA\n\n"
    "Register it with `concordat ca add`, then pass its directory as\n"
    "--institution-dir to `node keygen` and `certificate new`.",
    OPTIONS,
    "  concordat ca keygen --institution-dir keys/ville --dir keys/ville-2036\n",
    run};
