/* What each `concordat ballot` command does. Options come from e->g. Each may be repeated after an
 * interruption. */
#ifndef APPS_BALLOT_ELECTION_ROLES_H
#define APPS_BALLOT_ELECTION_ROLES_H

#include "apps/ballot/election/election.h"

err clerk_create(struct election *e) ERR_MUST_USE;
err clerk_count_paper(struct election *e) ERR_MUST_USE;
err registrar_enrol(struct election *e) ERR_MUST_USE;

/* Each takes all steps that the other trustees' progress allows. */
err trustee_make_keys(struct election *e) ERR_MUST_USE;
err trustee_count(struct election *e) ERR_MUST_USE;

/* Casts each line of a file. */
err box_cast_file(struct election *e) ERR_MUST_USE;

/* Loads the election and the key of one of its boxes. */
err box_sign_in(struct election *e) ERR_MUST_USE;

/* Checks and submits one ballot. Call box_sign_in first. Sets `tracker` in `answer`, with `receipt`
 * if wanted, or else `refused` and `message`. A refusal is not a failure. */
err box_cast(struct election *e, struct bytes text, bool receipt, json_t *answer) ERR_MUST_USE;

/* Reads a JSON request from the file in the settings, runs the job that they name, and prints the
 * answer as JSON. */
err box_serve(struct election *e) ERR_MUST_USE;

#endif
