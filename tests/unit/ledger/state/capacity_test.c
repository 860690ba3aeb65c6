/* Capacity limits before and after a raise to level 3. States are filled directly.
 * CONCORDAT_PARTIES: how many parties the cache is tested with. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include <endian.h>
#include <stdio.h>

#include "council.h"
#include "ledger/state/state.h"
#include "rules/host/compact.h"

static struct world w;

static int up(void **state)
{
    static const char *const CLOCK[] = {"tests/unit/ledger/clock.rules"};
    (void)state;
    world_open_at(&w, 2, CLOCK, 1);
    return 0;
}

static int down(void **state)
{
    (void)state;
    world_close(&w);
    return 0;
}

static struct ledger_capacity capacity(enum capacity_kind kind)
{
    struct ledger_capacity all[CAPACITY_KINDS];
    ledger_capacities(w.ledger, all);
    return all[kind];
}

static bool low(enum capacity_kind kind)
{
    const struct ledger_capacity c = capacity(kind);
    return capacity_low(&c);
}

/* The reason of the rejection, or "". */
static const char *decide(const char *action, struct bytes args)
{
    const struct plan plan = council_majority(action, args);
    return world_text(&w, world_do(&w, &plan).text);
}

static void store(size_t family, const char *key, struct bytes value)
{
    kv_batch_put(w.ledger->batch, w.kv, family, bytes_text(key), value);
    (void)world_apply(&w, NULL, 0);
    world_restart(&w);
}

struct resident {
    char name[16];
    uint8_t key[32];
};

static struct resident resident(uint32_t number)
{
    struct resident r = {.key = {0}};
    (void)snprintf(r.name, sizeof(r.name), "r%u", number);
    memcpy(r.key, &number, sizeof(number));
    return r;
}

static void add_residents(uint32_t count)
{
    char institution[] = "energie";
    struct parties *parties = &w.ledger->parties;
    for (uint32_t i = 0; i < count; i++) {
        struct resident r = resident(i);
        const struct party form = {.kind = PARTY_PLAIN, .name = r.name, .institution = institution};
        struct party *party = parties_add(parties, &form);
        parties_add_key(parties, party, r.key, w.head.height);
        parties_put(parties, w.ledger->batch, party);
        if (i % EVENTS_MAX == 0 || i == count - 1) {
            (void)world_apply(&w, NULL, 0);
            assert_true(parties->cache->by_name.count <= PARTIES_CACHED_MAX);
        }
    }
}

static void assert_residents_after_restart(uint32_t count)
{
    world_restart(&w);
    assert_int_equal(w.ledger->parties.cache->by_name.count, 0);
    for (uint32_t i = 0; i < count; i++) {
        const struct resident r = resident(i);
        uint8_t id[32];
        sign_key_id(r.key, id);
        assert_true(bytes_equal(ledger_key_party(w.ledger, id), bytes_text(r.name)));
        ledger_caches_trim(w.ledger);
        assert_true(w.ledger->parties.cache->by_name.count <= PARTIES_CACHED_MAX);
    }
}

static void test_a_full_ledger_is_raised(void **state)
{
    (void)state;
    enum { RESIDENTS = 32761 };
    const struct bytes next = world_args_key(&w, "next", KEY_SPARE + 1);
    assert_false(low(CAPACITY_PARTIES));
    add_residents(RESIDENTS);
    assert_string_equal(decide("party_add", world_args_key(&w, "last", KEY_SPARE)), "");
    assert_string_equal(decide("party_add", next),
                        "of the 65536 parties that a ledger holds 32771 are there, and an "
                        "institution adds no more than it leaves free");
    assert_int_equal(capacity(CAPACITY_PARTIES).used, capacity(CAPACITY_PARTIES).limit);
    council_raise(&w, 3);
    world_restart(&w);
    assert_false(low(CAPACITY_PARTIES));
    assert_string_equal(decide("party_add", next), "");
    assert_residents_after_restart(RESIDENTS);
    assert_int_equal(capacity(CAPACITY_PARTIES).used, RESIDENTS + 5);
    assert_string_equal(council_decide(&w, "party_add", next), "2.1");
    assert_string_equal(council_decide(&w, "key_add", world_args_key(&w, "r7", KEY_SPARE)), "3.4");
    assert_string_equal(decide("key_add", world_args_key(&w, "r7", KEY_SPARE + 2)), "");
    world_restart(&w);
    assert_string_equal(council_decide(&w, "key_add", world_args_key(&w, "r8", KEY_SPARE + 2)),
                        "3.4");
}

static void test_the_cache_is_bounded(void **state)
{
    (void)state;
    const char *asked = getenv("CONCORDAT_PARTIES");
    const uint32_t count = asked == NULL ? 70000 : (uint32_t)strtoul(asked, NULL, 10);
    council_raise(&w, 3);
    add_residents(count);
    assert_residents_after_restart(count);
    assert_string_equal(decide("party_add", world_args_key(&w, "eva", KEY_SPARE)), "");
}

static void test_officers_have_room(void **state)
{
    (void)state;
    struct buf count;
    buf_init_in(&count, &w.arena, 32);
    buf_put_u8(&count, 1);
    buf_put_u64(&count, LEVEL_3_PARTIES_MAX / 2);
    buf_put_u64(&count, LEVEL_3_OFFICERS_RESERVED - 1);
    council_raise(&w, 3);
    (void)world_apply(&w, NULL, 0);
    store(FAMILY_META, "parties/energie", buf_bytes(&count));
    assert_true(low(CAPACITY_PARTIES));
    assert_non_null(
        strstr(decide("party_add", world_args_key(&w, "eva", KEY_SPARE)), "another institution"));
    assert_string_equal(decide("party_add", world_args_key(&w, "ledger.energie.eva", KEY_SPARE)),
                        "");
    assert_string_equal(
        council_decide(&w, "party_add", world_args_key(&w, "ledger.energie.max", KEY_SPARE + 1)),
        "2.3");
}

static const char *wake_beside(uint64_t waiting)
{
    const uint64_t stored = htobe64(waiting);
    store(FAMILY_TIMERS, "ntest.clock", bytes_of(&stored, sizeof(stored)));
    const struct plan plan = {{{"test.clock", "wake", "{\"name\":\"a\",\"after\":\"900s\"}"}},
                              {KEY_TELLER},
                              .on_behalf = "teller",
                              .serial = (uint32_t)w.head.height};
    return world_text(&w, world_do(&w, &plan).text);
}

static void test_timers(void **state)
{
    (void)state;
    struct ledger_explanation explanation;
    struct errtext why;
    assert_string_equal(wake_beside(7998), "");
    assert_false(low(CAPACITY_TIMERS));
    assert_string_equal(wake_beside(7999), "");
    assert_true(low(CAPACITY_TIMERS));
    assert_string_equal(wake_beside(10000), "timers is full (at most 10000 rows)");
    council_raise(&w, 3);
    assert_string_equal(wake_beside(LEVEL_3_TIMERS_MAX - 1), "");
    assert_false(
        failed(ledger_explain(w.ledger, w.head.position - 1, &w.arena, &explanation, &why)));
    assert_true(explanation.recomputed);
    assert_string_equal(wake_beside(LEVEL_3_TIMERS_MAX),
                        "timers is full (at most 4000000 rows); wait until some have fired, or use "
                        "another contract");
}

static void test_remedies_begin_at_level_3(void **state)
{
    (void)state;
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_octets(&args, "certificate", bytes_of((uint8_t[32]){1}, 32));
    const struct bytes certificate = council_args(&w, &args);
    assert_string_equal(decide("certificate_revoke", certificate), "");
    assert_null(strchr(decide("certificate_revoke", certificate), ';'));
    council_raise(&w, 3);
    assert_non_null(strstr(decide("certificate_revoke", certificate), "rotate the CA"));
}

static void test_contract_versions(void **state)
{
    (void)state;
    for (uint64_t version = 1; version < CONTRACTS_MAX; version++) {
        struct buf entry;
        buf_init_in(&entry, &w.arena, 256);
        buf_put(&entry, "filler", sizeof("filler"));
        buf_put_u64(&entry, version);
        const struct bytes key = arena_copy(&w.arena, buf_bytes(&entry));
        const char *text = arena_printf(
            &w.arena, "rules 1 contract filler version %u effective 2026-01-01", (unsigned)version);
        buf_clear(&entry);
        buf_put_u8(&entry, 1);
        buf_put_u64(&entry, 0);
        buf_put_sized(&entry, bytes_text(text));
        kv_batch_put(w.ledger->batch, w.kv, FAMILY_CONTRACTS, key, buf_bytes(&entry));
    }
    (void)world_apply(&w, NULL, 0);
    world_restart(&w);
    assert_true(low(CAPACITY_CONTRACTS));
    assert_string_equal(decide("contract_deploy", council_contract(&w, 1)),
                        "the ledger holds 4096 contract versions");
    council_raise(&w, 3);
    assert_string_equal(decide("contract_deploy", council_contract(&w, 1)), "");
}

static void test_superseded_programs_are_dropped(void **state)
{
    (void)state;
    struct ledger_contract found;
    for (uint64_t version = 1; version <= 3; version++) {
        assert_string_equal(decide("contract_deploy", council_contract(&w, version)), "");
        assert_true(ledger_contract_find(w.ledger, bytes_text("test.tiny"), version, &found));
    }
    const struct contract_entry *versions = w.ledger->contracts.list; /* 0 is the clock */
    for (int i = 0; i < 2 * CONTRACTS_IDLE_TRIMS; i++) {
        assert_true(ledger_contract_find(w.ledger, bytes_text("test.tiny"), 2, &found));
        ledger_caches_trim(w.ledger);
        assert_non_null(versions[2].is.program);
    }
    assert_null(versions[1].is.program);
    assert_non_null(versions[3].is.program);
    assert_true(ledger_contract_find(w.ledger, bytes_text("test.tiny"), 1, &found));
    assert_int_equal(rules_program_facts(found.program)->version, 1);
}

static void restart_with(struct spill *spill)
{
    w.spill = spill;
    world_restart(&w);
}

static void test_evicted_programs_stay_usable(void **state)
{
    (void)state;
    struct spill *spill = spill_new(w.dir, 1);
    struct ledger_contract versions[3];
    restart_with(spill);
    assert_string_equal(wake_beside(1), "");
    for (uint64_t i = 0; i < 3; i++) {
        assert_string_equal(decide("contract_deploy", council_contract(&w, i + 1)), "");
        assert_true(ledger_contract_find(w.ledger, bytes_text("test.tiny"), i + 1, &versions[i]));
        assert_int_equal(spill_resident_bytes(spill),
                         rules_program_pages(versions[i].program).size);
    }
    for (size_t i = 0; i < 3; i++) {
        const struct rules_facts *facts = rules_program_facts(versions[i].program);
        assert_int_equal(facts->version, i + 1);
        assert_true(bytes_equal(facts->text, versions[i].text));
    }
    w.time_ns += UINT64_C(1000000000000);
    assert_int_equal(world_apply(&w, NULL, 0)->timers, 1);
    assert_int_equal(w.ledger->contracts.list[0].compilations, 1); /* the clock */
    restart_with(NULL);
    assert_int_equal(spill_resident_bytes(spill), 0);
    spill_free(spill);
}

static void test_programs_stay_in_memory_without_a_file(void **state)
{
    (void)state;
    struct spill *spill = spill_new("/dev/null/none", 1);
    struct ledger_contract clock;
    restart_with(spill);
    assert_string_equal(wake_beside(1), "");
    assert_true(ledger_contract_find(w.ledger, w.ledger->contracts.list[0].is.name, 0, &clock));
    assert_true(err_is(spill_check(spill, NULL), ERR_IO));
    assert_true(spill_resident_bytes(spill) > rules_program_pages(clock.program).size);
    restart_with(NULL);
    spill_free(spill);
}

static void test_used_contracts_are_compiled_at_the_start(void **state)
{
    (void)state;
    assert_string_equal(wake_beside(1), "");
    world_restart(&w);
    assert_null(w.ledger->contracts.list[0].is.program);
    w.time_ns += UINT64_C(1000000000000);
    assert_int_equal(world_apply(&w, NULL, 0)->timers, 1); /* which creates an account */
    world_restart(&w);
    assert_non_null(w.ledger->contracts.list[0].is.program);
}

/* A killed node compiles for its unflushed blocks again, so their number must stay small. */
static void test_compilations_lead_to_a_flush(void **state)
{
    (void)state;
    struct ledger_contract tiny;
    assert_string_equal(decide("contract_deploy", council_contract(&w, 1)), "");
    world_restart(&w);
    struct contracts *contracts = &w.ledger->contracts;
    assert_int_equal(contracts->unflushed_bytes, 0);
    assert_true(ledger_contract_find(w.ledger, bytes_text("test.tiny"), 1, &tiny));
    assert_int_equal(contracts->unflushed_bytes, tiny.text.size);
    (void)world_apply(&w, NULL, 0);
    assert_int_equal(contracts->unflushed_bytes, tiny.text.size);
    contracts->unflushed_bytes = CONTRACTS_UNFLUSHED_BYTES_MAX;
    (void)world_apply(&w, NULL, 0);
    assert_int_equal(contracts->unflushed_bytes, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_full_ledger_is_raised, up, down),
        cmocka_unit_test_setup_teardown(test_the_cache_is_bounded, up, down),
        cmocka_unit_test_setup_teardown(test_remedies_begin_at_level_3, up, down),
        cmocka_unit_test_setup_teardown(test_used_contracts_are_compiled_at_the_start, up, down),
        cmocka_unit_test_setup_teardown(test_compilations_lead_to_a_flush, up, down),
        cmocka_unit_test_setup_teardown(test_evicted_programs_stay_usable, up, down),
        cmocka_unit_test_setup_teardown(test_programs_stay_in_memory_without_a_file, up, down),
        cmocka_unit_test_setup_teardown(test_officers_have_room, up, down),
        cmocka_unit_test_setup_teardown(test_timers, up, down),
        cmocka_unit_test_setup_teardown(test_contract_versions, up, down),
        cmocka_unit_test_setup_teardown(test_superseded_programs_are_dropped, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
