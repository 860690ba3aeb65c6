#include "tests/reference/names.h"

#include "tests/reference/tree.h"

#include "base/require.h"

/* A tree of level l holds at least 2^l - 1 nodes and no path is longer than 2 l. */
enum { PATH_MAX_NODES = 2 * 48 };

struct tree_node *tree_find(const struct tree *t, struct bytes key)
{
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

/* A left child of the same level is turned up. */
static struct tree_node *skew(struct tree_node *n)
{
    struct tree_node *left = n->left;
    if (left == NULL || left->level != n->level) {
        return n;
    }
    n->left = left->right;
    left->right = n;
    refresh(n);
    return left;
}

/* Two right children of the same level are split. */
static struct tree_node *split(struct tree_node *n)
{
    struct tree_node *right = n->right;
    if (right == NULL || right->right == NULL || right->right->level != n->level) {
        return n;
    }
    n->right = right->left;
    right->left = n;
    right->level++;
    refresh(n);
    return right;
}

/* Recursion goes as deep as the tree is high: at most twice the logarithm of its size. */
static struct tree_node *insert(struct tree_node *at, struct tree_node *added)
{
    if (at == NULL) {
        return added;
    }
    int order = bytes_compare(added->key, at->key);
    require(order != 0);
    if (order < 0) {
        added->next = at;
        at->left = insert(at->left, added);
    } else {
        added->prev = at;
        at->right = insert(at->right, added);
    }
    struct tree_node *top = split(skew(at));
    refresh(top);
    return top;
}

struct tree_node *tree_add(struct tree *t, struct bytes key, size_t size, bool live)
{
    require(t->arena != NULL);
    require(size > 0);
    struct tree_node *n = arena_new(t->arena, 1, sizeof *n);
    n->key = arena_copy(t->arena, key);
    n->value = arena_new(t->arena, 1, size);
    n->level = 1;
    n->live = n->any = live;
    t->root = insert(t->root, n); /* the last turns left and right were at its neighbours */
    if (n->next != NULL) {
        n->next->prev = n;
    }
    if (n->prev != NULL) {
        n->prev->next = n;
    }
    t->count++;
    return n;
}

void tree_set_live(struct tree *t, struct tree_node *n, bool live)
{
    struct tree_node *path[PATH_MAX_NODES];
    size_t depth = 0;
    if (n->live == live) {
        return;
    }
    n->live = live;
    for (struct tree_node *at = t->root; at != n;) {
        require(at != NULL);
        require(depth < PATH_MAX_NODES);
        path[depth++] = at;
        at = bytes_compare(n->key, at->key) < 0 ? at->left : at->right;
    }
    refresh(n);
    while (depth > 0) {
        refresh(path[--depth]);
    }
}

struct tree_node *tree_first(const struct tree *t)
{
    return tree_at_least(t, bytes_of("", 0));
}

struct tree_node *tree_at_least(const struct tree *t, struct bytes key)
{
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
    return last_live(t->root, key);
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
