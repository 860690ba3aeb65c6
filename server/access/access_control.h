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
struct principal {
    struct node *node;
    char institution[NAME_BYTES_MAX + 1], name[NAME_BYTES_MAX + 1]; /* "" in a session */
    bool officer;
    struct identity_parties given; /* by its certificate; valid as long as the call */
    struct session_token token;    /* TOKEN_NONE: it is known by its certificate */
};

struct principal principal_of(struct grpc_call *call);

/* Its institution, or the party of its session. */
const char *principal_name(const struct principal *s);

/* Whether its session has ended since the call was admitted; then *ret says so. */
bool principal_session_ended(const struct principal *s, struct refusal *ret);

/* Whether access control is off for the caller. */
bool access_is_unrestricted(const struct principal *s);

/* Everything: access control is off, or it is an officer at home and reads are not strict. */
bool access_may_read_all(const struct principal *s);

/* Whether the caller has a certificate of the institution that registered the party. */
bool principal_has_registered(const struct principal *s, struct bytes party);

/* Whether the caller reads as this party. */
bool principal_reads_as(const struct principal *s, struct bytes party);

/* The party of a person, or those that a certificate names and its institution has registered. */
size_t principal_parties(const struct principal *s, struct bytes ret[IDENTITY_PARTIES_MAX]);

/* Whether these are all as which it reads: in a session, or under strict reads. */
bool principal_lists_parties(const struct principal *s);

/* Whether the institutions have granted a table, account family or GRANT_WHOLE to the caller. */
bool principal_has_grant(const struct principal *s, struct bytes contract, struct bytes place);

/* Refuses the balance and the postings of an account of others. What does not exist is left to the
 * query to say. What is not refused is noted. */
void access_authorize_account(const struct principal *s, const struct ledger_place *place,
                              enum access_kind kind, struct refusal *no);
/* The same refusal alone, for calls that name several accounts and may yet show none. */
void access_check_account(const struct principal *s, const struct ledger_place *place,
                          struct refusal *no);

/* Whether the name is a valid account that the caller may read. */
bool access_may_read_account(const struct principal *s, struct bytes contract,
                             struct bytes account);

/* Refuses a table of which the caller sees no row; *ret_whole: it sees them all. */
void access_authorize_table(const struct principal *s, const struct ledger_place *place,
                            bool *ret_whole, struct refusal *no);
/* A name that occurs in every row of the table that it sees; empty if there is none. */
struct bytes access_row_hint(const struct principal *s, const struct ledger_place *place);
/* Whether it sees one stored row. */
bool access_may_read_row(const struct principal *s, struct bytes key, struct bytes row);

/* Whether it sees all accounts of a family. */
bool access_may_read_family(const struct principal *s, struct bytes contract, struct bytes family);

/* Whether it sees a whole decision: its outcome, effects and trace. */
bool access_may_read_decision(const struct principal *s, struct bytes contract,
                              struct bytes action);

/* The event names the reader among several signers, and she reads its decisions in full. */
bool principal_is_cosigner(const struct principal *s, struct bytes contract, struct bytes action);

/* Whether it may have the trace, which tells what the request said. With open books that is for
 * the institution of this node. */
bool access_may_read_trace(const struct principal *s, struct bytes contract, struct bytes action);

/* Whether it sees one argument of an event, given as an Args message: as a reader of the trace, as
 * the party on whose behalf it was sent, or by the policy. A yes by the policy is logged. */
struct access_event {
    struct bytes contract, action, args, on_behalf;
};
bool access_may_read_argument(const struct principal *s, const struct access_event *event,
                              struct bytes name, enum access_kind kind);

/* Whether every caller sees the records of this governance action. */
bool access_is_public_action(struct bytes action);

/* Whether it may backtest the contract. Proposed code can encode any row in the reported sums. */
bool access_may_backtest(const struct principal *s, struct bytes contract);

/* Those effects of a decision that it sees, as a list in the arena; empty: none. */
struct bytes access_readable_effects(const struct principal *s, struct bytes contract,
                                     struct bytes effects, struct arena *a);

/* Whether it sees which parties its own institution has registered. */
bool access_may_read_registrations(const struct principal *s);

/* Whether it sees anything of a record; ret_effects (or NULL): those that it sees. */
bool access_may_read_record(const struct principal *s, const struct ledger_record *r,
                            struct arena *a, struct bytes *ret_effects);

/* Refuses what parties of others have asked for. Governance is for the whole institution. */
void access_authorize_request(const struct principal *s, struct bytes on_behalf, bool governance,
                              struct refusal *no);

/* The same for the answer to a request, unless all contracts in it were granted; notes it. */
void access_authorize_outcome(const struct principal *s, struct bytes on_behalf,
                              struct bytes request_id, struct refusal *no);

/* Whether it may have whole blocks: all that anybody has signed, with the salts that hide it. A yes
 * is noted. */
bool access_may_read_blocks(const struct principal *s);

/* ---- notes of what was shown, for each party that it refers to ---- */

struct contract_view;
void access_note_item(const struct contract_view *v, enum access_kind kind,
                      const struct rules_item *item);
/* Of a read that concerns no contract; an empty party stands for everybody. */
void access_note_party(const struct principal *s, enum access_kind kind, struct bytes party);
void access_note_account(const struct contract_view *v, enum access_kind kind, struct bytes place);
void access_note_rows(const struct principal *s, const struct ledger_place *place,
                      const struct bytes *rows, size_t count);
void access_note_entries(const struct principal *s, enum access_kind kind,
                         const struct watch_entry *entries, size_t count);
void access_note_effects(const struct principal *s, enum access_kind kind, struct bytes contract,
                         struct bytes effects);

/* A text has no types: each word counts that is the name of a registered party. None does if the
 * event touches a secret table of its contract. */
void access_note_text(const struct principal *s, enum access_kind kind, struct bytes contract,
                      struct bytes action, struct bytes text);

/* The same for the strings in the JSON of a trace or of arguments. A number is never a party. */
void access_note_trace(const struct principal *s, enum access_kind kind, struct bytes contract,
                       struct bytes action, struct bytes json);

/* Logs that the caller's dry run has read these data, whether or not any are shown. */
void access_note_dry_run(const struct principal *s, const struct ledger_read *read);

/* ---- the cache of contract_view.c ---- */

struct contract_views {
    struct map contracts;           /* name to its rights and compiled policy; owned */
    struct ledger_committed *state; /* owned; NULL before the first policy is used */
};

/* Empties it; also due when the ledger is reopened. */
void contract_views_done(struct contract_views *s);

/* The day that the next block would have. Its contract versions decide who reads. */
int32_t access_today(const struct node *n);

#endif
