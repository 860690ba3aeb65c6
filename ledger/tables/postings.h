/* Postings: each is stored once, in the order in which they were made, and names earlier ones of
 * both its accounts.
 *
 *   postings   u64 number in the ledger   both sides; a sequence, so neighbours share a value
 *
 * A place is the posting's number in the ledger times two, and one more on the credited side. The
 * postings of an account have numbers of their own, from 1. Number n is linked to
 *
 *   n - 1
 *   the one before it of its own level, if that is not 0: a number is of the highest level l for
 *     which 16^l divides it
 *   the newest one before it that is of a higher level
 *
 * and the account keeps where the newest one is. So whoever looks for one posting of a million
 * reads some 50 on the way, and who goes on from there two or three for each. Nothing else is
 * written: an index by account and number costs a transfer two keys that lie anywhere, and merging
 * them the more, the longer the ledger. (Skip lists: Pugh 1990; links without chance.) */
#ifndef LEDGER_POSTINGS_H
#define LEDGER_POSTINGS_H

#include "base/buf.h"
#include "base/bytes.h"
#include "base/err.h"
#include "crypto/account.h"
#include "storage/kv.h"

enum { POSTING_LEVELS = 5, POSTING_LINKS_MAX = 3 };

/* What its postings have made of an account; all zero before the first one. */
struct account_state {
    int64_t balance;
    struct account_head head;        /* how many there are, and their chain */
    uint64_t places[POSTING_LEVELS]; /* of the newest that 16^level divides: to link the next */
};

/* The places that a state has: one for each level that the count reaches. */
size_t posting_places(uint64_t count);

/* Whether all postings of an account are among the ledger's first `count`. */
bool postings_all_below(const struct account_state *state, uint64_t count);

/* An account as it stands after a posting. */
struct posting_side {
    struct bytes account;
    int64_t balance;
    uint8_t chain[32];
    uint64_t links[POSTING_LINKS_MAX]; /* places */
    uint32_t link_count;
};

struct posting {
    uint64_t position, time_ns; /* of its record */
    uint32_t ordinal;           /* among the record's postings */
    int64_t quanta;             /* from debit to credit: above 0 */
    struct bytes clause;
    struct posting_side debit, credit;
};

/* Sets value (initialised) to the stored form. */
void posting_encode(const struct posting *posting, struct buf *value);

/* Adds posting `number` of the ledger (from 0) to the batch. value (initialised): room to work. */
void posting_put(struct kv_batch *batch, const struct kv *kv, uint64_t number,
                 const struct posting *posting, struct buf *value);

/* Sets the links of the side to come of an account. */
void posting_link(const struct account_state *state, struct posting_side *side);

/* Notes where the newest posting of an account is, which its head counts already. */
void posting_note(struct account_state *state, uint64_t place);

/* How many postings are stored. CORRUPT, IO. */
err postings_count(struct kv *kv, uint64_t *ret, struct errtext *reterr) ERR_MUST_USE;

/* How many postings the records below a position have made. *count is a lower bound on entry, and
 * no posting from there on is pruned. CORRUPT, IO. */
err postings_below(struct kv *kv, uint64_t position, uint64_t *count,
                   struct errtext *reterr) ERR_MUST_USE;

/* A stored posting; views. CORRUPT. */
err posting_decode(struct bytes value, struct posting *ret) ERR_MUST_USE;

/* A posting as one of its accounts sees it. */
struct posting_value {
    uint64_t position, time_ns;
    uint32_t ordinal;
    int64_t quanta, balance;      /* quanta: negative if the account is debited */
    struct bytes clause, counter; /* views; counter: the other account */
    uint8_t chain[32];            /* of the account, with this posting */
};

enum { POSTING_PATH = 64 };

/* An account whose postings are read, and where the last ones were found. */
struct account_view {
    struct kv *kv;
    struct bytes key;
    struct account_state state; /* as the last finished block left it */
    struct account_head opening; /* after its pruned postings, which are never read */
    struct posting_seen {
        uint64_t number, place; /* number 0: none */
    } path[POSTING_PATH];
    size_t path_at;
    struct kv_iter *it; /* over the postings, of who reads many: neighbours are unpacked once */
};

/* Posting `number` (from 1) of the account; views into value (initialised, the caller's). CORRUPT:
 * it is not there or does not decode; PRUNED, IO. */
err posting_load(struct account_view *account, uint64_t number, struct buf *value,
                 struct posting_value *ret, struct errtext *reterr) ERR_MUST_USE;

/* The number of the first of the account's first `count` postings at or after a position; count + 1
 * if there is none. Pruned postings count as earlier. Positions rise with numbers: some
 * 2 log2(count) postings are read. CORRUPT, IO. */
err posting_find(struct account_view *account, uint64_t count, uint64_t position, uint64_t *ret,
                 struct errtext *reterr) ERR_MUST_USE;

/* The same for the first one whose block has that time or a later one: times rise, too. */
err posting_find_time(struct account_view *account, uint64_t count, uint64_t time_ns, uint64_t *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* The account with its first `number` postings, or after the records below a position. */
err posting_head(struct account_view *account, uint64_t number, struct account_head *ret,
                 struct errtext *reterr) ERR_MUST_USE;
err posting_head_at(struct account_view *account, uint64_t position, struct account_head *ret,
                    struct errtext *reterr) ERR_MUST_USE;

#endif
