/* The access log on disk: append-only files in data/looks, which expire as a whole.
 *
 *   name    20 decimal digits: Unix time in ns of the first entry
 *   file    "concordat/looks/v1\n", entries
 *   entry   u16 size | u32 CRC-32C of the next size bytes | u64 time | party | reader | kind |
 *           contract; each string is a u8 size and its bytes; an empty party means all
 *
 * The file is rotated at startup, after a failed write, after a day and at ACCESS_LOG_FILE_BYTES, so
 * nothing follows a torn entry. Blocking I/O; one thread at a time. */
#ifndef SERVER_ACCESS_ACCESS_LOG_STORE_H
#define SERVER_ACCESS_ACCESS_LOG_STORE_H

#include "base/limits.h"
#include "proto/persons.h"
#include "storage/fileops.h"

#define ACCESS_LOST "lost" /* a kind: notes are missing */

/* The caller sets the first four, and zeroes the rest. Nothing is owned or kept open. */
struct access_log_store {
    struct fileops files;
    const char *data; /* the node's directory */
    uint64_t kept_ns, bytes_max;
    uint64_t file, size; /* the one that is written; size 0: none */
};

/* What the notes of one look share, as it is stored: a page of rows makes hundreds. */
struct access_log_form {
    uint64_t time_ns;
    size_t size;
    uint8_t texts[5 * (NAME_BYTES_MAX + 1)]; /* a reader of three names, kind, contract */
};

/* Any thread, as the next. */
void access_log_store_form(const struct look *look, struct access_log_form *ret);

/* Appends a note about a party of at most 255 bytes; ret has room for ACCESS_ENTRY_BYTES_MAX. */
void access_log_store_note(struct bytes party, const struct access_log_form *look, struct buf *ret);

/* Writes one or more such notes, at most ACCESS_LOG_WAITING_BYTES_MAX, durably. IO. */
err access_log_store_append(struct access_log_store *s, struct bytes notes,
                            struct errtext *reterr) ERR_MUST_USE;

/* Removes the files whose time is over, and the oldest ones beyond bytes_max. IO. */
err access_log_store_trim(struct access_log_store *s, uint64_t now_ns,
                          struct errtext *reterr) ERR_MUST_USE;

struct access_log_query {
    struct bytes party, token;
    uint64_t now_ns;
};

/* A page of the notes about that party and about everybody, in an arena of ACCESS_LOG_ARENA_MAX: sets
 * looks, token and since_ns. What cannot be read of a file is told as ACCESS_LOST. INVALID: the
 * token; IO. */
err access_log_store_read(const struct access_log_store *s, const struct access_log_query *q,
                          struct arena *a, struct looks_reply *ret,
                          struct errtext *reterr) ERR_MUST_USE;

#endif
