/* --out FILE or --unsigned FILE: the requests that a command would send, for whoever holds the
 * key, as a page in a browser does. One JSON object a line, in the order of sending:
 *
 *   {"id": HEX, "as": PARTY, "atomic": false, "events": [{"contract", "action", "args"}]}
 *
 * If a line has "required": true and is rejected, the later ones must not be sent. */
#ifndef CLI_COMMON_UNSIGNED_H
#define CLI_COMMON_UNSIGNED_H

#include "cli/common/law.h"
#include "proto/envelope.h"

/* For option tables. It is --out, unless the command has other output files. */
#define UNSIGNED_OPTION(name)                                                                      \
    {name, "FILE",                                                                                 \
     "write unsigned requests to this file as JSON; needs no key and\n"                            \
     "records nothing",                                                                            \
     false}

/* The file of that option, or NULL. */
const char *unsigned_path(const struct given *g);

/* All zero: none yet. */
struct unsigned_requests {
    struct buf lines;
    size_t count;
    bool are_required; /* those that are added now */
};

/* Adds a body whose events were typed by this law. Fails with INVALID if no version takes their
 * arguments. */
err unsigned_add(struct unsigned_requests *u, const struct law *law,
                 const struct body *body) ERR_MUST_USE;

/* The same for events of several contracts, with one law for each event. */
err unsigned_add_mixed(struct unsigned_requests *u, const struct law *const *laws,
                       const struct body *body) ERR_MUST_USE;

/* Writes the file of --unsigned, also an empty one; nothing without that option. Fails with LIMIT
 * or IO. */
err unsigned_write(const struct unsigned_requests *u, struct session *s) ERR_MUST_USE;

/* Adds them at the end of that file, which unsigned_write has written. Fails with IO. */
err unsigned_append(const struct unsigned_requests *u, struct session *s) ERR_MUST_USE;

void unsigned_done(struct unsigned_requests *u);

#endif
