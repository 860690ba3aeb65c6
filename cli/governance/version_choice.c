#include "cli/governance/version_choice.h"

#include "base/require.h"
#include "cli/template/provenance.h"
#include "cli/template/upgrade.h"
#include "crypto/sha256.h"
#include "rules/model/program.h"

/* ---- the rule ---- */

static err try_version(struct fit_target *t, const struct version_request *r,
                       const struct contract_template *candidate, struct version_choice *c,
                       struct obstacle *ret, struct errtext *reterr)
{
    *ret = (struct obstacle){.commands = ""};
    c->rendered = (struct template_source){.name = NULL};
    TRY(r->render(r->ctx, candidate, &c->settings, &c->rendered, reterr));
    return c->rendered.text.size == 0
               ? err_ok()
               : contract_fit(t, &c->rendered, candidate->arena, ret, reterr);
}

/* An optional part with a label is printed only where it works, so it is never a mere default. */
static bool is_labelled_part(const struct contract_template *t, const struct template_setting *s)
{
    for (size_t i = 0; s->kind == SETTING_USES && i < t->optional.count; i++) {
        if (strcmp(t->optional.list[i].contract, s->name) == 0) {
            return optional_part_has_label(&t->optional.list[i]);
        }
    }
    return false;
}

/* `--print-settings` lists the defaults of the newest version, and those must not rule out the
 * earlier ones. A value of the user's own does. Returns the keys that were dropped. */
static const char *drop_new_defaults(const struct version_request *r, struct version_choice *c)
{
    struct arena *a = r->wanted->arena;
    const char *dropped = "";
    c->settings.count = 0;
    for (size_t i = 0; i < r->settings->count; i++) {
        const struct template_setting *s = &r->settings->list[i];
        const struct template_setting *preset =
            template_settings_find(&r->wanted->defaults, s->kind, s->name);
        if (preset != NULL && setting_equal(s, preset) && !is_labelled_part(r->wanted, s) &&
            template_settings_find(&c->earlier.defaults, s->kind, s->name) == NULL) {
            dropped = arena_printf(a, "%s%s %s", dropped, dropped[0] == '\0' ? ", without" : ",",
                                   setting_key(s, a));
        } else {
            c->settings.list[c->settings.count++] = *s;
        }
    }
    return dropped;
}

static err try_earlier(struct fit_target *t, const struct version_request *r,
                       const struct template_source *released, struct version_choice *c,
                       struct errtext *reterr)
{
    const struct contract_template *wanted = r->wanted;
    struct template_source source = *released;
    struct obstacle obstacle;
    require(released->release != NULL);
    source.conditions = wanted->source.conditions;
    template_close(&c->earlier);
    TRY(template_open(&source, &wanted->program->env, wanted->arena, &c->earlier, reterr));
    const char *dropped = drop_new_defaults(r, c);
    TRY(try_version(t, r, &c->earlier, c, &obstacle, reterr));
    c->replaced = obstacle.reason == NULL;
    c->notice =
        arena_printf(wanted->arena,
                     "delivered %s version %lld does not fit this ledger (%s); using version %lld "
                     "of release %s%s",
                     source.name, (long long)wanted->program->facts.version, c->obstacle.reason,
                     (long long)c->earlier.program->facts.version, source.release, dropped);
    return err_ok();
}

err version_choose(struct fit_target *t, const struct version_request *request,
                   struct version_choice *ret, struct errtext *reterr)
{
    *ret = (struct version_choice){.settings = *request->settings};
    TRY(try_version(t, request, request->wanted, ret, &ret->obstacle, reterr));
    const struct template_source *source = template_unedited(&request->wanted->source);
    while (ret->obstacle.reason != NULL && !ret->replaced && source != NULL) {
        source = template_earlier(source);
        const err e = source == NULL ? err_ok() : try_earlier(t, request, source, ret, reterr);
        if (failed(e) && !err_is(e, ERR_INVALID) && !err_is(e, ERR_LIMIT)) {
            return e;
        }
    }
    return err_ok();
}

void version_choice_warn(const struct version_choice *c, const char *contract, const char *last)
{
    if (c->replaced) {
        complain(EXIT_DONE, "warning: %s: %s", contract, c->notice);
    } else if (c->obstacle.commands[0] != '\0') {
        complain(EXIT_DONE, "warning: %s does not fit this ledger: %s", contract,
                 c->obstacle.reason);
    } else {
        return;
    }
    complain(EXIT_DONE,
             "to upgrade %s, run these in order; after each vote, repeat a command that has "
             "warned:%s\n  %s",
             contract, c->obstacle.commands, last);
}

/* ---- files ---- */

static bool is_rendered(struct bytes text, struct arena *a, struct provenance *ret)
{
    template_provenance(text, a, ret);
    return ret->status == PROVENANCE_VERIFIED && ret->version == 1;
}

static err as_delivered(void *ctx, const struct contract_template *candidate,
                        const struct template_settings *settings, struct template_source *ret,
                        struct errtext *reterr)
{
    *ret = candidate->source;
    return err_ok();
}

/* The user has seen the file's values, so they stay where the candidate's defaults differ. */
static err with_same_values(void *ctx, const struct contract_template *candidate,
                            const struct template_settings *settings, struct template_source *ret,
                            struct errtext *reterr)
{
    const struct contract_template *wanted = ctx;
    struct template_settings values = *settings;
    struct template_output output;
    TRY(template_inherit_settings(candidate, wanted, settings, &values, reterr));
    TRY(template_render(candidate, &values, 1, &output, reterr));
    *ret = output.source;
    return err_ok();
}

/* Finds the template of a file, and how it was made. False if the user has edited either part. */
static bool find_origin(const struct template_source *file, struct arena *a,
                        struct provenance *ret_rendered, struct template_source *ret)
{
    const struct template_source *source = template_unedited(file);
    if (source == NULL && is_rendered(file->text, a, ret_rendered) &&
        (file->policy.size == 0 ||
         bytes_equal(file->policy, ret_rendered->rendered.source.policy))) {
        source = template_by_hash(ret_rendered->template_hash);
    }
    if (source != NULL) {
        *ret = *source;
    }
    return source != NULL;
}

bool version_file_is_delivered(const struct template_source *file, struct arena *a)
{
    struct provenance origin;
    struct template_source source;
    return find_origin(file, a, &origin, &source);
}

static void warn_of_file(const struct fit_target *t, const struct version_request *r,
                         const struct version_choice *c)
{
    struct arena *a = r->wanted->arena;
    const char *template_name = r->wanted->source.name;
    const bool rendered = r->render == with_same_values;
    const char *contract = rendered ? template_settings_text(r->settings, SETTING_NAME, "")
                                    : arena_text(a, r->wanted->program->facts.contract);
    const char *path = t->file != NULL
                           ? t->file
                           : arena_printf(a, "%s/%s.rules", CONCORDAT_CONTRACTS, template_name);
    if (c->replaced || t->session != NULL) { /* no command changes a genesis */
        version_choice_warn(c, contract,
                            rendered && c->replaced
                                ? fit_upgrade_command(template_name, bytes_text(contract), a)
                                : fit_deploy_command(t, path, a));
    }
}

err version_choose_file(struct fit_target *t, struct template_source *file, struct arena *a,
                        struct errtext *reterr)
{
    struct provenance origin = {.status = PROVENANCE_NONE};
    struct template_source source;
    struct contract_template wanted = {0};
    struct version_choice choice = {.replaced = false};
    if (!find_origin(file, a, &origin, &source)) {
        return err_ok();
    }
    const bool rendered = origin.status == PROVENANCE_VERIFIED;
    const struct version_request request = {&wanted, &origin.rendered.settings,
                                            rendered ? with_same_values : as_delivered, &wanted};
    struct rules_registry *registry = rules_registry_default();
    const struct rules_env env = {registry, sha256, RULES_LEVEL_LAST};
    if (!rendered) {
        source.policy = file->policy;
    }
    err e = template_open(&source, &env, a, &wanted, reterr);
    e = failed(e) ? e : version_choose(t, &request, &choice, reterr);
    if (!failed(e)) {
        warn_of_file(t, &request, &choice);
    }
    if (!failed(e) && choice.replaced) {
        file->text = choice.rendered.text;
        /* A policy would add readers that the user has left out. */
        if (file->policy.size > 0) {
            file->policy = choice.rendered.policy;
        }
    }
    template_close(&choice.earlier);
    template_close(&wanted);
    rules_registry_free(registry);
    return e;
}
