/* From feature level 2, institutions decide on governance actions through proposals in the ledger.
 * A proposal is opened with the action that it asks for, is voted on, and ends exactly once:
 *
 *   OPEN --the votes reach the threshold--> EXECUTED, in the same record; FAILED if the action is
 *    |                                      not possible any more
 *    |---they cannot reach it any more----> REFUSED
 *    |---whoever opened it takes it back--> WITHDRAWN
 *    '---closing date--> EXPIRED, or if it has an effective date and is agreed:
 *                        AGREED --that date--> EXECUTED or FAILED; EXPIRED if it is agreed no more
 *
 * From level 5 on, a proposal may follow another, its predecessor. It is executed only in a later
 * block than that one, and is AGREED if it still waits at its closing date. It is FAILED if the
 * predecessor ends otherwise. A proposal has one open follower at most, so a record changes two.
 *
 * The two dates are timers of the reserved contract `ledger`, so every node keeps them at the same
 * block. ledger/governance/govern_proposals.c makes these decisions. This module stores them in
 * FAMILY_META (docs/reference/formats/governance.md). */
#ifndef LEDGER_GOVERNANCE_PROPOSALS_H
#define LEDGER_GOVERNANCE_PROPOSALS_H

#include "ledger/ledger.h"

/* ---- public interface ---- */

enum ledger_proposal_state {
    PROPOSAL_OPEN = 1,
    PROPOSAL_AGREED = 2, /* voting is over; it waits for its date or predecessor */
    PROPOSAL_EXECUTED = 3,
    PROPOSAL_FAILED = 4,
    PROPOSAL_REFUSED = 5,
    PROPOSAL_EXPIRED = 6,
    PROPOSAL_WITHDRAWN = 7,
}; /* stored */

enum ledger_ballot {
    BALLOT_NONE = 0,
    BALLOT_YES = 1,
    BALLOT_NO = 2,
    BALLOT_ABSTAIN = 3,
}; /* stored */

struct ledger_vote {
    struct bytes institution;
    enum ledger_ballot ballot;
    uint64_t height; /* of its block; 0: none */
};

/* How a proposal is decided (voting_rule.h). */
struct ledger_rule {
    uint32_t needed;
    struct bytes not_counted; /* an institution, or empty */
    bool any_veto;            /* any no ends it */
    struct bytes veto;        /* the institution whose no ends it, or empty */
    int64_t earliest;         /* Unix seconds; 0: as soon as it is agreed */
};

bool ledger_vote_counts(const struct ledger_rule *rule, const struct ledger_vote *vote);

struct ledger_proposal {
    uint64_t number; /* 1, 2, ... */
    enum ledger_proposal_state state;
    struct bytes institution;  /* that opened it */
    struct bytes action, args; /* of the reserved contract `ledger` */
    struct bytes note;
    struct bytes trial;   /* the month for a backtest, "2026-07", or empty */
    int64_t closes, from; /* Unix seconds; from 0: as soon as it is agreed */
    uint64_t after;       /* its predecessor; 0: none */
    /* OPEN until the predecessor ends. It is kept here because pruning deletes that proposal. */
    enum ledger_proposal_state after_state;
    uint64_t position; /* of the record that opened it */
    uint64_t opened_ns;
    uint64_t ended_height, ended_ns; /* 0: it has not */
    struct bytes clause, why;        /* FAILED */
    uint32_t needed;                 /* how many have to agree: now, or when it ended */
    /* The institutions now, or when it ended, in order of their names. */
    struct ledger_vote votes[INSTITUTIONS_MAX];
    size_t vote_count;

    /* Not stored. */
    struct ledger_rule rule;    /* all zero once it has ended */
    struct bytes current_value; /* of the setting that it changes; empty once it has ended */
    bool vetoed;                /* REFUSED */

    /* private: position of the record that scheduled its next date, or PROPOSAL_NO_TIMER */
    uint64_t timer;
    uint64_t wakes_ns; /* private: that date if it is the end of its predecessor; else 0 */
};

struct ledger_proposals_query {
    uint64_t number;   /* if not 0, select only this proposal */
    bool has_position; /* select only the one that `position` opened */
    uint64_t position;
    bool ended;    /* include proposals that have ended */
    uint64_t from; /* the first number wanted */
    uint32_t limit;
};

struct ledger_proposals {
    struct ledger_proposal *list; /* by number */
    size_t count;
    uint64_t next; /* the next page's `from`; 0 on the last page */
};

/* Lists proposals as of the last finished block. A page has fewer than the limit if they exceed
 * about 1 MiB. Fails with NOT_FOUND if no proposal has that number, or with LIMIT, CORRUPT or
 * IO. */
err ledger_query_proposals(const struct ledger *l, const struct ledger_proposals_query *query,
                           struct arena *a, struct ledger_proposals *ret,
                           struct errtext *reterr) ERR_MUST_USE;

/* Computes a digest of a proposal's action, arguments and effective time (Unix seconds, or 0). From
 * level 5 on, a vote can name the digest besides the number, which a recovery may give to another
 * proposal. */
void ledger_proposal_digest(struct bytes action, struct bytes args, int64_t from, uint8_t ret[32]);

/* ---- internal to ledger/ ---- */

#define PROPOSAL_PREFIX "proposal/" /* of FAMILY_META, then u64 number */
#define PROPOSAL_NO_TIMER UINT64_MAX

enum {
    PROPOSALS_OPEN_MAX = 64, /* few enough for people to read them all */
    PROPOSALS_OWN_MAX = 8,   /* of these, opened by one institution */
    PROPOSAL_NOTE_BYTES_MAX = 1000,
};

/* The number of the last proposal, and the proposals that have not ended, in order of number. */
struct proposals_open {
    uint64_t last;
    struct {
        uint64_t number;
        struct bytes institution;
        uint64_t after;
    } list[PROPOSALS_OPEN_MAX];
    size_t count;
};

/* These reads include the changes of the block being applied, and return views into the arena. A
 * database error stops the process. */
void proposals_open_get(struct ledger *l, struct arena *a, struct proposals_open *ret);
bool proposal_get(struct ledger *l, uint64_t number, struct arena *a, struct ledger_proposal *ret);

/* These add to the changes of the block being applied. */
void proposals_open_put(struct ledger *l, const struct proposals_open *open);
void proposal_put(struct ledger *l, const struct ledger_proposal *p);

/* Removes the proposal of a stored entry if it ended in that block or earlier. */
void proposal_remove_ended(struct ledger *l, struct bytes key, struct bytes value, uint64_t height);

/* Reads a proposal as of the last finished block. Fails with NOT_FOUND, LIMIT, CORRUPT or IO. */
err proposal_read(const struct ledger *l, uint64_t number, struct arena *a,
                  struct ledger_proposal *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
