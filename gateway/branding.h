/* The institution's name, logo and contact details, for the web UI and for documents. */
#ifndef GATEWAY_BRANDING_H
#define GATEWAY_BRANDING_H

#include "gateway/network.h"
#include "gateway/settings.h"
#include "gateway/site.h"

struct json_t;

/* Returns a new object for /profile.json, or NULL if nothing is configured. */
struct json_t *branding_json(const struct settings *s);

/* Checks the settings and adds the logo to the site. Fails with INVALID, NOT_FOUND, LIMIT or IO. */
err branding_open(const struct settings *s, struct site *site, struct errtext *reterr) ERR_MUST_USE;

/* Stores the details in the directory as the institution's letterhead, where jobs, commands and the
 * mail service read them (docs/reference/documents.md). A failure is only logged. */
void branding_store(const struct settings *s, const struct network *n);

#endif
