/* The public state of elections. */
#ifndef APPS_BALLOT_ELECTION_STATUS_H
#define APPS_BALLOT_ELECTION_STATUS_H

#include "apps/ballot/election/election.h"

/* Appends a summary of each election of e->contract. */
err election_list(struct election *e, json_t *all) ERR_MUST_USE;

/* The loaded election's row with its phase, options, trustees and Belenios text. */
json_t *election_describe(struct election *e);

/* Sets `enrolled`, and `tracker` to that of the credential's ballot that counts, or to null. */
err election_track(struct election *e, const char *credential, json_t *answer) ERR_MUST_USE;

/* `ballot status`, which also says who must do what next. */
err election_show(struct election *e) ERR_MUST_USE;

#endif
