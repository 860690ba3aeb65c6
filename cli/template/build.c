#include "cli/template/build.h"

#include "rules/model/program.h"

err template_build(const struct contract_template *t, const struct template_settings *settings,
                   struct bytes previous, const struct rules_env *env, struct template_build *ret,
                   struct errtext *reterr)
{
    const struct template_source source = {.name = "previous", .text = previous};
    struct contract_template old = {0};
    err e;
    *ret = (struct template_build){.violations = NULL};
    if (previous.size == 0) {
        TRY(template_render(t, settings, 1, &ret->output, reterr));
    } else {
        TRY_GOTO(e, done, template_open(&source, env, t->arena, &old, reterr));
        const int64_t last = old.program->facts.version;
        /* The successor check refuses a number that cannot grow. */
        TRY_GOTO(e, done,
                 template_render(t, settings, last + (last < INT64_MAX), &ret->output, reterr));
    }
    TRY_GOTO(e, done, template_open(&ret->output.source, env, t->arena, &ret->compiled, reterr));
    TRY_GOTO(e, done, template_test(&ret->compiled, reterr));
    TRY_GOTO(e, done, template_violations(t, &ret->output, &ret->violations, reterr));
    if (old.program != NULL) {
        e = rules_successor_check(old.program, ret->compiled.program, reterr);
    }
done:
    template_close(&old);
    return e;
}
