#include "gateway/branding.h"

#include <jansson.h>
#include <stdlib.h>
#include <strings.h>

#include "base/arena.h"
#include "base/log.h"
#include "crypto/keyfile.h"
#include "gateway/http/limits.h"
#include "input/iban.h"
#include "storage/dir.h"
#include "storage/folder.h"

#define STORED_LOGO "logo"

/* The path under which the logo is served; NULL without a logo of a known type. */
static const char *logo_path(const struct settings *s)
{
    static const char *const PATHS[][2] = {{".svg", "/institution.svg"},
                                           {".png", "/institution.png"},
                                           {".jpg", "/institution.jpg"},
                                           {".jpeg", "/institution.jpg"},
                                           {".webp", "/institution.webp"}};
    const char *ending = s->institution_logo == NULL ? NULL : strrchr(s->institution_logo, '.');
    for (size_t i = 0; ending != NULL && i < sizeof PATHS / sizeof *PATHS; i++) {
        if (strcasecmp(ending, PATHS[i][0]) == 0) {
            return PATHS[i][1];
        }
    }
    return NULL;
}

json_t *branding_json(const struct settings *s)
{
    const char *logo = logo_path(s);
    json_t *all = json_pack("{ss* ss* ss* ss* ss* ss* ss* ss* ss*}", "name", s->institution_name,
                            "color", s->institution_color, "logo", logo == NULL ? NULL : logo + 1,
                            "address", s->institution_address, "phone", s->institution_phone,
                            "email", s->institution_email, "iban", s->institution_iban, "privacy",
                            s->institution_privacy, "accessibility", s->institution_accessibility);
    if (json_object_size(all) == 0) {
        json_decref(all);
        return NULL;
    }
    return all;
}

static err check_url(const char *key, const char *url, struct errtext *reterr)
{
    return url == NULL || strncmp(url, "https://", 8) == 0 || strncmp(url, "http://", 7) == 0
               ? err_ok()
               : err_fail(reterr, ERR_INVALID, "%s: give a URL that begins with https://", key);
}

static err check_color(const char *color, struct errtext *reterr)
{
    enum { DIGITS = 6 };
    return color == NULL || (color[0] == '#' && strlen(color) == 1 + DIGITS &&
                             strspn(color + 1, "0123456789abcdefABCDEF") == DIGITS)
               ? err_ok()
               : err_fail(reterr, ERR_INVALID,
                          "institution_color: give six hexadecimal digits in quotes: \"#0055a4\"");
}

err branding_open(const struct settings *s, struct site *site, struct errtext *reterr)
{
    const char *logo = logo_path(s);
    char iban[IBAN_SIZE];
    const char *problem =
        s->institution_iban == NULL ? NULL : iban_parse(s->institution_iban, iban);
    if (problem != NULL) {
        return err_fail(reterr, ERR_INVALID, "institution_iban: %s", problem);
    }
    TRY(check_color(s->institution_color, reterr));
    TRY(check_url("institution_privacy", s->institution_privacy, reterr));
    TRY(check_url("institution_accessibility", s->institution_accessibility, reterr));
    if (s->institution_logo == NULL) {
        return err_ok();
    }
    const err e = logo == NULL
                      ? err_fail(reterr, ERR_INVALID, "give an .svg, .png, .jpg or .webp file")
                      : site_add(site, s->institution_logo, logo, reterr);
    return failed(e) ? err_wrapf(reterr, e, "institution_logo") : e;
}

/* The gateway decodes no image: the commands do, and leave out one that is unusable. */
static err copy_logo(const char *from, const char *to, struct errtext *reterr)
{
    struct buf logo;
    buf_init(&logo, SITE_FILE_BYTES_MAX);
    err e = keyfile_read_public(from, &logo, reterr);
    e = failed(e) ? e : keyfile_write_public(to, buf_bytes(&logo), reterr);
    buf_done(&logo);
    return e;
}

static err store_letterhead(const struct settings *s, const json_t *letterhead, struct arena *a,
                            struct errtext *reterr)
{
    const char *folder = arena_printf(a, "%s/" FOLDER_LETTERHEAD, s->directory);
    if (json_object_size(letterhead) == 0) {
        return dir_remove(folder, reterr);
    }
    TRY(dir_make(folder, reterr));
    if (s->institution_logo != NULL) {
        TRY(copy_logo(s->institution_logo, arena_printf(a, "%s/" STORED_LOGO, folder), reterr));
    }
    char *text = json_dumps(letterhead, JSON_INDENT(2));
    const err e = keyfile_write_public(arena_printf(a, "%s/" FOLDER_LETTERHEAD_FILE, folder),
                                       bytes_text(arena_printf(a, "%s\n", text)), reterr);
    free(text);
    return e;
}

void branding_store(const struct settings *s, const struct network *n)
{
    if (s->directory == NULL) {
        return;
    }
    const json_t *ours = s->pages == NULL ? NULL : json_array_get(n->shown, 0);
    json_t *letterhead =
        json_pack("{ss* ss* ss* ss* sO* ss* ss*}", "name", s->institution_name, "address",
                  s->institution_address, "phone", s->institution_phone, "email",
                  s->institution_email, "website", json_object_get(ours, "gateway"), "color",
                  s->institution_color, "logo", s->institution_logo == NULL ? NULL : STORED_LOGO);
    struct errtext why;
    struct arena a;
    arena_init(&a, SITE_FILE_BYTES_MAX);
    if (failed(store_letterhead(s, letterhead, &a, &why))) {
        log_warn("documents keep their previous letterhead: %s", why.text);
    }
    arena_done(&a);
    json_decref(letterhead);
}
