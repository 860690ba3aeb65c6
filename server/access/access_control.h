/* Read access control: the single place that authorizes every response with data.
 *
 *   off (open books)    every client of the ledger may read all that a node serves
 *   on (closed books)   a client may read what concerns its institution's parties, according to
 *                       the latest contract version (rights.h); an officer may read everything
 *                       at the own institution's node, which stores it anyway
 *   strict reads        a certificate, also an officer's, reads only as the parties that it names
 *   with a session      in all modes, a person may read what concerns that one party, and an
 *                       auditor what the institutions have granted (sessions.h)
 *
 * A contract's read policy adds readers. rules_filter_allows decides on every row, account, emitted
 * event and argument, on the current state; no decision is kept beyond a block.
 *
 * Reads of a party's data are logged (access_log.h), unless access control is off for the caller.
 * Contract names, positions, counts and times are not restricted. Loop thread only. */
#ifndef SERVER_ACCESS_ACCESS_CONTROL_H
#define SERVER_ACCESS_ACCESS_CONTROL_H

#include "base/limits.h"
#include "base/map.h"
#include "crypto/identity.h"
#include "ledger/ledger.h"
#include "net/grpc.h"
#include "rules/access/filter.h"
#include "server/access/access_log_dedup.h"
#include "server/access/session_token.h"
#include "server/refusal.h"

struct ledger_committed;
struct ledger_read;
struct node;
struct watch_entry;

/* One caller. */
struct sight {
    struct node *node;
    char institution[NAME_BYTES_MAX + 1], name[NAME_BYTES_MAX + 1]; /* "" in a session */
    bool officer;
    struct identity_parties given; /* by its certificate; valid as long as the call */
    struct pass pass;              /* PASS_NONE: it is known by its certificate */
};

struct sight sight_of(struct grpc_call *call);

/* Its institution, or the party of its session. */
const char *sight_name(const struct sight *s);

/* Whether its session has ended since the call was admitted; then *ret says so. */
bool sight_ended(const struct sight *s, struct refusal *ret);

/* Whether access control is off for the caller. */
bool sight_open(const struct sight *s);

/* Everything: access control is off, or it is an officer at home and reads are not strict. */
bool sight_all(const struct sight *s);

/* Whether the caller has a certificate of the institution that registered the party. */
bool sight_registered(const struct sight *s, struct bytes party);

/* Whether the caller reads as this party. */
bool sight_owns(const struct sight *s, struct bytes party);

/* The party of a person, or those that a certificate names and its institution has registered. */
size_t sight_parties(const struct sight *s, struct bytes ret[IDENTITY_PARTIES_MAX]);

/* Whether these are all as which it reads: in a session, or under strict reads. */
bool sight_listed(const struct sight *s);

/* Whether the institutions have granted a table, account family or GRANT_WHOLE to the caller. */
bool sight_granted(const struct sight *s, struct bytes contract, struct bytes place);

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
/* A name that occurs in every row of the table that it sees; empty if there is none. */
struct bytes sight_row_hint(const struct sight *s, const struct ledger_place *place);
/* Whether it sees one stored row. */
bool sight_row(const struct sight *s, struct bytes key, struct bytes row);

/* Whether it sees all accounts of a family. */
bool sight_family(const struct sight *s, struct bytes contract, struct bytes family);

/* Whether it sees a whole decision: its outcome, effects and trace. */
bool sight_decision(const struct sight *s, struct bytes contract, struct bytes action);

/* The event names the reader among several signers, and she reads its decisions in full. */
bool sight_cosigner(const struct sight *s, struct bytes contract, struct bytes action);

/* Whether it may have the trace, which tells what the request said. With open books that is for
 * the institution of this node. */
bool sight_trace(const struct sight *s, struct bytes contract, struct bytes action);

/* Whether it sees one argument of an event, given as an Args message: as a reader of the trace, as
 * the party on whose behalf it was sent, or by the policy. A yes by the policy is logged. */
struct sight_event {
    struct bytes contract, action, args, on_behalf;
};
bool sight_argument(const struct sight *s, const struct sight_event *event, struct bytes name,
                    enum look_kind kind);

/* Whether every caller sees the records of this governance action. */
bool sight_public_action(struct bytes action);

/* Whether it may backtest the contract. Proposed code can encode any row in the reported sums. */
bool sight_backtest(const struct sight *s, struct bytes contract);

/* Those effects of a decision that it sees, as a list in the arena; empty: none. */
struct bytes sight_effects(const struct sight *s, struct bytes contract, struct bytes effects,
                           struct arena *a);

/* Whether it sees which parties its own institution has registered. */
bool sight_registrations(const struct sight *s);

/* Whether it sees anything of a record; ret_effects (or NULL): those that it sees. */
bool sight_record(const struct sight *s, const struct ledger_record *r, struct arena *a,
                  struct bytes *ret_effects);

/* Refuses what parties of others have asked for. Governance is for the whole institution. */
void sight_request(const struct sight *s, struct bytes on_behalf, bool governance,
                   struct refusal *no);

/* The same for the answer to a request, unless all contracts in it were granted; notes it. */
void sight_answer(const struct sight *s, struct bytes on_behalf, struct bytes request_id,
                  struct refusal *no);

/* Whether it may have whole blocks: all that anybody has signed, with the salts that hide it. A yes
 * is noted. */
bool sight_blocks(const struct sight *s);

/* ---- notes of what was shown, for each party that it refers to ---- */

struct contract_view;
void sight_note_item(const struct contract_view *v, enum look_kind kind,
                     const struct rules_item *item);
/* Of a read that concerns no contract; an empty party stands for everybody. */
void sight_note_party(const struct sight *s, enum look_kind kind, struct bytes party);
void sight_note_account(const struct contract_view *v, enum look_kind kind, struct bytes place);
void sight_note_rows(const struct sight *s, const struct ledger_place *place,
                     const struct bytes *rows, size_t count);
void sight_note_entries(const struct sight *s, enum look_kind kind,
                        const struct watch_entry *entries, size_t count);
void sight_note_effects(const struct sight *s, enum look_kind kind, struct bytes contract,
                        struct bytes effects);

/* A text has no types: each word counts that is the name of a registered party. None does if the
 * event touches a secret table of its contract. */
void sight_note_text(const struct sight *s, enum look_kind kind, struct bytes contract,
                     struct bytes action, struct bytes text);

/* The same for the strings in the JSON of a trace or of arguments. A number is never a party. */
void sight_note_trace(const struct sight *s, enum look_kind kind, struct bytes contract,
                      struct bytes action, struct bytes json);

/* Logs that the caller's dry run has read these data, whether or not any are shown. */
void sight_note_dry_run(const struct sight *s, const struct ledger_read *read);

/* ---- the cache of contract_view.c ---- */

struct sights {
    struct map contracts;           /* name to its rights and compiled policy; owned */
    struct ledger_committed *state; /* owned; NULL before the first policy is used */
};

/* Empties it; also due when the ledger is reopened. */
void sights_done(struct sights *s);

/* The day that the next block would have. Its contract versions decide who reads. */
int32_t sights_today(const struct node *n);

#endif
