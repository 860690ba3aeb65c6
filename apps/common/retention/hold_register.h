/* A client of the register of legal holds (docs/reference/contracts/holds.md). Sets of people are
 * JSON objects whose keys are their names. Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_RETENTION_HOLD_REGISTER_H
#define APPS_COMMON_RETENTION_HOLD_REGISTER_H

#include <jansson.h>

#include "base/limits.h"
#include "clients/core/contract_fetch.h"

/* For the option table of each command that calls hold_register_find. */
#define HOLD_REGISTER_OPTION                                                                       \
    {"register", "CONTRACT", "the register of holds, if the ledger has several", false}

/* Ends a message to a party that lacks a role in the register. */
#define HOLD_SEAT_REMEDY                                                                           \
    "An institution proposes a role for a funder with `concordat care apply`, and for others "     \
    "with `concordat proposal new upgrades holds --settings FILE`"

/* Ends a message about a ledger without a register. */
#define HOLD_REGISTER_REMEDY                                                                       \
    "An institution proposes it for a care scheme with `concordat care apply`, and otherwise "     \
    "writes it with `concordat contract new holds --settings FILE`"

/* Refers to itself, so it must not be copied. */
struct hold_register {
    bool found;
    char name[NAME_BYTES_MAX + 1];
    struct law law; /* loaded if found */
};

/* Whether a contract has the table and the events of the template `holds`. */
bool hold_register_is(const struct rules_program *program);

/* Loads the register that is `named`, or else the ledger's only one. A ledger without one is no
 * failure. Fails with INVALID if it has several, or the named contract is not a register. Resets
 * the session's arena. */
err hold_register_find(struct session *s, const char *named,
                       struct hold_register *ret) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void hold_register_done(struct hold_register *r);

/* Whether a hold in the register keeps a person's rows in this contract: each version that governs
 * some day and has a retention floor reads the register. */
err hold_register_covers(const struct hold_register *r, struct law *law, bool *ret) ERR_MUST_USE;

/* By its public count. False without a register. */
err hold_register_has_holds(const struct hold_register *r, bool *ret) ERR_MUST_USE;

enum hold_role { HOLD_CUSTODIAN, HOLD_ARCHIVIST };

/* A new array of the parties that have such a role today and whose keys the profile has, each once
 * and in the order of their roles. It is empty without a register. */
json_t *hold_register_parties(const struct hold_register *r, enum hold_role role);

/* The same for any loaded register. */
json_t *hold_role_signers(const struct law *law, enum hold_role role);

/* Asks who of `people` is not held, and adds those to `released`. Each question is recorded, and a
 * custodian sees it if she holds one of them, so ask only about those whose files are due. After a
 * failure, `released` has the answers so far. CONFLICT: the register rejects the archivist. */
err hold_register_release(struct hold_register *r, const char *archivist, json_t *people,
                          json_t *released) ERR_MUST_USE;

/* Places in the register each hold of the contract's `legal_hold` that is not yet shared and that
 * the profile can lift, and sends `share_hold`. Its placer signs `place` if she is a custodian of
 * the register, or else the profile's first custodian. *ret_count: how many were copied, or would
 * be in a dry run. It is 0 without a custodian, or if the contract has no `share_hold`. */
err hold_register_copy(struct hold_register *r, struct law *law, bool dry_run,
                       size_t *ret_count) ERR_MUST_USE;

#endif
