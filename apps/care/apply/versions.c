#include "apps/care/apply/versions.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/common/directory/registry.h"
#include "apps/common/retention/hold_seats.h"
#include "cli/governance/template_upgrades.h"
#include "cli/template/header.h"
#include "cli/template/review.h"

#define CHILDHOOD_YEARS "18" /* a parent's mandate must be able to last that long */

enum {
    HOLDS_CUSTODIANS_MAX = 7,
    CARE_VERSION_MIN = 7, /* the first of the template `care` on which the commands record */
};

struct planner {
    struct run *run;
    struct template_input in; /* its settings are those that the file asks for */
    const char *name;
    const struct contract_versions *deployed; /* NULL: it is new */
    struct planned_version **end;
};

/* The deployed version whose settings an upgrade continues. */
struct base {
    struct template_header header;
    struct contract_template compiled; /* its defaults are the values that the header omits */
};

/* ---- settings ---- */

/* Skips what this template does not offer. */
static err put(struct planner *p, enum setting_kind kind, const char *name, const char *text)
{
    if (text == NULL || template_settings_find(&p->in.from.defaults, kind, name) == NULL) {
        return err_ok();
    }
    return template_settings_put(&p->in.settings, setting_of(kind, name, text, &p->in.arena),
                                 &p->run->session->why);
}

static err put_term_unless_stated(struct planner *p, const char *name, const char *text)
{
    if (template_settings_find(&p->in.settings, SETTING_TERM, name) != NULL) {
        return err_ok();
    }
    return put(p, SETTING_TERM, name, text);
}

static const char *stated_title(const struct scheme_file *f, enum care_contract contract)
{
    return f->titles[contract] == NULL && contract == CONTRACT_CARE ? f->title
                                                                    : f->titles[contract];
}

/* What would change the decisions of a running scheme is a default only for a new one. */
static err put_defaults_of_new(struct planner *p, enum care_contract contract)
{
    const struct scheme_file *f = p->run->file;
    const char *title = f->title != NULL ? f->title : f->name;
    if (contract != CONTRACT_CARE) {
        title = RUN_TEXT(p->run, "%s (%s)", title, CARE_TEMPLATES[contract].suffix);
    }
    TRY(put(p, SETTING_TITLE, "", stated_title(f, contract) == NULL ? title : NULL));
    TRY(put(p, SETTING_EFFECTIVE, "", f->effective));
    TRY(put(p, SETTING_USES, CARE_TEMPLATES[CONTRACT_CARE].used_as, f->contracts[CONTRACT_CARE]));
    TRY(put(p, SETTING_USES, HOLDS_CONTRACT, HOLDS_CONTRACT));
    return put_term_unless_stated(p, "longest_years", CHILDHOOD_YEARS);
}

static err put_settings(struct planner *p, enum care_contract contract)
{
    const struct run *r = p->run;
    const struct scheme_file *f = r->file;
    p->in.settings = f->terms[contract];
    TRY(put(p, SETTING_NAME, "", p->name));
    TRY(put(p, SETTING_TITLE, "", stated_title(f, contract)));
    TRY(put(p, SETTING_ZONE, "", f->zone));
    TRY(put(p, SETTING_TERM, "laws", f->laws));
    for (size_t i = 0; i < CARE_ROLES; i++) {
        TRY(put(p, SETTING_PARTY, CARE_ROLE_NAMES[i],
                p->deployed == NULL || r->is_stated[i] ? r->roles[i] : NULL));
    }
    for (size_t i = 0; i < CONTRACT_CARE; i++) {
        TRY(put(p, SETTING_USES, CARE_TEMPLATES[i].used_as, f->contracts[i]));
    }
    return p->deployed == NULL ? put_defaults_of_new(p, contract) : err_ok();
}

/* ---- rendering ---- */

/* `before` is NULL for a first version. */
static const char *differences(struct planner *p, const struct base *before,
                               const struct template_settings *after)
{
    struct run *r = p->run;
    const char *text = "";
    if (before != NULL &&
        strcmp(before->header.hash, template_identity(&p->in.from.source, &p->in.arena)) != 0) {
        text = RUN_TEXT(r, "\ntemplate %s: version %lld -> %lld", before->header.name,
                        (long long)before->header.version,
                        (long long)rules_program_facts(p->in.from.program)->version);
    }
    for (const struct template_setting *s = after->list; s < after->list + after->count; s++) {
        const struct template_setting *old =
            before == NULL ? NULL
                           : template_settings_find(&before->header.settings, s->kind, s->name);
        if (before != NULL && old == NULL) {
            old = template_settings_find(&before->compiled.defaults, s->kind, s->name);
        }
        if (s->kind == SETTING_NAME ||
            (old != NULL && (s->kind == SETTING_EFFECTIVE || setting_equal(old, s)))) {
            continue;
        }
        text = RUN_TEXT(r, "%s\n%s: %s%s%s", text, setting_key(s, &r->arena),
                        old == NULL ? "" : setting_display(old, &r->arena),
                        old == NULL ? "" : " -> ", setting_display(s, &r->arena));
    }
    return text;
}

/* The example's events are long, so only its result is shown. */
static const char *preview(struct planner *p, const struct template_build *built)
{
    const struct contract_template *t = &p->in.from;
    const char *text = "";
    for (const struct template_setting *d = t->defaults.list;
         p->deployed == NULL && d < t->defaults.list + t->defaults.count; d++) {
        if (d->needs_review &&
            template_settings_find(&built->output.settings, d->kind, d->name) == NULL) {
            text = RUN_TEXT(p->run, "%s\n%s: %s (the default; check before use)", text,
                            setting_key(d, t->arena), setting_display(d, t->arena));
        }
    }
    if (strcmp(t->source.name, CARE_TEMPLATES[CONTRACT_CARE].name) != 0) {
        return text;
    }
    const char *example = template_example_text(&p->in, built);
    const char *result = strstr(example, "by:\n");
    return RUN_TEXT(p->run, "%s\n%s%s", text,
                    result == NULL ? "" : "With these terms, the worked example changes balances ",
                    result == NULL ? example : result);
}

static err add_version(struct planner *p, const struct template_build *built,
                       const struct base *before)
{
    struct run *r = p->run;
    const struct template_output *out = &built->output;
    if (built->compiled.missing_measures[0] != '\0') {
        return err_fail(&r->session->why, ERR_INVALID,
                        "the ledger lacks a measure: concordat proposal new action measure_add "
                        "--arg 'line=%.*s'",
                        (int)strcspn(built->compiled.missing_measures, "\n"),
                        built->compiled.missing_measures);
    }
    if (built->missing[0] != '\0') {
        return err_fail(&r->session->why, ERR_INVALID,
                        "%s has no default for %s; check the current rule, and give it under "
                        "`terms` for %s, as a file from `concordat care new` does",
                        p->name, built->missing, p->in.from.source.name);
    }
    if (built->violations != NULL) {
        return err_fail(&r->session->why, ERR_INVALID, "%s: %s", p->name,
                        violation_text(built->violations, &r->arena));
    }
    struct planned_version *v = arena_new(&r->arena, 1, sizeof *v);
    *v = (struct planned_version){
        .contract = p->name,
        .what = before == NULL
                    ? RUN_TEXT(r, "deploy %s", p->name)
                    : RUN_TEXT(r, "upgrade %s to version %lld from %s", p->name,
                               (long long)rules_program_facts(built->compiled.program)->version,
                               template_settings_text(&out->settings, SETTING_EFFECTIVE, "")),
        .differences = before != NULL || r->is_dry ? differences(p, before, &out->settings) : "",
        .text = arena_copy(&r->arena, out->source.text),
        .policy = arena_copy(&r->arena, out->source.policy),
    };
    if (r->is_dry) {
        v->differences = RUN_TEXT(r, "%s%s", v->differences, preview(p, built));
    }
    *p->end = v;
    p->end = &v->next;
    return err_ok();
}

static err render(struct planner *p, const struct template_settings *settings,
                  struct bytes previous, const struct base *before)
{
    struct template_build built;
    err e =
        template_build(&p->in.from, settings, previous, &p->in.env, &built, &p->run->session->why);
    e = failed(e) ? e : add_version(p, &built, before);
    template_close(&built.compiled);
    return e;
}

/* ---- upgrades ---- */

/* The header's name is empty if the version was not rendered from a delivered template. */
static err read_header(struct planner *p, int64_t version, struct get_contract_reply **ret_reply,
                       struct template_header *ret)
{
    TRY(version_fetch(p->run->session, bytes_text(p->name), (uint64_t)version, ret_reply));
    if (!template_header_read((*ret_reply)->text, &p->in.arena, ret) || ret->edited ||
        !ret->delivered) {
        ret->name[0] = '\0';
    }
    return err_ok();
}

/* What the versions that govern some day from a given one on have in them. */
struct survey {
    bool has_old_rules; /* of an earlier template */
    bool ignores_holds;
};

static err survey_versions(struct planner *p, int32_t day, struct survey *ret)
{
    const struct version_history *h = &p->deployed->history;
    const char *identity = template_identity(&p->in.from.source, &p->in.arena);
    for (*ret = (struct survey){0}; day < INT32_MAX; day = version_next_date(h, day)) {
        const struct deployed_version *v = version_in_force(h, h->count, day);
        struct get_contract_reply *reply = NULL;
        struct template_header header;
        if (v == NULL) {
            continue;
        }
        TRY(read_header(p, v->number, &reply, &header));
        if (header.name[0] != '\0') {
            ret->has_old_rules |= strcmp(header.hash, identity) != 0;
            ret->ignores_holds |=
                template_settings_find(&header.settings, SETTING_USES, HOLDS_CONTRACT) == NULL;
        }
    }
    return err_ok();
}

/* A new release applies from the first day, so that it reaches open claims and earlier months.
 * Other changes begin today, or with a version that is still to come. */
static err choose_first_day(struct planner *p, const char **ret)
{
    struct run *r = p->run;
    const struct version_history *h = &p->deployed->history;
    int32_t day = version_next_date(h, INT32_MIN);
    struct survey found;
    *ret = given_value(r->given, "effective");
    if (*ret != NULL) {
        return err_ok();
    }
    TRY(survey_versions(p, day, &found));
    if (found.has_old_rules) {
        *ret = setting_day(day, &r->arena);
        return err_ok();
    }
    day = h->today;
    for (size_t i = 0; i < h->count; i++) {
        if (h->versions[i].effective > day) {
            day = h->versions[i].effective;
        }
    }
    *ret = setting_day(day, &r->arena);
    return err_ok();
}

static err render_steps(struct planner *p, const struct upgrade_step *first, struct bytes previous)
{
    struct run *r = p->run;
    for (const struct upgrade_step *step = first; step != NULL; step = step->next) {
        struct planned_version **added = p->end;
        struct get_contract_reply *base = NULL;
        struct base before;
        TRY(read_header(p, step->based_on, &base, &before.header));
        if (!given_has(r->given, "replace-policy") && template_has_own_policy(&p->in.from, base)) {
            return err_fail(&r->session->why, ERR_INVALID,
                            "its read policy is not the template's; give --replace-policy, or "
                            "upgrade it with `contract new --replaces` first");
        }
        const struct template_source source = {.name = p->name, .text = base->text};
        err e =
            template_open(&source, &p->in.env, &p->in.arena, &before.compiled, &r->session->why);
        e = failed(e) ? e : render(p, &step->settings, previous, &before);
        template_close(&before.compiled);
        TRY(e);
        template_warn_overridden(step);
        (*added)->follows_planned = step != first;
        previous = (*added)->text;
    }
    return err_ok();
}

static err plan_changes(struct planner *p, const char *first_day, struct bytes latest)
{
    struct upgrade_plan plan;
    TRY(put(p, SETTING_EFFECTIVE, "", first_day));
    const struct upgrade_request request = {
        .changes = &p->in.settings, .env = &p->in.env, .repair = true};
    TRY(template_upgrade_plan(&p->in.from, &p->deployed->history, &request, &plan,
                              &p->run->session->why));
    return render_steps(p, plan.first, latest);
}

/* A hold must protect the rows of all days, so this change reaches back to the first one. It goes
 * alone, because the others begin later. Days that keep the rules of an earlier release are left
 * out. */
static err connect_holds(struct planner *p, bool has_changes, struct bytes latest)
{
    struct run *r = p->run;
    const struct version_history *h = &p->deployed->history;
    int32_t day = version_next_date(h, INT32_MIN);
    struct survey found;
    TRY(survey_versions(p, day, &found));
    if (found.ignores_holds && has_changes) {
        run_then(r,
                 RUN_TEXT(r,
                          "once these versions are deployed, an institution runs `concordat care "
                          "apply %s` again, to connect " HOLDS_CONTRACT,
                          r->path));
        return err_ok();
    }
    while (found.has_old_rules) {
        day = version_next_date(h, day);
        TRY(survey_versions(p, day, &found));
    }
    if (!found.ignores_holds) {
        return err_ok();
    }
    p->in.settings.count = 0;
    TRY(put(p, SETTING_NAME, "", p->name));
    TRY(put(p, SETTING_USES, HOLDS_CONTRACT, HOLDS_CONTRACT));
    return plan_changes(p, setting_day(day, &r->arena), latest);
}

/* A change from the first day on takes the register along, which saves a second upgrade. */
static err include_holds(struct planner *p, const char *first_day, bool *ret_included)
{
    int32_t day = INT32_MAX;
    struct survey found = {0};
    (void)rules_day_parse(bytes_text(first_day), &day);
    if (day <= version_next_date(&p->deployed->history, INT32_MIN)) {
        TRY(survey_versions(p, day, &found));
    }
    *ret_included = found.ignores_holds;
    return put(p, SETTING_USES, HOLDS_CONTRACT, found.ignores_holds ? HOLDS_CONTRACT : NULL);
}

/* Such a version of the care contract would pay days that have no highest rate. */
static err require_old_days_replaced(struct planner *p, const char *first_day)
{
    const struct version_history *h = &p->deployed->history;
    const int32_t earliest = version_next_date(h, INT32_MIN);
    int32_t replaced_from = INT32_MAX;
    (void)rules_day_parse(bytes_text(first_day), &replaced_from);
    for (int32_t day = earliest; day < replaced_from; day = version_next_date(h, day)) {
        struct get_contract_reply *reply = NULL;
        struct template_header header;
        TRY(read_header(p, version_in_force(h, h->count, day)->number, &reply, &header));
        if (strcmp(header.name, CARE_TEMPLATES[CONTRACT_CARE].name) == 0 &&
            header.version < CARE_VERSION_MIN) {
            return err_fail(&p->run->session->why, ERR_INVALID,
                            "days before %s would keep version %lld of the template, on which no "
                            "command records; upgrade without --effective",
                            first_day, (long long)header.version);
        }
    }
    return err_ok();
}

static err plan_upgrade(struct planner *p)
{
    struct run *r = p->run;
    struct get_contract_reply *latest = NULL;
    struct template_header header;
    struct planned_version **const end = p->end;
    const char *day = NULL;
    bool is_connected = false;
    TRY(read_header(p, 0, &latest, &header));
    if (header.name[0] == '\0') {
        run_report(r, STEP_KEPT, p->name,
                   "it is not from a delivered template; change it with `proposal new contract`");
        return err_ok();
    }
    if (strcmp(header.name, p->in.from.source.name) != 0) {
        return err_fail(&r->session->why, ERR_INVALID,
                        "it is from template %s, not %s; check `name` and `contracts`", header.name,
                        p->in.from.source.name);
    }
    TRY(choose_first_day(p, &day));
    TRY(require_old_days_replaced(p, day));
    TRY(include_holds(p, day, &is_connected));
    TRY(plan_changes(p, day, latest->text));
    return is_connected ? err_ok() : connect_holds(p, p->end != end, latest->text);
}

/* ---- all contracts ---- */

static err open_template(struct planner *p, const char *template, const char *name)
{
    p->name = name;
    p->deployed = version_list_find(&p->run->deployed, bytes_text(name));
    arena_reset(&p->run->session->arena);
    return template_input_open_named(p->run->given, p->run->session, template, NULL, &p->in,
                                     &p->run->session->why);
}

static err plan_contract(struct planner *p, enum care_contract contract)
{
    TRY(open_template(p, CARE_TEMPLATES[contract].name, p->run->file->contracts[contract]));
    TRY(put_settings(p, contract));
    return p->deployed != NULL ? plan_upgrade(p) : render(p, &p->in.settings, bytes_text(""), NULL);
}

/* Other services share the directory, so a scheme does not upgrade it. */
/* A register from the ledger's founding knows no mandates, so guardians could not dispute their
 * wards' bank accounts. Its events are all dated today, so no earlier day changes. */
static err admit_guardians(struct planner *p)
{
    struct run *r = p->run;
    const struct version_history *h = &p->deployed->history;
    const char *mandates = CARE_TEMPLATES[CONTRACT_MANDATES].used_as;
    struct get_contract_reply *latest = NULL;
    struct template_header header;
    TRY(read_header(p, 0, &latest, &header));
    if (header.name[0] == '\0' ||
        template_settings_find(&header.settings, SETTING_USES, mandates) != NULL) {
        return err_ok();
    }
    if (header.edited) {
        run_report(r, STEP_KEPT, p->name,
                   "it differs from its template; so that guardians can dispute their wards' bank "
                   "accounts, let its next version read the scheme's mandates");
        return err_ok();
    }
    TRY(put(p, SETTING_USES, mandates, r->file->contracts[CONTRACT_MANDATES]));
    return plan_changes(p, setting_day(version_next_date(h, INT32_MIN), &r->arena), latest->text);
}

static err plan_directory(struct planner *p)
{
    TRY(open_template(p, "directory", REGISTRY_CONTRACT));
    if (p->deployed != NULL) {
        return admit_guardians(p);
    }
    TRY(put(p, SETTING_NAME, "", REGISTRY_CONTRACT));
    TRY(put(p, SETTING_USES, CARE_TEMPLATES[CONTRACT_MANDATES].used_as,
            p->run->file->contracts[CONTRACT_MANDATES]));
    TRY(put(p, SETTING_PARTY, "trustee", p->run->roles[ROLE_AUDITOR]));
    return render(p, &p->in.settings, bytes_text(""), NULL);
}

static err plan_holds(struct planner *p)
{
    struct run *r = p->run;
    int number = 0;
    TRY(open_template(p, "holds", HOLDS_CONTRACT));
    TRY(put(p, SETTING_NAME, "", HOLDS_CONTRACT));
    TRY(put(p, SETTING_EFFECTIVE, "", r->file->effective));
    for (const struct file_funder *f = r->file->funders; f != NULL; f = f->next) {
        if (number == HOLDS_CUSTODIANS_MAX) {
            run_warn(r, RUN_TEXT(r,
                                 "%s is no custodian of " HOLDS_CONTRACT ", whose roles are all "
                                 "taken; a custodian must place its legal holds",
                                 f->party));
            continue;
        }
        TRY(put(p, SETTING_PARTY, RUN_TEXT(r, "custodian_%d", ++number), f->party));
    }
    TRY(put(p, SETTING_PARTY, "archivist_1", r->roles[ROLE_PAYER]));
    return render(p, &p->in.settings, bytes_text(""), NULL);
}

/* A funder or payer may have joined since the register was deployed. */
static err plan_seats(struct planner *p)
{
    struct run *r = p->run;
    struct hold_seats_plan plan;
    TRY(open_template(p, "holds", HOLDS_CONTRACT));
    json_auto_t *funders = json_array();
    json_auto_t *payer = json_pack("[s]", r->roles[ROLE_PAYER]);
    json_auto_t *warnings = json_array();
    for (const struct file_funder *f = r->file->funders; f != NULL; f = f->next) {
        json_array_append_new(funders, json_string(f->party));
    }
    const err e = hold_seats_plan(p->deployed, (struct hold_seats_wanted){funders, payer}, &p->in,
                                  warnings, &plan);
    for (size_t i = 0; i < json_array_size(warnings); i++) {
        run_warn(r, json_string_value(json_array_get(warnings, i)));
    }
    TRY(e);
    return render_steps(p, plan.first, plan.previous);
}

static void warn_of_short_mandates(struct run *r)
{
    const struct template_setting *years =
        template_settings_find(&r->file->terms[CONTRACT_MANDATES], SETTING_TERM, "longest_years");
    if (years != NULL && strtol(years->values[years->count - 1].text, NULL, 10) <
                             strtol(CHILDHOOD_YEARS, NULL, 10)) {
        run_warn(r, "with longest_years below " CHILDHOOD_YEARS
                    ", a parent's mandate ends before her child is of age");
    }
}

err versions_plan(struct run *r, struct planned_version **ret)
{
    struct planner p = {.run = r, .end = ret};
    *ret = NULL;
    warn_of_short_mandates(r);
    const bool has_holds = version_list_find(&r->deployed, bytes_text(HOLDS_CONTRACT)) != NULL;
    err e = has_holds ? plan_seats(&p) : plan_holds(&p);
    template_input_close(&p.in);
    for (enum care_contract contract = 0; contract < CARE_CONTRACTS && !failed(e); contract++) {
        e = plan_contract(&p, contract);
        template_input_close(&p.in);
    }
    if (!failed(e)) { /* it reads the mandates */
        e = plan_directory(&p);
        template_input_close(&p.in);
    }
    return failed(e) ? err_wrapf(&r->session->why, e, "%s: %s", r->path, p.name) : e;
}
