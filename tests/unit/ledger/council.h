/* Institutions that decide by proposals: a ledger at level 2, its requests, what it shows. */
#ifndef TESTS_UNIT_LEDGER_COUNCIL_H
#define TESTS_UNIT_LEDGER_COUNCIL_H

#include "ledger/governance/proposals.h"
#include "world.h"

enum { COUNCIL_MAX = 5 };

/* Founds a ledger at level 2, with 3 or 5 institutions, without contracts. */
void council_open(struct world *w, size_t institutions);

/* Institution i in the order of names, and the number of its governance key. */
const char *council_name(size_t institutions, size_t i);
enum world_key council_key(size_t institutions, size_t i);

/* Seconds of the last block. */
int64_t council_now(const struct world *w);

struct ask {
    const char *action;
    struct bytes args;
    int64_t closes; /* seconds from now */
    int64_t from;   /* the same; 0: none */
    const char *note, *trial;
    int64_t after; /* 0: none */
};

/* Requests; the caller sets signers and on_behalf. */
struct plan council_propose(struct world *w, uint32_t serial, const struct ask *ask);
struct plan council_vote(struct world *w, uint32_t serial, uint64_t number, const char *vote);
struct plan council_withdraw(struct world *w, uint32_t serial, uint64_t number);

/* A contract `test.tiny` of that version, as arguments of contract_deploy. */
struct bytes council_contract(struct world *w, uint64_t version);

/* Arguments that change node 1's address for clients to that port. */
struct bytes council_address(struct world *w, int64_t port);

/* The proposal, which is there. */
struct ledger_proposal council_show(struct world *w, uint64_t number);

/* Moves encoded arguments into the arena. */
struct bytes council_args(struct world *w, struct buf *args);

/* An action signed by two of three institutions, with a fresh request id. */
struct plan council_majority(const char *action, struct bytes args);

/* Applies that in a block of its own. Returns the rejecting clause, or "". */
const char *council_decide(struct world *w, const char *action, struct bytes args);

/* Raises a ledger of up to five institutions to that level. */
void council_raise(struct world *w, uint32_t level);

#endif
