#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/scoped.h"
#include "tests/unit/apps/formats/bank/story.h"

enum { LINES_MAX = 64, WORDS_MAX = 4, TEXT_MAX = 1 << 16 };

struct office office;

static const struct sepa_holder HOLDERS[] = {
    {.party = "c01", .name = "Ann Arbor", .iban = ANN, .mandate = "M-1"},
    {.party = "c02", .iban = BOB, .mandate = "M-2"},
    {.party = "p02", .iban = BOB},
    {.party = "home"}};
static const struct match_document INVOICES[] = {
    {.number = "RE-2027-0005", .who = "c02", .cents = 1000},
    {.number = "RE-2027-0006", .who = "c02", .cents = 700},
    {.number = "RE-2027-0105", .who = "c03", .cents = 700},
    {.number = "solar.au/roof/12", .who = "c03", .cents = 700}};
static const char *const KNOWN[] = {"c01", "c02", "c03", "home", "p02"};

static struct match_word words[WORDS_MAX];
static struct office_request next;
static struct arena texts;

int finish(void **state)
{
    office_done(&office);
    arena_done(&texts);
    return 0;
}

int begin(void **state)
{
    office_done(&office);
    office_init(&office, LINES_MAX);
    office.contracts[0] =
        (struct match_contract){.name = "solar",
                                .holders = HOLDERS,
                                .holder_count = sizeof HOLDERS / sizeof *HOLDERS,
                                .known = KNOWN,
                                .known_count = sizeof KNOWN / sizeof *KNOWN,
                                .holders_pay = true,
                                .documents = INVOICES,
                                .document_count = sizeof INVOICES / sizeof *INVOICES};
    (void)office_order(&office, (struct match_order)OPEN_ORDER("CT1", 1, "p02", -700));
    (void)office_order(&office, (struct match_order)OPEN_ORDER("DD1", 1, "c01", 1000));
    (void)office_order(&office, (struct match_order)OPEN_ORDER("DD1", 2, "c02", 2000));
    next = (struct office_request){0};
    if (texts.size_max == 0) {
        arena_init(&texts, 1 << 24);
    }
    return 0;
}

struct match_order *add_order(const char *batch, const char *who, int64_t cents, int32_t due)
{
    const struct match_order *last =
        office.order_count == 0 ? NULL : &office.orders[office.order_count - 1];
    const uint32_t no = last != NULL && strcmp(last->batch, batch) == 0 ? last->no + 1 : 1;
    const char *slash = strchr(who, '/');
    return office_order(&office,
                        (struct match_order){.batch = batch,
                                             .id = arena_printf(&texts, "%s-%u", batch, no),
                                             .who = who,
                                             .holder = slash == NULL ? who : slash + 1,
                                             .no = no,
                                             .cents = cents,
                                             .due = due});
}

void reject(size_t order, const char *code)
{
    office.orders[order].state = MATCH_WITHDRAWN;
    office.orders[order].rejection = code;
}

/* ---- files ---- */

struct entry {
    long day, eur;
    struct bytes ref;
    const char *more;
};

static struct entry read_entry(const char *text)
{
    struct entry e;
    char *at = NULL;
    e.day = strtol(text, &at, 10);
    e.eur = strtol(at, &at, 10);
    assert_int_equal(*at++, ' ');
    const size_t size = strcspn(at, " ");
    e.ref = bytes_of(at, *at == '-' ? 0 : size);
    e.more = at + size + (at[size] == ' ');
    return e;
}

#define SIGNED AMOUNT("%ld") TAG(CdtDbtInd, "%s")
#define SIGNED_ARG(eur) labs(eur), (eur) < 0 ? "DBIT" : "CRDT"

const char *camt(int first, int last, int opening_eur, ...)
{
    SCOPED(buf) out = buf_empty(TEXT_MAX);
    const long opening = opening_eur;
    long closing = opening;
    va_list entries;
    va_start(entries, opening_eur);
    for (const char *text; (text = va_arg(entries, const char *)) != NULL;) {
        const struct entry e = read_entry(text);
        buf_printf(&out, ENTRY(SIGNED, "%02ld", "%.*s", "%s"), SIGNED_ARG(e.eur), e.day,
                   BYTES_ARG(e.ref), e.more);
        closing += e.eur;
    }
    va_end(entries);
    buf_put_u8(&out, 0);
    return arena_printf(&texts,
                        DOCUMENT(TAG(Stmt, ACCOUNT(OWN) BALANCE("OPBD", SIGNED, "%02d")
                                               BALANCE("CLBD", SIGNED, "%02d") "%s")),
                        SIGNED_ARG(opening), first, SIGNED_ARG(closing), last,
                        (const char *)out.data);
}

const char *mt940(int first, int last, int opening_eur, ...)
{
    SCOPED(buf) out = buf_empty(TEXT_MAX);
    long closing = opening_eur;
    va_list entries;
    va_start(entries, opening_eur);
    buf_printf(&out, ":20:S\n:25:" OWN "\n:60F:C2608%02dEUR%d,\n", first, opening_eur);
    for (const char *text; (text = va_arg(entries, const char *)) != NULL;) {
        const struct entry e = read_entry(text);
        buf_printf(&out, ":61:2608%02ld%c%ld,NTRFNONREF//%.*s\n:86:%s\n", e.day,
                   e.eur < 0 ? 'D' : 'C', labs(e.eur), BYTES_ARG(e.ref), e.more);
        closing += e.eur;
    }
    va_end(entries);
    buf_printf(&out, ":62F:C2608%02dEUR%ld,\n-\n", last, closing);
    return arena_text(&texts, buf_bytes(&out));
}

const char *both(const char *first, const char *second)
{
    return arena_printf(&texts, "%s\f%s", first, second);
}

/* ---- imports ---- */

void say(struct match_word word)
{
    assert_true(next.word_count < WORDS_MAX);
    next.words = words;
    words[next.word_count++] = word;
}

void assign(const char *ref, const char *to)
{
    say((struct match_word){.ref = ref, .to = to});
}

void skip_line(const char *ref)
{
    say((struct match_word){.ref = ref});
}

void undo(const char *ref)
{
    say((struct match_word){.ref = ref, .undo = true});
}

void replace_from(int32_t day)
{
    next.replace_from = day;
}

const char *import(const char *files)
{
    const struct office_request request = next;
    next = (struct office_request){0};
    const bool is_done = office_import_text(&office, files, request);
    const struct office_result first = office.result;
    const char *told = arena_text(&texts, bytes_text(first.told));
    if (!is_done) {
        return told;
    }
    (void)office_import_text(&office, files, request);
    if (office.result.steps > 0 || office.result.changes_account || office.result.failure != NULL ||
        office.result.conflict != LINE_NO_CONFLICT ||
        office.result.waiting_count != first.waiting_count) {
        fail_msg("after '%s', the same import gives '%s'", told, office.result.told);
    }
    office.result.recorded = first.recorded;
    office.result.struck = first.struck;
    office.result.unknown = first.unknown;
    return told;
}

void assert_contains(const char *text, const char *part)
{
    if (strstr(text, part) == NULL) {
        fail_msg("'%s' is not in '%s'", part, text);
    }
}

const struct office_waiting *waiting(void)
{
    assert_int_equal(office.result.waiting_count, 1);
    return office.result.waiting;
}
