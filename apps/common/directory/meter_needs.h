/* How long an energy community may still have to bill its members, by their meters' days. */
#ifndef APPS_COMMON_DIRECTORY_METER_NEEDS_H
#define APPS_COMMON_DIRECTORY_METER_NEEDS_H

#include "base/map.h"
#include "clients/core/contract_fetch.h"
#include "rules/model/civil.h"

struct meter_need {
    /* She has a meter whose last day has not passed. */
    bool is_admitted;
    /* Otherwise the last day on which her bills can be corrected, or "". */
    char correctable_until[CIVIL_DATE_TEXT_MAX + 1];
};

struct meter_needs {
    const struct law *law;
    int32_t today;
    struct arena arena;
    struct map meters; /* by name */
    struct map ends;   /* by member: the day after the last of her meters */
};

/* Whether the contract has the meters of the template `community`. It must be compiled. */
bool meter_needs_apply_to(const struct law *law);

/* Finds nobody in another contract. Free *ret either way. Resets the session's arena. */
err meter_needs_read(const struct law *law, struct meter_needs *ret) ERR_MUST_USE;

struct meter_need meter_needs_of(const struct meter_needs *needs, const char *party);

void meter_needs_done(struct meter_needs *needs);

#endif
