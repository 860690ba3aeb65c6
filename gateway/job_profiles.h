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

/* The settings must have `desk` and `profile`. Fails with IO or INVALID. Call job_profiles_close
 * also after a failure. */
err job_profiles_open(struct job_profiles *r, const struct settings *s, const struct network *n,
                      struct errtext *reterr) ERR_MUST_USE;

void job_profiles_close(struct job_profiles *r);

/* Each function below returns a profile as JSON text, which the caller frees. */

/* For a person, whose session is in the file `session` beside the profile. It names the node that
 * opened the session: `via`, or this gateway's own if that is NULL. */
char *job_profiles_of_person(const struct job_profiles *r, const char *party,
                             const struct failover_node *via);

/* For `public_party`, with its key in the file `party.key` beside it. */
char *job_profiles_of_public(const struct job_profiles *r);

char *job_profiles_of_token(const struct job_profiles *r, const struct settings_token *token);

/* For a token, with every node and gateway. */
char *job_profiles_of_status(const struct job_profiles *r, const struct settings_token *token);

#endif
