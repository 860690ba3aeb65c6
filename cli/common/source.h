/* Loads a contract, read policy or test file, with its modules and procedures expanded. Every
 * command does so through source_load, so nobody has to run `contract expand` first. */
#ifndef CLI_COMMON_SOURCE_H
#define CLI_COMMON_SOURCE_H

#include "rules/modules/expand.h"

/* A policy is also freed of what editors change: line endings, byte order marks and quotes. */
enum source_kind { SOURCE_CONTRACT, SOURCE_POLICY, SOURCE_TESTS };

/* The text to compile, in the arena. A mistake in the use of a module or procedure is printed here
 * with its line, and *reterr only sums it up. */
err source_load(const char *path, enum source_kind kind, struct arena *a, struct bytes *ret,
                struct errtext *reterr) ERR_MUST_USE;

/* Whether a failure of source_load was such a mistake. */
bool source_was_refused(const struct errtext *why);

/* The exit code for a failure of source_load, which it prints unless that has happened. */
int source_complain(err e, const struct errtext *why);

/* The two steps of source_load, for a caller that needs the origins or has a text of its own. The
 * arena must allow EXPAND_ARENA_MAX. */
err source_file_read(const char *path, enum source_kind kind, struct arena *a,
                     struct source_file *ret, struct errtext *reterr) ERR_MUST_USE;
err source_expand(struct source_file file, struct arena *a, struct expansion *ret,
                  struct expand_error *reterr) ERR_MUST_USE;

/* Looks in modules/ beside the source, in ../modules/, and among the delivered modules. */
err source_find_module(const char *source_path, const char *name, struct arena *a,
                       struct source_file *ret, struct errtext *reterr) ERR_MUST_USE;

/* Fails with INVALID if there is none of this name. */
err source_delivered_module(const char *name, struct arena *a, struct source_file *ret,
                            struct errtext *reterr) ERR_MUST_USE;

#endif
