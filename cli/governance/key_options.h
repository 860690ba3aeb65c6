/* The options that give a new key its attributes. Failures are in the session's `why`. */
#ifndef CLI_GOVERNANCE_KEY_OPTIONS_H
#define CLI_GOVERNANCE_KEY_OPTIONS_H

#include "cli/common/session.h"
#include "proto/key_attributes.h"
#include "rules/model/civil.h"

#define EXPIRES_OPTION                                                                             \
    {"expires", "WHEN", "last day (2027-01-31), a time, or days from today (30d); level 4", false}

struct key_expiry {
    int64_t seconds;                    /* 0: never */
    char last_day[CIVIL_DATE_TEXT_MAX]; /* in the ledger's zone, or empty */
};

/* Reads --expires. Without it, the key ends with the day `default_days` from today, unless that is
 * 0. */
err key_options_expiry(struct session *s, uint32_t default_days,
                       struct key_expiry *ret) ERR_MUST_USE;

/* For an invitation: a far day in --expires is more likely a mistyped year. */
void key_options_warn_of_long_invitation(const struct session *s, const struct key_expiry *expiry);

/* Reads --purpose, --label and --expires. The ledger would record a wrong text for ever, so it is
 * refused here. */
err key_options_read(struct session *s, struct key_attributes *ret) ERR_MUST_USE;

/* Appends the attributes that are set to the arguments of an action. */
void key_options_put(const struct key_attributes *a, struct buf *args);

#endif
