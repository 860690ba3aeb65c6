/* What the delivered contracts want of meter readings, and the same under other names. */
#include "helper.h"

#include "apps/energy/import/intake.h"
#include "apps/energy/import/intake_days.h"

/* argv[1] is the folder of contracts. */
static const char *folder;

#define TEXT(b) (int)(b).size, (const char *)(b).data

static const char *const SIDES[] = {"either", "used", "made"};

static void print_record(const struct intake_record *r, struct buf *out)
{
    static const char *const KEYS[] = {"START", "METER", ""};
    buf_printf(out, " kept in %.*s[", TEXT(r->table));
    for (uint32_t i = 0; i < r->key_count; i++) {
        buf_printf(out, "%s%s%.*s", i == 0 ? "" : ", ", KEYS[r->keys[i]], TEXT(r->words[i]));
    }
    buf_printf(out, "]%s%.*s", r->energy.size == 0 ? "" : ".", TEXT(r->energy));
}

/* One line an intake, one an inlet. */
static void print_intakes(const char *text, struct buf *out)
{
    struct law law = law_compile(text);
    struct arena a;
    const struct intake *list;
    arena_init(&a, 1 << 20);
    size_t count = intake_find(law.program, &a, &list);
    for (size_t i = 0; i < count; i++) {
        const struct intake *in = &list[i];
        buf_printf(out, "%.*s(%.*s)%s number=%.*s zone=%.*s", TEXT(in->event), TEXT(in->start),
                   in->corrects ? " corrects" : "", TEXT(in->number), TEXT(in->zone));
        for (size_t k = 0; k < in->other_count; k++) {
            buf_printf(out, " wants %.*s%s: %.*s", TEXT(in->others[k].name),
                       in->others[k].optional ? "?" : "", TEXT(in->others[k].type));
        }
        buf_put_text(out, "\n");
        for (size_t k = 0; k < in->inlet_count; k++) {
            const struct intake_inlet *inlet = &in->inlets[k];
            buf_printf(
                out, "  %s: %.*s{%.*s, %.*s} max %u%s of %.*s/%u%s%.*s%s", SIDES[inlet->side],
                TEXT(inlet->list), TEXT(inlet->meter), TEXT(inlet->energy), inlet->max,
                inlet->whole ? " all" : "", TEXT(inlet->rosters[0].place), inlet->rosters[0].meter,
                inlet->rosters[1].place.size > 0 ? " or " : "", TEXT(inlet->rosters[1].place),
                intake_days_find(law.program, in, k, &a) != NULL ? " by day" : "");
            if (inlet->record.table.size > 0) {
                print_record(&inlet->record, out);
            }
            buf_put_text(out, "\n");
        }
    }
    buf_put_u8(out, 0);
    arena_done(&a);
    law_done(&law);
}

static char *read_contract(const char *name)
{
    char path[4096];
    static char text[1 << 20];
    snprintf(path, sizeof path, "%s/%s.rules", folder, name);
    FILE *f = fopen(path, "r");
    assert_non_null(f);
    size_t size = fread(text, 1, sizeof text - 1, f);
    fclose(f);
    text[size] = '\0';
    return text;
}

static const struct {
    const char *name, *intakes;
} DELIVERED[] = {
    {"released/0.6/solar",
     "metering(start) number= zone=Europe/Paris\n"
     "  made: made{meter, energy} max 20 of producer/0 by day "
     "kept in reading[START, made, METER].energy\n"
     "  used: used{meter, energy} max 150 of member/0 by day "
     "kept in reading[START, used, METER].energy\n"
     "correct(start) corrects number=no zone=Europe/Paris\n"
     "  made: made{meter, energy} max 20 of /0 kept in reading[START, made, METER].energy\n"
     "  used: used{meter, energy} max 150 of /0 kept in reading[START, used, METER].energy\n"},
    {"released/0.6/solar-shares",
     "metering(start) number=revision zone=Europe/Paris\n"
     "  made: made{meter, energy} max 10 all of point[\"made\"]/1 "
     "or former[\"made\"] by day kept in reading[START, made, METER].energy\n"
     "  used: used{meter, energy} max 100 all of point[\"used\"]/1 "
     "or former[\"used\"] by day kept in reading[START, used, METER].energy\n"},
    {"certificates",
     "consumption(start) number= zone=Europe/Paris wants zone: party\n"
     "  used: readings{consumer, energy} max 200 of /0 kept in used[START, METER].energy\n"
     "correct(start) corrects number=no zone=Europe/Paris wants zone: party\n"
     "  used: readings{consumer, energy} max 200 of /0 kept in used[START, METER].energy\n"
     "issue_made(start) number= zone=Europe/Paris wants shares: list<Share by consumer, max 200>\n"
     "  made: {id, energy} max 1 of device/0 kept in made[METER, START]\n"},
    {"care", ""},
    {"care-office", ""},
    {"care-recovery", ""},
    {"documents", ""},
    {"local", ""},
    {"mandates", ""},
    {"market",
     "metering(start) number= zone=Europe/Paris\n"
     "  made: {meter, energy} max 1 of producer/0 kept in reading[START, METER].energy\n"
     "correct_metering(start) number= zone= wants no: int wants reason: string(200)\n"
     "  made: {meter, energy} max 1 of producer/0 kept in reading[START, METER].energy\n"},
    {"tax", ""},
    {"transfer", ""},
    {"trigger", ""},
    {"vote", ""},
};

static void test_delivered(void **state)
{
    struct buf out;
    buf_init(&out, 1 << 16);
    for (size_t i = 0; i < sizeof DELIVERED / sizeof *DELIVERED; i++) {
        buf_clear(&out);
        print_intakes(read_contract(DELIVERED[i].name), &out);
        assert_string_equal((const char *)out.data, DELIVERED[i].intakes);
    }
    buf_done(&out);
}

/* Replaces a whole word everywhere. */
static void rename_word(struct buf *text, const char *from, const char *to)
{
    static const char LETTERS[] = "abcdefghijklmnopqrstuvwxyz_0123456789";
    struct buf out;
    size_t size = strlen(from);
    buf_init(&out, 1 << 20);
    const char *begin = (const char *)text->data;
    for (const char *at = begin; *at != '\0';) {
        bool word = strncmp(at, from, size) == 0 && strchr(LETTERS, at[size]) == NULL &&
                    (at == begin || strchr(LETTERS, at[-1]) == NULL);
        buf_put(&out, word ? to : at, word ? strlen(to) : 1);
        at += word ? size : 1;
    }
    buf_put_u8(&out, 0);
    buf_done(text);
    *text = out;
}

static void test_other_names(void **state)
{
    static const char *const WORDS[][2] = {
        {"made", "erzeugt"},      {"used", "bezogen"},  {"metering", "ablesung"},
        {"producer", "erzeuger"}, {"member", "kunde"},  {"meter", "zaehler"},
        {"energy", "menge"},      {"start", "beginn"},  {"correct", "berichtigung"},
        {"reading", "messwert"},  {"no", "fortlaufend"}};
    struct buf text;
    struct buf out;
    buf_init(&text, 1 << 20);
    buf_init(&out, 1 << 16);
    buf_put_text(&text, read_contract("released/0.6/solar"));
    buf_put_u8(&text, 0);
    for (size_t i = 0; i < sizeof WORDS / sizeof *WORDS; i++) {
        rename_word(&text, WORDS[i][0], WORDS[i][1]);
    }
    print_intakes((const char *)text.data, &out);
    assert_string_equal((const char *)out.data,
                        "ablesung(beginn) number= zone=Europe/Paris\n"
                        "  made: erzeugt{zaehler, menge} max 20 of erzeuger/0 by day "
                        "kept in messwert[START, erzeugt, METER].menge\n"
                        "  used: bezogen{zaehler, menge} max 150 of kunde/0 by day "
                        "kept in messwert[START, bezogen, METER].menge\n"
                        "berichtigung(beginn) corrects number=fortlaufend zone=Europe/Paris\n"
                        "  made: erzeugt{zaehler, menge} max 20 of /0 "
                        "kept in messwert[START, erzeugt, METER].menge\n"
                        "  used: bezogen{zaehler, menge} max 150 of /0 "
                        "kept in messwert[START, bezogen, METER].menge\n");
    buf_done(&text);
    buf_done(&out);
}

/* Lists of one size leave open which is which; has(...) names a roster as `in` does. */
static void test_open_side(void **state)
{
    struct buf out;
    buf_init(&out, 1 << 16);
    print_intakes("rules 1 contract t.t version 1 effective 2026-01-01 \"title\"\n"
                  "measure Wh to 0.001 party boss = \"boss\"\n"
                  "record R { m: string(9), e: Wh, note?: party }\n"
                  "table who [side: \"x\" | \"y\", m: string(9)] max 9 { since: date }\n"
                  "on take(t: timestamp, a: list<R by m, max 5>, b: list<R by m, max 5>, x?: int)\n"
                  "    signed by boss dated day(t, \"UTC\") {\n"
                  "  clause 1 \"all\"\n"
                  "  require a.all(r, has(who[\"x\", r.m])) else \"stranger\"\n"
                  "  require b.all(r, has(who[\"y\", r.m]) || r.e == 0 Wh) else \"stranger\"\n"
                  "}\n",
                  &out);
    assert_string_equal((const char *)out.data, "take(t) number= zone=UTC wants x?: int\n"
                                                "  either: a{m, e} max 5 of who[\"x\"]/1\n"
                                                "  either: b{m, e} max 5 of /0\n");
    buf_done(&out);
}

static bool no_row(void *ctx, struct bytes key, struct bytes *ret_row)
{
    return false;
}

/* The row whose key is ctx: slot[2026-07-01T10:00:00Z] with revision 3. */
static bool one_row(void *ctx, struct bytes key, struct bytes *ret_row)
{
    const struct buf *rows = ctx;
    *ret_row = buf_bytes(&rows[1]);
    return bytes_equal(key, buf_bytes(&rows[0]));
}

static void two_rows(void *ctx, struct bytes prefix, struct bytes from, void *to,
                     bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    const struct buf *rows = ctx;
    bool more = on_row(to, buf_bytes(&rows[0]), buf_bytes(&rows[2]));
    assert_true(more && on_row(to, buf_bytes(&rows[1]), buf_bytes(&rows[2])));
}

static uint64_t count_two(void *ctx, struct bytes prefix)
{
    return 2;
}

/* What the next event of a slot must be numbered, from a state with one row and from none. */
static void test_number(void **state)
{
    static const char SLOT[] =
        "{\"key\":[\"2026-07-01T10:00:00Z\"],\"row\":{\"revision\":3,\"kind\":\"default\","
        "\"first\":\"2026-07-02T00:00:00Z\",\"shared\":\"0.000 Wh\"}}";
    struct law law = law_compile(read_contract("released/0.6/solar-shares"));
    struct buf rows[2];
    struct arena a;
    const struct intake *list;
    int64_t number = 0;
    size_t table = 0;
    struct errtext why;
    buf_init(&rows[0], 1000);
    buf_init(&rows[1], 1000);
    arena_init(&a, (size_t)RULES_APPLY_ARENA_MAX);
    while (!bytes_equal(rules_program_table(law.program, table)->name, bytes_text("slot"))) {
        table++;
    }
    assert_false(
        failed(rules_row_parse(law.program, table, bytes_text(SLOT), &rows[0], &rows[1], &why)));
    assert_int_equal(intake_find(law.program, &a, &list), 1);
    struct rules_store empty = {.get = no_row};
    struct rules_store store = {.ctx = rows, .get = one_row};
    int64_t start = INT64_C(1782900000);
    assert_true(intake_number(law.program, list, start, &empty, &a, &number) && number == 1);
    assert_true(intake_number(law.program, list, start, &store, &a, &number) && number == 4);
    assert_true(intake_number(law.program, list, start + 900, &store, &a, &number) && number == 1);
    arena_done(&a);
    buf_done(&rows[0]);
    buf_done(&rows[1]);
    law_done(&law);
}

/* The same where corrections are counted by their rows. */
static void test_number_of_rows(void **state)
{
    static const char REVISION[] =
        "{\"key\":[\"2026-07-01T10:00:00Z\",%d],\"row\":{\"first\":\"2026-07-02T00:00:00Z\","
        "\"at\":\"2026-07-02T00:00:00Z\",\"shared_before\":\"0.000 Wh\"}}";
    struct law law = law_compile(read_contract("released/0.6/solar"));
    struct buf rows[3]; /* two keys, and what both rows hold */
    struct arena a;
    const struct intake *list;
    int64_t number = 0;
    size_t table = 0;
    struct errtext why;
    arena_init(&a, (size_t)RULES_APPLY_ARENA_MAX);
    while (!bytes_equal(rules_program_table(law.program, table)->name, bytes_text("revision"))) {
        table++;
    }
    buf_init(&rows[2], 1000);
    for (int i = 0; i < 2; i++) {
        char json[300];
        snprintf(json, sizeof json, REVISION, i + 1);
        buf_init(&rows[i], 1000);
        buf_clear(&rows[2]);
        assert_false(failed(
            rules_row_parse(law.program, table, bytes_text(json), &rows[i], &rows[2], &why)));
    }
    assert_int_equal(intake_find(law.program, &a, &list), 2);
    struct rules_store store = {.ctx = rows, .get = no_row, .scan = two_rows, .count = count_two};
    assert_true(intake_number(law.program, &list[1], 1782900000, &store, &a, &number));
    assert_int_equal(number, 3);
    assert_false(intake_number(law.program, &list[0], 1782900000, &store, &a, &number));
    arena_done(&a);
    for (int i = 0; i < 3; i++) {
        buf_done(&rows[i]);
    }
    law_done(&law);
}

/* Rosters, zone and days are found through definitions; a condition on the slot or the amount says
 * nothing about a day. The state is empty: the text alone decides. */
static void test_days(void **state)
{
    static const char RULES[] =
        "rules 1 contract t.t version 1 effective 2026-01-01 \"title\"\n"
        "measure Wh to 0.001 party boss = \"boss\" party early = \"early\"\n"
        "record R { e: Wh, m: party }\n"
        "table here [m: party] { n: int } table gone [m: party] { n: int }\n"
        "define day_of(t: timestamp): date = day(t, \"Europe/Paris\")\n"
        "define known(m: party): bool = m in here || m in gone\n"
        "define counts(m: party, d: date): bool = m == early || d >= date(\"2026-07-02\")\n"
        "on take(t: timestamp, a: list<R by m, max 2>) signed by boss dated day_of(t) {\n"
        "  clause 1 \"all\"\n"
        "  let d = day_of(t)\n"
        "  let next = add_days(d, 1)\n"
        "  for r in a { require counts(r.m, add_days(next, -1)) else \"not yet\" }\n"
        "  require a.all(r, known(r.m) && (r.m == boss || t < now)) else \"stranger\"\n"
        "  require a.all(r, r.e > 0 Wh || counts(r.m, date(\"2026-01-01\"))) else \"none\"\n"
        "  if d > next { require a.all(r, !counts(r.m, d)) else \"never\" }\n"
        "}\n";
    const struct bytes meters[] = {bytes_text("a"), bytes_text("b"), bytes_text("early")};
    struct law law = law_compile(RULES);
    struct rules_store empty = {.get = no_row};
    struct buf out;
    struct arena found;
    struct arena a;
    const struct intake *list;
    bool counts[3];
    buf_init(&out, 1 << 16);
    print_intakes(RULES, &out);
    assert_string_equal((const char *)out.data, "take(t) number= zone=Europe/Paris\n"
                                                "  used: a{m, e} max 2 of here/0 or gone by day\n");
    arena_init(&found, 1 << 20);
    arena_init(&a, (size_t)RULES_APPLY_ARENA_MAX);
    assert_int_equal(intake_find(law.program, &found, &list), 1);
    const struct intake_days *days = intake_days_find(law.program, list, 0, &found);
    intake_days_ask(days, &(struct intake_day){20635, 1782900000, &empty}, meters, 3, &a, counts);
    assert_true(!counts[0] && !counts[1] && counts[2]);
    intake_days_ask(days, &(struct intake_day){20636, 1782986400, &empty}, meters, 3, &a, counts);
    assert_true(counts[0] && counts[1] && counts[2]);
    arena_done(&a);
    arena_done(&found);
    buf_done(&out);
    law_done(&law);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_delivered),      cmocka_unit_test(test_other_names),
        cmocka_unit_test(test_open_side),      cmocka_unit_test(test_number),
        cmocka_unit_test(test_number_of_rows), cmocka_unit_test(test_days),
    };
    if (argc != 2) {
        fprintf(stderr, "usage: %s FOLDER\n", argv[0]);
        return 2;
    }
    folder = argv[1];
    return cmocka_run_group_tests(tests, NULL, NULL);
}
