#include "cli/governance/handover_review.h"

#include <string.h>

#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "cli/template/header.h"
#include "clients/core/contract_fetch.h"
#include "crypto/sha256.h"
#include "rules/host/lookup.h"

struct handover {
    const struct version_list *deployed;
    const struct rules_registry *registry;
    int32_t day;
    struct bytes party, successor;
    json_t *kept;
};

/* The caller frees *ret, which is NULL if the text lacks `word` or is hidden from this profile. */
static err compile_version(const struct handover *h, const struct contract_versions *c,
                           const struct deployed_version *version, struct bytes word,
                           struct rules_program **ret)
{
    struct session *s = h->deployed->session;
    const struct get_contract_request q = {.name = bytes_text(c->name),
                                           .version = (uint64_t)version->number};
    struct get_contract_reply *r = NULL;
    struct rules_diag diag;
    struct bytes answer;
    SCOPED(arena) a = arena_empty(SESSION_ARENA); /* the session's may hold the proposal */
    *ret = NULL;
    get_contract_request_encode(&q, &s->request);
    err e = session_ask_into(s, METHOD_GET_CONTRACT, &a, &answer);
    e = failed(e) ? e : get_contract_reply_decode(answer, &a, &r, &s->why);
    if (!failed(e) &&
        (word.size == 0 || memmem(r->text.data, r->text.size, word.data, word.size) != NULL)) {
        *ret = law_compile_deployed(r->text, h->registry, &diag);
    }
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

/* A contract that begins after the handover counts with its latest version. */
static const struct deployed_version *version_on(const struct contract_versions *c, int32_t day)
{
    const struct deployed_version *found = version_in_force(&c->history, c->history.count, day);
    return found != NULL ? found : &c->history.versions[c->history.count - 1];
}

static void add_kept_roles(const struct handover *h, const struct rules_program *p)
{
    json_auto_t *roles = json_array();
    for (size_t i = 0; rules_role_name(p, i).size > 0; i++) {
        if (bytes_equal(rules_party_in_role(p, rules_role_name(p, i)), h->party)) {
            json_array_append_new(roles, show_text(rules_role_name(p, i)));
        }
    }
    if (json_array_size(roles) > 0) {
        json_array_append_new(h->kept, json_pack("{s:o,s:o,s:o,s:O}", "party", show_text(h->party),
                                                 "successor", show_text(h->successor), "contract",
                                                 show_text(rules_program_facts(p)->contract),
                                                 "roles", roles));
    }
}

static err review_party(const struct handover *h, const struct rules_program *proposed)
{
    add_kept_roles(h, proposed);
    for (const struct contract_versions *c = h->deployed->first; c != NULL; c = c->next) {
        struct rules_program *other = NULL;
        if (!bytes_equal(bytes_text(c->name), rules_program_facts(proposed)->contract)) {
            TRY(compile_version(h, c, version_on(c, h->day), h->party, &other));
        }
        if (other != NULL) {
            add_kept_roles(h, other);
        }
        rules_program_free(other);
    }
    return err_ok();
}

static bool is_reviewed(const json_t *kept, struct bytes party)
{
    for (size_t i = 0; i < json_array_size(kept); i++) {
        const json_t *name = json_object_get(json_array_get(kept, i), "party");
        if (bytes_equal(session_text(json_string_value(name)), party)) {
            return true;
        }
    }
    return false;
}

/* Such a role only followed another, so whoever is given it replaces nobody. */
static bool was_omitted(const struct handover *h, const struct rules_program *replaced,
                        struct bytes role)
{
    const struct template_source source = {.name = "replaced",
                                           .text = rules_program_facts(replaced)->text};
    const struct rules_env env = {h->registry, sha256, RULES_LEVEL_LAST};
    struct contract_template opened = {0};
    struct template_header header;
    struct errtext why;
    SCOPED(arena) a = arena_empty(TEMPLATE_ARENA_MAX);
    bool omitted = false;
    const char *name = arena_text(&a, role);
    if (template_header_read(source.text, &a, &header) && !header.edited &&
        template_settings_find(&header.settings, SETTING_PARTY, name) == NULL &&
        !failed(template_open(&source, &env, &a, &opened, &why))) {
        const struct template_setting *setting =
            template_settings_find(&opened.defaults, SETTING_PARTY, name);
        omitted = setting != NULL && setting->stand_in != NULL;
    }
    template_close(&opened);
    return omitted;
}

err handover_review(const struct version_list *deployed, const struct rules_registry *registry,
                    const struct rules_program *proposed, json_t *kept)
{
    const struct rules_facts *facts = rules_program_facts(proposed);
    const struct contract_versions *c = version_list_find(deployed, facts->contract);
    struct handover h = {deployed, registry, facts->effective, .kept = kept};
    struct rules_program *replaced = NULL;
    require(c != NULL);
    err e = compile_version(&h, c, version_on(c, h.day), bytes_text(""), &replaced);
    for (size_t i = 0; !failed(e) && replaced != NULL && rules_role_name(replaced, i).size > 0;
         i++) {
        h.party = rules_party_in_role(replaced, rules_role_name(replaced, i));
        h.successor = rules_party_in_role(proposed, rules_role_name(replaced, i));
        if (h.successor.size > 0 && !bytes_equal(h.party, h.successor) &&
            !is_reviewed(kept, h.party) &&
            !was_omitted(&h, replaced, rules_role_name(replaced, i))) {
            e = review_party(&h, proposed);
        }
    }
    rules_program_free(replaced);
    return e;
}
