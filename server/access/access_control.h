/* Read access control: the single place that authorizes every response with data.
 *
 *   off (open books)    every client of the ledger may read all that a node serves
 *   on (closed books)   a client may read what concerns its institution's parties, according to
 *                       the latest contract version (rights.h); an officer may read everything
 *                       at that institution's node, which stores it anyway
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

/* The authenticated caller of one call, identified by a certificate or by a session. */
struct principal {
    struct node *node;
    char institution[NAME_BYTES_MAX + 1], name[NAME_BYTES_MAX + 1]; /* "" in a session */
    bool officer;
    /* The parties that the certificate names; valid during the call. */
    struct identity_parties given;
    struct session_token token; /* of kind TOKEN_NONE if the caller has no session */
};

struct principal principal_of(struct grpc_call *call);

/* Returns the caller's institution, or the party of the caller's session. */
const char *principal_name(const struct principal *s);

/* Returns true, with a refusal in *ret, if the session has ended since the call was admitted. */
bool principal_session_ended(const struct principal *s, struct refusal *ret);

/* Whether access control is off for the caller. */
bool access_is_unrestricted(const struct principal *s);

/* Whether the caller may read everything: access control is off, or the caller is an officer of
 * this node's institution and reads are not strict. */
bool access_may_read_all(const struct principal *s);

/* Whether the caller has a certificate of the institution that registered the party. */
bool principal_has_registered(const struct principal *s, struct bytes party);

/* Whether the caller reads as this party. */
bool principal_reads_as(const struct principal *s, struct bytes party);

/* Lists the party of a person's session, or the parties that the certificate names and its
 * institution has registered. Returns their number. */
size_t principal_parties(const struct principal *s, struct bytes ret[IDENTITY_PARTIES_MAX]);

/* Whether the caller reads only as the parties from principal_parties. That is so in a session and
 * under strict reads. */
bool principal_lists_parties(const struct principal *s);

/* Whether the institutions have granted a table, account family or GRANT_WHOLE to the caller. */
bool principal_has_grant(const struct principal *s, struct bytes contract, struct bytes place);

/* Authorizes and logs a read of an account's balance or postings. Sets *no if the caller may not
 * read the account. An unknown contract or an invalid name is left to the query to report. */
void access_authorize_account(const struct principal *s, const struct ledger_place *place,
                              enum access_kind kind, struct refusal *no);
/* As access_authorize_account, but logs nothing. A call that names several accounts checks all of
 * them first, because one refusal means that it shows none. */
void access_check_account(const struct principal *s, const struct ledger_place *place,
                          struct refusal *no);

/* Whether the name is a valid account that the caller may read. */
bool access_may_read_account(const struct principal *s, struct bytes contract,
                             struct bytes account);

/* Sets *no if the caller may read no row of the table. Sets *ret_whole to whether the caller may
 * read all rows. */
void access_authorize_table(const struct principal *s, const struct ledger_place *place,
                            bool *ret_whole, struct refusal *no);
/* Returns a name that occurs in every row that the caller may read, or an empty one if there is no
 * such name. */
struct bytes access_row_hint(const struct principal *s, const struct ledger_place *place);
/* Whether the caller may read one stored row. */
bool access_may_read_row(const struct principal *s, struct bytes key, struct bytes row);

/* Whether the caller may read all accounts of a family. */
bool access_may_read_family(const struct principal *s, struct bytes contract, struct bytes family);

/* Whether the caller may read a whole decision: its outcome, effects and trace. */
bool access_may_read_decision(const struct principal *s, struct bytes contract,
                              struct bytes action);

/* Whether the caller is one of several signers of the event, and may read its decisions in full. */
bool principal_is_cosigner(const struct principal *s, struct bytes contract, struct bytes action);

/* Whether the caller may read the trace, which reveals what the request said. With access control
 * off, only this node's institution may. */
bool access_may_read_trace(const struct principal *s, struct bytes contract, struct bytes action);

/* Whether the caller may read one argument of an event, given as an Args message: as a reader of
 * the trace, as the party on whose behalf it was sent, or by the policy. A read that only the
 * policy allows is logged. */
struct access_event {
    struct bytes contract, action, args, on_behalf;
};
bool access_may_read_argument(const struct principal *s, const struct access_event *event,
                              struct bytes name, enum access_kind kind);

/* Whether every caller sees the records of this governance action. */
bool access_is_public_action(struct bytes action);

/* Whether the caller may backtest the contract. Proposed code can encode any row in the reported
 * sums. */
bool access_may_backtest(const struct principal *s, struct bytes contract);

/* Returns the effects of a decision that the caller may read, as a JSON list in the arena. The
 * result is empty if there are none. */
struct bytes access_readable_effects(const struct principal *s, struct bytes contract,
                                     struct bytes effects, struct arena *a);

/* Whether the caller may see which parties the caller's institution has registered. */
bool access_may_read_registrations(const struct principal *s);

/* Whether the caller may read any part of a record. Unless ret_effects is NULL, it receives the
 * readable effects. */
bool access_may_read_record(const struct principal *s, const struct ledger_record *r,
                            struct arena *a, struct bytes *ret_effects);

/* Sets *no if the request was sent on behalf of a party that the caller does not read as. A
 * governance request is open to the whole institution that sent it. */
void access_authorize_request(const struct principal *s, struct bytes on_behalf, bool governance,
                              struct refusal *no);

/* The same for the outcome of a request, which a grant for all its contracts opens too. An allowed
 * read is logged, unless a person makes it. */
void access_authorize_outcome(const struct principal *s, struct bytes on_behalf,
                              struct bytes request_id, struct refusal *no);

/* Whether the caller may read whole blocks, which hold every signed request with its salts. With
 * access control on, an allowed read is logged. */
bool access_may_read_blocks(const struct principal *s);

/* ---- access log entries: one for each party that the shown data refers to ---- */

struct contract_view;
void access_note_item(const struct contract_view *v, enum access_kind kind,
                      const struct rules_item *item);
/* Logs a read that concerns no contract. An empty party stands for all parties. */
void access_note_party(const struct principal *s, enum access_kind kind, struct bytes party);
void access_note_account(const struct contract_view *v, enum access_kind kind, struct bytes place);
void access_note_rows(const struct principal *s, const struct ledger_place *place,
                      const struct bytes *rows, size_t count);
void access_note_entries(const struct principal *s, enum access_kind kind,
                         const struct watch_entry *entries, size_t count);
void access_note_effects(const struct principal *s, enum access_kind kind, struct bytes contract,
                         struct bytes effects);

/* A text has no types, so each word that names a registered party is logged. Nothing is logged if
 * the event touches a secret table of its contract. */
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

/* Empties the cache. This is also required when the ledger is reopened. */
void contract_views_done(struct contract_views *s);

/* Returns the day that the next block would have. The contract versions in force on that day decide
 * who may read. */
int32_t access_today(const struct node *n);

#endif
