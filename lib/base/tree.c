#include "base/tree.h"

#include <assert.h>

#include "base/require.h"

struct tree_node *tree_find(const struct tree *t, struct bytes key)
{
    require(t->waiting == NULL);
    struct tree_node *n = t->root;
    while (n != NULL) {
        int order = bytes_compare(key, n->key);
        if (order == 0) {
            return n;
        }
        n = order < 0 ? n->left : n->right;
    }
    return NULL;
}

void *tree_get(const struct tree *t, struct bytes key)
{
    const struct tree_node *n = tree_find(t, key);
    return n == NULL ? NULL : n->value;
}

static bool any_of(const struct tree_node *n)
{
    return n != NULL && n->any;
}

static void refresh(struct tree_node *n)
{
    n->any = n->live || any_of(n->left) || any_of(n->right);
}

/* Not in line, so that the look beside the last key needs a small frame. */
__attribute__((noinline)) static struct tree_node *reach_from_root(struct tree *t, struct bytes key)
{
    tree_settle(t);
    t->near = NULL;
    struct tree_node *n = t->root;
    while (n != NULL) {
        int order = bytes_compare(key, n->key);
        t->near = order >= 0 ? n : t->near;
        if (order == 0) {
            break;
        }
        n = order < 0 ? n->left : n->right;
    }
    return n;
}

struct tree_node *tree_reach(struct tree *t, struct bytes key)
{
    struct tree_node *n = t->near;
    if (n != NULL) {
        int order = n->next == NULL ? -1 : bytes_compare(key, n->next->key);
        if (order == 0) {
            return t->near = n->next;
        }
        if (order < 0 && (order = bytes_compare(key, n->key)) >= 0) {
            return order == 0 ? n : NULL;
        }
    }
    return t->root == NULL ? NULL : reach_from_root(t, key);
}

/* A rotation: the node and its parent change places. */
static inline void rotate_up(struct tree *t, struct tree_node *n)
{
    struct tree_node *parent = n->up;
    struct tree_node *above = parent->up;
    struct tree_node **inner = parent->left == n ? &n->right : &n->left;
    *(parent->left == n ? &parent->left : &parent->right) = *inner;
    if (*inner != NULL) {
        (*inner)->up = parent;
    }
    *inner = parent;
    parent->up = n;
    *(above == NULL ? &t->root : above->left == parent ? &above->left : &above->right) = n;
    n->up = above;
    n->any = parent->any;
    refresh(parent);
}

/* From a new leaf upwards. A node looks no further than its grandchildren, so all is well above two
 * nodes in a row that need no change. */
static void balance(struct tree *t, struct tree_node *leaf)
{
    unsigned calm = 0;
    for (struct tree_node *below = leaf; below->up != NULL && calm < 2;) {
        struct tree_node *n = below->up;
        calm++;
        if (n->left == below && below->level == n->level) {
            rotate_up(t, n = below); /* skew */
            calm = 0;
        }
        if (n->right != NULL && n->right->right != NULL && n->right->right->level == n->level) {
            rotate_up(t, n = n->right); /* split */
            n->level++;
            calm = 0;
        }
        below = n;
    }
}

/* A node with its value and its key behind it. */
static struct tree_node *new_node(struct arena *arena, struct bytes key, size_t size)
{
    static_assert(sizeof(struct tree_node) % 16 == 0, "a value is aligned as the arena aligns");
    struct tree_node *n = arena_new(arena, 1, sizeof *n + size + key.size + 1);
    uint8_t *text = (uint8_t *)(n + 1) + size;
    if (key.size > 0) {
        memcpy(text, key.data, key.size);
    }
    n->key = bytes_of(text, key.size);
    n->value = n + 1;
    return n;
}

/* Puts a node of the list into the tree, which holds the one before it. */
static void attach(struct tree *t, struct tree_node *n)
{
    const bool live = n->live;
    n->live = n->any = false;
    n->level = 1;
    /* Of two neighbours one has no child on the side of the other. */
    if (n->prev != NULL && n->prev->right == NULL) {
        n->up = n->prev;
        n->up->right = n;
    } else {
        n->up = n->next;
        *(n->up != NULL ? &n->up->left : &t->root) = n;
    }
    balance(t, n);
    tree_set_live(t, n, live);
}

void tree_settle(struct tree *t)
{
    for (; t->waiting != NULL; t->waiting = t->waiting->next) {
        attach(t, t->waiting);
    }
}

struct tree_node *tree_add_lazily(struct tree *t, struct bytes key, size_t size, bool live)
{
    require(t->arena != NULL);
    require(size > 0);
    struct tree_node *n = new_node(t->arena, key, size);
    n->live = live;
    n->prev = t->near;
    n->next = n->prev != NULL ? n->prev->next : tree_first(t);
    if (n->next != NULL) {
        n->next->prev = n;
    }
    if (n->prev != NULL) {
        n->prev->next = n;
    }
    if (n->prev == NULL || (n->next != NULL && n->next->level > 0)) {
        attach(t, n);
    } else if (n->prev->level > 0) {
        t->waiting = n;
    }
    t->count++;
    return t->near = n;
}

struct tree_node *tree_add_reached(struct tree *t, struct bytes key, size_t size, bool live)
{
    struct tree_node *n = tree_add_lazily(t, key, size, live);
    tree_settle(t);
    return n;
}

struct tree_node *tree_add(struct tree *t, struct bytes key, size_t size, bool live)
{
    require(tree_reach(t, key) == NULL);
    return tree_add_reached(t, key, size, live);
}

void tree_set_live(struct tree *t, struct tree_node *n, bool live)
{
    n->live = live;
    for (; n != NULL && n->any != live; n = n->up) {
        refresh(n);
        if (n->any != live) {
            break; /* another one below it lives */
        }
    }
}

struct tree_node *tree_first(const struct tree *t)
{
    struct tree_node *n = t->root;
    while (n != NULL && n->left != NULL) {
        n = n->left;
    }
    return n;
}

struct tree_node *tree_at_least(const struct tree *t, struct bytes key)
{
    require(t->waiting == NULL);
    struct tree_node *best = NULL;
    for (struct tree_node *n = t->root; n != NULL;) {
        int order = bytes_compare(n->key, key);
        best = order >= 0 ? n : best;
        n = order >= 0 ? n->left : n->right;
    }
    return best;
}

struct tree_node *tree_at_most(const struct tree *t, struct bytes key)
{
    require(t->waiting == NULL);
    struct tree_node *best = NULL;
    for (struct tree_node *n = t->root; n != NULL;) {
        int order = bytes_compare(n->key, key);
        best = order <= 0 ? n : best;
        n = order <= 0 ? n->right : n->left;
    }
    return best;
}

/* The search turns away from the path to the key once at most: what lies left of it is all below
 * the key, and there `any` leads straight to a live node. */
static struct tree_node *last_live(struct tree_node *n, struct bytes key)
{
    if (!any_of(n)) {
        return NULL;
    }
    if (bytes_compare(n->key, key) > 0) {
        return last_live(n->left, key);
    }
    struct tree_node *right = last_live(n->right, key);
    if (right != NULL) {
        return right;
    }
    return n->live ? n : last_live(n->left, key);
}

struct tree_node *tree_live_at_most(const struct tree *t, struct bytes key)
{
    require(t->waiting == NULL);
    return last_live(t->root, key);
}

/* n has a live node in its subtree. */
static struct tree_node *first_live(struct tree_node *n)
{
    while (any_of(n->left) || !n->live) {
        n = any_of(n->left) ? n->left : n->right;
    }
    return n;
}

struct tree_node *tree_live_from(const struct tree *t, struct tree_node *n)
{
    require(t->waiting == NULL);
    while (n != NULL && !n->live) {
        if (any_of(n->right)) {
            return first_live(n->right);
        }
        while (n->up != NULL && n->up->right == n) {
            n = n->up;
        }
        n = n->up;
    }
    return n;
}

struct tree_node *tree_floor(struct tree_node *n)
{
    struct tree_node *floor = n;
    while (floor->floor != NULL) {
        floor = floor->floor;
    }
    while (n != floor) {
        struct tree_node *next = n->floor;
        n->floor = floor;
        n = next;
    }
    return floor;
}
