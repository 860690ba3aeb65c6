/* The institution's name, logo and contact details, for the web UI. */
#ifndef GATEWAY_BRANDING_H
#define GATEWAY_BRANDING_H

#include "gateway/settings.h"
#include "gateway/site.h"

struct json_t;

/* The caller's object for /profile.json, or NULL if nothing is configured. */
struct json_t *branding_json(const struct settings *s);

/* Checks the settings and adds the logo to the site. INVALID, NOT_FOUND, LIMIT, IO. */
err branding_open(const struct settings *s, struct site *site, struct errtext *reterr) ERR_MUST_USE;

#endif
