#include "apps/common/directory/folder.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "apps/common/directory/folder_ledger.h"
#include "base/hex.h"
#include "base/name.h"
#include "cli/common/session.h"

enum {
    ROOT_PATH_MAX = PATH_MAX / 2, /* leaves room for the names inside */
    LEDGER_DIGITS = 16,           /* of the id, in the name of a ledger's subdirectory */
};

struct directory {
    bool named; /* by the user or the gateway */
    char root[ROOT_PATH_MAX];
    char ledger[FOLDER_LEDGER_SIZE];
    char ledger_root[ROOT_PATH_MAX + LEDGER_DIGITS + sizeof "/" FOLDER_LEDGER_PREFIX];
};

static void replace_broken_link(char root[ROOT_PATH_MAX])
{
    char fallback[ROOT_PATH_MAX];
    struct stat link;
    const bool is_broken = lstat(root, &link) == 0 && access(root, F_OK) != 0;
    const int size = snprintf(fallback, sizeof fallback, "%s" FOLDER_FALLBACK_SUFFIX, root);
    if (is_broken && size < ROOT_PATH_MAX && access(fallback, F_OK) == 0) {
        memcpy(root, fallback, (size_t)size + 1);
    }
}

/* False if the path is too long. */
static bool find_directory(const char *option, const struct profile *profile, struct directory *ret)
{
    const char *named = option != NULL ? option : getenv("CONCORDAT_DIRECTORY");
    const char *slash = strrchr(profile->path, '/');
    const int home_size = slash == NULL ? 0 : (int)(slash + 1 - profile->path);
    ret->named = named != NULL && named[0] != '\0';
    const int size = ret->named ? snprintf(ret->root, sizeof ret->root, "%s", named)
                                : snprintf(ret->root, sizeof ret->root, "%.*sdirectory", home_size,
                                           profile->path);
    if (!ret->named) {
        replace_broken_link(ret->root);
    }
    hex_encode(bytes_of(profile->ledger_id, sizeof profile->ledger_id), ret->ledger);
    snprintf(ret->ledger_root, sizeof ret->ledger_root, "%s/" FOLDER_LEDGER_PREFIX "%.*s",
             ret->root, LEDGER_DIGITS, ret->ledger);
    return size < ROOT_PATH_MAX;
}

static void clear_if_absent(char *path)
{
    if (access(path, F_OK) != 0) {
        path[0] = '\0';
    }
}

/* On entry, the folder's path is DIRECTORY/CONTRACT. */
static err choose_folder(const struct directory *d, struct session *s, const char *contract,
                         bool quiet, struct folder *f)
{
    char separate[PATH_MAX];
    enum folder_ledger ledger = FOLDER_OF_OTHER_LEDGER;
    snprintf(separate, sizeof separate, "%s/%s", d->ledger_root, contract);
    memcpy(f->claimant, d->ledger, sizeof f->claimant);
    if (access(separate, F_OK) == 0) {
        memcpy(f->path, separate, sizeof f->path);
        return err_ok();
    }
    TRY(folder_ledger_find(s, contract, f, &ledger));
    if (ledger == FOLDER_OF_NO_LEDGER && !d->named) {
        memcpy(f->fallback, separate, sizeof f->fallback);
    }
    if (ledger != FOLDER_OF_OTHER_LEDGER) {
        return err_ok();
    }
    if (!quiet) {
        report_warning("%s belongs to another ledger; %s %s", f->path,
                       d->named ? "to keep them apart, name another directory than"
                                : "this one uses",
                       d->named ? d->root : separate);
    }
    if (d->named) {
        f->claimant[0] = '\0';
    } else {
        memcpy(f->path, separate, sizeof f->path);
    }
    return err_ok();
}

static err locate(const char *option, struct session *s, const char *contract, bool quiet,
                  struct folder *ret)
{
    const char *staging = getenv("CONCORDAT_STAGING");
    struct directory d;
    *ret = (struct folder){.in_job = staging != NULL};
    if (!name_party_valid(bytes_text(contract))) {
        return err_fail(&s->why, ERR_INVALID, "'%s' is not the name of a contract", contract);
    }
    if (!find_directory(option, &s->profile, &d)) {
        return err_fail(&s->why, ERR_INVALID, "the directory's path has more than %d bytes",
                        ROOT_PATH_MAX - 1);
    }
    snprintf(ret->path, sizeof ret->path, "%s/%s", d.root, contract);
    if (staging == NULL) {
        return choose_folder(&d, s, contract, quiet, ret);
    }
    snprintf(ret->staging, sizeof ret->staging, "%s/%s", staging, contract);
    clear_if_absent(ret->staging);
    clear_if_absent(ret->path);
    return err_ok();
}

err folder_locate(const char *option, struct session *s, const char *contract, struct folder *ret)
{
    return locate(option, s, contract, true, ret);
}

err folder_open(const char *option, struct session *s, const char *contract, struct folder *ret)
{
    return locate(option, s, contract, false, ret);
}

bool folder_is_foreign(const struct folder *f)
{
    return !f->in_job && f->claimant[0] == '\0';
}

bool folder_default_directory(const struct profile *profile, char ret[PATH_MAX])
{
    struct directory d;
    const bool fits = find_directory(NULL, profile, &d);
    snprintf(ret, PATH_MAX, "%s", d.root);
    return fits;
}

static void add_contracts(const char *root, json_t *contracts)
{
    struct dirent **files = NULL;
    const int count = scandir(root, &files, NULL, alphasort);
    for (int i = 0; i < count; i++) {
        const char *name = files[i]->d_name;
        char path[PATH_MAX];
        struct stat facts;
        snprintf(path, sizeof path, "%s/%s", root, name);
        if (name_party_valid(bytes_text(name)) && stat(path, &facts) == 0 &&
            S_ISDIR(facts.st_mode)) {
            json_object_set_new(contracts, name, json_true());
        }
        free(files[i]);
    }
    free((void *)files);
}

json_t *folder_contracts(const char *option, const struct profile *profile)
{
    struct directory d;
    json_t *contracts = json_object();
    if (find_directory(option, profile, &d)) {
        add_contracts(d.root, contracts);
        add_contracts(d.ledger_root, contracts);
    }
    return contracts;
}
