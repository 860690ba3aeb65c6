/* The reserved contract `ledger`: actions by which institutions change who may sign and which texts
 * are law, and which nodes take part. A request carries the signatures itself:
 *
 *   contract_deploy {text: text}             governance keys of a majority of institutions
 *                                            (from level 3 on with an optional policy: text)
 *   policy_set {contract: text, version: int, policy: text}    likewise (level 3)
 *   party_add  {party: text, key: octets}    an officer (or a governance key) of the institution;
 *                                            an officer, `ledger.INSTITUTION.NAME`, with a
 *                                            governance key (from level 2 on)
 *   key_add    {party: text, key: octets}    likewise, of the party's institution
 *   key_revoke {party: text, key: octets}    likewise; keys of officers, and governance keys
 *                                            themselves, with a governance key of the institution
 *                                            (from level 2 on)
 *   key_change {[key: octets, purpose, label: text, expires: int, revoke: octets]}
 *                                            the party itself (level 4, where party_add and key_add
 *                                            also take purpose, label and expires)
 *
 *   party_close {party: text}                as key_revoke (level 4; ledger/state/closed.h)
 *
 *   certificate_revoke {certificate: octets}  officer of the institution that issued it (from level
 *                                            2 on; ledger/state/revoked.h)
 *   authority_add {certificate: octets}, authority_end: likewise
 *                                            a governance key of the institution (from level 2 on;
 *                                            ledger/state/institutions.h)
 *
 *   institution_add    {institution: text, certificate, key: octets}    its first authority and
 *                                            governance key
 *   institution_remove {institution: text}   governance keys of a majority of institutions (from
 *                                            level 2 on; ledger/state/institutions.h)
 *
 *   node_add     {institution, name, peer, client: text, transport_key, head_key: octets}
 *   node_promote {node: int}, node_demote, node_remove: likewise
 *   node_replace {node: int, name, peer, client: text, transport_key, head_key: octets}
 *   node_update  {node: int [, peer, client: text, next_transport_key, next_head_key: octets]}
 *                                            governance keys of a majority of institutions
 *   setting_change {name, value: text}       likewise (from level 2 on; ledger/state/settings.h)
 *   measure_add {line: text}                 likewise (ledger/state/measures.h)
 *   sight_grant {party, contract, place, until: text}    likewise (ledger/state/grants.h)
 *   name_assign {party, institution: text}   likewise (ledger/state/names.h)
 *   erase {position: int}                    likewise (ledger/state/erasures.h)
 *   erase_list {positions: text}             likewise (level 3)
 *   timer_abandon {contract: text, position: int}    likewise (ledger/state/timers.h)
 *   timer_retry {contract: text, position: int}      an officer of an institution whose party signs
 *                                            in that contract (from level 2 on)
 *
 * From level 2 on, what a majority decides can also be voted on (ledger/governance/proposals.h); a
 * governance key of any institution signs. The threshold of each is that of its kind, then.
 *   propose  {action: text, args: octets, closes: int [, from: int, note, trial: text]}
 *                                            Unix seconds; who signs it votes yes with it
 *   vote     {proposal: int, vote: text}     yes, no or abstain: of all institutions that sign
 *   withdraw {proposal: int}                 of the institution that opened it
 *
 * From level 3 on, a majority can also sign or vote key_revoke for a party of a former member.
 * From level 5 on, it signs or votes contract_pause, contract_resume and timer_cancel
 * (ledger/state/brakes.h). The later clauses are in docs/reference/formats/governance.md.
 *
 * By such a vote alone:
 *   keys_restore {institution: text, key: octets}    for one that has lost its governance keys: it
 *                                            has a week to object, with a key that it still has
 *   prune {height, position, time: int}      any institution has 14 days to object (level 4;
 *                                            ledger/state/history.h)
 *
 * In a control block alone (ledger/apply/control_block.h); elsewhere they are no actions:
 *   level_raise {level: int [, draft: bool]}     governance keys of a majority of institutions
 *   recover {epoch, height: int, base, nodes: octets}    likewise (ledger/state/recovery.h)
 *
 * Clauses of rejections, stable: 0.1 arguments, 0.2 signers, 0.3 legal date; 1.N see enum
 * deploy_end; 2.1 the party exists, 2.2 the name is reserved or no party name, 3.1 there is no
 * such party, 3.2 it belongs to another institution, 3.3 it has too many keys, 3.4 the key is a
 * party's already (also for party_add), 4.1 the party has no such key, 4.2 it is revoked already,
 * 4.3 it is the last governance key, 3.5 a governance key has to sign. 2.3: no room for more
 * parties, 2.4 the name belongs to another institution. Nodes: 5.1 no such institution, 5.2 not a
 * node's name, 5.3 the institution has a node of that name, 5.4 not an address, 5.5 not a key, 5.6
 * the key is somebody's already, 5.7 NODES_LIVE_MAX nodes, 5.8 NODES_EVER_MAX ids; 6.1 no such
 * node, 6.2 it was removed, 6.3 it is that already, 6.4 fewer than VOTERS_MIN voters would be left,
 * 6.5 VOTERS_MAX voters, 6.6 nothing to update; 7.1 the level cannot be raised to that; recover:
 * 8.1 the epoch, 8.2 the base, 8.3 to 8.5 the nodes; 9.1 the certificate is revoked already;
 * authorities: 10.1 it is none, 10.2 it is there or was, 10.3 CA_CERTS_MAX are in force, 10.4 it is
 * not, 10.5 it is the last one; institutions: 11.1 no name, 11.2 it is or was another's, 11.3 too
 * many, 11.4 too few would have a node, 11.5 none of that name, 11.6 fewer than INSTITUTIONS_MIN
 * would be left, 11.7 it has a node; propose: clauses of what it asks for, 20.1 nobody votes on
 * that, 20.2 the dates, 20.3 too many are open, 20.4 the note, 20.5 too many texts in one block,
 * 20.6 no month for a trial; vote, withdraw: 21.1 no such proposal, 21.2 nobody votes on it any
 * more, 21.3 no vote, 21.4 other content; 22.1 another institution's, 22.2 it is agreed; settings:
 * 24.1 there is none of that name, 24.2 the value, 24.3 it has that value, 24.4 the zone is too far
 * away; 25.1 keys_restore: no such institution; measures: 26.1 the line, 26.2 the name is taken,
 * 26.3 there are too many; grants: 27.1 no such party, 27.2 no such contract, 27.3 no such place,
 * 27.4 the day, 27.5 there are too many; names: 28.1 no such institution, 28.2 no party name, 28.3
 * it has it already; erase: 29.1 no such record, 29.2 of no contract's event, 29.3 erased already,
 * 29.4 too large, 29.5 its effects do not tell all, 29.6 too many in one block; timers: 30.1 none
 * is kept there, 30.2 other institutions run the contract. The contract's version is 1; its text is
 * the trust list, from level 2 on (ledger/trust/trust_list.h). */
#ifndef LEDGER_GOVERN_H
#define LEDGER_GOVERN_H

#include "ledger/state/request.h"
#include "rules/rules.h"

/* What an action counts in steps. */
int64_t govern_cost(struct bytes action);

/* What kind of value the arguments of that name are; NONE: no action has such. */
enum rules_arg_kind govern_arg_kind(struct bytes name);

/* Whether an action stands in control blocks alone. */
bool govern_needs_control_block(struct bytes action);

/* Whether the one action of a request would be accepted, signatures apart: DENIED with the reason.
 * Changes nothing. */
err govern_would_accept(const struct ledger *l, const struct request *request,
                        struct errtext *reterr) ERR_MUST_USE;

/* Whether the request's only event is a `key_change`, at a level that has it. */
bool govern_is_key_change(const struct ledger *l, const struct request *request);

/* Whether such a request, whose keys were found, would be accepted: DENIED with the reason. */
err govern_try_key_change(const struct ledger *l, const struct request *request,
                          struct errtext *reterr) ERR_MUST_USE;

/* How many requests a governance request erases, proposes to erase, or votes to erase. */
uint64_t govern_erasures_asked(const struct ledger *l, struct bytes envelope);

/* The level that the action of a control block asks for, and whether as a draft; 0: it asks for
 * none. */
uint32_t govern_raise_asked(const struct event *event, bool *ret_draft);

/* Fills in what readers see of a proposal beyond what is stored; until it ends, also how many have
 * to agree, and the institutions with their votes. It need not have been made yet. */
struct ledger_proposal;
void govern_proposal_describe(const struct ledger *l, struct arena *a, struct ledger_proposal *p);

/* Decides what a timer of the reserved contract brings about; ret's views are in the arena. */
struct timer;
void govern_timer(struct ledger *l, const struct timer *timer, struct arena *a,
                  struct rules_out *ret);

/* Whether an action of a request of so many has a dry run: what it needs of the ledger is no
 * secret, and judging it changes nothing but an overlay. */
bool govern_has_dry_run(struct bytes action, size_t events);

/* As govern_apply, on a ledger whose overlays are thrown away. What an action asks for is judged
 * before it is counted who signed; unless `counted`, all institutions are taken to have. */
void govern_try(struct ledger *l, const struct request *request, const struct event *event,
                bool counted, struct rules_out *ret);

/* Decides one action of a request and makes its changes (they count from the next block on). ret's
 * views are in the arena. */
void govern_apply(struct ledger *l, const struct request *request, const struct event *event,
                  struct arena *a, struct rules_out *ret);

#endif
