/* With the setting `invitations`, managers can have the registrar invite people on their lists
 * (docs/explanation/threat-model.md). This module keeps their daily allowance and logs their
 * invitations. Loop thread only. */
#ifndef GATEWAY_INVITATIONS_H
#define GATEWAY_INVITATIONS_H

#include "gateway/call.h"

/* The terms of one job, from its arrival to its end. */
struct invitation_grant {
    struct arena arena;
    const char *manager, *address;
    const char **options; /* for the registrar's command; ends with NULL */
    uint32_t reserved;    /* of the manager's allowance */
};

void invitations_init(struct gateway *g);

/* Accepts an all-zero gateway. */
void invitations_done(struct gateway *g);

/* A job that `registers` reserves as much of the allowance as it can use, so that jobs which run at
 * once cannot exceed it together. */
struct invitation_grant *invitations_grant(const struct call *c, const char *manager,
                                           bool registers);

/* Logs what the registrar did, returns the unused allowance and frees the grant, which may be NULL.
 * `answer` is the job's response, or empty. If the registrar was started and left no report, the
 * whole reservation counts as used. */
void invitations_settle(struct gateway *g, struct invitation_grant *grant, bool was_started,
                        struct bytes answer);

#endif
