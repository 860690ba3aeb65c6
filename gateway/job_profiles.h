/* The client profiles, and thus permissions, with which jobs run. A caller's profile contains no
 * signing key. Loop thread only. */
#ifndef GATEWAY_JOB_PROFILES_H
#define GATEWAY_JOB_PROFILES_H

#include "gateway/failover.h"

struct job_profiles {
    const struct settings *settings;
    const struct network *network;
    struct arena arena;
    const char *here;           /* paths are made absolute: the command runs elsewhere */
    const char *program;        /* `concordat` */
    const char *registrar;      /* NULL: there is none */
    const char *officer;        /* of that profile */
    struct json_t *authorities; /* owned */
};

/* For settings with a desk and a profile. IO, INVALID. job_profiles_close follows in any case. */
err job_profiles_open(struct job_profiles *r, const struct settings *s, const struct network *n,
                      struct errtext *reterr) ERR_MUST_USE;

void job_profiles_close(struct job_profiles *r);

/* The caller frees these texts. */

/* With the session in the file `session` beside it, at the node that opened it: this gateway's
 * own if `via` is NULL. */
char *job_profiles_of_person(const struct job_profiles *r, const char *party,
                             const struct failover_node *via);

/* For `public_party`, with its key in the file `party.key` beside it. */
char *job_profiles_of_public(const struct job_profiles *r);

char *job_profiles_of_token(const struct job_profiles *r, const struct settings_token *token);

/* A token's, with every node and gateway. */
char *job_profiles_of_status(const struct job_profiles *r, const struct settings_token *token);

#endif
