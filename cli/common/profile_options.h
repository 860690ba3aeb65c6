/* Loads the profile and keys that the options name, with passphrases from a file or a terminal. */
#ifndef CLI_COMMON_PROFILE_OPTIONS_H
#define CLI_COMMON_PROFILE_OPTIONS_H

#include <limits.h>

#include "cli/common/command.h"
#include "clients/core/profile.h"

struct signers;

/* Reads the profile that the command line, the environment or the home folder names. On failure
 * *ret is empty; reterr says file, line and remedy. Fails with IO, NOT_FOUND, INVALID or LIMIT. */
err profile_load(const struct given *g, struct profile *ret, struct errtext *reterr) ERR_MUST_USE;

/* The same for a file that no option has named. */
err profile_load_file(const char *path, struct profile *ret, struct errtext *reterr) ERR_MUST_USE;

/* Whether a profile is named, or the default one exists. */
bool profile_available(const struct given *g);

/* The profile's person, or its only party besides institutions and officers; else NULL. */
const char *profile_only_party(const struct profile *p);

/* Adds a party by its key file. LIMIT, and what reading the key may say. */
err signers_add(struct signers *s, const char *party, const char *path,
                struct errtext *reterr) ERR_MUST_USE;

/* The same, by the profile. Fails with INVALID if the profile has no key of that party. */
err signers_add_party(struct signers *s, const struct profile *p, const char *party,
                      struct errtext *reterr) ERR_MUST_USE;

/* The profile's file, which need not exist; it may be in `at_home`. NULL if nothing names one. */
const char *profile_choose_path(const struct given *g, char at_home[PATH_MAX]);

#endif
