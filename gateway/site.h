/* The static pages, in memory: no path of a request touches the disk. */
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

/* Reads the regular files below a folder, but for links and what begins with a dot. IO; NOT_FOUND:
 * there is no index.html; LIMIT; INVALID. Adds /presentations.json from the presentation files in
 * the folder and in `presentations`, which may be NULL; also /presentations.LANGUAGE.json, and its
 * shorter form under that name with the query `?brief`. */
err site_read(const char *folder, const char *presentations, struct site **ret,
              struct errtext *reterr) ERR_MUST_USE;

/* Serves one more file under `name`, from the slash on. EXISTS, NOT_FOUND, LIMIT, IO. */
err site_add(struct site *site, const char *path, const char *name,
             struct errtext *reterr) ERR_MUST_USE;

/* Accepts NULL. */
void site_free(struct site *site);

/* By the path of a request, or NULL. Accepts NULL for the site. */
const struct site_file *site_find(const struct site *site, struct bytes path);

/* The representation for a request with this Accept-Encoding (RFC 9110 section 12.5.3). */
const struct site_variant *site_negotiate(const struct site_file *f, struct bytes accepted);

#endif
