/* concordat care apply: makes the ledger agree with a scheme's settings file. */
#include "apps/care/commands.h"

#include "apps/care/apply/versions.h"
#include "apps/common/directory/folder.h"
#include "cli/common/current_level.h"
#include "cli/common/show.h"
#include "cli/governance/key_options.h"
#include "cli/governance/templates.h"
#include "proto/methods.h"

static const struct option OPTIONS[] = {
    {"dry-run", NULL, "show the plan and the differences; change nothing", false},
    {"out", "FILE",
     "write what others must sign to this request file, instead of\n"
     "proposing contracts one by one",
     false},
    {"unsigned", "FILE",
     "only write the steps that --signer can sign alone to this file;\nneeds no key, and uses no "
     "path in the settings",
     false},
    {"signer", "PARTY", "the party of --unsigned", false},
    {"effective", "DATE", "first day of new contract versions; default: today", false},
    {"correct-rates", NULL, "also change rates of days that have passed", false},
    {"remove-missing", NULL, "end officers, funders and holidays that FILE no longer lists", false},
    {"replace-policy", NULL, "also replace read policies that are not the templates'", false},
    {"keys", "DIR", "where new parties get their folders; default: `keys` beside FILE", false},
    {"passphrase", NULL, "encrypt new keys; prompts unless --passphrase-file is set", false},
    {"invite", NULL, "give new officers an invitation code for the web UI, and no key", false},
    EXPIRES_OPTION,
    {"as", "OFFICER", "who registers parties; default: the profile's first officer", false},
    {"key", "INSTITUTION=FILE", "governance key; default: all governance keys in the profile",
     true},
    {"closes", "DATE", "end of voting; default: in two weeks", false},
    {"note", "TEXT", "rationale shown to voters", false},
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static err read_file(struct run *r)
{
    struct errtext *why = &r->session->why;
    const char *effective = given_value(r->given, "effective");
    struct bytes yaml = {0};
    int32_t day = 0;
    if (effective != NULL && !rules_day_parse(bytes_text(effective), &day)) {
        return err_fail(why, ERR_INVALID, "--effective: write a date as YYYY-MM-DD");
    }
    TRY(template_file_read(r->path, &r->arena, &yaml, why));
    const err e = scheme_file_parse(yaml, &r->arena, &r->file, why);
    return failed(e) ? err_wrapf(why, e, "%s", r->path) : e;
}

static err find_today(struct run *r)
{
    struct civil_zone zone;
    uint64_t now_ns = 0;
    int32_t day = 0;
    TRY(law_ledger_now(r->session, &now_ns));
    const struct civil_time now = {.seconds = (int64_t)(now_ns / NS_PER_S)};
    if (civil_zone_parse(bytes_text(r->file->zone), &zone) != NUM_OK ||
        civil_time_day(now, zone, &day) != NUM_OK) {
        return err_fail(&r->session->why, ERR_INVALID,
                        "%s: zone: '%s' is not an IANA time zone such as Europe/Amsterdam", r->path,
                        r->file->zone);
    }
    r->today = setting_day(day, &r->arena);
    return err_ok();
}

/* A scheme that runs already would gain nothing if it could not be upgraded. */
static err report_open_reads(struct run *r)
{
    if (version_list_find(&r->deployed, bytes_text(r->file->contracts[CONTRACT_CARE])) == NULL) {
        return err_fail(&r->session->why, ERR_DENIED,
                        "the ledger has no strict reads, so each institution's officers would read "
                        "all cases; first run `concordat proposal new action setting_change --arg "
                        "name=strict_reads --arg value=true`");
    }
    run_warn(r, "the ledger has no strict reads, so each institution's officers read all "
                "cases; run `concordat proposal new action setting_change --arg "
                "name=strict_reads --arg value=true`");
    return err_ok();
}

static err read_ledger(struct run *r)
{
    struct session *s = r->session;
    struct status_reply *status = NULL;
    struct bytes answer;
    TRY(level_require_current(s));
    status_request_encode(&(struct status_request){0}, &s->request);
    TRY(session_ask(s, METHOD_STATUS, &answer));
    TRY(status_reply_decode(answer, &s->arena, &status, &s->why));
    const bool has_strict_reads = status->strict_reads;
    TRY(find_today(r));
    TRY(run_refresh(r));
    return has_strict_reads ? err_ok() : report_open_reads(r);
}

/* All contracts are rendered first, so that a mistake in the file stops the run before it acts. */
static err apply(struct run *r)
{
    struct planned_version *versions = NULL;
    TRY(read_file(r));
    TRY(read_ledger(r));
    TRY(roles_resolve(r));
    TRY(versions_plan(r, &versions));
    TRY(staff_register(r));
    TRY(deployment_apply(r, versions));
    TRY(registers_apply(r));
    return people_apply(r);
}

static int run_apply(const struct given *g)
{
    struct session s;
    const bool is_unsigned = given_has(g, "unsigned");
    if (is_unsigned != given_has(g, "signer") ||
        (is_unsigned && (given_has(g, "out") || given_has(g, "dry-run")))) {
        return complain(EXIT_USAGE,
                        "--unsigned and --signer go together, and without --out or --dry-run");
    }
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    struct run r = {.session = &s,
                    .given = g,
                    .path = g->arguments[0],
                    .is_dry = given_has(g, "dry-run"),
                    .signer = given_value(g, "signer"),
                    .steps = json_array(),
                    .warnings = json_array(),
                    .next = json_array()};
    arena_init(&r.arena, TEMPLATE_ARENA_MAX);
    show_plain_output();
    const err e = apply(&r);
    if (!failed(e)) {
        run_print_summary(&r);
    }
    for (size_t i = 0; i < CARE_CONTRACTS; i++) {
        law_done(&r.laws[i]);
    }
    json_decref(r.steps);
    json_decref(r.warnings);
    json_decref(r.next);
    arena_done(&r.arena);
    return session_finish(&s, e, r.code);
}

const struct command CARE_APPLY = {
    "care apply",
    "FILE",
    1,
    1,
    "Create or change a care scheme from its settings file\n\n"
    "Compares FILE with the ledger, does what the profile's keys may do, and says who\n"
    "must run it next. An institution registers the staff and proposes the contracts;\n"
    "funders set rates and appoint officers; the payer stores the people list.\n\n"
    "It is safe to repeat: it acts only on differences, and proposes nothing that is\n"
    "open already. Exits with 1 if a step failed, and with 0 if steps only wait.",
    OPTIONS,
    "  concordat care apply rijnstad.yaml --dry-run\n"
    "  concordat care apply rijnstad.yaml --out scheme.request\n"
    "  concordat care apply rijnstad.yaml --profile keys/rijnstad.office/profile.json\n",
    run_apply};
