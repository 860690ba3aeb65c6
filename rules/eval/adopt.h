/* The way back from the effects that an event recorded (section 13.3) to what a host applies: for
 * an event whose arguments nobody has any more. Nothing is evaluated. Any thread. */
#ifndef RULES_EVAL_ADOPT_H
#define RULES_EVAL_ADOPT_H

#include "rules/rules.h"

/* Sets postings, rows and schedules of *out from out->effects, as rules_apply gave them on this
 * state; they lie in the arena, which allows RULES_APPLY_ARENA_MAX. Without a store the text is
 * only checked. False, and none are set: these are no effects of the program. */
bool rules_adopt(const struct rules_program *program, const struct rules_store *store,
                 struct arena *arena, struct rules_out *out);

/* Whether the effects of that event always tell what it did. They do not if it can remove a row to
 * which the newest version has added fields: a row that was removed and set again has lost those,
 * one that was only set keeps them, and both are recorded as "put". */
bool rules_adoptable(const struct rules_program *program, struct bytes event,
                     const struct rules_program *newest);

#endif
