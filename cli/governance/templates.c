#include "cli/governance/templates.h"

#include <ctype.h>
#include <unistd.h>

#include "base/limits.h"
#include "cli/common/law.h"
#include "cli/common/measures.h"
#include "cli/common/policy_file.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"

err template_file_read(const char *path, struct arena *a, struct bytes *ret, struct errtext *reterr)
{
    struct buf file;
    buf_init_in(&file, a, CONTRACT_BYTES_MAX);
    TRY(keyfile_read_public(path, &file, reterr));
    *ret = buf_bytes(&file);
    return file.size > 0 ? err_ok() : err_fail(reterr, ERR_INVALID, "%s: is empty", path);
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

static err find_source(const char *name, struct arena *a, struct template_source *ret,
                       struct errtext *reterr)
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
    TRY(template_file_read(name, a, &text, reterr));
    delivered = template_by_hash(template_hash(text, a));
    *ret = delivered != NULL ? *delivered
                             : (struct template_source){.name = name_of(name, a), .text = text};
    const char *policy = policy_file_beside(name, a);
    return policy == NULL ? err_ok() : policy_file_read(policy, a, &ret->policy, reterr);
}

static err read_settings(const struct given *g, struct template_input *in, struct errtext *reterr)
{
    const char *path = given_value(g, "settings");
    const char *effective = given_value(g, "effective");
    if (path != NULL) {
        struct bytes yaml = {0};
        TRY(template_file_read(path, &in->arena, &yaml, reterr));
        const err e = template_settings_parse(yaml, &in->arena, &in->settings, reterr);
        if (failed(e)) {
            return err_wrapf(reterr, e, "%s", path);
        }
    }
    if (effective == NULL) {
        return err_ok();
    }
    return template_settings_put(&in->settings,
                                 setting_of(SETTING_EFFECTIVE, "", effective, &in->arena), reterr);
}

err template_input_open(const struct given *g, struct session *s, struct template_input *ret,
                        struct errtext *reterr)
{
    struct template_source source = {0};
    uint32_t level = RULES_LEVEL_LAST;
    *ret = (struct template_input){.default_registry = rules_registry_default()};
    arena_init(&ret->arena, TEMPLATE_ARENA_MAX);
    TRY(find_source(g->arguments[0], &ret->arena, &source, reterr));
    TRY(read_settings(g, ret, reterr));
    if (s != NULL) {
        TRY(session_level(s, &level));
    }
    TRY(s != NULL ? registry_ask(s, &ret->registry) : law_registry(g, &ret->registry, reterr));
    ret->env = (struct rules_env){ret->registry, sha256,
                                  level < RULES_LEVEL_LAST ? level : RULES_LEVEL_LAST};
    const struct rules_env own = {source.delivered ? ret->default_registry : ret->registry, sha256,
                                  RULES_LEVEL_LAST};
    err e = template_open(&source, &own, &ret->arena, &ret->from, reterr);
    e = failed(e) ? e : template_test(&ret->from, reterr);
    return failed(e) ? err_wrapf(reterr, e, "template %s", g->arguments[0]) : e;
}

void template_input_close(struct template_input *in)
{
    template_close(&in->from);
    rules_registry_free(in->registry);
    rules_registry_free(in->default_registry);
    arena_done(&in->arena);
}
