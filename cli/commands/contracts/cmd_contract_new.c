/* concordat contract new: renders a contract from a template and a settings file. */
#include "cli/commands/commands.h"

#include <stdio.h>

#include "base/limits.h"
#include "cli/common/applications.h"
#include "cli/common/policy_file.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/governance/contract_fit.h"
#include "cli/governance/optional_contracts.h"
#include "cli/governance/provenance_show.h"
#include "cli/governance/templates.h"
#include "cli/governance/version_list.h"
#include "cli/template/required.h"
#include "crypto/keyfile.h"

static const struct option OPTIONS[] = {
    {"print-settings", NULL, "print every setting with its comment and default", false},
    {"settings", "FILE", "your settings, in YAML", false},
    {"out", "FILE", "write NAME.rules, and the read policy NAME.access beside it", false},
    {"force", NULL, "overwrite these files", false},
    {"replaces", "FILE", "render the version after this one, keeping its past values", false},
    {"effective", "DATE", "first day of the new version; default: from the settings", false},
    DROP_PENDING_OPTION,
    REPAIR_OPTION,
    USES_OPTION,
    {"add", "bank|retention",
     "include the events for bank files, or for retention, in your own\ncontract", false},
    {"signer", "ROLE", "with --add: the party of the header who signs them", false},
    {"account", "FAMILY", "with --add bank: the accounts that are collected and paid out", false},
    {"ledger", NULL, "with --add: use the measures and level of the profile's ledger", false},
    {"offline", NULL, "do not fetch measures, level and versions from the profile's ledger", false},
    {"registry", "FILE", "measure registry; default: the ledger's, or the built-in one", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* One version to write. */
struct output {
    const struct upgrade_step *step;
    struct template_build built;
    const char *path, *policy_path; /* NULL: it has no policy */
};

/* The defaults, in which an optional contract that would not work is a comment, or absent. */
static struct template_settings settings_to_print(const struct given *g, struct template_input *in)
{
    const struct optional_parts *parts = &in->from.optional;
    const uint32_t available = optional_contracts_available(g, in);
    struct template_settings printed = {.count = 0};
    for (size_t i = 0; i < in->from.defaults.count; i++) {
        struct template_setting s = in->from.defaults.list[i];
        for (size_t k = 0; s.is_optional && k < parts->count; k++) {
            if (strcmp(parts->list[k].contract, s.name) == 0 && (available >> k & 1) == 0 &&
                optional_part_has_label(&parts->list[k])) {
                s.is_omitted = true;
                s.comment = parts->list[k].is_policy_only
                                ? "optional; it adds readers, as the read policy describes"
                                : "optional; enable it once your ledger has this contract and the "
                                  "feature level for it";
            }
        }
        if (!g->json && template_is_sample(&in->from, &s)) {
            s.is_omitted = true;
            s.comment =
                s.stand_in != NULL
                    ? s.comment
                    : arena_printf(&in->arena, "%sRequired; this is an example.", s.comment);
        }
        if (!s.is_omitted || !g->json) {
            printed.list[printed.count++] = s;
        }
    }
    return printed;
}

static void print_settings(const struct given *g, struct template_input *in)
{
    const struct template_settings printed = settings_to_print(g, in);
    struct buf yaml;
    if (g->json) {
        show_json_line(json_pack("{s:s,s:o}", "template", in->from.source.name, "settings",
                                 provenance_settings_json(&printed, &in->arena)));
        return;
    }
    buf_init_in(&yaml, &in->arena, TEMPLATE_ARENA_MAX / 16);
    template_settings_print(&printed, "", &yaml);
    printf("# Settings for the template %s. An omitted setting keeps the value shown here,\n"
           "# unless it is shown as a comment.\n"
           "# A term takes one value or a dated list: [19 pct, 20 pct from 2027-01-01]\n\n",
           in->from.source.name);
    (void)fwrite(yaml.data, 1, yaml.size, stdout);
}

static json_t *output_json(const struct output *o)
{
    const struct rules_facts *facts = rules_program_facts(o->built.compiled.program);
    char day[11];
    rules_day_print(facts->effective, day);
    return json_pack("{s:s,s:I,s:s,s:I,s:o,s:o?}", "contract", o->built.output.source.name,
                     "version", (json_int_t)facts->version, "effective", day, "based_on",
                     (json_int_t)o->step->based_on, "file", show_text(bytes_text(o->path)),
                     "policy_file",
                     o->policy_path == NULL ? NULL : show_text(bytes_text(o->policy_path)));
}

static void print_output(const struct output *o, const char *when)
{
    printf("Wrote %s version %lld to %s%s%s\n%s: concordat proposal new contract %s\n",
           o->built.output.source.name,
           (long long)rules_program_facts(o->built.compiled.program)->version, o->path,
           o->policy_path == NULL ? "" : " and ", o->policy_path == NULL ? "" : o->policy_path,
           when, o->path);
}

static void report(const struct given *g, struct template_input *in, const struct output *outputs,
                   size_t count)
{
    const struct template_build *built = &outputs[0].built;
    json_auto_t *warnings = template_report(in, built);
    const char *example = template_example_text(in, built);
    if (g->json) {
        json_t *line = output_json(&outputs[0]);
        json_t *later = json_array();
        for (size_t i = 1; i < count; i++) {
            json_array_append_new(later, output_json(&outputs[i]));
        }
        json_object_set(line, "warnings", warnings);
        json_object_set_new(line, "example", show_text(bytes_text(example)));
        json_object_set_new(line, "later", later);
        show_json_line(line);
    } else {
        printf("%s\n", example);
        for (size_t i = 0; i < count; i++) {
            print_output(&outputs[i], i == 0 ? "Next" : "Once the previous version is deployed");
        }
    }
}

static err blame_input(const struct given *g, err e, struct errtext *reterr)
{
    return failed(e) ? err_wrapf(reterr, e, "%s",
                                 given_value(g, given_has(g, "settings") ? "settings" : "replaces"))
                     : e;
}

static err build_output(const struct given *g, struct template_input *in, struct bytes previous,
                        struct output *o, struct errtext *reterr)
{
    const struct template_source *source = &o->built.output.source;
    err e = template_build(&in->from, &o->step->settings, previous, &in->env, &o->built, reterr);
    e = failed(e) ? e : template_check_level(in, &o->built, reterr);
    e = failed(e) ? e : template_check_values(&in->from, &o->built, reterr);
    TRY(blame_input(g, e, reterr));
    TRY(template_check_overwrite(g, o->path, source->text, &in->arena, reterr));
    if (source->policy.size == 0) {
        const char *other = policy_file_beside(o->path, &in->arena);
        return other == NULL ? err_ok()
                             : err_fail(reterr, ERR_INVALID,
                                        "%s is not from this template, but would be proposed with "
                                        "%s; move it beside the template, or remove it",
                                        other, o->path);
    }
    o->policy_path =
        arena_printf(&in->arena, "%.*s.access", (int)(strrchr(o->path, '.') - o->path), o->path);
    return template_check_overwrite(g, o->policy_path, source->policy, &in->arena, reterr);
}

static err write_output(const struct output *o, struct arena *a, struct errtext *reterr)
{
    if (o->policy_path != NULL) {
        TRY(keyfile_write_public(o->policy_path, o->built.output.source.policy, reterr));
    }
    template_warn_overridden(o->step);
    template_note_withheld(o->step, a);
    return keyfile_write_public(o->path, o->built.output.source.text, reterr);
}

/* The first step goes to --out NAME.rules, later ones to NAME-DATE.rules; all of them or none. */
static err write_steps(const struct given *g, struct session *s, struct template_input *in,
                       const struct upgrade_step *first, struct bytes previous,
                       struct errtext *reterr)
{
    const char *out = given_value(g, "out");
    struct output *outputs = arena_new(&in->arena, UPGRADE_STEPS_MAX, sizeof *outputs);
    size_t count = 0;
    err e = err_ok();
    for (const struct upgrade_step *step = first; step != NULL && !failed(e); step = step->next) {
        struct output *o = &outputs[count++];
        o->step = step;
        o->path =
            step == first
                ? out
                : arena_printf(&in->arena, "%.*s-%s.rules", (int)(strrchr(out, '.') - out), out,
                               template_settings_text(&step->settings, SETTING_EFFECTIVE, ""));
        e = build_output(g, in, previous, o, reterr);
        previous = o->built.output.source.text;
    }
    for (size_t i = 0; i < count && !failed(e); i++) {
        e = write_output(&outputs[i], &in->arena, reterr);
    }
    if (!failed(e)) {
        report(g, in, outputs, count);
    }
    const struct applications *apps = applications_of(g);
    if (!failed(e) && apps != NULL && s != NULL && !given_has(g, "replaces")) {
        apps->offer_hold_roles(g, s, outputs[0].built.compiled.program, out);
    }
    for (size_t i = 0; i < count; i++) {
        template_close(&outputs[i].built.compiled);
    }
    return e;
}

static err source_of_file(void *ctx, int64_t number, struct bytes *ret, struct errtext *reterr)
{
    const struct contract_template *file = ctx;
    *ret = file->source.text;
    return err_ok();
}

/* The ledger's versions if the file is the latest of them; otherwise only the file. */
static err find_history(struct session *s, struct contract_template *file,
                        struct version_history *ret)
{
    const struct rules_facts *facts = rules_program_facts(file->program);
    struct deployed_version *only = arena_new(file->arena, 1, sizeof *only);
    struct get_contract_reply *latest = NULL;
    struct version_list deployed;
    *only = (struct deployed_version){facts->version, facts->effective};
    *ret = (struct version_history){.versions = only,
                                    .count = 1,
                                    .partial = facts->replaces != 0,
                                    .source = source_of_file,
                                    .ctx = file};
    (void)rules_day_in_zone(rules_time_of_ns(clock_system().wall_ns(NULL)), "UTC", &ret->today);
    if (s == NULL) {
        return err_ok();
    }
    TRY(version_list_fetch(s, file->arena, &deployed));
    const struct contract_versions *c = version_list_find(&deployed, facts->contract);
    if (c == NULL) {
        return err_ok();
    }
    TRY(version_fetch(s, facts->contract, 0, &latest));
    if (bytes_equal(latest->text, file->source.text)) {
        *ret = c->history;
    } else if (latest->contract.version > (uint64_t)facts->version) {
        return err_fail(&s->why, ERR_INVALID,
                        "the ledger already has version %llu; `concordat contract get %s` prints "
                        "the file for --replaces",
                        (unsigned long long)latest->contract.version, c->name);
    }
    return err_ok();
}

/* Writes the first version, or those that continue `base`. */
static err write_versions(const struct given *g, struct session *s, struct template_input *in,
                          const struct upgrade_base *base, struct errtext *reterr)
{
    struct upgrade_plan plan;
    if (base == NULL) {
        const struct upgrade_step only = {.settings = in->settings, .overridden = ""};
        return write_steps(g, s, in, &only, bytes_of(NULL, 0), reterr);
    }
    TRY(blame_input(
        g, template_upgrade_plan(&in->from, base->history, &base->request, &plan, reterr), reterr));
    return write_steps(g, s, in, plan.first, base->text, reterr);
}

/* With a ledger, writes only what that ledger would take. */
static err write_if_fitting(const struct given *g, struct session *s, struct template_input *in,
                            const struct upgrade_base *base, struct errtext *reterr)
{
    struct fit_target target = {.registry = in->registry, .draft = true};
    struct template_output first = {.merged_signers = NULL};
    if (s == NULL) {
        return write_versions(g, s, in, base, reterr);
    }
    TRY(fit_target_fetch(s, &in->arena, &target));
    const err e = base == NULL ? template_render(&in->from, &in->settings, 1, &first, reterr)
                               : template_render_upgrade(base, &in->from, &in->settings,
                                                         &first.source, reterr);
    TRY(blame_input(g, e, reterr));
    if (first.source.text.size > 0) {
        TRY(contract_fit_require(&target, &first.source, "this command again", &in->arena));
    }
    return write_versions(g, s, in, base, reterr);
}

static err render_upgrade(const struct given *g, struct session *s, struct template_input *in,
                          struct errtext *reterr)
{
    struct template_source previous = {.name = "previous"};
    struct contract_template file = {0};
    struct version_history history;
    struct upgrade_base base = {.history = &history, .request = template_upgrade_request(g, in)};
    base.request.even_unchanged = true;
    TRY(template_file_read(given_value(g, "replaces"), &in->arena, &previous.text, reterr));
    err e = template_open(&previous, &in->env, &in->arena, &file, reterr);
    e = blame_input(g, failed(e) ? e : find_history(s, &file, &history), reterr);
    if (!failed(e)) {
        base.version = rules_program_facts(file.program)->version;
        base.text = previous.text;
        e = write_if_fitting(g, s, in, &base, reterr);
    }
    template_close(&file);
    return e;
}

static err render_first(const struct given *g, struct session *s, struct template_input *in,
                        struct errtext *reterr)
{
    const struct optional_parts *parts = &in->from.optional;
    TRY(template_settings_complete(&in->settings, &in->safeguards, reterr));
    for (size_t i = 0; i < parts->count; i++) {
        const struct optional_part *part = &parts->list[i];
        if (in->from.source.delivered && !optional_part_has_label(part) &&
            template_settings_find(&in->settings, SETTING_USES, part->contract) == NULL) {
            return err_fail(reterr, ERR_INVALID,
                            "this contract is limited by %s, which the ledger lacks. Deploy that "
                            "first, or give its name there with --uses %s=NAME",
                            part->contract, part->contract);
        }
    }
    return write_if_fitting(g, s, in, NULL, reterr);
}

static int run_with(const struct given *g, struct session *s, struct errtext *why)
{
    struct template_input in;
    err e = template_input_open(g, s, &in, why);
    if (!failed(e) && given_has(g, "print-settings")) {
        print_settings(g, &in);
    } else if (!failed(e) && given_has(g, "replaces")) {
        e = render_upgrade(g, s, &in, why);
    } else if (!failed(e)) {
        e = render_first(g, s, &in, why);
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
    if (given_has(g, "add")) {
        return contract_add_module(g);
    }
    if (print ? input || out != NULL : !input || out == NULL) {
        return complain(EXIT_USAGE, "give either --print-settings, or --settings and --out");
    }
    if ((given_has(g, "drop-pending") || given_has(g, "repair")) && !given_has(g, "replaces")) {
        return complain(EXIT_USAGE, "--drop-pending and --repair need --replaces");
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
    "TEMPLATE is a delivered contract, such as community, care, tax or vote, or\n"
    "the path of any contract source. The command tests the template, compiles the\n"
    "result and shows an example with your values. It needs no key and submits\n"
    "nothing. If the ledger has versions with later dates, --replaces also writes\n"
    "NAME-DATE.rules for each, so that the change lasts.",
    OPTIONS,
    "  concordat contract new community --print-settings > hill.yaml\n"
    "  concordat contract new community --settings hill.yaml --out hill.rules\n"
    "  concordat contract new community --settings hill.yaml --replaces hill.rules \\\n"
    "      --effective $(date -d '+2 months' +%Y-%m-01) --out hill-2.rules\n"
    "  concordat contract new heat.rules --add bank --signer manager --account wallet\n",
    run};
