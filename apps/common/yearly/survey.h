/* All contracts of a ledger, and which of them a yearly run works on. Reasons of failures are in
 * the session's `why`. */
#ifndef APPS_COMMON_YEARLY_SURVEY_H
#define APPS_COMMON_YEARLY_SURVEY_H

#include "apps/common/retention/floors.h"
#include "apps/common/retention/retention.h"

struct surveyed {
    const char *name;
    bool has_retention, is_register;
    bool is_selected; /* the profile has a role in it, and the user has not left it out */
    json_t *reads;    /* set of the contracts whose tables it uses, directly or not */
    json_t *funders;  /* if it has care agreements: the profile's parties that may manage some */
    struct hold_count holds;
    /* Only if the run works on it or on one that it reads, or if it has holds. */
    struct law law;
    struct floors floors;
};

struct survey {
    struct surveyed *at; /* readers before the contracts that they read */
    size_t count;
    json_t *names; /* owns them */
};

/* Selects the named contracts, or without names all that have a floor and in whose header the
 * profile has a party. Free *ret either way. Fails with INVALID or CONFLICT if a named one does
 * not qualify. */
err survey_make(struct session *s, const char *const *named, size_t named_count,
                struct survey *ret) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void survey_done(struct survey *survey);

/* NULL if there is none. */
struct surveyed *survey_find(const struct survey *survey, const char *name);

bool survey_reads(const struct surveyed *reader, const struct surveyed *read);

/* Whether it is selected, or has agreements that the profile may have to end. */
bool survey_works_on(const struct surveyed *c);

/* Loads the contract if the survey has not. */
err survey_load(struct session *s, struct surveyed *c) ERR_MUST_USE;

#endif
