#include "cli/commands/setup/certificate_issue.h"

#include "cli/commands/setup/keygen.h"
#include "cli/genesis/certificates.h"

/* Who asks: by --institution and --origin, or by the folder of the institution. */
static err asker(const struct given *g, struct issuer *ret, struct errtext *reterr)
{
    const char *institution = given_value(g, "institution");
    const char *origin = given_value(g, "origin");
    if (institution == NULL || origin == NULL) {
        return issuer_read_names(given_value(g, "institution-dir"), ret, reterr);
    }
    return issuer_from_names(institution, origin, ret, reterr);
}

int certificate_issue_run(const struct given *g, enum identity_kind kind)
{
    struct errtext why;
    struct issuer by = {.ca = NULL};
    const char *hosts[OPTION_VALUES_MAX];
    const char *parties[OPTION_VALUES_MAX];
    const struct keygen k = keygen_given(g);
    const bool request = given_has(g, "request");
    struct certificate_order m = {
        .keygen = &k,
        .kind = kind,
        .name = g->arguments[0],
        .dir = given_value(g, "dir"),
        .hosts = keygen_given_list(g, "host", hosts),
        .parties = keygen_given_list(g, "party", parties),
        .days = CERTIFICATE_DAYS,
        .renew = given_has(g, "renew"),
        .request = request,
    };
    bool named = given_has(g, "institution") && given_has(g, "origin");
    if (m.dir == NULL || (!given_has(g, "institution-dir") && !(request && named))) {
        return complain(EXIT_USAGE,
                        request ? "%s --request needs --dir DIR, --institution NAME and "
                                  "--origin NAME"
                                : "%s needs --institution-dir DIR and --dir DIR",
                        g->command->name);
    }
    if (!given_number(g, "days", 1, CERTIFICATE_DAYS_MAX, &m.days)) {
        return EXIT_USAGE;
    }
    err e =
        request ? asker(g, &by, &why) : issuer_read(given_value(g, "institution-dir"), &by, &why);
    if (!failed(e)) {
        e = certificate_make(&m, &by, &why);
    }
    issuer_done(&by);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}
