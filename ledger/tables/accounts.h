/* Accounts: what postings have made of each, in memory; written to the database late.
 *
 *   key      contract 00 family 00 components, or contract 01 family 00: the issuance account
 *   balance  as evaluation sees it; can be rolled back
 *   posted   as records have posted it; at the end of a block both balances must be the same
 *   before   as the last block left it, while this one changes it: what queries read
 *
 * Postings lie in the database with every block and hold the balance and the chain of both accounts
 * after them. So an account itself is written in the block that brought its first posting, and from
 * then on once in many: when its oldest posting that is not in it is `lag` postings back, or soon
 * will be when another's is, or when too many accounts wait, oldest first. Opening brings the
 * stored accounts up to the last posting. Written with every block, they were a third of all that
 * applying a transfer costs. Which accounts wait follows from the postings alone, so the stored
 * bytes are the same on every node.
 *
 * Invariant: all accounts of one contract and measure sum to zero, issuance accounts included (a
 * transfer may go from one family of a contract to another of the same measure). It is summed over
 * all accounts at opening, and at every block over what the block changed.
 *
 * Memory: some 210 bytes an account, up to a limit (ACCOUNTS_CACHE_BYTES_MAX in a node) and what
 * one block touches. Opening fills it. An account that is not there is read from the database, for
 * some 5 us, and takes the place of one that was not used lately. Loop only. */
#ifndef LEDGER_ACCOUNTS_H
#define LEDGER_ACCOUNTS_H

#include "base/arena.h"
#include "base/buf.h"
#include "base/map.h"
#include "base/slab.h"
#include "ledger/tables/postings_fold.h"
#include "rules/rules.h"
#include "storage/kv.h"

__extension__ typedef __int128 wide_sum; /* sums of int64 that cannot overflow */

/* The accounts of one contract and measure. */
struct account_group {
    wide_sum sum; /* of all balances: zero between blocks */
    char *unit;   /* owned */
};

/* The accounts of one family that were ever posted to, its issuance account included, as the last
 * finished block left them. */
struct account_family {
    struct account_group *group;
    uint64_t accounts;
    wide_sum debits, credits; /* of the balances below zero, and of the others */
};

/* Most keys are not longer, and all accounts then take the same room: who drops some for others of
 * another length needs no more memory. */
enum { ACCOUNT_KEY_NEAR = 56 };

/* What evaluation looks at lies beside the key, which was just compared. */
struct ledger_account {
    struct account_state posted;
    const struct account_state *before; /* NULL: the block has not posted to it */
    struct ledger_account *later;       /* the next one that waits to be written */
    uint64_t since; /* waiting: the ledger's number of the first posting that is not written */
    struct account_family *family; /* NULL: nothing was ever moved on it */
    int64_t balance;
    bool dirty;
    bool used;    /* since accounts were last dropped */
    bool waiting; /* to be written */
    bool touched; /* by the record being written */
    bool deleted; /* by a pruning, and not posted to in a finished block since */
    uint32_t key_size;
    union {
        uint8_t near[ACCOUNT_KEY_NEAR];
        uint8_t *far; /* owned: a longer one */
    } key;
};

static inline struct bytes account_key(const struct ledger_account *account)
{
    bool near = account->key_size <= ACCOUNT_KEY_NEAR;
    return bytes_of(near ? account->key.near : account->key.far, account->key_size);
}

/* Of an account that the block has posted to: whether the database lacked it. */
static inline bool account_is_new(const struct ledger_account *account)
{
    return account->before->head.count == 0 || account->deleted;
}

struct account_list {
    struct ledger_account **items; /* owned; the accounts are not */
    size_t count, capacity;
};

/* An event looks up the same few accounts again and again: to evaluate, to move, to record. */
enum { ACCOUNTS_RECENT = 2 };

struct accounts_undo;
struct accounts {
    struct kv *kv;                /* not owned */
    const struct accounts *below; /* what a dry run begins from; NULL: the database */
    uint64_t lag;                 /* postings that an account may be behind in the database */
    size_t waiting_max;           /* bytes of those that are */
    struct slab cache;            /* of struct ledger_account */
    size_t cache_bytes, cache_max;
    bool whole;  /* every stored account is in the cache: others need not be looked for */
    size_t hand; /* of the clock that drops accounts: of slab_next */
    struct ledger_account *recent[ACCOUNTS_RECENT]; /* the last ones looked up; NULL: none */
    size_t recent_at;
    struct map groups;                      /* contract 00 unit to struct account_group, owned */
    struct map families;                    /* contract 00 family to struct account_family, owned */
    struct account_list dirty;              /* moved by the block */
    struct arena before;                    /* of those that the block posted to */
    struct ledger_account *oldest, *newest; /* that wait to be written */
    size_t waiting_bytes;
    struct accounts_undo *undo;
    size_t undo_count, undo_capacity;
    bool undo_on;
    struct account_list touched; /* by the record being written; then those to be written */
    uint64_t postings;           /* of the whole ledger */
    uint64_t written_below;      /* no account waits for a posting below this number */
    struct posting_run run;      /* the last ones, where the layout folds them */
    struct buf value, name;
    struct buf leaves;   /* of the accounts that the last record touched, in key order */
    struct arena hashes; /* while their root is made */
};

/* Reads nothing yet. kv must outlive it. Accounts stay in memory while they take up to cache_max
 * bytes together, and during a block ACCOUNTS_BLOCK_BYTES_MAX more. */
void accounts_init(struct accounts *a, struct kv *kv, size_t cache_max, const uint64_t map_seed[2]);

/* Frees; accepts an all-zero struct. */
void accounts_done(struct accounts *a);

/* Reads the stored accounts, posts to them what they lack, and sums every contract's measures.
 * CORRUPT: one does not sum to zero, or an account or posting does not decode or does not follow
 * from the one before; IO. */
err accounts_load(struct accounts *a, struct errtext *reterr) ERR_MUST_USE;

/* An account as the last finished block left it; all zero if it was never posted to. CORRUPT,
 * IO. */
err accounts_read(const struct accounts *a, struct bytes key, struct account_state *ret,
                  struct errtext *reterr) ERR_MUST_USE;

/* The balance that evaluation sees; 0 for an account never touched. */
int64_t accounts_balance(struct accounts *a, struct bytes key);

/* Looks two accounts up that are asked for next, so that they wait for memory together. */
void accounts_expect(struct accounts *a, const struct bytes keys[2]);

/* Evaluation: moves quanta. The language has checked the ranges. */
void accounts_move(struct accounts *a, const struct rules_posting *posting);

/* Moves after the mark can be taken back. */
void accounts_mark(struct accounts *a);
void accounts_rollback(struct accounts *a);

/* The record that postings come from. */
struct posting_source {
    uint64_t position, time_ns;
    const uint8_t *seal; /* of a salted record; else NULL */
};

/* Recording: posts in order, adds the postings to the batch, and gives the RFC 6962 root over (u32
 * key size || key || u64 count || chain) of the accounts touched, in key order; zeros if there are
 * none. */
void accounts_record(struct accounts *a, const struct posting_source *place,
                     const struct rules_out *out, struct kv_batch *batch, uint8_t ret_root[32]);

/* End of a block: checks that evaluation and records agree and that every measure of every contract
 * sums to zero (dies otherwise), and adds the last postings, and the accounts whose time has come,
 * to the batch. */
void accounts_write(struct accounts *a, struct kv_batch *batch);

/* After accounts_write: also writes up to `limit` accounts that wait for a posting below that
 * number. True: none is left, so opening needs those postings no more. */
bool accounts_flush(struct accounts *a, uint64_t posting, size_t limit, struct kv_batch *batch);

/* After accounts_write: deletes a stored account at zero that does not wait, unless the block has
 * posted to it. Its next posting continues the chain from its opening (openings.h). */
void accounts_delete(struct accounts *a, struct bytes key, struct kv_batch *batch);

/* The batch is committed: reads see the block from now on. Without it nothing else may follow. */
void accounts_settle(struct accounts *a);

/* Splits an account key; false if it is none. issuance may be NULL. */
bool account_key_split(struct bytes key, struct bytes *ret_contract, struct bytes *ret_family,
                       bool *ret_issuance);

/* ---- accounts.c and accounts_load.c ---------------------------------------------------------- */

/* A stored account. */
struct account_value {
    struct account_state state;
    uint64_t postings; /* of the ledger when it was written: later ones are not in it */
    struct bytes unit; /* "EUR"; view */
};

/* CORRUPT. */
err account_value_decode(struct bytes value, struct account_value *ret) ERR_MUST_USE;

/* Sets value to the stored form. */
void account_value_put(const struct ledger_account *account, uint64_t postings, struct buf *value);

/* The stored account, with views into value (initialised). NOT_FOUND, CORRUPT, IO. */
err account_value_load(const struct accounts *a, struct bytes key, struct buf *value,
                       struct account_value *ret, struct errtext *reterr) ERR_MUST_USE;

/* The same for one that is not in memory. If it is not stored either, it has no unit, and a head
 * only if it was deleted. CORRUPT, IO. */
err account_value_uncached(const struct accounts *a, struct bytes key, struct buf *value,
                           struct account_value *ret, struct errtext *reterr) ERR_MUST_USE;

/* The family that an account belongs to, new if need be. */
struct account_family *accounts_family(struct accounts *a, struct bytes key, struct bytes unit);

/* Keeps the totals of an account's family when its balance changes. */
void account_family_change(struct account_family *family, int64_t from, int64_t to);

/* The account, taken into memory if it was not there. Dies where the database cannot answer. */
struct ledger_account *accounts_of(struct accounts *a, struct bytes key);

/* An account that is not in memory and of which nothing is known yet. */
struct ledger_account *accounts_add(struct accounts *a, struct bytes key);

/* Puts an account behind those that wait to be written. */
void accounts_wait(struct accounts *a, struct ledger_account *account, uint64_t since);

/* Drops what was not used lately until the rest has its room; not what waits to be written. */
void accounts_shed(struct accounts *a);

#endif
