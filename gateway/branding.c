#include "gateway/branding.h"

#include <jansson.h>
#include <strings.h>

#include "input/iban.h"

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
