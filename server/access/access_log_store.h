/* The access log on disk: append-only files in data/looks, which expire as a whole.
 *
 *   name    20 decimal digits: Unix time in ns of the first entry
 *   file    "concordat/looks/v1\n", entries
 *   entry   u16 size | u32 CRC-32C of the next size bytes | u64 time | party | reader | kind |
 *           contract; each string is a u8 size and its bytes; an empty party means all
 *
 * The file is rotated at startup, after a failed write, after a day and at ACCESS_LOG_FILE_BYTES,
 * so nothing follows a torn entry. Blocking I/O; one thread at a time. */
#ifndef SERVER_ACCESS_ACCESS_LOG_STORE_H
#define SERVER_ACCESS_ACCESS_LOG_STORE_H

#include "base/limits.h"
#include "proto/persons.h"
#include "storage/fileops.h"

#define ACCESS_LOST "lost" /* the kind that marks missing entries */

/* The caller sets the first four fields and zeroes the rest. Nothing is owned or kept open. */
struct access_log_store {
    struct fileops files;
    const char *data; /* the node's directory */
    uint64_t kept_ns, bytes_max;
    uint64_t file, size; /* the current file; size is 0 if there is none */
};

/* The encoded fields that all entries of one read share. A page of rows makes hundreds of
 * entries. */
struct access_log_form {
    uint64_t time_ns;
    size_t size;
    uint8_t texts[5 * (NAME_BYTES_MAX + 1)]; /* a reader of three names, kind, contract */
};

/* Encodes the shared fields. This function and the next may run on any thread. */
void access_log_store_form(const struct look *look, struct access_log_form *ret);

/* Appends an entry for a party name of at most 255 bytes. `ret` must have room for
 * ACCESS_ENTRY_BYTES_MAX. */
void access_log_store_note(struct bytes party, const struct access_log_form *look, struct buf *ret);

/* Durably writes one or more entries, at most ACCESS_LOG_WAITING_BYTES_MAX bytes. Fails with IO. */
err access_log_store_append(struct access_log_store *s, struct bytes notes,
                            struct errtext *reterr) ERR_MUST_USE;

/* Removes expired files, and the oldest ones beyond bytes_max. Fails with IO. */
err access_log_store_trim(struct access_log_store *s, uint64_t now_ns,
                          struct errtext *reterr) ERR_MUST_USE;

struct access_log_query {
    struct bytes party, token;
    uint64_t now_ns;
};

/* Reads one page of the entries for that party and for all parties, into an arena of
 * ACCESS_LOG_ARENA_MAX. An unreadable part of a file appears as an ACCESS_LOST entry. Fails with
 * INVALID for a bad page token, or with IO. */
err access_log_store_read(const struct access_log_store *s, const struct access_log_query *q,
                          struct arena *a, struct looks_reply *ret,
                          struct errtext *reterr) ERR_MUST_USE;

#endif
