/* The key ceremony. Trustees post the tool's steps 1, 3 and 5, and each computes 2, 4 and 6. */
#ifndef APPS_BALLOT_ELECTION_CEREMONY_H
#define APPS_BALLOT_ELECTION_CEREMONY_H

#include "apps/ballot/election/tool.h"

/* Step 6, once per session: prints the public parameters and writes the trustee's file "dkey". */
err ceremony_combine(struct tool *t) ERR_MUST_USE;

#endif
