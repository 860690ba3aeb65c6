/* An ordered map from byte strings to records, in an arena: a balanced (AA) tree (Andersson 1993),
 * so that no choice of keys makes it slow and its order is the order of the octets. Nothing is ever
 * taken out; a node that stands for something gone is dead, and a search for the last live one
 * passes any number of dead ones in the time of one look-up.
 *
 * A tree may lie over a store that does not change meanwhile, and hold what was read or written of
 * it. Then the floor of a node says how far down the store is known, so that a walk over rows that
 * are gone is done once and not at every search. */
#ifndef BASE_TREE_H
#define BASE_TREE_H

#include "base/arena.h"
#include "base/bytes.h"

struct tree_node {
    struct bytes key;              /* in the arena */
    void *value;                   /* in the arena, never NULL */
    struct tree_node *next, *prev; /* in order of keys */
    struct tree_node *floor;       /* for tree_floor; set by whoever walks the store */
    struct tree_node *left, *right, *up;
    uint32_t level; /* 0: it waits */
    bool live, any; /* itself; itself or one in its subtree */
};

struct tree {
    struct tree_node *root;
    struct tree_node *near; /* the last node not above the key that was reached or added last */
    struct tree_node *waiting; /* from it on the nodes are in the list only (tree_add_lazily) */
    struct arena *arena;
    size_t count;
};

/* The node of a key, or its value; or NULL. */
struct tree_node *tree_find(const struct tree *t, struct bytes key);
void *tree_get(const struct tree *t, struct bytes key);

/* Finds a key too, but looks first where the last one was reached or added: keys that ascend or
 * repeat cost two comparisons each, however large the tree is. */
struct tree_node *tree_reach(struct tree *t, struct bytes key);

/* Adds a key that is not there, copied, with a zeroed value of size bytes. */
struct tree_node *tree_add(struct tree *t, struct bytes key, size_t size, bool live);

/* The same without a search, for the key that tree_reach has just missed. */
struct tree_node *tree_add_reached(struct tree *t, struct bytes key, size_t size, bool live);

/* The same, but a key above all that are in the tree only joins the list: ascending keys that are
 * never searched for cost no balancing. tree_first and tree_reach see such nodes; before any other
 * search tree_settle must put them into the tree. */
struct tree_node *tree_add_lazily(struct tree *t, struct bytes key, size_t size, bool live);
void tree_settle(struct tree *t);

/* Says whether what the node stands for is there. */
void tree_set_live(struct tree *t, struct tree_node *n, bool live);

/* The first node; the first with a key not below the given one; the last with a key not above it;
 * or NULL. */
struct tree_node *tree_first(const struct tree *t);
struct tree_node *tree_at_least(const struct tree *t, struct bytes key);
struct tree_node *tree_at_most(const struct tree *t, struct bytes key);

/* The last live node with a key not above the given one, or NULL. */
struct tree_node *tree_live_at_most(const struct tree *t, struct bytes key);

/* The node itself if it is live, else the next live one, or NULL. Accepts NULL. */
struct tree_node *tree_live_from(const struct tree *t, struct tree_node *n);

/* The lowest node known such that every stored key from it up to n stands in the tree. Paths are
 * shortened on the way (Tarjan 1975): nearly constant time. */
struct tree_node *tree_floor(struct tree_node *n);

#endif
