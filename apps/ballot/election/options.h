/* Settings of the `ballot` commands. Texts are as typed, or NULL; each role validates its own. */
#ifndef APPS_BALLOT_ELECTION_OPTIONS_H
#define APPS_BALLOT_ELECTION_OPTIONS_H

#include "apps/common/lists/further_column_options.h"
#include "cli/common/option_values.h"

struct election_options {
    const char *file; /* the ballot's options, the voters, the ballots, the archive or a request */
    const char *as, *node;
    bool json;

    /* Clerk. */
    const char *title, *budget, *rule, *decimal, *opens, *closes;
    const char *seats, *min, *max, *min_votes, *min_turnout;
    struct option_values trustees, boxes;
    struct further_column_options further;
    bool meeting;

    /* Clerk and observer. */
    const char *ballots, *reason, *save;
    struct option_values signers;

    /* Registrar. */
    const char *codes, *pdf, *html, *url, *lang;
    struct option_values from, to;

    /* Trustee. */
    const char *secret;

    /* Gateway. */
    const char *job;
    struct option_values contracts;
};

#endif
