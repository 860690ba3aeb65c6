/* Runs a built-in function of rules/ for the reference, whose `struct machine` is another type. */
#ifndef TESTS_REFERENCE_BUILTIN_H
#define TESTS_REFERENCE_BUILTIN_H

#include "rules/model/builtin.h"

enum rules_fault reference_builtin(const struct rules_program *p, struct arena *arena,
                                   const struct node *call, const struct value *args,
                                   struct value *ret);

#endif
