/* End marks: nodes sign that an account had so many postings, with this chain, below a tree size
 * (crypto/account.h), so that a statement is closed at its end.
 *
 *   statement, last page --> own mark, MARK_ASK to all --> each reads its own state, signs: MARK_IS
 *     --> same end, key of the policy --> a quorum of institutions: done; or patience is over
 *
 * A node signs only what it reads from its own state, at a size that it has reached; a mark that is
 * over another end than this node's does not verify, so nobody gets a quorum for a shorter account.
 * Marks are signed when somebody asks and are kept by nobody. Loop thread. */
#ifndef SERVER_MARKS_H
#define SERVER_MARKS_H

#include "base/arena.h"
#include "crypto/account.h"
#include "crypto/note.h"
#include "net/loop.h"

struct node;
struct policy;

/* What waits for the marks of one account's end; embedded in its owner. */
struct marks_wait {
    /* Once, from the loop, never from inside a call here. The wait is out of the list. */
    void (*on_done)(struct marks_wait *w);
    void *ctx;
    uint64_t size;
    struct bytes account; /* outlives the wait */
    struct account_head end;
    bool signs_balance; /* marks of version 2 */
    int64_t balance;
    bool enough; /* on_done: a quorum of institutions of the policy at that size has signed */

    /* private */
    struct {
        uint64_t node;
        const struct note_key *key; /* the policy's */
        struct bytes institution;
        uint8_t signature[SIGN_SIGNATURE_SIZE];
    } given[NODES_MAX];
    size_t given_count;
    struct policy *policy; /* of that size, in the arena */
    struct arena arena;
    uint64_t token, since_ns;
    bool over;
    struct marks_wait *next, **prev; /* prev NULL: not in a list */
};

struct marks {
    struct marks_wait *waits;
    size_t wait_count;
    struct loop_task task;
    uint64_t token_last;
    struct {
        uint64_t id, frames; /* of this second */
    } asked[NODES_MAX];
};

void marks_init(struct node *n);

/* Asks all nodes. on_done, size, account and end are set, the rest is zero; the size is that of a
 * checkpoint which is complete. marks_cancel ends it, in any state. */
void marks_gather(struct node *n, struct marks_wait *w);

/* Out of the list, and its memory freed; also after on_done, and twice. */
void marks_cancel(struct node *n, struct marks_wait *w);

/* Appends the lines of the end to a statement, if there is a quorum, and tells how many
 * institutions stand in them. Before marks_cancel. */
uint32_t marks_put(const struct node *n, const struct marks_wait *w, struct buf *ret);

/* Frames MARK_ASK or BALANCE_ASK, and MARK_IS. */
void marks_asked(struct node *n, uint64_t from, struct bytes frame, bool signs_balance);
void marks_told(struct node *n, uint64_t from, struct bytes frame);

void marks_second(struct node *n);

#endif
