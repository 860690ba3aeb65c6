/* The grid operator's allocation accompanies the reading that it belongs to. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/apps/energy/meter/try.h"

#define SERIES(code, amount)                                                                       \
    "<EnergyData UOM='KWH' MeterCode='1-1:" code "'><EP><DTF>2026-03-02T10:00:00Z</DTF>"           \
    "<DTT>2026-03-02T10:15:00Z</DTT><BQ>" amount "</BQ></EP></EnergyData>"
#define RECORD(day, series)                                                                        \
    "<ConsumptionRecord><DocumentCreationDateTime>2026-03-" day "T05:01:02.1234567Z"               \
    "</DocumentCreationDateTime><MeteringPoint>AT1</MeteringPoint>" series "</ConsumptionRecord>"
#define NETZ_NOE "Messzeitpunkt;Verbrauch (kWh);Eigendeckung (kWh)\n02.03.2026 11:15;0,5;"

/* Of the only reading in one or two files; -1: it has none. */
static int64_t allocated(const char *first, const char *second)
{
    const struct meter_options o = {.now_s = TRY_NOW,
                                    .meter = "c01",
                                    .columns = {[MAPPING_TIME] = "Od",
                                                [MAPPING_END] = "Do",
                                                [MAPPING_CONSUMPTION] = "kW",
                                                [MAPPING_ALLOCATION] = "Udzial"}};
    char names[2][256];
    const char *const paths[] = {names[0], names[1]};
    struct meter *m = NULL;
    struct errtext why;
    struct meter_reading r;
    snprintf(names[0], sizeof names[0], "%s", try_file("a", first));
    snprintf(names[1], sizeof names[1], "%s", try_file("b", second));
    assert_false(failed(meter_open(paths, second[0] == '\0' ? 1 : 2, &o, &m, &why)));
    try_remove(names[0]);
    try_remove(names[1]);
    assert_int_equal(meter_faults(m), 0);
    assert_true(meter_next(m, &r));
    const int64_t mwh = r.has_allocation ? r.allocated_mwh : -1;
    assert_false(meter_next(m, &r));
    meter_free(m);
    return mwh;
}

static void tables(void **state)
{
    (void)state;
    assert_int_equal(allocated(NETZ_NOE "0,125\n", ""), 125000);
    assert_int_equal(allocated(NETZ_NOE "0\n", ""), 0);
    assert_int_equal(allocated(NETZ_NOE "\n", ""), -1);
    assert_int_equal(allocated(NETZ_NOE "folgt\n", ""), -1);
    assert_int_equal(allocated("Od;Do;kW;Udzial\n2026-03-02 11:00;11:15;2;0,5\n", ""), 125000);
}

static void a_producer_is_allocated_all_but_the_surplus(void **state)
{
    (void)state;
    assert_int_equal(
        allocated(RECORD("03", SERIES("2.9.0 P.01T", "0.25") SERIES("2.9.0 G.01T", "1")), ""),
        750000);
}

#define TWO_SURPLUSES                                                                              \
    "MeteringpointID;AT1;AT1;AT1\nEnergy direction;GENERATION;GENERATION;GENERATION\n"             \
    "Metercode;Gesamte gemeinschaftliche Erzeugung;Gemeinschaftsüberschuss;Restüberschuss\n"       \
    "02.03.2026 11:00;1;"

static void the_remaining_surplus_counts_where_it_has_a_value(void **state)
{
    assert_int_equal(allocated(TWO_SURPLUSES ";0,25\n", ""), 750000);
    assert_int_equal(allocated(TWO_SURPLUSES "0;0,25\n", ""), 750000);
    assert_int_equal(allocated(TWO_SURPLUSES "0,4;\n", ""), 600000);
}

static void a_later_delivery_replaces_the_allocation(void **state)
{
    const char *early = RECORD("03", SERIES("1.9.0 G.01", "1") SERIES("2.9.0 G.03", "0.1"));
    const char *late = RECORD("04", SERIES("1.9.0 G.01", "2") SERIES("2.9.0 G.03", "0.2"));
    (void)state;
    assert_int_equal(allocated(early, late), 200000);
    assert_int_equal(allocated(late, early), 200000);
    assert_int_equal(allocated(early, RECORD("04", SERIES("1.9.0 G.01", "2"))), -1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(tables),
        cmocka_unit_test(the_remaining_surplus_counts_where_it_has_a_value),
        cmocka_unit_test(a_producer_is_allocated_all_but_the_surplus),
        cmocka_unit_test(a_later_delivery_replaces_the_allocation),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
