/* What institutions have decided, computed from the requests that the ledger has recorded, without
 * its code: settings, keys, and proposals with their votes. Each answer must be the one that
 * follows here, and each node must say the same at the same height. */
#ifndef TESTS_SIM_PRODUCT_COUNCIL_BOOK_H
#define TESTS_SIM_PRODUCT_COUNCIL_BOOK_H

#include "ledger/ledger.h"
#include "tests/sim/product/deeds.h"
#include "tests/sim/product/machine.h"

enum { COUNCIL_PROPOSALS_MAX = 160 };

struct keyring;

struct council_book *book_new(struct world *w);
struct council_book *book_copy(const struct council_book *b);
void book_free(struct council_book *b);

/* A block begins: of the dates that have come, the first ones fire, at most so many. */
void book_block(struct council_book *b, const struct ledger_head *head, uint64_t dates_max);

/* It has recorded this request of institutions, judged by the rules of that level. */
void book_record(struct council_book *b, uint64_t number, const struct ledger_outcome *outcome,
                 uint32_t level);

/* It has recorded this request for a change of nodes, which so many institutions have signed. */
void book_change(struct council_book *b, uint64_t number, const struct ledger_outcome *outcome,
                 uint32_t level, uint32_t signers);

/* An epoch begins, with so many nodes. */
void book_epoch(struct council_book *b, uint32_t nodes);

/* The signers of the recovery in the block before vote against the first proposal that is open. */
void book_vote_down(struct council_book *b);

/* Blocks above this height are gone. */
void book_cut(struct council_book *b, uint64_t height);

/* Whether the block of that height has changed anything. */
bool book_has_changed(const struct council_book *b, uint64_t height);

/* The machine's state must say what was decided until then; `all`: also of proposals that ended
 * before. */
void book_check(const struct council_book *b, bool all, struct machine *m);

/* Who has which key. */
const struct keyring *book_keys(const struct council_book *b);

/* The institutions that have a node, by bit. */
uint32_t book_with_nodes(const struct council_book *b);

/* The open proposal that this request has made; 0: there is none, or it has ended. */
uint32_t book_opened_by(const struct council_book *b, uint64_t number);

/* Proposals so far; whether one is open on which each votes as it likes: not so on nodes (polls.h),
 * or machines would be lost while a quorum is. */
uint32_t book_proposals(const struct council_book *b);
bool book_is_free(const struct council_book *b, uint32_t proposal);
bool book_is_open(const struct council_book *b, uint32_t proposal);

/* Whether one is open by which an institution gets another key; whether enough have agreed to any
 * such, and a week has to pass. */
bool book_restores(const struct council_book *b, uint32_t institution);
bool book_awaits_week(const struct council_book *b);

#endif
