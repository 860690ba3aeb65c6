/* The short way to write JSON, at every size of room: a value is written whole or the buffer says
 * that it overflowed, and nothing is ever written behind the room. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "rules/model/direct.h"

enum { ROOM_MAX = 300, FENCE = 64, UNTOUCHED = 0xA5 };

static void holds_in_any_room(const struct type *t, union datum v, const char *json)
{
    const size_t size = strlen(json);
    for (size_t room = 1; room <= ROOM_MAX; room++) {
        uint8_t memory[ROOM_MAX + FENCE];
        memset(memory, UNTOUCHED, sizeof memory);
        struct buf out = {.data = memory, .capacity = room, .size_max = room};
        canon_put_datum(&out, NULL, t, v);
        assert_int_equal(out.overflow, room < size);
        if (!out.overflow) {
            assert_int_equal(out.size, size);
            assert_memory_equal(memory, json, size);
        }
        for (size_t i = room; i < sizeof memory; i++) {
            assert_int_equal(memory[i], UNTOUCHED);
        }
    }
}

static union datum number(int128 n)
{
    return (union datum){.number = n};
}

static union datum text(const char *t)
{
    return (union datum){.text = bytes_text(t)};
}

static void scalars(void **state)
{
    const struct measure euro = {.name = bytes_text("EUR"), .multiple = 1, .decimals = 2};
    const struct measure fine = {
        .name = bytes_text("a_unit_whose_name_is_longer_than_the_spare_room/kWh"),
        .multiple = 1,
        .decimals = 7,
    };
    const struct type money = {.kind = TYPE_AMOUNT, .measure = &euro};
    const struct type whole = {.kind = TYPE_INT};
    const struct type string = {.kind = TYPE_STRING};
    holds_in_any_room(&money, number(5), "\"0.05 EUR\"");
    holds_in_any_room(&money, number(99999999), "\"999999.99 EUR\"");
    holds_in_any_room(&money, number(100000000), "\"1000000.00 EUR\"");
    holds_in_any_room(&money, number(-1), "\"-0.01 EUR\"");
    holds_in_any_room(&(struct type){.kind = TYPE_AMOUNT, .measure = &fine}, number(12345678),
                      "\"1.2345678 a_unit_whose_name_is_longer_than_the_spare_room/kWh\"");
    holds_in_any_room(&whole, number(0), "0");
    holds_in_any_room(&whole, number(1000), "1000");
    holds_in_any_room(&whole, number(-7), "-7");
    holds_in_any_room(&(struct type){.kind = TYPE_DATE}, number(CIVIL_DAY_MAX), "\"9999-12-31\"");
    holds_in_any_room(&string, text(""), "\"\"");
    holds_in_any_room(&string, text("a text that takes more than all of the spare room"),
                      "\"a text that takes more than all of the spare room\"");
    holds_in_any_room(&string, text("its escape comes at the end\""),
                      "\"its escape comes at the end\\\"\"");
}

static void a_record_of_short_and_other_fields(void **state)
{
    const struct type whole = {.kind = TYPE_INT};
    const struct type truth = {.kind = TYPE_BOOL};
    const struct field fields[] = {
        {.name = bytes_text("absent"), .type = &whole},
        {.name = bytes_text("a_name_that_is_longer_than_the_spare_room"), .type = &whole},
        {.name = bytes_text("b"), .type = &truth},
        {.name = bytes_text("c"), .type = &whole},
        {.name = bytes_text("d"), .type = &whole},
    };
    const struct value values[] = {
        {number(1), false}, {number(99999999), true}, {{.truth = true}, true},
        {number(-3), true}, {number(4), true},
    };
    holds_in_any_room(
        &(struct type){.kind = TYPE_RECORD, .fields = fields, .field_count = 5},
        (union datum){.fields = values},
        "{\"a_name_that_is_longer_than_the_spare_room\":99999999,\"b\":true,\"c\":-3,\"d\":4}");
}

static void every_three_digits_in_every_place(void **state)
{
    for (uint32_t three = 0; three < 1000; three++) {
        const uint32_t numbers[] = {three, three * 1000 + 7, three % 100 * 1000000 + three};
        for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
            char ours[DIRECT_SPARE];
            char theirs[DIRECT_SPARE];
            ours[digits_print(numbers[i], 0, ours)] = 0;
            (void)snprintf(theirs, sizeof theirs, "%u", numbers[i]);
            assert_string_equal(ours, theirs);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(scalars),
        cmocka_unit_test(a_record_of_short_and_other_fields),
        cmocka_unit_test(every_three_digits_in_every_place),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
