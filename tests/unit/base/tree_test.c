/* The ordered map against an array: order, neighbours, dead nodes, floors. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "base/tree.h"

enum { KEYS = 500, STEPS = 20000 };

struct model {
    struct tree_node *nodes[KEYS];
    bool live[KEYS];
};

struct key {
    uint8_t data[2];
};

static struct key key_of(uint32_t i)
{
    return (struct key){{(uint8_t)(i >> 8), (uint8_t)i}};
}

static struct tree_node *nearest(const struct model *m, int from, int step, bool live)
{
    for (int i = from; i >= 0 && i < KEYS; i += step) {
        if (m->nodes[i] != NULL && (!live || m->live[i])) {
            return m->nodes[i];
        }
    }
    return NULL;
}

static void check_near(const struct tree *t, const struct model *m, uint32_t i)
{
    struct key k = key_of(i);
    struct bytes key = bytes_of(k.data, sizeof k.data);
    assert_ptr_equal(tree_find(t, key), m->nodes[i]);
    assert_ptr_equal(tree_at_most(t, key), nearest(m, (int)i, -1, false));
    assert_ptr_equal(tree_at_least(t, key), nearest(m, (int)i, 1, false));
    assert_ptr_equal(tree_live_at_most(t, key), nearest(m, (int)i, -1, true));
    if (m->nodes[i] != NULL) {
        assert_ptr_equal(m->nodes[i]->prev, nearest(m, (int)i - 1, -1, false));
        assert_ptr_equal(m->nodes[i]->next, nearest(m, (int)i + 1, 1, false));
    }
}

/* The invariants of an AA tree, the links upwards, and what lives below each node. */
static void check_shape(const struct tree_node *n, const struct tree_node *up)
{
    if (n == NULL) {
        return;
    }
    const struct tree_node *left = n->left;
    const struct tree_node *right = n->right;
    assert_ptr_equal(n->up, up);
    assert_int_equal(left == NULL ? 0 : left->level, n->level - 1);
    assert_in_range(right == NULL ? 0 : right->level, n->level - 1, n->level);
    assert_true(right == NULL || right->right == NULL || right->right->level < n->level);
    assert_int_equal(n->any,
                     n->live || (left != NULL && left->any) || (right != NULL && right->any));
    check_shape(left, n);
    check_shape(right, n);
}

static void answers_like_an_array(void **state)
{
    struct arena a;
    struct model m = {0};
    uint64_t random = 5;
    arena_init(&a, 1 << 20);
    struct tree t = {.arena = &a};
    (void)state;
    assert_null(tree_first(&t));
    for (int step = 0; step < STEPS; step++) {
        random = random * UINT64_C(6364136223846793005) + 1442695040888963407u;
        uint32_t i = (uint32_t)(random >> 33) % KEYS;
        bool live = (random >> 62) == 0; /* mostly dead ones: searches have much to pass */
        struct key k = key_of(i);
        if (m.nodes[i] == NULL) {
            m.nodes[i] = tree_add(&t, bytes_of(k.data, sizeof k.data), sizeof(int), live);
        } else {
            tree_set_live(&t, m.nodes[i], live);
        }
        m.live[i] = live;
        check_near(&t, &m, i);
        check_near(&t, &m, (uint32_t)(random >> 20) % KEYS);
        check_shape(step < 4 * KEYS ? t.root : NULL, NULL);
        for (uint32_t j = i; j < KEYS && j < i + 4; j += (uint32_t)(step % 2 + 1)) {
            k = key_of(j);
            assert_ptr_equal(tree_reach(&t, bytes_of(k.data, sizeof k.data)), m.nodes[j]);
            assert_ptr_equal(t.near, nearest(&m, (int)j, -1, false));
        }
    }
    assert_int_equal(t.count, KEYS);
    assert_ptr_equal(tree_first(&t), m.nodes[0]);
    arena_done(&a);
}

/* Keys mostly ascend, so that many wait; some fall between those, or into the tree. */
static void lazy_nodes_are_found_like_others(void **state)
{
    struct arena a;
    struct model m = {0};
    uint64_t random = 7;
    int waited = 0;
    arena_init(&a, 1 << 20);
    struct tree t = {.arena = &a};
    (void)state;
    for (uint32_t step = 0; step < 4 * KEYS; step++) {
        random = random * UINT64_C(6364136223846793005) + 1442695040888963407u;
        uint32_t i = (step / 4 + (uint32_t)(random >> 33) % 8) % KEYS;
        struct key k = key_of(i);
        m.live[i] = (random >> 62) == 0;
        assert_ptr_equal(tree_reach(&t, bytes_of(k.data, sizeof k.data)), m.nodes[i]);
        if (m.nodes[i] == NULL) {
            m.nodes[i] = tree_add_lazily(&t, bytes_of(k.data, sizeof k.data), 1, m.live[i]);
        }
        tree_set_live(&t, m.nodes[i], m.live[i]);
        waited += t.waiting != NULL;
        if (step % 16 == 0) {
            tree_settle(&t);
            check_shape(t.root, NULL);
            check_near(&t, &m, i);
            check_near(&t, &m, (uint32_t)(random >> 20) % KEYS);
        }
    }
    assert_true(waited > 0);
    arena_done(&a);
}

static void sorted_keys_keep_it_flat(void **state)
{
    struct arena a;
    arena_init(&a, 1 << 24);
    struct tree t = {.arena = &a};
    (void)state;
    for (uint32_t i = 0; i < 65536; i++) {
        struct key k = key_of(i);
        (void)tree_add(&t, bytes_of(k.data, sizeof k.data), 1, i == 0);
    }
    check_shape(t.root, NULL);
    assert_true(t.root->level <= 17); /* no path is longer than twice that */
    assert_ptr_equal(tree_live_at_most(&t, bytes_text("\xff\xff")), tree_first(&t));
    arena_done(&a);
}

static void a_floor_is_found_through_all_below(void **state)
{
    struct arena a;
    struct tree_node *last = NULL;
    arena_init(&a, 1 << 20);
    struct tree t = {.arena = &a};
    (void)state;
    for (uint32_t i = 0; i < KEYS; i++) {
        struct key k = key_of(i);
        struct tree_node *n = tree_add(&t, bytes_of(k.data, sizeof k.data), 1, true);
        n->floor = last;
        last = n;
    }
    assert_ptr_equal(tree_floor(last), tree_first(&t));
    for (const struct tree_node *n = tree_first(&t)->next; n != NULL; n = n->next) {
        assert_ptr_equal(n->floor, tree_first(&t)); /* the path is short from now on */
    }
    arena_done(&a);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(answers_like_an_array),
        cmocka_unit_test(lazy_nodes_are_found_like_others),
        cmocka_unit_test(sorted_keys_keep_it_flat),
        cmocka_unit_test(a_floor_is_found_through_all_below),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
