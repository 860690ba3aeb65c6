/* Keeps immutable regions of memory within a budget. The least recently used are evicted to an
 * unnamed temporary file, without changing their address. Pointers into them stay valid: the kernel
 * reads a page back when it is touched, as it does for a program's code.
 *
 *   anonymous pages --first eviction: write, map the file there--> file pages --eviction: drop-->
 *
 * If the file cannot be written, regions stay in memory. One thread. */
#ifndef STORAGE_SPILL_H
#define STORAGE_SPILL_H

#include "base/bytes.h"
#include "base/err.h"

struct spill;
struct spill_region;

/* The file is created in `dir`, which must outlive the spill, at the first eviction. If `dir` is
 * NULL, nothing is ever evicted. */
struct spill *spill_new(const char *dir, size_t budget);

/* All regions must have been removed. Accepts NULL. */
void spill_free(struct spill *s);

/* `pages` are whole, read-only and mapped on their own (base/arena_pages.h), or empty. */
struct spill_region *spill_add(struct spill *s, struct bytes pages);

/* Counts the whole region as in memory, and evicts others to make room. Accepts NULL. */
void spill_touch(struct spill_region *r);

/* Only after its pages are unmapped, and before any other call: they read as zeros from then on,
 * and their address may be reused. Accepts NULL. */
void spill_remove(struct spill_region *r);

/* Fails with IO if an eviction has failed since the last call. */
err spill_check(struct spill *s, struct errtext *reterr) ERR_MUST_USE;

/* Returns the total size of the regions that count as in memory. */
size_t spill_resident_bytes(const struct spill *s);

#endif
