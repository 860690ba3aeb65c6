/* Converts an event's recorded effects (section 13.3) back into the changes that a host applies,
 * without evaluating anything. This replays an event whose arguments were erased. Any thread. */
#ifndef RULES_EVAL_ADOPT_H
#define RULES_EVAL_ADOPT_H

#include "rules/rules.h"

/* Sets the postings, rows and schedules of *out from out->effects, as rules_apply gave them on this
 * state. They are allocated in the arena, which must allow RULES_APPLY_ARENA_MAX. Without a store,
 * the text is only checked. Returns false and sets nothing if the effects do not fit the
 * program. */
bool rules_adopt(const struct rules_program *program, const struct rules_store *store,
                 struct arena *arena, struct rules_out *out);

/* Whether the effects of that event always determine its changes. They do not if it can remove a
 * row to which the newest version has added fields: a row that was removed and set again has lost
 * those, one that was only set keeps them, and both are recorded as "put". */
bool rules_adoptable(const struct rules_program *program, struct bytes event,
                     const struct rules_program *newest);

#endif
