#include "gateway/job_profiles.h"

#include <errno.h>
#include <limits.h>
#include <unistd.h>

#include <jansson.h>

#include "base/require.h"

enum { ARENA_BYTES_MAX = 1 << 20, AUTHORITIES_MAX = 32 };

/* `path` is relative to the folder of the file `beside`, or to the working directory if that is
 * "". */
static json_t *absolute(const struct job_profiles *r, const char *beside, const char *path)
{
    const char *slash = strrchr(beside, '/');
    if (path[0] == '/') {
        return json_string_nocheck(path);
    }
    return json_sprintf("%s%s%.*s%s", beside[0] == '/' ? "" : r->here, beside[0] == '/' ? "" : "/",
                        slash == NULL ? 0 : (int)(slash - beside + 1), beside, path);
}

/* Takes the path. */
static err usable(struct job_profiles *r, json_t *path, int mode, const char **ret,
                  struct errtext *reterr)
{
    if (path == NULL || json_string_length(path) >= PATH_MAX) {
        json_decref(path);
        return err_fail(reterr, ERR_INVALID, "a path is too long, or not UTF-8");
    }
    *ret = arena_text(&r->arena, bytes_text(json_string_value(path)));
    json_decref(path);
    return access(*ret, mode) == 0 ? err_ok()
                                   : err_fail(reterr, ERR_IO, "%s: %s", *ret, strerror(errno));
}

static err take_authorities(struct job_profiles *r, struct errtext *reterr)
{
    const json_t *named = json_object_get(r->network->profile, "ca");
    const char *path = "";
    r->authorities = json_array();
    TRY(usable(r, absolute(r, "", r->settings->authority), R_OK, &path, reterr));
    json_array_append_new(r->authorities, json_string_nocheck(path));
    for (size_t i = 0; i < json_array_size(named) && i + 1 < AUTHORITIES_MAX; i++) {
        const char *one = json_string_value(json_array_get(named, i));
        if (one == NULL) {
            return err_fail(reterr, ERR_INVALID, "a list of PEM files is expected");
        }
        TRY(usable(r, absolute(r, r->settings->profile, one), R_OK, &path, reterr));
        json_array_append_new(r->authorities, json_string_nocheck(path));
    }
    return err_ok();
}

static err take_officer(struct job_profiles *r, json_t *profile, struct errtext *reterr)
{
    json_t *officers = json_object_get(profile, "officers");
    void *first = json_object_iter(officers);
    const char *key = json_string_value(json_object_iter_value(first));
    if (json_object_size(officers) != 1 || key == NULL ||
        json_object_size(json_object_get(profile, "governance")) > 0 ||
        json_object_size(json_object_get(profile, "parties")) > 0) {
        return err_fail(reterr, ERR_INVALID,
                        "%s: give it one key under \"officers\", and none under \"governance\" or "
                        "\"parties\"",
                        r->registrar);
    }
    if (!json_equal(json_object_get(profile, "ledger_id"),
                    json_object_get(r->network->profile, "ledger_id"))) {
        return err_fail(reterr, ERR_INVALID, "%s: its ledger_id is not that of `profile`",
                        r->registrar);
    }
    r->officer = arena_text(&r->arena, bytes_text(json_object_iter_key(first)));
    return usable(r, absolute(r, r->registrar, key), R_OK, &key, reterr);
}

static err take_registrar(struct job_profiles *r, struct errtext *reterr)
{
    json_t *profile = NULL;
    TRY(usable(r, absolute(r, "", r->settings->registrar), R_OK, &r->registrar, reterr));
    TRY(network_load(r->registrar, &profile, reterr));
    const err e = take_officer(r, profile, reterr);
    json_decref(profile);
    return e;
}

err job_profiles_open(struct job_profiles *r, const struct settings *s, const struct network *n,
                      struct errtext *reterr)
{
    char here[PATH_MAX];
    *r = (struct job_profiles){.settings = s, .network = n};
    arena_init(&r->arena, ARENA_BYTES_MAX);
    r->here = arena_text(&r->arena, bytes_text(getcwd(here, sizeof here) != NULL ? here : ""));
    err e = usable(r, absolute(r, "", s->desk), X_OK, &r->program, reterr);
    TRY(failed(e) ? err_wrapf(reterr, e, "desk") : e);
    e = take_authorities(r, reterr);
    TRY(failed(e) ? err_wrapf(reterr, e, "%s: ca", s->profile) : e);
    e = s->registrar != NULL ? take_registrar(r, reterr) : e;
    return failed(e) ? err_wrapf(reterr, e, "registrar") : e;
}

void job_profiles_close(struct job_profiles *r)
{
    json_decref(r->authorities);
    arena_done(&r->arena);
}

static json_t *begin_profile(const struct job_profiles *r)
{
    const json_t *known = r->network->profile;
    json_t *profile = json_pack("{sO sO s[{sO ss}] sO}", "origin", json_object_get(known, "origin"),
                                "ledger_id", json_object_get(known, "ledger_id"), "nodes", "name",
                                json_object_get(json_array_get(r->network->shown, 0), "name"),
                                "address", r->settings->node_address, "ca", r->authorities);
    require(profile != NULL);
    return profile;
}

static char *end_profile(json_t *profile)
{
    char *text = json_dumps(profile, JSON_COMPACT);
    json_decref(profile);
    return text;
}

char *job_profiles_of_person(const struct job_profiles *r, const char *party,
                             const struct failover_node *via)
{
    json_t *profile = begin_profile(r);
    if (via != NULL) {
        json_object_set_new(profile, "nodes",
                            json_pack("[{ss ss}]", "name", via->name, "address", via->address));
    }
    json_object_set_new(profile, "person", json_string(party));
    json_object_set_new(profile, "session", json_string("session"));
    return end_profile(profile);
}

char *job_profiles_of_public(const struct job_profiles *r)
{
    const char *party = r->settings->public_party;
    json_t *profile = begin_profile(r);
    json_object_set_new(profile, "person", json_string(party));
    json_object_set_new(profile, "parties", json_pack("{ss}", party, "party.key"));
    return end_profile(profile);
}

static char *end_token_profile(const struct job_profiles *r, json_t *profile,
                               const struct settings_token *token)
{
    json_object_set_new(profile, "cert", absolute(r, "", token->certificate));
    json_object_set_new(profile, "key", absolute(r, "", token->private_key));
    return end_profile(profile);
}

char *job_profiles_of_status(const struct job_profiles *r, const struct settings_token *token)
{
    json_t *profile = begin_profile(r);
    json_t *nodes = json_object_get(profile, "nodes");
    json_t *ours = json_array_get(nodes, 0);
    const json_t *all = json_object_get(r->network->profile, "nodes");
    json_object_update(ours, json_array_get(r->network->shown, 0));
    for (size_t i = 0; i < json_array_size(all); i++) {
        json_t *node = json_copy(json_array_get(all, i));
        /* A profile needs an address for each node, and any node may answer at one. */
        json_object_update_missing_new(node,
                                       json_pack("{ss}", "address", r->settings->node_address));
        if (!json_equal(json_object_get(node, "name"), json_object_get(ours, "name"))) {
            json_array_append(nodes, node);
        }
        json_decref(node);
    }
    return end_token_profile(r, profile, token);
}

char *job_profiles_of_token(const struct job_profiles *r, const struct settings_token *token)
{
    json_t *profile = begin_profile(r);
    json_t *nodes = json_object_get(profile, "nodes");
    const json_t *ours = json_object_get(json_array_get(nodes, 0), "name");
    const json_t *all = json_object_get(r->network->profile, "nodes");
    for (size_t i = 0; i < json_array_size(all) && json_array_size(r->authorities) > 1; i++) {
        json_t *node = json_array_get(all, i);
        if (json_object_get(node, "address") != NULL &&
            !json_equal(json_object_get(node, "name"), ours)) {
            json_array_append(nodes, node);
        }
    }
    return end_token_profile(r, profile, token);
}
