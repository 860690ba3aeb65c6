/* A file of --unsigned (cli/common/unsigned.h) on its way from signer to signer. Signing adds the
 * member "envelope" to each line: the signed request in base64. */
#ifndef CLI_COMMON_REQUEST_LIST_H
#define CLI_COMMON_REQUEST_LIST_H

#include <jansson.h>

#include "cli/common/session.h"
#include "clients/core/request.h"

/* Whether this is a regular file of JSON lines, or an empty one, and not one encoded request. */
bool request_list_is(const char *path);

/* Returns an array of the lines, which the caller owns even after a failure. Fails with INVALID,
 * LIMIT or IO. */
err request_list_read(struct session *s, const char *path, json_t **ret) ERR_MUST_USE;

/* Checks that each envelope holds what its line shows, and adds these signatures, if any. Sets each
 * line's "signatures" to their count. Fails with INVALID, LIMIT or TIMEOUT. */
err request_list_sign(struct session *s, json_t *lines, const struct signers *signers) ERR_MUST_USE;

err request_list_write(struct session *s, const json_t *lines, const char *path) ERR_MUST_USE;

/* The body that a line shows, without salt and signers. Its events are added to `typed`. */
struct events;
err request_list_body(struct events *typed, const json_t *line, struct body *ret) ERR_MUST_USE;

/* Decodes a line's envelope into the arena. INVALID, also if it has none. */
err request_list_envelope(struct session *s, const json_t *line, struct arena *a,
                          struct bytes *ret_wire, struct envelope **ret) ERR_MUST_USE;

#endif
