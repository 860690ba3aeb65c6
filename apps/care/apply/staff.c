/* Registers the scheme's funders, officers and role holders, and writes their keys and profiles. */
#include "apps/care/apply/run.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "apps/common/directory/folder.h"
#include "apps/common/letters/invitation_key.h"
#include "base/mem.h"
#include "cli/common/keygen.h"
#include "cli/common/passphrase.h"
#include "cli/common/person_profile.h"
#include "cli/governance/govern.h"
#include "crypto/keyfile.h"
#include "storage/dir.h"

#define CLAUSE_PARTY_EXISTS "2.1"

struct newcomer {
    struct invitation entry; /* also for a key that no code stands for */
    const char *folder;      /* NULL: the file names her public key */
    bool is_invited;
    bool had_folder;
};

/* The key that registers parties for an institution, or for any if that is NULL. */
static const char *find_registrar(struct run *r, const char *institution)
{
    struct profile *p = &r->session->profile;
    const char *as = given_value(r->given, "as");
    const char *found = NULL;
    for (size_t i = 0; i < p->key_count; i++) {
        const char *name = p->keys[i].name;
        if (!bytes_has_prefix(bytes_text(name), bytes_text("ledger.")) ||
            (as != NULL && strcmp(name, govern_party(p, as)) != 0)) {
            continue;
        }
        const char *own = name + strlen("ledger.");
        const size_t size = strcspn(own, ".");
        if (institution != NULL && !bytes_equal(bytes_of(own, size), bytes_text(institution))) {
            continue;
        }
        if (own[size] == '.') {
            return name;
        }
        found = found != NULL ? found : name; /* a governance key, unless there is an officer's */
    }
    return found;
}

/* ---- folders ---- */

static void ignore_file(const char *what, const char *path)
{
}

/* Both paths are canonical. */
static const char *relative_path(struct run *r, const char *from_folder, const char *to)
{
    const char *from = RUN_TEXT(r, "%s/", from_folder);
    size_t shared = 0; /* up to the last slash that both have */
    for (size_t i = 0; from[i] != '\0' && from[i] == to[i]; i++) {
        if (from[i] == '/') {
            shared = i + 1;
        }
    }
    const char *path = to + shared;
    for (const char *c = from + shared; *c != '\0'; c++) {
        if (*c == '/') {
            path = RUN_TEXT(r, "../%s", path);
        }
    }
    return path;
}

static err link_unless_present(struct run *r, const char *link, const char *target)
{
    if (symlink(target, link) != 0 && errno != EEXIST) {
        return err_fail(&r->session->why, ERR_IO, "cannot link %s to %s: %s", link, target,
                        strerror(errno));
    }
    return err_ok();
}

/* Otherwise each profile would keep the people lists beside itself. The relative link holds when
 * the folder moves together with the directory, and the absolute one when it moves alone. */
static err link_directory(struct run *r, const char *folder)
{
    struct session *s = r->session;
    char shared[PATH_MAX];
    char target[PATH_MAX];
    char home[PATH_MAX];
    if (!folder_default_directory(&s->profile, shared)) {
        return err_fail(&s->why, ERR_INVALID, "the path of the profile's directory is too long");
    }
    TRY(dir_make(shared, &s->why));
    const char *link = RUN_TEXT(r, "%s/directory", folder);
    if (realpath(shared, target) == NULL || realpath(folder, home) == NULL) {
        return err_fail(&s->why, ERR_IO, "cannot link %s to %s: %s", link, shared, strerror(errno));
    }
    TRY(link_unless_present(r, link, relative_path(r, home, target)));
    return link_unless_present(r, RUN_TEXT(r, "%s" FOLDER_FALLBACK_SUFFIX, link), target);
}

/* A profile that an interrupted run has left is kept, but not one of another ledger. */
static err write_profile(struct run *r, const struct newcomer *n)
{
    struct session *s = r->session;
    const char *path = RUN_TEXT(r, "%s/profile.json", n->folder);
    struct profile old;
    if (access(path, F_OK) != 0) {
        return person_profile_write(&s->profile, n->entry.party, false, n->folder, &s->why);
    }
    TRY(profile_read(path, &(struct profile_host){0}, &old, &s->why));
    const bool same = memcmp(old.ledger_id, s->profile.ledger_id, sizeof old.ledger_id) == 0;
    profile_done(&old);
    return same ? err_ok()
                : err_fail(&s->why, ERR_INVALID,
                           "%s is for another ledger; give another --keys DIR", path);
}

static err write_key(struct run *r, struct newcomer *n)
{
    struct errtext *why = &r->session->why;
    struct keygen_key key = {.what = "signing key",
                             .path = RUN_TEXT(r, "%s/%s.key", n->folder, n->entry.party)};
    TRY(write_profile(r, n));
    TRY(link_directory(r, n->folder));
    if (access(key.path, F_OK) != 0) {
        if (given_has(r->given, "passphrase") || passphrase_file_named()) {
            TRY(passphrase_new(n->entry.party, false, &key.passphrase, why));
        }
        TRY(keygen_sign_key(&(struct keygen){.on_file = ignore_file}, &key, why));
    }
    return govern_new_key(RUN_TEXT(r, "%s.pub", key.path), n->entry.key, why);
}

/* Each code gets a new file, since that of an interrupted run may have been registered. */
static err write_invitation(struct run *r, struct newcomer *n, const char **ret_path)
{
    struct session *s = r->session;
    TRY(invitation_read_expiry(s, &n->entry.expiry));
    TRY(dir_make(n->folder, &s->why));
    invitation_make_code(&s->profile, &n->entry);
    const char *address = invitation_address(s, &n->entry);
    char *text = RUN_TEXT(r, "name     %s\ncode     %s\naddress  %s\nexpires  %s\n", n->entry.party,
                          n->entry.code, address != NULL ? address : "that of the web UI",
                          n->entry.expiry.seconds != 0 ? n->entry.expiry.last_day : "never");
    *ret_path = RUN_TEXT(r, "%s/invitation.txt", n->folder);
    for (size_t i = 2; access(*ret_path, F_OK) == 0; i++) {
        *ret_path = RUN_TEXT(r, "%s/invitation-%zu.txt", n->folder, i);
    }
    const err e = keyfile_write_secret(*ret_path, bytes_text(text), &s->why);
    mem_wipe(text, strlen(text));
    mem_wipe(n->entry.code, sizeof n->entry.code);
    return e;
}

/* ---- registering ---- */

/* The secret is on disk before the ledger learns its key. */
static err enter(struct run *r, struct newcomer *n, const char *what)
{
    struct session *s = r->session;
    struct submit_reply *reply = NULL;
    const char *place = n->folder;
    if (n->folder != NULL) {
        n->had_folder = access(n->folder, F_OK) == 0;
        TRY(n->is_invited ? write_invitation(r, n, &place) : write_key(r, n));
    }
    TRY(invitation_enter(s, &n->entry, &reply));
    if (request_accepted(reply)) {
        run_report(r, STEP_DONE, what, place);
        r->has_new_officers |= scheme_file_employer(r->file, n->entry.party) != NULL;
        if (place != NULL) {
            run_then(r, RUN_TEXT(r, "hand each new folder in %.*s to its party, and keep no copy",
                                 (int)(strrchr(n->folder, '/') - n->folder), n->folder));
        }
        return err_ok();
    }
    if (n->folder != NULL && !n->had_folder) {
        TRY(dir_remove(n->folder, &s->why));
    } else if (n->is_invited) {
        (void)unlink(place);
    }
    if (bytes_equal(reply->outcomes[0].clause, bytes_text(CLAUSE_PARTY_EXISTS))) {
        run_report(r, STEP_KEPT, n->entry.party,
                   "it is registered already; check that it is the right party, and name its "
                   "`institution` under `parties`");
    } else {
        run_report(r, STEP_FAILED, what, arena_text(&r->arena, reply->outcomes[0].text));
    }
    return err_ok();
}

static err register_party(struct run *r, const char *party)
{
    const struct file_party *stated = scheme_file_party(r->file, party);
    const char *key = stated == NULL ? NULL : stated->key;
    const char *institution =
        stated != NULL && stated->institution != NULL ? stated->institution : r->file->institution;
    const char *what = RUN_TEXT(r, "register %s", party);
    struct newcomer n = {.entry = {.party = party, .officer = find_registrar(r, institution)}};
    TRY(invitation_ask_keys(r->session, &n.entry));
    if (n.entry.known) {
        return err_ok();
    }
    if (n.entry.officer == NULL) {
        run_report(r, STEP_UNCHECKED, what, RUN_TEXT(r, "left to the run of %s", institution));
        return err_ok();
    }
    if (key != NULL) {
        const bool is_literal = bytes_has_prefix(bytes_text(key), bytes_text("ed25519:"));
        if (failed(govern_new_key(is_literal ? key : run_path(r, key), n.entry.key,
                                  &r->session->why))) {
            run_report(r, STEP_FAILED, what, r->session->why.text);
            return err_ok();
        }
    } else {
        const char *keys = given_value(r->given, "keys");
        n.folder = RUN_TEXT(r, "%s/%s", keys != NULL ? keys : run_path(r, "keys"), party);
        n.is_invited =
            given_has(r->given, "invite") && scheme_file_employer(r->file, party) != NULL;
    }
    if (r->is_dry) {
        run_report(r, STEP_PLANNED, what, n.folder);
        return err_ok();
    }
    return enter(r, &n, what);
}

static void add_party(json_t *parties, const char *party)
{
    if (party != NULL) {
        json_object_set_new(parties, party, json_true());
    }
}

err staff_register(struct run *r)
{
    if (r->signer != NULL) {
        run_report(r, STEP_UNCHECKED, "register new funders and officers",
                   "it needs an institution's officer");
        return err_ok();
    }
    if (find_registrar(r, NULL) == NULL) {
        return given_has(r->given, "as")
                   ? err_fail(&r->session->why, ERR_INVALID, "--as: the profile has no key of %s",
                              given_value(r->given, "as"))
                   : err_ok();
    }
    json_auto_t *parties = json_object();
    for (const struct file_funder *f = r->file->funders; f != NULL; f = f->next) {
        add_party(parties, f->party);
        for (const struct file_entry *o = f->officers; o != NULL; o = o->next) {
            add_party(parties, strcmp(o->value, r->today) >= 0 ? o->key : NULL);
        }
    }
    for (size_t i = 0; i < CARE_ROLES; i++) {
        add_party(parties, r->is_stated[i] ? r->roles[i] : NULL);
    }
    add_party(parties, r->file->board);
    add_party(parties, r->file->checker);
    err e = err_ok();
    for (void *at = json_object_iter(parties); at != NULL && !failed(e);
         at = json_object_iter_next(parties, at)) {
        e = register_party(r, json_object_iter_key(at));
    }
    return e;
}
