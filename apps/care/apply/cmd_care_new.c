/* concordat care new: writes a scheme's settings file, as an example or from the ledger. */
#include "apps/care/commands.h"

#include <stdio.h>

#include "apps/care/apply/describe.h"
#include "base/clock.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "cli/governance/templates.h"
#include "crypto/keyfile.h"

enum { EXAMPLE_TERM_YEARS = 4 }; /* of an officer */

static const struct option OPTIONS[] = {
    {"from", "CONTRACT", "describe the deployed scheme of this care contract", false},
    {"out", "FILE", "output file; default: NAME.yaml", false},
    {"force", NULL, "overwrite the file", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static void put_example_head(const char *name, int year, struct buf *out)
{
    buf_printf(out,
               "# A care scheme. Edit this file, then run `concordat care apply FILE --dry-run`.\n"
               "# Keep it: later changes are made here and applied in the same way.\n"
               "name: %s  # the contracts are %s.care, %s.registers and so on\n"
               "title: %s\n"
               "zone: Europe/Amsterdam\n"
               "effective: %d-01-01  # the first day of care that it pays\n"
               "# Two or more. THIS LIST CANNOT CHANGE LATER.\n"
               "laws: [Wlz, Wmo, Jw, Zvw]\n\n"
               "# Holds the bank account.\n"
               "payer: %s.payer\n\n"
               "# Each funder's officers, and their last days. Two decide a held claim, and two "
               "others\n# an objection.\n"
               "funders:\n"
               "  %s.office:\n"
               "    officers:\n",
               name, name, name, name, year, name, name);
    for (int i = 1; i <= 4; i++) {
        buf_printf(out, "      %s.officer%d: %d-12-31\n", name, i, year + EXAMPLE_TERM_YEARS);
    }
    buf_printf(out,
               "\n# One funder governs the scheme itself. Several need a board, which sets rates "
               "and\n# admits funders. It should be no funder, since it reads all mandates.\n"
               "# board: %s.board\n"
               "# Second signatures: the court's on entitlements, the auditor's on corrected "
               "rates.\n"
               "# court: %s.court\n"
               "# auditor: %s.auditor\n\n",
               name, name, name);
}

static void put_example(const char *name, struct buf *out)
{
    char today[11];
    int year = 0;
    rules_day_print((int32_t)(clock_system().wall_ns(NULL) / NS_PER_S / (24 * 3600)), today);
    for (size_t i = 0; i < strlen("YYYY"); i++) {
        year = 10 * year + today[i] - '0';
    }
    put_example_head(name, year, out);
    buf_printf(out,
               "# The highest hourly rates. These are examples; add a later one to the list.\n"
               "# Care is paid only under a law and kind that has one, so add each that you use.\n"
               "rates:\n"
               "  Wlz:\n"
               "    informal: [24 EUR/h from %d-01-01]\n"
               "    formal: [60 EUR/h from %d-01-01]\n"
               "  # Wmo: {informal: [RATE EUR/h from DAY], formal: [RATE EUR/h from DAY]}\n\n"
               "# Days to come on which no deadline ends.\n"
               "holidays:\n"
               "  # %d-01-01: New Year\n\n"
               "# Lists of names, addresses and accounts. The payer stores them once all exist, "
               "because\n# only the accounts of the first load are paid without waiting.\n"
               "# Write staff.csv yourself: the payer with its account, the funders and officers,\n"
               "# under the headings party,name,street,postcode,city,country,iban,visible to.\n"
               "# `care import caseload CONTRACT caseload.csv` writes the other.\n"
               "people: [staff.csv, caseload-people.csv]\n\n"
               "# `concordat contract new TEMPLATE --print-settings` explains all terms.\n"
               "terms:\n"
               "  care:\n"
               "    carer_weeks: 6  # after the period, to hand over the hours\n"
               "    holder_weeks: 4  # after that, to file them\n"
               "    carer_may_file: false\n"
               "  care-recovery:\n"
               "    free_part: 1.5 pct  # of a year's budget, needs no justification\n"
               "  documents:\n"
               "    back_weeks: 8  # how far back an agreement may begin\n\n"
               "# The institution that runs `care apply` first creates the staff's keys. To leave "
               "a party\n# to another one, or to register a key that exists:\n"
               "# parties:\n"
               "#   %s.payer: {institution: bank, key: payer.key.pub}\n",
               year, year, year + 1, name);
}

static err write_file(const struct given *g, const struct buf *text, struct arena *a,
                      struct errtext *reterr)
{
    const char *out = given_value(g, "out");
    const char *path = out != NULL ? out : arena_printf(a, "%s.yaml", g->arguments[0]);
    if (text->overflow) {
        return err_fail(reterr, ERR_LIMIT, "the settings exceed %d bytes", SETTINGS_BYTES_MAX);
    }
    TRY(template_check_overwrite(g, path, buf_bytes(text), a, reterr));
    TRY(keyfile_write_public(path, buf_bytes(text), reterr));
    if (g->json) {
        show_json_line(json_pack("{so}", "file", show_text(bytes_text(path))));
    } else {
        printf("wrote %s; edit it, then run `concordat care apply %s --dry-run`\n", path, path);
    }
    return err_ok();
}

static int write_deployed(const struct given *g, struct buf *text, struct arena *a)
{
    struct session s;
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = describe_scheme(&s, g->arguments[0], given_value(g, "from"), text);
    e = failed(e) ? e : write_file(g, text, a, &s.why);
    return session_finish(&s, e, EXIT_DONE);
}

static int run_new(const struct given *g)
{
    struct errtext why;
    SCOPED(arena) a = arena_empty(TEMPLATE_ARENA_MAX);
    struct buf text;
    int code = EXIT_DONE;
    if (!scheme_name_valid(g->arguments[0])) {
        return complain(EXIT_USAGE,
                        "NAME has up to 32 of a-z, 0-9 and _, and starts with a letter");
    }
    buf_init_in(&text, &a, SETTINGS_BYTES_MAX);
    if (given_has(g, "from")) {
        code = write_deployed(g, &text, &a);
    } else {
        put_example(g->arguments[0], &text);
        const err e = write_file(g, &text, &a, &why);
        code = failed(e) ? complain_err(e, &why) : EXIT_DONE;
    }
    return code;
}

const struct command CARE_NEW = {
    "care new",
    "NAME",
    1,
    1,
    "Write the settings file of a care scheme\n\n"
    "Writes a commented example for `care apply`, and needs no ledger. With --from, it\n"
    "describes a deployed scheme instead, also one of an earlier release. Use the\n"
    "profile of its office or board, which reads the officers.",
    OPTIONS,
    "  concordat care new rijnstad\n"
    "  concordat care new rijnstad --from rijnstad.pgb\n",
    run_new};
