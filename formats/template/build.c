#include "formats/template/build.h"

#include "formats/template/header.h"
#include "formats/template/values.h"
#include "rules/model/program.h"

/* NULL before the term's first date. */
static const char *value_on(const struct template_setting *s, int32_t day)
{
    const char *text = NULL;
    for (size_t i = 0; i < s->count && s->values[i].from <= day; i++) {
        text = s->values[i].text;
    }
    return text;
}

static bool same_text(const char *a, const char *b)
{
    return a != NULL && b != NULL && strcmp(a, b) == 0;
}

/* Puts the old values before the new ones. A new version can read a term at an earlier date, for
 * example to correct an invoice. */
static err keep_history(const struct template_setting *old, int32_t effective, struct arena *a,
                        struct template_setting *s, struct errtext *reterr)
{
    struct setting_value *values = arena_new(a, old->count + s->count, sizeof *values);
    const int32_t start = s->values[0].from > effective ? s->values[0].from : effective;
    size_t count = 0;
    for (; count < old->count && old->values[count].from < start; count++) {
        values[count] = old->values[count];
    }
    for (size_t i = 0; i < s->count; i++) {
        const struct setting_value v = s->values[i];
        const bool superseded = i + 1 < s->count && s->values[i + 1].from <= start;
        if (v.from < start && (v.from != SETTING_UNDATED || superseded) &&
            !same_text(v.text, value_on(old, v.from))) {
            return setting_refuse(s, reterr,
                                  "'%s' would change the time before the effective date; the "
                                  "values so far are %s",
                                  setting_dated(v.text, v.from, a), setting_display(old, a));
        }
        if (!superseded && (count == 0 || !same_text(v.text, values[count - 1].text))) {
            values[count++] = (struct setting_value){v.text, v.from < start ? start : v.from};
        }
    }
    s->values = values;
    s->count = count;
    return err_ok();
}

/* The recorded settings that still exist, and the old values of defaults that have changed. */
static err inherit(const struct contract_template *t, const struct contract_template *old,
                   const struct template_settings *recorded, struct template_settings *ret,
                   struct errtext *reterr)
{
    for (size_t i = 0; i < t->defaults.count; i++) {
        const struct template_setting *d = &t->defaults.list[i];
        const struct template_setting *set = template_settings_find(recorded, d->kind, d->name);
        const struct template_setting *had =
            template_settings_find(&old->defaults, d->kind, d->name);
        if (set != NULL || (had != NULL && !setting_equal(had, d))) {
            struct template_setting kept = set != NULL ? *set : *had;
            kept.line = 0;
            TRY(template_settings_put(ret, kept, reterr));
        }
    }
    return err_ok();
}

static err effective_day(const struct contract_template *old,
                         const struct template_settings *changes, int32_t *ret,
                         struct errtext *reterr)
{
    const struct template_setting *s = template_settings_find(changes, SETTING_EFFECTIVE, "");
    if (s == NULL || !rules_day_parse(bytes_text(s->values[0].text), ret)) {
        return err_fail(reterr, ERR_INVALID, "effective: an upgrade needs its first day");
    }
    return *ret > old->program->facts.effective
               ? err_ok()
               : setting_refuse(s, reterr, "must be after %s, when the previous version began",
                                template_settings_text(&old->defaults, SETTING_EFFECTIVE, ""));
}

static err render_next(const struct contract_template *t, const struct template_settings *given,
                       const struct contract_template *old, struct template_build *ret,
                       struct errtext *reterr)
{
    struct template_header header;
    struct template_settings changes;
    struct template_settings merged = {.count = 0};
    int32_t effective = 0;
    if (!template_header_read(old->source.text, t->arena, &header) || header.edited ||
        old->program->facts.version == INT64_MAX) {
        return err_fail(reterr, ERR_INVALID,
                        "the previous version was written or edited by hand, and rendering would "
                        "discard that; upgrade it with `propose contract`");
    }
    if (strcmp(header.name, t->source.name) == 0 && header.version > t->program->facts.version) {
        return err_fail(reterr, ERR_INVALID,
                        "the previous version has a newer template (%s version %lld)", header.name,
                        (long long)header.version);
    }
    TRY(template_check_settings(t, given, &changes, reterr));
    TRY(inherit(t, old, &header.settings, &merged, reterr));
    /* Reported last: a repeated upgrade has the same date, and is merely unchanged. */
    struct errtext date_error;
    const err dated = effective_day(old, &changes, &effective, &date_error);
    bool unchanged = strcmp(header.hash, template_hash(t->source.text, t->arena)) == 0;
    for (struct template_setting *s = changes.list; s < changes.list + changes.count; s++) {
        const struct template_setting *had = template_settings_find(&merged, s->kind, s->name);
        had = had != NULL ? had : template_settings_find(&old->defaults, s->kind, s->name);
        if (s->kind == SETTING_TERM && had != NULL) {
            TRY(keep_history(had, effective, t->arena, s, reterr));
        }
        unchanged &= s->kind == SETTING_EFFECTIVE || (had != NULL && setting_equal(had, s));
        TRY(template_settings_put(&merged, *s, reterr));
    }
    ret->unchanged = unchanged;
    if (failed(dated)) {
        return err_fail(reterr, dated.code, "%s", date_error.text);
    }
    return template_render(t, &merged, old->program->facts.version + 1, &ret->output, reterr);
}

err template_build(const struct contract_template *t, const struct template_settings *settings,
                   struct bytes previous, const struct rules_env *env, struct template_build *ret,
                   struct errtext *reterr)
{
    const struct template_source source = {.name = "previous", .text = previous};
    struct contract_template old = {0};
    err e;
    *ret = (struct template_build){.unchanged = false};
    if (previous.size == 0) {
        TRY(template_render(t, settings, 1, &ret->output, reterr));
    } else {
        TRY_GOTO(e, done, template_open(&source, env, t->arena, &old, reterr));
        TRY_GOTO(e, done, render_next(t, settings, &old, ret, reterr));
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
