#include "cli/template/required.h"

#include <string.h>

#include "rules/model/program.h"

/* A delivered template, or an edited copy that still has its contract's name. Any other source has
 * its author's own parties. */
static bool has_sample_parties(const struct contract_template *t)
{
    const char *heading =
        arena_printf(t->arena, "\ncontract %.*s version ", BYTES_ARG(t->program->facts.contract));
    for (size_t i = 0; i < TEMPLATES_CURRENT; i++) {
        const struct bytes text = TEMPLATES[i].text;
        if (memmem(text.data, text.size, heading, strlen(heading)) != NULL) {
            return true;
        }
    }
    return false;
}

static bool ends_with(const char *text, const char *end)
{
    return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

/* A percentage or a fee. One of zero charges nobody. */
static bool is_rate(const struct template_setting *term)
{
    const char *value = term->values[0].text;
    const bool is_zero = value[strspn(value, "0.")] == ' ';
    return !is_zero && (ends_with(value, " pct") || ends_with(term->name, "_fee"));
}

bool template_is_sample(const struct contract_template *t, const struct template_setting *preset)
{
    if (t->source.release != NULL) {
        return false; /* it only serves to render an earlier release's contracts again */
    }
    if (preset->kind == SETTING_PARTY) {
        return has_sample_parties(t);
    }
    return preset->kind == SETTING_TERM && preset->needs_review && is_rate(preset);
}

static bool is_in(const struct template_settings *settings, const struct template_setting *preset)
{
    return template_settings_find(settings, preset->kind, preset->name) != NULL;
}

const char *template_missing_settings(const struct contract_template *t,
                                      const struct template_settings *given,
                                      const struct contract_template *previous)
{
    const char *keys = "";
    for (size_t i = 0; i < t->defaults.count; i++) {
        const struct template_setting *preset = &t->defaults.list[i];
        const bool has_value = is_in(given, preset) || preset->stand_in != NULL ||
                               (previous != NULL && is_in(&previous->defaults, preset));
        if (!has_value && template_is_sample(t, preset)) {
            keys = arena_printf(t->arena, "%s%s%s", keys, keys[0] == '\0' ? "" : ", ",
                                setting_key(preset, t->arena));
        }
    }
    return keys;
}
