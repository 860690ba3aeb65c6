/* concordat contract new: renders a contract from a template and a settings file. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <unistd.h>

#include "base/limits.h"
#include "cli/common/policy_file.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/governance/provenance_show.h"
#include "cli/governance/templates.h"
#include "crypto/keyfile.h"

static const struct option OPTIONS[] = {
    {"print-settings", NULL, "print every setting with its comment and default", false},
    {"settings", "FILE", "your settings, in YAML", false},
    {"out", "FILE", "write NAME.rules, and the read policy NAME.access beside it", false},
    {"force", NULL, "overwrite these files", false},
    STRICT_OPTION,
    {"replaces", "FILE", "render the version after this one, keeping its past values", false},
    {"effective", "DATE", "first day of the new version; default: from the settings", false},
    {"offline", NULL, "do not fetch measures and feature level from the profile's ledger", false},
    {"registry", "FILE", "measure registry; default: the ledger's, or the built-in one", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static void print_settings(const struct given *g, struct template_input *in)
{
    struct buf yaml;
    if (g->json) {
        show_json_line(json_pack("{s:s,s:o}", "template", in->from.source.name, "settings",
                                 provenance_settings_json(&in->from.defaults, &in->arena)));
        return;
    }
    buf_init_in(&yaml, &in->arena, TEMPLATE_ARENA_MAX / 16);
    template_settings_print(&in->from.defaults, "", &yaml);
    printf("# Settings for the template %s. An omitted setting keeps the value shown here.\n"
           "# A term takes one value or a dated list: [19 pct, 20 pct from 2027-01-01]\n\n",
           in->from.source.name);
    (void)fwrite(yaml.data, 1, yaml.size, stdout);
}

static err check_overwrite(const struct given *g, const char *path, struct bytes content,
                           struct arena *a, struct errtext *reterr)
{
    struct bytes old = {0};
    if (given_has(g, "force") || access(path, F_OK) != 0 ||
        (!failed(template_file_read(path, a, &old, reterr)) && bytes_equal(old, content))) {
        return err_ok();
    }
    return err_fail(reterr, ERR_INVALID, "%s exists with other content; --force overwrites it",
                    path);
}

static void report(const struct given *g, struct template_input *in,
                   const struct template_build *built, const char *policy_path)
{
    const char *path = given_value(g, "out");
    const json_int_t version = rules_program_facts(built->compiled.program)->version;
    json_t *warnings = template_report_warnings(in, built);
    const char *example = template_example_text(in, built);
    if (g->json) {
        show_json_line(json_pack("{s:s,s:I,s:o,s:o?,s:O,s:o,s:o}", "contract",
                                 built->output.source.name, "version", version, "file",
                                 show_text(bytes_text(path)), "policy_file",
                                 policy_path == NULL ? NULL : show_text(bytes_text(policy_path)),
                                 "warnings", warnings, "example", show_text(bytes_text(example)),
                                 "violations", provenance_violations_json(built->violations)));
    } else {
        printf("%s\nWrote %s version %lld to %s%s%s\nNext: concordat propose contract %s\n",
               example, built->output.source.name, (long long)version, path,
               policy_path == NULL ? "" : " and ", policy_path == NULL ? "" : policy_path, path);
    }
    json_decref(warnings);
}

static err write_files(const struct given *g, struct template_input *in,
                       const struct template_build *built, struct errtext *reterr)
{
    const struct template_source *source = &built->output.source;
    const char *path = given_value(g, "out");
    const char *policy_path = NULL;
    TRY(check_overwrite(g, path, source->text, &in->arena, reterr));
    if (source->policy.size > 0) {
        policy_path =
            arena_printf(&in->arena, "%.*s.access", (int)(strrchr(path, '.') - path), path);
        TRY(check_overwrite(g, policy_path, source->policy, &in->arena, reterr));
        TRY(keyfile_write_public(policy_path, source->policy, reterr));
    } else if (policy_file_beside(path, &in->arena) != NULL) {
        complain(EXIT_DONE, "warning: %s is not from this template, but will be proposed with %s",
                 policy_file_beside(path, &in->arena), path);
    }
    TRY(keyfile_write_public(path, source->text, reterr));
    report(g, in, built, policy_path);
    return err_ok();
}

static err render(const struct given *g, struct template_input *in, struct errtext *reterr)
{
    struct template_build built;
    struct bytes previous = {0};
    if (given_has(g, "replaces")) {
        TRY(template_file_read(given_value(g, "replaces"), &in->arena, &previous, reterr));
    }
    err e = template_build(&in->from, &in->settings, previous, &in->env, &built, reterr);
    e = failed(e) ? e : template_check_strict(g, &in->from, &built, reterr);
    e = failed(e) ? err_wrapf(reterr, e, "%s",
                              given_value(g, given_has(g, "settings") ? "settings" : "replaces"))
                  : write_files(g, in, &built, reterr);
    template_close(&built.compiled);
    return e;
}

static int run_with(const struct given *g, struct session *s, struct errtext *why)
{
    struct template_input in;
    err e = template_input_open(g, s, &in, why);
    if (!failed(e) && given_has(g, "print-settings")) {
        print_settings(g, &in);
    } else if (!failed(e)) {
        e = render(g, &in, why);
    }
    template_input_close(&in);
    return failed(e) ? complain_err(e, why) : EXIT_DONE;
}

static int run(const struct given *g)
{
    struct session s;
    struct errtext why;
    const char *out = given_value(g, "out");
    const bool print = given_has(g, "print-settings");
    const bool input = given_has(g, "settings") || given_has(g, "replaces");
    if (print ? input || out != NULL : !input || out == NULL) {
        return complain(EXIT_USAGE, "give either --print-settings, or --settings and --out");
    }
    if (out != NULL && (strrchr(out, '.') == NULL || strcmp(strrchr(out, '.'), ".rules") != 0)) {
        return complain(EXIT_USAGE, "--out %s: must end in .rules, so that its policy is found",
                        out);
    }
    if (print || given_has(g, "offline") || !profile_available(g)) {
        return run_with(g, NULL, &why);
    }
    const int code = session_open(g, &s);
    return code != EXIT_DONE ? code : session_close(&s, run_with(g, &s, &s.why));
}

const struct command CONTRACT_NEW = {
    "contract new",
    "TEMPLATE",
    1,
    1,
    "Create a contract from a template and settings\n\n"
    "TEMPLATE is a delivered contract, such as solar, care, tax, local or vote, or\n"
    "the path of any contract source. The command tests the template, compiles the\n"
    "result and shows an example with your values. It needs no key and submits\n"
    "nothing.",
    OPTIONS,
    "  concordat contract new solar --print-settings > hill.yaml\n"
    "  concordat contract new solar --settings hill.yaml --out hill.rules --strict\n"
    "  concordat contract new solar --settings hill.yaml --replaces hill.rules \\\n"
    "      --effective $(date -d '+2 months' +%Y-%m-01) --out hill-2.rules\n",
    run};
