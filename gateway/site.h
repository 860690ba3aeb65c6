/* The web UI's static files. They are held in memory, so no request path reaches the file
 * system. */
#ifndef GATEWAY_SITE_H
#define GATEWAY_SITE_H

#include "base/buf.h"
#include "base/err.h"

struct site;

/* A representation of a file. */
struct site_variant {
    char tag[36]; /* its ETag, with the quotes */
    struct buf content;
};

struct site_file {
    const char *type;
    struct site_variant identity;
    struct site_variant gzip; /* empty if compression saves too little */
};

/* Reads the regular files below a folder, except links and names that begin with a dot. Fails with
 * NOT_FOUND if there is no index.html, or with IO, LIMIT or INVALID. Adds /presentations.json from
 * the presentation files in the folder and in `presentations`, which may be NULL; also
 * /presentations.LANGUAGE.json, and its shorter form under that name with the query `?brief`. */
err site_read(const char *folder, const char *presentations, struct site **ret,
              struct errtext *reterr) ERR_MUST_USE;

/* Serves one more file under `name`, which begins with a slash. Fails with EXISTS, NOT_FOUND, LIMIT
 * or IO. */
err site_add(struct site *site, const char *path, const char *name,
             struct errtext *reterr) ERR_MUST_USE;

/* Accepts NULL. */
void site_free(struct site *site);

/* Returns the file for a request path, or NULL. `site` may be NULL. */
const struct site_file *site_find(const struct site *site, struct bytes path);

/* The representation for a request with this Accept-Encoding (RFC 9110 section 12.5.3). */
const struct site_variant *site_negotiate(const struct site_file *f, struct bytes accepted);

#endif
