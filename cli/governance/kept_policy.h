/* The read policy that a new version keeps if it brings none. From feature level 6 the node does
 * this too, so reviews of a raw request need the same text. */
#ifndef CLI_GOVERNANCE_KEPT_POLICY_H
#define CLI_GOVERNANCE_KEPT_POLICY_H

#include "cli/governance/predecessors.h"

/* The same policy for another version, in the arena; empty if it is empty. */
struct bytes kept_policy_for(struct bytes policy, int64_t version, struct arena *a);

/* For the contract `text`, which is deployed after the versions `before`. The result is in the
 * arena, and empty if the replaced version has no policy or is unknown. */
err kept_policy_fetch(struct session *s, const struct predecessor *before, struct bytes text,
                      struct arena *a, struct bytes *ret) ERR_MUST_USE;

#endif
