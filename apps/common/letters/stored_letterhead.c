#include "apps/common/letters/stored_letterhead.h"

#include <stdlib.h>
#include <unistd.h>

#include "apps/common/directory/folder.h"
#include "apps/formats/document/pdf.h"
#include "base/scoped.h"
#include "cli/common/profile_options.h"
#include "clients/core/profile.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"
#include "input/plain_text.h"

enum {
    LOGO_BYTES_MAX = 8 << 20, /* as much as a gateway serves */
    TEXT_BYTES_MAX = 200,     /* all texts share a footer */
};

/* NULL if the command has no directory. */
static const char *institution_folder(const struct given *g, struct arena *a)
{
    const char *named = getenv("CONCORDAT_LETTERHEAD");
    const char *directory = given_value(g, "directory");
    char at_home[PATH_MAX];
    char beside_profile[PATH_MAX];
    if (named != NULL && named[0] != '\0') {
        return named;
    }
    if (directory == NULL) {
        const char *path = profile_choose_path(g, at_home);
        if (!folder_default_directory(&(struct profile){.path = path == NULL ? "" : path},
                                      beside_profile)) {
            return NULL;
        }
        directory = beside_profile;
    }
    return arena_printf(a, "%s/" FOLDER_LETTERHEAD, directory);
}

static err read_logo(const char *path, struct arena *a, struct letterhead *l,
                     struct errtext *reterr)
{
    const struct pdf_writer *writer = NULL;
    SCOPED(buf) file = buf_empty(LOGO_BYTES_MAX);
    TRY(pdf_load(&writer, reterr));
    err e = keyfile_read_public(path, &file, reterr);
    if (err_is(e, ERR_LIMIT)) {
        e = err_fail(reterr, ERR_LIMIT, "it is larger than %d MiB", LOGO_BYTES_MAX >> 20);
    } else if (!failed(e) && file.size == 0) {
        e = err_fail(reterr, ERR_INVALID, "it is empty");
    } else if (!failed(e)) {
        e = writer->convert_logo(buf_bytes(&file), l->colours.accent, a, &l->logo, reterr);
    }
    return failed(e) ? err_wrapf(reterr, e, "the logo %s is left out", path) : e;
}

static err take_member(const char *key, const char *text, struct arena *a, struct letterhead *l,
                       struct errtext *reterr)
{
    const struct {
        const char *key, **text;
    } texts[] = {{"name", &l->name},
                 {"address", &l->address},
                 {"phone", &l->phone},
                 {"email", &l->email},
                 {"website", &l->website}};
    if (text == NULL || strlen(text) > TEXT_BYTES_MAX) {
        return err_fail(reterr, ERR_INVALID, "give a text of at most %d bytes", TEXT_BYTES_MAX);
    }
    if (strcmp(key, "color") == 0) {
        return palette_parse(text, &l->colours)
                   ? err_ok()
                   : err_fail(reterr, ERR_INVALID, "give six hexadecimal digits: \"#0055a4\"");
    }
    if (strcmp(key, "logo") == 0) {
        return strchr(text, '/') == NULL
                   ? err_ok()
                   : err_fail(reterr, ERR_INVALID, "name a file in the same folder");
    }
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if (strcmp(key, texts[i].key) == 0) {
            *texts[i].text = contact_join_lines(a, plain_text(a, text), ", ");
            return err_ok();
        }
    }
    return err_fail(reterr, ERR_INVALID,
                    "the members are name, address, phone, email, website, color and logo");
}

/* Takes every valid member, and reports the last one that is not. */
static err take_members(const char *path, json_t *file, struct arena *a, struct letterhead *l,
                        struct errtext *reterr)
{
    err result = err_ok();
    for (void *at = json_object_iter(file); at != NULL; at = json_object_iter_next(file, at)) {
        const char *key = json_object_iter_key(at);
        const err e = take_member(key, json_string_value(json_object_iter_value(at)), a, l, reterr);
        if (failed(e)) {
            result = err_wrapf(reterr, e, "%s: '%s' is left out", path, plain_text(a, key));
        } else {
            l->branded = l->branded || strcmp(key, "website") != 0;
        }
    }
    return result;
}

static err read_folder(const char *folder, bool with_logo, struct arena *a, struct letterhead *l,
                       struct errtext *reterr)
{
    const char *path = arena_printf(a, "%s/" FOLDER_LETTERHEAD_FILE, folder);
    json_error_t where;
    json_t *file = json_load_file(path, JSON_REJECT_DUPLICATES, &where);
    if (!json_is_object(file)) {
        const char *cause = file == NULL ? where.text : "expected a JSON object";
        json_decref(file);
        return err_fail(reterr, ERR_INVALID, "the letterhead %s is left out: %s", path, cause);
    }
    err e = take_members(path, file, a, l, reterr);
    const char *logo = json_get_text_or_null(file, "logo");
    if (with_logo && logo != NULL && strchr(logo, '/') == NULL) {
        const err drawn = read_logo(arena_printf(a, "%s/%s", folder, logo), a, l, reterr);
        if (failed(drawn)) {
            e = drawn;
        }
    }
    json_decref(file);
    return e;
}

static bool exists(const char *folder)
{
    return folder != NULL && access(folder, F_OK) == 0;
}

err letterhead_read(const struct given *g, const char *own, struct arena *a, struct letterhead *ret,
                    struct errtext *reterr)
{
    const char *institution = institution_folder(g, a);
    *ret = LETTERHEAD_PLAIN;
    const err e =
        exists(institution) ? read_folder(institution, !exists(own), a, ret, reterr) : err_ok();
    if (!exists(own)) {
        return e;
    }
    const char *website = ret->website; /* her people sign in there too */
    *ret = LETTERHEAD_PLAIN;
    ret->website = website;
    return read_folder(own, true, a, ret, reterr);
}

const struct letterhead *letterhead_load(const struct given *g, const char *own, bool quiet,
                                         struct arena *a)
{
    struct letterhead *l = arena_new(a, 1, sizeof *l);
    struct errtext why;
    if (failed(letterhead_read(g, own, a, l, &why)) && !quiet) {
        report_warning("%s", why.text);
    }
    return l;
}
