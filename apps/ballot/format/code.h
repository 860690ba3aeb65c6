/* Voting codes: the secret credentials of Belenios. */
#ifndef APPS_BALLOT_FORMAT_CODE_H
#define APPS_BALLOT_FORMAT_CODE_H

#include "apps/ballot/format/group.h"

#define BALLOT_CODE_PATTERN "XXXXX-XXXXXX-XXXXX-XXXXXX"
#define BALLOT_UUID_PATTERN "XXXXXXXXXXXXXX"

/* Replaces each X by a random base58 digit. */
void ballot_code_fill(char *pattern);

/* The public credential of a code, which is hashed with its dashes. */
void ballot_code_credential(const char *uuid, const char *code, char ret[GROUP_POINT_DIGITS + 1]);

#endif
