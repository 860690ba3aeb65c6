/* The built-in functions: one array is the only way to add one, so that none can lack a signature,
 * a cost or an evaluation. */
#ifndef RULES_BUILTIN_H
#define RULES_BUILTIN_H

#include "rules/model/program.h"

struct machine;

enum { BUILTIN_SIZES = 3 }; /* only min and max have more parameters */

/* Letters of a signature: s string, y bytes, b bool, i int, d date, t timestamp, u duration, l
 * list, z zone literal, m mode literal of add_months. */
struct builtin {
    const char *name;
    bool method;        /* the first parameter is the receiver */
    const char *params; /* "*" for min and max: any number of one ordered type */
    char result;        /* a letter, or * for the type of the parameters or items */
    uint32_t choice;    /* which getter */
    void (*apply)(struct machine *m, const struct node *n, const struct value *args,
                  struct value *ret);
    /* The steps of a call besides its node and arguments, from the octets or items of the first
     * arguments: the real ones when it runs, the greatest for the bound. */
    int64_t (*steps)(const struct node *n, const size_t sizes[BUILTIN_SIZES]);
    uint32_t level; /* with which it came */
};

const struct builtin *builtin_at(size_t index); /* NULL at the end */
const char *builtin_name(const struct builtin *b);

/* The walk of a checked call (specialize.h). */
unsigned builtin_walk(const struct node *call);

#endif
