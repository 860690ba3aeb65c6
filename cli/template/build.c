#include "cli/template/build.h"

#include "cli/template/required.h"
#include "rules/model/program.h"

/* If the result does not compile because of an optional part, names its setting. */
static err blame_level(const struct contract_template *t, const struct template_settings *settings,
                       uint32_t level, err e, struct errtext *reterr)
{
    const uint32_t on = template_parts_on(t, settings);
    for (size_t i = 0; i < t->optional.count; i++) {
        const uint32_t needed = (on >> i & 1) != 0 ? template_level_needed(t, (uint32_t)1 << i) : 0;
        if (needed > level && needed <= RULES_LEVEL_LAST && needed > template_level_needed(t, 0)) {
            return setting_refuse(
                template_settings_find(settings, SETTING_USES, t->optional.list[i].contract),
                reterr,
                "needs feature level %u, and the ledger has level %u; raise it with `concordat "
                "upgrade raise`, or omit this setting",
                needed, level);
        }
    }
    return e;
}

err template_build(const struct contract_template *t, const struct template_settings *settings,
                   struct bytes previous, const struct rules_env *env, struct template_build *ret,
                   struct errtext *reterr)
{
    const struct template_source source = {.name = "previous", .text = previous};
    struct contract_template old = {0};
    err e;
    *ret = (struct template_build){.missing = ""};
    if (previous.size == 0) {
        TRY(template_render(t, settings, 1, &ret->output, reterr));
    } else {
        TRY_GOTO(e, done, template_open(&source, env, t->arena, &old, reterr));
        const int64_t last = old.program->facts.version;
        /* The successor check refuses a number that cannot grow. */
        TRY_GOTO(e, done,
                 template_render(t, settings, last + (last < INT64_MAX), &ret->output, reterr));
    }
    e = template_open(&ret->output.source, env, t->arena, &ret->compiled, reterr);
    if (failed(e)) {
        e = blame_level(t, settings, env->level, e, reterr);
        goto done;
    }
    if (t->source.release == NULL) { /* an earlier release's contract must render as it did */
        TRY_GOTO(e, done, template_check_charges(&ret->compiled, reterr));
    }
    TRY_GOTO(e, done, template_test(&ret->compiled, reterr));
    ret->missing =
        template_missing_settings(t, &ret->output.settings, old.program == NULL ? NULL : &old);
    TRY_GOTO(e, done, template_violations(t, &ret->output, &ret->violations, reterr));
    if (old.program != NULL) {
        e = rules_successor_check(old.program, ret->compiled.program, reterr);
    }
done:
    template_close(&old);
    return e;
}
