#include "cli/governance/templates.h"

#include <ctype.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/utf8.h"
#include "cli/common/contract_paths.h"
#include "cli/common/law.h"
#include "cli/common/measures.h"
#include "cli/common/policy_file.h"
#include "cli/common/policy_level.h"
#include "cli/common/source_map.h"
#include "cli/governance/optional_contracts.h"
#include "cli/template/accounts.h"
#include "cli/template/review.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "ledger/state/level.h"

err template_file_read(const char *path, struct arena *a, struct bytes *ret, struct errtext *reterr)
{
    struct buf file;
    buf_init_in(&file, a, CONTRACT_BYTES_MAX);
    TRY(keyfile_read_public(path, &file, reterr));
    *ret = buf_bytes(&file);
    return file.size > 0 ? err_ok() : err_fail(reterr, ERR_INVALID, "%s: is empty", path);
}

err template_check_overwrite(const struct given *g, const char *path, struct bytes content,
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

/* The file's stem, reduced to the characters that a header can record. */
static const char *name_of(const char *path, struct arena *a)
{
    const char *file = strrchr(path, '/') == NULL ? path : strrchr(path, '/') + 1;
    char *name = arena_printf(a, "%.*s", TEMPLATE_NAME_MAX, file);
    char *dot = strrchr(name, '.');
    if (dot != NULL && dot != name) {
        *dot = '\0';
    }
    for (char *c = name; *c != '\0'; c++) {
        if (!isalnum((unsigned char)*c) && strchr(".-", *c) == NULL) {
            *c = '_';
        }
    }
    return name;
}

/* Reads the file that has the template's name and this extension, if there is one. */
static err read_companion_file(const char *template_path, const char *extension, struct arena *a,
                               struct bytes *ret, struct errtext *reterr)
{
    const char *path = contract_companion(template_path, extension, a);
    struct stat file;
    if (path == NULL || stat(path, &file) != 0 || file.st_size == 0) {
        return err_ok();
    }
    return policy_file_read(path, a, ret, reterr); /* it normalizes what editors add */
}

/* Ignoring it would make the next version's read policy wider than the deployed one. */
static err refuse_exact_file(const char *template_path, struct arena *a, struct errtext *reterr)
{
    const char *path = contract_companion(template_path, ".exact", a);
    if (path == NULL || access(path, F_OK) != 0) {
        return err_ok();
    }
    return err_fail(reterr, ERR_INVALID,
                    "%s: a template has one read policy; move these statements into its .access "
                    "file as `access 2`, delete each `allow` that a line `without` names, and "
                    "remove this file and the setting `exact_reads`",
                    path);
}

static err find_source(const char *name, struct arena *a, struct template_source *ret,
                       struct test_files *ret_tests, struct errtext *reterr)
{
    const struct template_source *delivered = template_by_name(name);
    if (delivered != NULL) {
        *ret = *delivered;
        return err_ok();
    }
    if (access(name, F_OK) != 0) {
        const char *names = TEMPLATES[0].name;
        for (size_t i = 1; i < TEMPLATES_CURRENT; i++) {
            names = arena_printf(a, "%s, %s", names, TEMPLATES[i].name);
        }
        return err_fail(reterr, ERR_INVALID, "%s is neither a file nor a delivered template: %s",
                        name, names);
    }
    struct bytes text = {0};
    TRY(source_load(name, SOURCE_CONTRACT, a, &text, reterr));
    if (text.size == 0) {
        return err_fail(reterr, ERR_INVALID, "%s: is empty", name);
    }
    delivered = template_by_hash(template_hash(text, a));
    *ret = delivered != NULL ? *delivered
                             : (struct template_source){.name = name_of(name, a), .text = text};
    TRY(test_folder_read(name, a, ret_tests, reterr));
    if (ret_tests->count > 0) {
        ret->example = test_folder_example(ret_tests);
    }
    TRY(read_companion_file(name, ".conditions", a, &ret->conditions, reterr));
    TRY(ret->exact.size > 0 ? err_ok() : refuse_exact_file(name, a, reterr));
    const char *policy = policy_file_beside(name, a);
    return policy == NULL ? err_ok() : policy_file_read(policy, a, &ret->policy, reterr);
}

static err read_settings(const char *path, struct template_input *in, struct errtext *reterr)
{
    if (path != NULL) {
        struct bytes yaml = {0};
        TRY(template_file_read(path, &in->arena, &yaml, reterr));
        const err e = template_settings_parse(yaml, &in->arena, &in->settings, reterr);
        if (failed(e)) {
            return err_wrapf(reterr, e, "%s", path);
        }
    }
    return template_check_accounts(&in->settings, reterr);
}

/* Compiles and tests a template. template_open reports lines of the expanded text, so errors in a
 * source that was expanded are printed here, with the author's lines. */
static err open_tested(const struct template_source *source, const char *path,
                       const struct rules_env *env, struct template_input *in,
                       struct errtext *reterr)
{
    const struct source_file loaded = {path, source->text};
    const bool expanded = source_is_expanded(loaded, SOURCE_CONTRACT);
    const err e = template_open(source, env, &in->arena, &in->from, reterr);
    if (failed(e) && expanded && in->from.diag.line > 0) {
        source_report_diag(loaded, SOURCE_CONTRACT, &in->from.diag);
        return err_fail(reterr, e.code, "it does not compile");
    }
    TRY(e);
    const struct law_file file = {.program = in->from.program, .path = path};
    if (expanded && !law_own_tests_run(&file, NULL, NULL)) {
        return err_fail(reterr, ERR_INVALID, "its tests fail");
    }
    return template_test(&in->from, reterr);
}

err template_input_open_named(const struct given *g, struct session *s, const char *name,
                              const char *settings, struct template_input *ret,
                              struct errtext *reterr)
{
    struct template_source source = {0};
    struct test_files tests = {.count = 0};
    uint32_t level = LEVEL_KNOWN;
    *ret = (struct template_input){.default_registry = rules_registry_default()};
    arena_init(&ret->arena, TEMPLATE_ARENA_MAX);
    TRY(find_source(name, &ret->arena, &source, &tests, reterr));
    TRY(read_settings(settings, ret, reterr));
    if (s != NULL) {
        TRY(session_level(s, &level));
    }
    TRY(s != NULL ? registry_fetch(s, &ret->registry) : law_registry(g, &ret->registry, reterr));
    ret->level = level;
    ret->env = (struct rules_env){ret->registry, sha256,
                                  level < RULES_LEVEL_LAST ? level : RULES_LEVEL_LAST};
    const struct rules_env own = {source.delivered ? ret->default_registry : ret->registry, sha256,
                                  RULES_LEVEL_LAST};
    err e = open_tested(&source, name, &own, ret, reterr);
    if (!failed(e) && !test_files_run(&tests, ret->from.program, NULL, NULL)) {
        e = err_fail(reterr, ERR_INVALID, "its tests fail");
    }
    return failed(e) ? err_wrapf(reterr, e, "template %s", name) : e;
}

err template_input_open(const struct given *g, struct session *s, struct template_input *ret,
                        struct errtext *reterr)
{
    const char *effective = given_value(g, "effective");
    TRY(template_input_open_named(g, s, g->arguments[0], given_value(g, "settings"), ret, reterr));
    for (size_t i = 0; given_each(g, "uses", i) != NULL; i++) {
        const char *use = given_each(g, "uses", i);
        const size_t size = strcspn(use, "=");
        const char *contract = arena_text(&ret->arena, bytes_of(use, size));
        const char *deployed = use[size] == '=' ? use + size + 1 : contract;
        TRY(template_settings_put(
            &ret->settings, setting_of(SETTING_USES, contract, deployed, &ret->arena), reterr));
    }
    TRY(optional_contracts_find_safeguards(s, ret, reterr));
    if (effective == NULL) {
        return err_ok();
    }
    return template_settings_put(&ret->settings,
                                 setting_of(SETTING_EFFECTIVE, "", effective, &ret->arena), reterr);
}

void template_input_close(struct template_input *in)
{
    template_close(&in->from);
    rules_registry_free(in->registry);
    rules_registry_free(in->default_registry);
    arena_done(&in->arena);
}

struct upgrade_request template_upgrade_request(const struct given *g,
                                                const struct template_input *in)
{
    return (struct upgrade_request){.changes = &in->settings,
                                    .safeguards = &in->safeguards,
                                    .env = &in->env,
                                    .drop_pending = given_has(g, "drop-pending"),
                                    .repair = given_has(g, "repair")};
}

err template_render_upgrade(const struct upgrade_base *base,
                            const struct contract_template *candidate,
                            const struct template_settings *changes, struct template_source *ret,
                            struct errtext *reterr)
{
    struct upgrade_request request = base->request;
    struct upgrade_plan plan;
    struct template_output output = {.merged_signers = NULL};
    request.changes = changes;
    TRY(template_upgrade_plan(candidate, base->history, &request, &plan, reterr));
    if (plan.first != NULL) {
        /* The successor check refuses a number that cannot grow. */
        TRY(template_render(candidate, &plan.first->settings,
                            base->version + (base->version < INT64_MAX), &output, reterr));
    }
    *ret = output.source;
    return err_ok();
}

void template_warn_overridden(const struct upgrade_step *step)
{
    if (step->overridden[0] != '\0') {
        report_warning("%s: this replaces what was voted for %s: %s",
                       template_settings_text(&step->settings, SETTING_NAME, ""),
                       template_settings_text(&step->settings, SETTING_EFFECTIVE, ""),
                       step->overridden);
    }
}

void template_note_withheld(const struct upgrade_step *step, struct arena *a)
{
    for (const struct withheld_default *w = step->withheld; w != NULL; w = w->next) {
        const char *usual = setting_display(w->term, a);
        report_note(
            "%s: the new term %s is %s, which keeps the earlier behaviour; new "
            "contracts have %s. To opt in, now or in a later upgrade, give --settings a file "
            "with `terms: {%s: %s}`",
            template_settings_text(&step->settings, SETTING_NAME, ""), w->term->name,
            w->term->upgraded, usual, w->term->name, usual);
    }
}

static const char *example_fault(const struct contract_template *from,
                                 const struct template_build *built)
{
    struct buf unused;
    buf_init_in(&unused, from->arena, CONTRACT_BYTES_MAX);
    return template_example(from, built, &unused);
}

err template_check_level(const struct template_input *in, const struct template_build *built,
                         struct errtext *reterr)
{
    return policy_level_check(built->output.source.policy, in->level, reterr);
}

err template_check_values(const struct contract_template *from, const struct template_build *built,
                          struct errtext *reterr)
{
    if (built->missing[0] != '\0') {
        return err_fail(reterr, ERR_INVALID, "the template has no default for %s; add your own",
                        built->missing);
    }
    const struct violation *v = built->violations;
    for (; v != NULL && v->next != NULL; v = v->next) {
        report_error("%s", violation_text(v, from->arena));
    }
    const char *problem = v != NULL ? violation_text(v, from->arena) : example_fault(from, built);
    return problem == NULL ? err_ok() : err_fail(reterr, ERR_INVALID, "%s", problem);
}

json_t *template_report(struct template_input *in, const struct template_build *built)
{
    json_t *warnings = json_array();
    struct buf notes;
    buf_init_in(&notes, &in->arena, CONTRACT_BYTES_MAX);
    template_notes(&in->from, built, &notes);
    char *rest = arena_text(&in->arena, buf_bytes(&notes));
    for (const char *line = strsep(&rest, "\n"); rest != NULL; line = strsep(&rest, "\n")) {
        report_note("%s", line);
    }
    rest = arena_text(&in->arena, bytes_text(built->compiled.missing_measures));
    for (const char *line = strsep(&rest, "\n"); rest != NULL; line = strsep(&rest, "\n")) {
        const char *text = arena_printf(&in->arena,
                                        "the ledger needs a new measure: concordat proposal new "
                                        "action measure_add --arg 'line=%s'",
                                        line);
        report_warning("%s", text);
        json_array_append_new(warnings, json_string(text));
    }
    return warnings;
}

const char *template_example_text(struct template_input *in, const struct template_build *built)
{
    struct buf text;
    buf_init_in(&text, &in->arena, CONTRACT_BYTES_MAX);
    (void)template_example(&in->from, built, &text);
    char *example = arena_text(&in->arena, buf_bytes(&text));
    example[utf8_make_plain(example, text.size)] = '\0';
    return example;
}
