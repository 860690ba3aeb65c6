/* Read access control: the single place that authorizes every response with data.
 *
 *   off (open books)    every client of the ledger may read all that a node serves
 *   on (closed books)   a client may read what concerns its institution's parties, according to
 *                       the latest contract version (rights.h); an officer may read everything
 *                       at the own institution's node, which stores it anyway
 *   with a session      in both modes, a person may read what concerns that one party, and an
 *                       auditor what the institutions have granted (sessions.h)
 *
 * Reads of a party's data are logged (access_log.h), unless access control is off for the caller.
 * Contract names, positions, counts and times are not restricted. Loop thread only. */
#ifndef SERVER_ACCESS_ACCESS_CONTROL_H
#define SERVER_ACCESS_ACCESS_CONTROL_H

#include "base/limits.h"
#include "ledger/ledger.h"
#include "net/grpc.h"
#include "rules/access/filter.h"
#include "server/access/access_log_dedup.h"
#include "server/access/session_token.h"
#include "server/refusal.h"

struct node;
struct watch_entry;

/* One caller. */
struct sight {
    struct node *node;
    char institution[NAME_BYTES_MAX + 1], name[NAME_BYTES_MAX + 1]; /* "" in a session */
    bool officer;
    struct pass pass; /* PASS_NONE: it is known by its certificate */
};

struct sight sight_of(struct grpc_call *call);

/* Its institution, or the party of its session. */
const char *sight_name(const struct sight *s);

/* Whether its session has ended since the call was admitted; then *ret says so. */
bool sight_ended(const struct sight *s, struct refusal *ret);

/* Everything: the books are open, or it is an officer at home. */
bool sight_all(const struct sight *s);

/* Whether a party is registered under the caller's institution, or is the person who calls. */
bool sight_owns(const struct sight *s, struct bytes party);

/* Refuses the balance and the postings of an account of others. What does not exist is left to the
 * query to say. What is not refused is noted. */
void sight_account(const struct sight *s, const struct ledger_place *place, enum look_kind kind,
                   struct refusal *no);
/* The same refusal alone, for calls that name several accounts and may yet show none. */
void sight_account_check(const struct sight *s, const struct ledger_place *place,
                         struct refusal *no);

/* Whether the name is a valid account that the caller may read. */
bool sight_account_readable(const struct sight *s, struct bytes contract, struct bytes account);

/* Refuses a table of which the caller sees no row; *ret_whole: it sees them all. */
void sight_table(const struct sight *s, const struct ledger_place *place, bool *ret_whole,
                 struct refusal *no);
/* Whether it sees one row, as told. */
bool sight_row(const struct sight *s, const struct ledger_place *place, struct bytes json);

/* Whether it sees all accounts of a family. */
bool sight_family(const struct sight *s, struct bytes contract, struct bytes family);

/* Whether it sees a whole decision: its outcome, effects and trace. */
bool sight_decision(const struct sight *s, struct bytes contract, struct bytes action);

/* Whether it may have the trace, which tells what the request said. With open books that is for
 * the institution of this node. */
bool sight_trace(const struct sight *s, struct bytes contract, struct bytes action);

/* Those effects of a decision that it sees, as a list in the arena; empty: none. */
struct bytes sight_effects(const struct sight *s, struct bytes contract, struct bytes effects,
                           struct arena *a);

/* Whether it sees anything of a record; ret_effects (or NULL): those that it sees. */
bool sight_record(const struct sight *s, const struct ledger_record *r, struct arena *a,
                  struct bytes *ret_effects);

/* Refuses what parties of others have asked for. */
void sight_request(const struct sight *s, struct bytes on_behalf, struct refusal *no);

/* The same for the answer to a request, unless all contracts in it were granted; notes it. */
void sight_answer(const struct sight *s, struct bytes on_behalf, struct bytes request_id,
                  struct refusal *no);

/* Whether it may have whole blocks: all that anybody has signed, with the salts that hide it. A yes
 * is noted. */
bool sight_blocks(const struct sight *s);

/* ---- notes of what was shown, for each party that it bears ---- */

void sight_note_rows(const struct sight *s, const struct ledger_place *place,
                     const struct bytes *rows, size_t count);
void sight_note_entries(const struct sight *s, enum look_kind kind,
                        const struct watch_entry *entries, size_t count);
void sight_note_effects(const struct sight *s, enum look_kind kind, struct bytes contract,
                        struct bytes effects);

/* A trace or an argument has no types: each word counts that is the name of a registered party. */
void sight_note_trace(const struct sight *s, enum look_kind kind, struct bytes contract,
                      struct bytes trace);

/* Logs that the caller's dry run has read this party's data, whether or not any is shown. */
void sight_note_dry_run(const struct sight *s, struct bytes contract, struct bytes party);

/* ---- what the contracts' texts say, kept for the next call ---- */

enum { SIGHTS_MAX = 32 };

struct sights {
    struct known_sight {
        uint8_t text_hash[32];
        struct rules_rights sight;
        struct arena arena; /* of it; empty: a free place */
    } known[SIGHTS_MAX];
    size_t next;
};

void sights_done(struct sights *s);

#endif
