/* Assembles an election's archive from the bulletin board: setup, ballots (board.h) and ending. */
#ifndef APPS_BALLOT_ELECTION_ARCHIVE_H
#define APPS_BALLOT_ELECTION_ARCHIVE_H

#include "apps/ballot/election/board.h"

/* A trustee's last message: the tally as she computed it, and her partial decryption. */
struct bulletin_share {
    int64_t seat, counted;
    const char *tally, *decryption;
};

/* In order of arrival. */
struct bulletin_shares {
    struct bulletin_share list[ELECTION_TRUSTEES_MAX];
    size_t count;
};

/* The specification's `public_credentials`, sorted. */
err bulletin_credentials(struct election *e, const char **ret) ERR_MUST_USE;

/* The setup that the trustees have confirmed. DENIED if there is none. */
err bulletin_setup(struct election *e, struct bel_setup *ret) ERR_MUST_USE;

/* Initializes a writer. All times in the archive are the opening time. */
void bulletin_begin(const struct election *e, FILE *out, struct bel *ret);

err bulletin_shares(struct election *e, struct bulletin_shares *ret) ERR_MUST_USE;

/* Writes the tally and the partial decryptions whose bits are set in `chosen`. */
void bulletin_put_shares(const struct bulletin_shares *shares, unsigned chosen, struct bel *out);

/* `votes` is an array of numbers. */
void bulletin_put_result(struct election *e, json_t *votes, struct bel *out);

/* Writes all that follows the ballots in a counted election. */
err bulletin_put_ending(struct election *e, struct bel *out) ERR_MUST_USE;

/* Closes a file that was written. Fails with IO. */
err bulletin_close(struct election *e, FILE *file, const char *path) ERR_MUST_USE;

/* Lists discarded ballots and their boxes on standard error. */
void bulletin_print_discarded(const json_t *discarded);

/* `ballot export` */
err bulletin_export(struct election *e) ERR_MUST_USE;

#endif
