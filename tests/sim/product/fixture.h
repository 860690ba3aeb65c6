/* What a network is founded with, made once in a process by the product's own code: keys,
 * certificates, genesis; and the requests that clients send, signed when they are first needed and
 * kept for all histories. */
#ifndef TESTS_SIM_PRODUCT_FIXTURE_H
#define TESTS_SIM_PRODUCT_FIXTURE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "tests/sim/product/deeds.h"

struct fixture;

#define FIXTURE_ORIGIN "concordat.example/simulation"

enum { FIXTURE_WALLETS = 8 };

enum request_kind {
    REQUEST_PAY,
    REQUEST_WAKE,
    REQUEST_PARTY,
    REQUEST_DEPLOY,
    REQUEST_MEMBER,
    REQUEST_RAISE,
    REQUEST_COUNCIL,
    REQUEST_PRUNING
};

/* Request number k of a network: the same in every history. */
struct request {
    struct bytes envelope; /* owned by the fixture */
    uint8_t hash[32];
    uint8_t id[16]; /* the number stands in its first 8 bytes */
    enum request_kind kind;
    const char *swarm_event;   /* WAKE: it is this event of swarm.h instead, or NULL */
    bool of_swarm;             /* ... and of the contract that is paused */
    uint32_t debtor, creditor; /* PAY: wallets; equal ones are rejected */
    int64_t cents;
    uint64_t not_after_ns; /* 0: never */
    const char *party;
};

/* Of this many nodes, founded at this level, perhaps with the contracts of swarm.h. Files are in a
 * temporary directory. */
struct fixture *fixture_new(uint32_t nodes, uint32_t level, bool swarm, bool indexed);
void fixture_free(struct fixture *f);

const char *fixture_dir(const struct fixture *f);
const char *fixture_genesis_path(const struct fixture *f);
const char *fixture_signatures_path(const struct fixture *f);

/* Where the bootstrap table of a machine that joins is put. */
const char *fixture_bootstrap_path(const struct fixture *f);

/* The row of a node, of a founder or of one that may come; with the first question its keys and
 * certificates are made. */
struct node_entry;
const struct node_entry *fixture_node(struct fixture *f, uint64_t id);

/* The certificate of the CA of institution number 1, 2, ... */
struct bytes fixture_authority(const struct fixture *f, uint32_t institution);

/* The certificate of a node if it belongs to institution number 1, 2, ...: one that replaces
 * another belongs to that one's. */
void fixture_certificate_path(const struct fixture *f, uint64_t id, uint32_t institution, char *ret,
                              size_t size);

/* The request, which the fixture keeps. */
const struct request *fixture_request(struct fixture *f, uint64_t number);

/* Makes a request among PRUNING_NUMBERS, which differ from one history to the next. */
void fixture_define(struct fixture *f, uint64_t number, const char *action, struct bytes args);

/* The number in a request id. */
uint64_t request_number(const uint8_t id[16]);

/* "member3": the party that holds wallet number 3. */
const char *fixture_wallet(uint32_t wallet);

#endif
