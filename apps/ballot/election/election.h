/* One election on the ledger (contracts/ballot.rules). Errors go to `why`. All results belong to
 * the election and last until election_done. */
#ifndef APPS_BALLOT_ELECTION_ELECTION_H
#define APPS_BALLOT_ELECTION_ELECTION_H

#include <jansson.h>

#include "apps/ballot/election/options.h"
#include "apps/ballot/format/ballot.h"
#include "cli/common/law.h"
#include "clients/core/request.h"

enum {
    ELECTION_VOTERS_MAX = 150000, /* the roll fits one response of a public job */
    ELECTION_LIST_MAX = 5000,     /* items in one `enrol` or `discard` */
    ELECTION_TRUSTEES_MAX = 7,
    ELECTION_TEXT_MAX = 64 << 20,
};

/* A trustee's messages. */
enum trustee_step {
    POSTED_CERTIFICATE = 1,
    POSTED_POLYNOMIAL,
    POSTED_KEY,
    POSTED_ALL,
    POSTED_SHARE
};

struct election {
    struct session *s;
    const struct election_options *settings;
    struct errtext *why;
    const char *contract, *id;
    json_t *row;                /* of the table `election` */
    json_t *options, *trustees; /* by number and by seat, after election_load */
    json_t *paper_counts;       /* after election_load; NULL if there are no paper totals */
    bool awaits_signature;      /* a request was saved instead of submitted */
    uint64_t ledger_size;       /* at the last read */
    uint64_t paused_since_s;    /* of the contract, after election_load_pause; 0: it runs */
    uint64_t grace_end_s;
    struct law law;
    struct signers signers;
    struct arena arena;
    json_t *owned;
};

void election_init(struct election *e, struct session *s, const struct election_options *settings);
void election_done(struct election *e);

/* Takes over a reference, which may be NULL, and returns it. */
json_t *election_own(struct election *e, json_t *value);

/* Compact JSON. */
const char *election_dump(struct election *e, const json_t *value);

/* Members of an object: "", 0 or false if absent. */
const char *row_string(const json_t *row, const char *name);
int64_t row_integer(const json_t *row, const char *name);
bool row_flag(const json_t *row, const char *name);

/* Fails with INVALID if --decimal is neither point nor comma. */
err election_check_decimal(struct election *e) ERR_MUST_USE;

/* The election's rows in a table; all rows if it has no id. `keys` is NULL or a new array of the
 * keys after the id. */
err election_rows(struct election *e, const char *table, json_t *keys, json_t **ret) ERR_MUST_USE;

/* Reads `paused_since_s` and `grace_end_s`. */
err election_load_pause(struct election *e) ERR_MUST_USE;

/* Reads `row` and the pause. Fails with NOT_FOUND. */
err election_load_row(struct election *e) ERR_MUST_USE;

/* Reads `row`, `options`, `trustees` and `paper_counts`. Fails with NOT_FOUND. */
err election_load(struct election *e) ERR_MUST_USE;

/* Compiles `law`, once. */
err election_load_contract(struct election *e) ERR_MUST_USE;

/* DENIED, naming the feature, if the contract in force is still that of release 0.3. */
err election_require_version_2(struct election *e, const char *feature) ERR_MUST_USE;

/* The party that has a role in the loaded contract. */
const char *election_party(struct election *e, const char *role);

/* The status, refined by this machine's clock: setup, lapsed, upcoming, open, closing, closed,
 * counted, certified or annulled. The closing time does not count during a pause and its grace
 * period, since the ledger postpones the close. */
const char *election_phase(const struct election *e, const json_t *row);
bool election_is(const struct election *e, const char *phase);

/* The field `opens` or `closes`, in Unix seconds. */
int64_t election_time(const json_t *row, const char *name);

size_t election_majority(const struct election *e);

/* The specification's `election`, with this public key. */
const char *election_text(struct election *e, const char *key);

/* DENIED before the trustees have confirmed. */
err election_rules(struct election *e, struct ballot_rules *ret) ERR_MUST_USE;

/* Loads the signing key: of --as, else of the profile's person, else of `role` if given. */
err election_sign_in(struct election *e, const char *role) ERR_MUST_USE;

/* Submits an event with the election's id and `args`, a new object. Fails with DENIED if it was
 * rejected. */
err election_submit(struct election *e, const char *action, json_t *args) ERR_MUST_USE;

/* The same, but a repetition is recorded only once. Waits for a receipt unless that is NULL. */
err election_submit_once(struct election *e, const char *action, json_t *args,
                         const char **ret_receipt) ERR_MUST_USE;

/* Submits an event of clerk and observer, signed by each --as, else by the profile's person, else
 * by both. If a signature is missing, it goes to the file of --out. */
err election_submit_jointly(struct election *e, const char *action, json_t *args) ERR_MUST_USE;

/* Submits a long list as the argument `name` of several events. */
err election_submit_list(struct election *e, const char *action, const char *name,
                         const json_t *items) ERR_MUST_USE;

/* A new array: the text as the contract's `parts`. */
json_t *election_split(struct bytes text);

/* Appends one such part. */
void election_join(const json_t *part, struct buf *ret);

/* A trustee's message; "" if she has not posted it. */
err election_message(struct election *e, enum trustee_step step, int64_t seat,
                     const char **ret) ERR_MUST_USE;

#endif
