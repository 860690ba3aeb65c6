/* What types and scales say about a node is decided once, after the check, and not at each visit.
 * A node is plain if the evaluator needs to look at neither:
 *
 *   FIELD            of a name, whose slot it then has itself
 *   comparison       of numbers at one scale, or of dates
 *   ADD, SUBTRACT    of amounts at one scale
 *   CONVERT          of a number that keeps its scale and must fit 64 bits
 *   CALL             that costs no steps besides its own and its arguments'
 *
 * A node that is not marked gives the same value, steps and faults by the general walk. */
#ifndef RULES_PLAIN_H
#define RULES_PLAIN_H

#include "rules/program.h"

/* Marks the plain nodes of a checked event, and writes the labels of its statements. */
void plain_mark(const struct event *e);

#endif
