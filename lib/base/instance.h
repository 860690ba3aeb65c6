/* A machine's further ledger is an instance, whose units and directories end in @NAME
 * (deploy/systemd/template.sed). The first ledger's name is "". */
#ifndef BASE_INSTANCE_H
#define BASE_INSTANCE_H

#include "base/arena.h"

/* The instance that this process serves, as its unit says in CONCORDAT_INSTANCE. */
const char *instance_own(void);

/* The remedy, with its commands in backticks applied to that instance. A command that already
 * names an instance stays as it is. */
const char *instance_remedy(struct arena *a, const char *remedy, const char *instance);

#endif
