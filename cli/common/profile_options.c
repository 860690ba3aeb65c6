#include "cli/common/profile_options.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/common/key_source.h"
#include "clients/core/request.h"

static err read_key(const struct profile *p, struct sign_key **ret, struct errtext *reterr)
{
    return key_source_open(profile_key_path(p, p->party), ret, reterr);
}

static void warn(const char *text)
{
    report_warning("%s", text);
}

const char *profile_choose_path(const struct given *g, char at_home[PATH_MAX])
{
    const char *path = given_value(g, "profile");
    if (path == NULL) {
        path = getenv("CONCORDAT_PROFILE");
    }
    if (path == NULL && getenv("HOME") != NULL) {
        snprintf(at_home, PATH_MAX, "%s/.config/concordat/profile.json", getenv("HOME"));
        path = at_home;
    }
    return path;
}

bool profile_available(const struct given *g)
{
    char at_home[PATH_MAX];
    const char *path = profile_choose_path(g, at_home);
    return path != NULL && (path != at_home || access(path, F_OK) == 0);
}

err profile_load_file(const char *path, struct profile *ret, struct errtext *reterr)
{
    const struct profile_host host = {.read_key = read_key, .warn = warn};
    return profile_read(path, &host, ret, reterr);
}

err profile_load(const struct given *g, struct profile *ret, struct errtext *reterr)
{
    char at_home[PATH_MAX];
    const char *path = profile_choose_path(g, at_home);
    *ret = (struct profile){0};
    if (path == NULL) {
        return err_fail(reterr, ERR_NOT_FOUND, "no profile: give --profile FILE");
    }
    const err e = profile_load_file(path, ret, reterr);
    if (err_is(e, ERR_NOT_FOUND) || err_is(e, ERR_CORRUPT)) {
        const struct errtext cause = *reterr;
        return err_fail(reterr, ERR_INVALID, "%s (a profile is needed: --profile FILE)",
                        cause.text);
    }
    return e;
}

const char *profile_only_party(const struct profile *p)
{
    const char *only = NULL;
    size_t count = 0;
    for (size_t i = 0; i < p->key_count; i++) {
        if (strncmp(p->keys[i].name, "ledger.", strlen("ledger.")) != 0) {
            only = p->keys[i].name;
            count++;
        }
    }
    return p->party != NULL ? p->party : count == 1 ? only : NULL;
}

err signers_add(struct signers *s, const char *party, const char *path, struct errtext *reterr)
{
    if (s->count == SIGNATURES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "a request has at most %d signatures", SIGNATURES_MAX);
    }
    TRY(key_source_open(path, &s->list[s->count].key, reterr));
    s->list[s->count++].party = party;
    return err_ok();
}

err signers_add_party(struct signers *s, const struct profile *p, const char *party,
                      struct errtext *reterr)
{
    const char *path = profile_key_path(p, party);
    if (path == NULL) {
        return err_fail(reterr, ERR_INVALID,
                        "%s: no key of '%s'; add its key file under \"parties\"", p->path, party);
    }
    return signers_add(s, party, path, reterr);
}
