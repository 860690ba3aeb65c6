/* What is kept against nodes that lied: strict bytes, and a disk that loses power at every call. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>
#include <string.h>

#include "base/crc32c.h"
#include "server/heads/evidence.h"
#include "tests/unit/storage/simdisk.h"

static void set_note(struct evidence *e, size_t i, size_t size, uint8_t fill)
{
    e->sizes[i] = size;
    memset(e->notes[i], fill, size);
}

/* Evidence against so many nodes, recognisable by its flavour. */
static struct evidence_list *make(size_t count, uint8_t flavour)
{
    struct evidence_list *l = calloc(1, sizeof *l);
    for (size_t i = 0; i < count; i++) {
        struct evidence *e = evidence_place(l, 10 + i, i % 2 == 1);
        assert_non_null(e);
        *e = (struct evidence){.node = 10 + i,
                               .two_faced = i % 2 == 1,
                               .since_ns = 1000 * flavour + i,
                               .position = i == 0 ? EVIDENCE_NO_POSITION : flavour + i};
        set_note(e, 0, 1 + i, flavour);
        set_note(e, 1, HEAD_NOTE_BYTES_MAX - i, (uint8_t)(flavour + 1));
    }
    return l;
}

static void assert_same(const struct evidence_list *a, const struct evidence_list *b)
{
    assert_int_equal(a->count, b->count);
    for (size_t i = 0; i < a->count; i++) {
        const struct evidence *x = &a->items[i];
        const struct evidence *y = &b->items[i];
        assert_int_equal(x->node, y->node);
        assert_int_equal(x->two_faced, y->two_faced);
        assert_int_equal(x->since_ns, y->since_ns);
        assert_int_equal(x->position, y->position);
        for (size_t k = 0; k < 2; k++) {
            assert_int_equal(x->sizes[k], y->sizes[k]);
            assert_memory_equal(x->notes[k], y->notes[k], x->sizes[k]);
        }
    }
}

static void test_full_list_comes_back(void **state)
{
    struct evidence_list *l = make(EVIDENCE_MAX, 3);
    struct evidence_list *back = calloc(1, sizeof *back);
    struct buf wire;
    (void)state;
    buf_init(&wire, EVIDENCE_BYTES_MAX);
    evidence_encode(l, &wire);
    assert_false(wire.overflow);
    assert_false(failed(evidence_decode(buf_bytes(&wire), back, NULL)));
    assert_same(l, back);
    buf_done(&wire);
    free(back);
    free(l);
}

/* The bytes of server/heads/evidence.h, made by hand; the CRC-32C by another program. */
static void test_golden_bytes(void **state)
{
    static const uint8_t GOLDEN[] = {
        0x01, 0x01, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x07, 0x01, 0x00, 0x00, 0x00, 0x00,
        0x00, 0x00, 0x03, 0xe8, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x05, 0x00, 0x00, 0x00,
        0x02, 0x61, 0x0a, 0x00, 0x00, 0x00, 0x03, 0x62, 0x63, 0x0a, 0x96, 0x0a, 0x86, 0x2e};
    struct evidence_list *l = calloc(1, sizeof *l);
    struct buf wire;
    (void)state;
    struct evidence *e = evidence_place(l, 7, true);
    assert_non_null(e);
    *e = (struct evidence){.node = 7, .two_faced = true, .since_ns = 1000, .position = 5};
    e->sizes[0] = 2;
    memcpy(e->notes[0], "a\n", 2);
    e->sizes[1] = 3;
    memcpy(e->notes[1], "bc\n", 3);
    buf_init(&wire, EVIDENCE_BYTES_MAX);
    evidence_encode(l, &wire);
    assert_int_equal(wire.size, sizeof GOLDEN);
    assert_memory_equal(wire.data, GOLDEN, sizeof GOLDEN);
    buf_done(&wire);
    free(l);
}

static void test_places(void **state)
{
    struct evidence_list *l = make(0, 1);
    (void)state;
    struct evidence *first = evidence_place(l, 7, false);
    assert_non_null(first);
    *first = (struct evidence){.node = 7};
    assert_null(evidence_place(l, 7, false));            /* as good already */
    assert_ptr_equal(evidence_place(l, 7, true), first); /* two faces are more */
    first->two_faced = true;
    assert_null(evidence_place(l, 7, true));
    assert_null(evidence_place(l, 7, false));
    assert_ptr_equal(evidence_of(l, 7), first);
    assert_null(evidence_of(l, 8));
    for (uint64_t node = 100; l->count < EVIDENCE_MAX; node++) {
        evidence_place(l, node, true)->node = node;
    }
    assert_null(evidence_place(l, 8, true)); /* full */
    evidence_drop(l, 1);
    assert_int_equal(l->count, EVIDENCE_MAX - 1);
    assert_int_equal(l->items[0].node, 7);
    assert_int_equal(l->items[1].node, 101);
    assert_null(evidence_of(l, 100));
    evidence_drop(l, EVIDENCE_MAX - 2);
    assert_non_null(evidence_place(l, 8, true));
    free(l);
}

/* Each changed bit and each cut is noticed; and a checksum that fits does not help bad content. */
static void test_damage(void **state)
{
    struct evidence_list *l = make(2, 3);
    struct evidence_list *back = calloc(1, sizeof *back);
    struct errtext why;
    struct buf wire;
    (void)state;
    buf_init(&wire, EVIDENCE_BYTES_MAX);
    evidence_encode(l, &wire);
    for (size_t i = 0; i < wire.size; i++) {
        wire.data[i] ^= (uint8_t)(1U << (i % 8));
        assert_true(failed(evidence_decode(buf_bytes(&wire), back, &why)));
        wire.data[i] ^= (uint8_t)(1U << (i % 8));
    }
    for (size_t size = 0; size < wire.size; size++) {
        assert_true(failed(evidence_decode(bytes_of(wire.data, size), back, &why)));
    }
    wire.data[0] = 2;
    assert_true(err_is(evidence_decode(buf_bytes(&wire), back, &why), ERR_UNSUPPORTED));
    buf_done(&wire);
    free(back);
    free(l);
}

static err decode_with(size_t at, uint8_t value, const char *tail)
{
    struct evidence_list *l = make(2, 3);
    struct evidence_list *back = calloc(1, sizeof *back);
    struct errtext why = {""};
    struct buf wire;
    buf_init(&wire, EVIDENCE_BYTES_MAX + 16);
    evidence_encode(l, &wire);
    wire.size -= 4;
    wire.data[at] = value;
    buf_put_text(&wire, tail);
    buf_put_u32(&wire, crc32c(0, wire.data, wire.size));
    err e = evidence_decode(buf_bytes(&wire), back, &why);
    assert_true(!failed(e) || why.text[0] != '\0');
    buf_done(&wire);
    free(back);
    free(l);
    return e;
}

static void test_hostile_bytes(void **state)
{
    enum { SECOND = 2 + 25 + 4 + 1 + 4 + HEAD_NOTE_BYTES_MAX }; /* where the second one begins */
    (void)state;
    assert_false(failed(decode_with(0, 1, "")));
    assert_true(err_is(decode_with(0, 1, "x"), ERR_CORRUPT)); /* bytes behind it */
    assert_true(err_is(decode_with(1, 1, ""), ERR_CORRUPT));  /* one, and another */
    assert_true(err_is(decode_with(1, 3, ""), ERR_CORRUPT));  /* a third is missing */
    assert_true(err_is(decode_with(1, EVIDENCE_MAX + 1, ""), ERR_CORRUPT));
    assert_true(err_is(decode_with(1, 255, ""), ERR_CORRUPT));
    assert_true(err_is(decode_with(2 + 7, 0, ""), ERR_CORRUPT));          /* node 0 */
    assert_true(err_is(decode_with(2 + 8, 2, ""), ERR_CORRUPT));          /* two_faced 2 */
    assert_true(err_is(decode_with(SECOND + 7, 10, ""), ERR_CORRUPT));    /* node 10 twice */
    assert_true(err_is(decode_with(2 + 25 + 3, 0, ""), ERR_CORRUPT));     /* an empty note */
    assert_true(err_is(decode_with(2 + 25, 0x7f, ""), ERR_CORRUPT));      /* a huge one */
    assert_true(err_is(decode_with(2 + 25 + 5 + 2, 9, ""), ERR_CORRUPT)); /* a too long one */
}

/* Power cut or error at each call of a second write: the file is the first or the second list. */
static void crash_at_each_call(enum simdisk_fault fault)
{
    struct evidence_list *old = make(1, 3);
    struct evidence_list *new = make(3, 90);
    struct evidence_list *back = calloc(1, sizeof *back);
    bool whole = false;
    for (uint64_t at = 1; !whole; at++) {
        struct simdisk disk;
        simdisk_init(&disk, 17 * at);
        struct fileops ops = simdisk_ops(&disk);
        assert_false(failed(evidence_read(&ops, "data", back, NULL)));
        assert_int_equal(back->count, 0);
        assert_false(failed(evidence_write(&ops, "data", old, NULL)));
        simdisk_arm(&disk, fault, at);
        err e = evidence_write(&ops, "data", new, NULL);
        whole = !disk.faulted;
        assert_true(failed(e) || fault != SIMDISK_CUT || whole);
        simdisk_arm(&disk, SIMDISK_NONE, 0);
        simdisk_power_cut(&disk);
        assert_false(failed(evidence_read(&ops, "data", back, NULL)));
        assert_true(failed(e) || back->count == new->count); /* what was promised is there */
        assert_same(back->count == new->count ? new : old, back);
        simdisk_done(&disk);
        assert_true(at < 100);
    }
    free(back);
    free(new);
    free(old);
}

static void test_crashes(void **state)
{
    (void)state;
    crash_at_each_call(SIMDISK_CUT);
    crash_at_each_call(SIMDISK_EIO);
    crash_at_each_call(SIMDISK_NO_SPACE);
}

static void test_damaged_file_names_the_remedy(void **state)
{
    struct evidence_list *l = make(2, 3);
    struct errtext why;
    struct simdisk disk;
    size_t size = 0;
    (void)state;
    simdisk_init(&disk, 1);
    struct fileops ops = simdisk_ops(&disk);
    assert_false(failed(evidence_write(&ops, "data", l, NULL)));
    uint8_t *bytes = simdisk_bytes(&disk, "evidence", &size);
    assert_non_null(bytes);
    bytes[size / 2] ^= 1;
    assert_true(err_is(evidence_read(&ops, "data", l, &why), ERR_CORRUPT));
    assert_non_null(strstr(why.text, "data/evidence"));
    assert_non_null(strstr(why.text, "move it away"));
    simdisk_done(&disk);
    free(l);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_full_list_comes_back),
        cmocka_unit_test(test_golden_bytes),
        cmocka_unit_test(test_places),
        cmocka_unit_test(test_damage),
        cmocka_unit_test(test_hostile_bytes),
        cmocka_unit_test(test_crashes),
        cmocka_unit_test(test_damaged_file_names_the_remedy),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
