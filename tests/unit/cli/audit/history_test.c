/* history_check finds a changed block, record, outcome or effect without replaying. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>

#include "fixture.h"
#include "ledger/query/history_check.h"
#include "ledger/state/record.h"
#include "proto/block.h"

enum { IN_REQUEST_BODY = BLOCK_HEADER_SIZE + BLOCK_ENVELOPE_OVERHEAD + 20 };
enum part { NOTHING, FIRST_BLOCK, LAST_BLOCK, RECORD, OUTCOME, EFFECTS };

/* Flips a bit of the part, if this value holds it. */
static struct bytes changed(struct world *w, size_t family, bool first, struct bytes value,
                            enum part part)
{
    struct ledger_record r;
    if (family == FAMILY_BLOCKS) {
        const bool here = part == (first ? FIRST_BLOCK : LAST_BLOCK);
        return here ? fixture_flipped(w, value, IN_REQUEST_BODY) : value;
    }
    if (!first || part < RECORD) {
        return value;
    }
    assert_false(failed(record_read(value, &r)));
    const struct bytes parts[] = {
        [RECORD] = r.bytes, [OUTCOME] = r.outcome_json, [EFFECTS] = r.effects_json};
    return fixture_flipped(w, value,
                           (size_t)(parts[part].data - value.data) + parts[part].size - 1);
}

static err check_copy(struct world *w, enum part part, struct errtext *why)
{
    static const size_t COPIED[] = {FAMILY_BLOCKS, FAMILY_RECORDS};
    const struct ledger_head head = ledger_head(w->ledger);
    char dir[] = "/tmp/concordat-history-XXXXXX";
    struct kv_options options = {0};
    struct kv_batch *batch = kv_batch_new();
    struct kv *copy = NULL;
    ledger_kv_families(&options);
    assert_non_null(mkdtemp(dir));
    assert_false(failed(kv_open(dir, &options, &copy, why)));
    for (size_t i = 0; i < 2; i++) {
        struct kv_iter *it = kv_iter_open(w->kv, &(struct kv_range){.family = COPIED[i]});
        struct bytes key;
        struct bytes value;
        for (bool first = true; kv_iter_next(it, &key, &value); first = false) {
            kv_batch_put(batch, copy, COPIED[i], key, changed(w, COPIED[i], first, value, part));
        }
        assert_false(failed(kv_iter_close(it, why)));
    }
    assert_false(failed(kv_commit(copy, batch, false, why)));
    const err e = history_check(copy, &head, why);
    kv_batch_free(batch);
    kv_close(copy);
    fixture_remove(dir);
    return e;
}

static void each_change_is_found(void **state)
{
    static const char *const CONTRACTS[] = {"tests/unit/ledger/bank.rules"};
    static const char *const EXPECTED[] = {
        [FIRST_BLOCK] = "block 2 does not follow the previous one",
        [LAST_BLOCK] = "the blocks do not end at the last block's hash",
        [RECORD] = "the records do not match the Merkle root",
        [OUTCOME] = "the outcome or effects of record 0 do not match its hashes",
        [EFFECTS] = "the outcome or effects of record 0 do not match its hashes",
    };
    struct world w = {0};
    struct errtext why;
    (void)state;
    world_open_at(&w, 2, CONTRACTS, 1);
    for (uint8_t id = 1; id <= 2; id++) {
        const struct plan plan = {.actions = {{"test.bank", "open", "{\"who\":\"anna\"}"}},
                                  .signers = {KEY_TELLER},
                                  .on_behalf = "teller",
                                  .id = id};
        const struct bytes envelope = world_envelope(&w, &plan);
        (void)world_apply(&w, &envelope, 1);
    }
    assert_false(failed(check_copy(&w, NOTHING, &why)));
    for (enum part part = FIRST_BLOCK; part <= EFFECTS; part++) {
        assert_true(err_is(check_copy(&w, part, &why), ERR_CORRUPT));
        assert_string_equal(why.text, EXPECTED[part]);
    }
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_change_is_found)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
