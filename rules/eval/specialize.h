/* Selects each AST node's evaluation routine (its walk) once, after type checking: the generic one
 * for its kind, or a fast path that inspects neither types nor scales. Both give the same value,
 * step count and faults. */
#ifndef RULES_EVAL_SPECIALIZE_H
#define RULES_EVAL_SPECIALIZE_H

#include "rules/model/program.h"

enum walk {
    WALK_UNMARKED,                 /* after it, the values of enum node_kind */
    WALK_FIELD = NODE_DEFINED + 1, /* of a name, whose slot it then has itself */
    WALK_ADD,                      /* these three: of ints, or of amounts that need no scaling */
    WALK_SUBTRACT,
    WALK_MULTIPLY,
    WALK_EQ, /* these six: of numbers at one scale, or of dates; in the order of the kinds */
    WALK_NE,
    WALK_LT,
    WALK_LE,
    WALK_GT,
    WALK_GE,
    WALK_SAME_TEXT, /* == and != of strings */
    WALK_NARROW,    /* a CONVERT that keeps the scale and must fit 64 bits */
    WALK_FREE_CALL, /* costs no steps besides its own and its arguments' */
    WALK_MONDAY,    /* these three: calls that count days, as every term of law does */
    WALK_DAYS,
    WALK_ADD_DAYS,
    WALK_COUNT,
};

/* Marks the nodes of a checked event, and writes the labels of its statements and roundings. */
void specialize_event(const struct rules_registry *r, const struct event *e);

#endif
