/* Texts that prove something, fetched from nodes and kept in files. */
#ifndef CLI_PROOFS_H
#define CLI_PROOFS_H

#include "cli/common/session.h"
#include "proto/service.h"

/* Writes a file whole, or to standard output when path is NULL. A file that is there already is
 * replaced at the end. IO. */
err proofs_write(const char *path, struct bytes content, struct errtext *reterr) ERR_MUST_USE;

/* Removes the output of an earlier run, if this run has nothing to replace it with. Leaves anything
 * but a regular file, and accepts NULL. IO. */
err proofs_remove_stale(const char *path, struct errtext *reterr) ERR_MUST_USE;

/* Fetches the statement that q asks for (page_token is ignored) and writes it to the file; how many
 * institutions closed its end. What session_ask says; CONFLICT: run it again; LIMIT, IO. */
err proofs_statement(struct session *s, const struct prove_statement_request *q, const char *path,
                     uint32_t *ret_marks) ERR_MUST_USE;

/* What a receipt's hashes stand for, in the session's arena. */
struct record_content {
    struct bytes outcome, effects;
    bool filtered; /* effects that concern others are left out */
};

/* DENIED, NOT_FOUND, TIMEOUT. */
err proofs_content(struct session *s, uint64_t position, struct record_content *ret) ERR_MUST_USE;

#endif
