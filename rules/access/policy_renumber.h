/* Makes the source of a read policy one for another version of its contract. */
#ifndef RULES_ACCESS_POLICY_RENUMBER_H
#define RULES_ACCESS_POLICY_RENUMBER_H

#include "base/buf.h"
#include "base/bytes.h"

/* Appends the source with that version in its first line, or as it is if it lacks such a line.
 * Apply does this from level 6, so the result must never change. */
void rules_policy_renumber(struct bytes text, int64_t version, struct buf *out);

#endif
