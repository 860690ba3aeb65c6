#include "apps/care/corrections/casebook.h"

#include <stdlib.h>
#include <string.h>

#include "apps/care/corrections/grounds.h"
#include "apps/formats/text/shell_word.h"
#include "base/limits.h"
#include "base/mem.h"
#include "cli/common/option_values.h"
#include "cli/common/profile_options.h"
#include "input/json_access.h"
#include "rules/model/program.h"

#define CASEBOOK_ARENA_MAX ((size_t)16 << 30) /* a million claims take a tenth */

struct reading {
    struct casebook *book;
    size_t capacity;
    json_t *proposals; /* by claim: the number of its latest proposal */
};

static err scan(struct session *s, struct rows_query query, const char *key,
                void (*on_row)(void *ctx, struct table_row *row), void *ctx)
{
    const struct bytes first_key = session_text(key);
    struct rows rows;
    query.request.keys = &first_key;
    query.request.key_count = key != NULL;
    query.request.page_size = PAGE_SIZE_MAX;
    rows_open(&rows, s, &query);
    while (rows_next(&rows)) {
        on_row(ctx, &rows.row);
    }
    return rows_close(&rows);
}

err casebook_scan(struct casebook *book, const char *table, const char *key,
                  void (*on_row)(void *ctx, struct table_row *row), void *ctx)
{
    const struct rows_query query = {
        .request = {.contract = bytes_text(book->law->name), .place = bytes_text(table)},
        .table = program_table(book->law->programs[0], bytes_text(table)),
        .view = ROWS_VISIBLE};
    return query.table == NULL ? err_ok() : scan(book->session, query, key, on_row, ctx);
}

/* ---- the officer ---- */

static void take_last_day(void *last_day, struct table_row *row)
{
    *(int32_t *)last_day = field_day(row, "until");
}

/* Anybody else reads no claims, and would be told that all is well. */
static err check_officer(struct casebook *book)
{
    const struct rows_query query = {
        .request = {.contract = bytes_text(book->scheme.names[SCHEME_REGISTERS]),
                    .place = bytes_text("officer")},
        .view = ROWS_OPTIONAL};
    int32_t last_day = NO_DAY;
    int32_t today = 0;
    TRY(scan(book->session, query, book->officer, take_last_day, &last_day));
    TRY(law_ledger_day(book->session, &today));
    if (last_day < today) {
        return err_fail(&book->session->why, ERR_DENIED,
                        "%s is not a serving officer of %s; use an officer's profile, or have her "
                        "funder appoint her",
                        book->officer, book->law->name);
    }
    return err_ok();
}

err casebook_open(struct session *s, struct casebook *ret)
{
    const char *as = given_value(s->given, "as");
    *ret = (struct casebook){.session = s,
                             .officer = as != NULL ? as : profile_only_party(&s->profile),
                             .budgets = json_object()};
    arena_init(&ret->arena, CASEBOOK_ARENA_MAX);
    if (ret->officer == NULL) {
        return err_fail(&s->why, ERR_INVALID, "name the officer with --as PARTY");
    }
    TRY(scheme_load(s, s->given->arguments[0], &ret->scheme));
    TRY(scheme_part(&ret->scheme, SCHEME_CARE, &ret->law));
    return check_officer(ret);
}

/* ---- rows ---- */

static const char *keep(struct casebook *book, struct table_row *row, const char *field)
{
    return arena_text(&book->arena, bytes_text(field_text(row, field)));
}

struct entry *casebook_entry(struct casebook *book, const struct care_claim *claim,
                             enum entry_kind kind)
{
    struct entry *entry = arena_new(&book->arena, 1, sizeof *entry);
    const int64_t due = claim->paid + claim->own;
    *entry = (struct entry){.claim = claim,
                            .kind = kind,
                            .proposal = claim->proposal,
                            .before = due,
                            .after = due,
                            .own_after = claim->own};
    return entry;
}

bool casebook_handles(const struct casebook *book, const char *budget)
{
    return json_object_get(book->budgets, budget) != NULL;
}

static void take_budget(void *ctx, struct table_row *row)
{
    struct casebook *book = ctx;
    json_set_text(book->budgets, field_text(row, "id"), field_text(row, "holder"));
}

static void take_proposal_number(void *proposals, struct table_row *row)
{
    json_set_int(proposals, field_text(row, "id"), field_int(row, "no"));
}

static void take_claim(void *ctx, struct table_row *row)
{
    struct reading *r = ctx;
    struct casebook *book = r->book;
    const char *status = field_text(row, "status");
    if (strcmp(status, "withdrawn") == 0) {
        return;
    }
    struct care_claim *c = arena_new(&book->arena, 1, sizeof *c);
    *c = (struct care_claim){.id = keep(book, row, "id"),
                             .agreement = keep(book, row, "agreement"),
                             .budget = keep(book, row, "budget"),
                             .caregiver = "",
                             .from = field_day(row, "from"),
                             .through = field_day(row, "before") - 1,
                             .claimed = field_money(row, "claimed"),
                             .paid = field_money(row, "paid"),
                             .own = field_money(row, "own"),
                             .proposal = json_get_int(r->proposals, field_text(row, "id")),
                             .is_held = strcmp(status, "held") == 0};
    c->is_open = c->is_held || strcmp(status, "objected") == 0;
    const char *holder = json_get_text_or_null(book->budgets, c->budget);
    c->client = field_has(row, "holder") ? keep(book, row, "holder")
                                         : arena_text(&book->arena, session_text(holder));
    if (c->is_open && field_has(row, "first") && field_has(row, "pay")) {
        c->review = casebook_entry(book, c, KIND_REVIEW);
        c->review->after += field_money(row, "pay");
        c->review->proposed_by = keep(book, row, "first");
    }
    if (book->count == r->capacity) {
        r->capacity = (2 * r->capacity) + 256;
        book->claims = mem_resize(book->claims, r->capacity, sizeof(struct care_claim *));
    }
    book->claims[book->count++] = c;
}

static int compare_ids(const void *left, const void *right)
{
    return strcmp((*(struct care_claim *const *)left)->id,
                  (*(struct care_claim *const *)right)->id);
}

static int compare_cases(const void *left, const void *right)
{
    const struct care_claim *one = *(struct care_claim *const *)left;
    const struct care_claim *other = *(struct care_claim *const *)right;
    const int order = strcmp(one->client, other->client);
    if (order != 0) {
        return order;
    }
    return one->from != other->from ? one->from - other->from : compare_ids(left, right);
}

/* While the claims are sorted by id. NULL for one that was filed after they were read. */
static struct care_claim *claim_of(const struct casebook *book, struct table_row *row)
{
    const struct care_claim wanted = {.id = field_text(row, "id")};
    const struct care_claim *key = &wanted;
    struct care_claim **found =
        bsearch(&key, book->claims, book->count, sizeof(struct care_claim *), compare_ids);
    return found == NULL ? NULL : *found;
}

static void take_filing(void *book, struct table_row *row)
{
    struct care_claim *c = claim_of(book, row);
    if (c != NULL) {
        c->caregiver = keep(book, row, "caregiver");
        c->may_top_up = field_true(row, "top_up");
    }
}

static void take_paper(void *book, struct table_row *row)
{
    struct care_claim *c = claim_of(book, row);
    if (c == NULL) {
        return;
    }
    c->is_paper = true;
    c->is_estate = field_true(row, "estate");
    if (c->is_held && c->review != NULL) {
        c->review->kind = KIND_PAPER;
    }
}

static struct entry *proposal_of(struct casebook *book, const struct care_claim *c,
                                 struct table_row *row)
{
    struct entry *entry = casebook_entry(book, c, KIND_MOVE);
    entry->no = field_int(row, "no");
    entry->proposed_by = keep(book, row, "first");
    entry->reason = field_has(row, "grounds_at") ? NULL : keep(book, row, "reason");
    if (strcmp(field_text(row, "budget"), c->budget) != 0) {
        entry->to_budget = keep(book, row, "budget");
        entry->moved = c->paid;
    }
    return entry;
}

static void take_draft(void *book, struct table_row *row)
{
    struct care_claim *c = claim_of(book, row);
    if (c == NULL) {
        return;
    }
    struct entry *draft = c->draft = proposal_of(book, c, row);
    draft->before = field_money(row, "before");
    draft->after = field_money(row, "after");
    draft->causes = entry_causes_parse(json_object_get(row->fields, "causes"));
    if (!field_has(row, "causes")) {
        draft->kind = KIND_CORRECTION;
    } else if (draft->to_budget == NULL) {
        draft->kind = KIND_RECALCULATION;
    }
}

static void take_split(void *book, struct table_row *row)
{
    struct care_claim *c = claim_of(book, row);
    if (c != NULL) {
        c->split = proposal_of(book, c, row);
        c->split->kind = field_true(row, "recalculated") ? KIND_MOVE : KIND_CORRECTION;
        c->split->is_split = true;
        c->split->causes = CAUSE_BUDGET;
        c->split->moved = field_money(row, "amount");
    }
}

/* ---- the selection ---- */

static const char *const NAMING_OPTIONS[] = {"client", "agreement", "claim"};
enum { NAMING_OPTION_COUNT = sizeof NAMING_OPTIONS / sizeof *NAMING_OPTIONS };

static const char *named_by(const struct care_claim *c, size_t option)
{
    const char *const names[NAMING_OPTION_COUNT] = {c->client, c->agreement, c->id};
    return names[option];
}

/* A mistyped name must not look like a case in which nothing is wrong. */
static err check_known(const struct casebook *book, size_t option, const char *name)
{
    for (size_t i = 0; i < book->count; i++) {
        if (strcmp(named_by(book->claims[i], option), name) == 0) {
            return err_ok();
        }
    }
    return err_fail(&book->session->why, ERR_NOT_FOUND,
                    "--%s %s matches no claim that this officer reads", NAMING_OPTIONS[option],
                    name);
}

static err read_day(struct session *s, const char *option, int32_t *day)
{
    const char *text = given_value(s->given, option);
    if (text != NULL && !rules_day_parse(bytes_text(text), day)) {
        return err_fail(&s->why, ERR_INVALID, "--%s is a date such as 2027-03-14, not '%s'", option,
                        text);
    }
    return err_ok();
}

static err select_claims(struct casebook *book)
{
    struct session *s = book->session;
    struct option_values names[NAMING_OPTION_COUNT];
    int32_t from = INT32_MIN;
    int32_t through = INT32_MAX;
    TRY(read_day(s, "from", &from));
    TRY(read_day(s, "through", &through));
    if (through < from) {
        return err_fail(&s->why, ERR_INVALID, "--through is before --from");
    }
    for (size_t option = 0; option < NAMING_OPTION_COUNT; option++) {
        names[option] = given_all(s->given, NAMING_OPTIONS[option]);
        for (size_t i = 0; i < names[option].count; i++) {
            TRY(check_known(book, option, names[option].items[i]));
        }
    }
    size_t kept = 0;
    for (size_t i = 0; i < book->count; i++) {
        struct care_claim *c = book->claims[i];
        bool selected = from <= c->through && c->from <= through;
        for (size_t option = 0; option < NAMING_OPTION_COUNT; option++) {
            selected = selected && option_selects(&names[option], named_by(c, option));
        }
        book->claims[kept] = c;
        kept += selected;
    }
    book->count = kept;
    return err_ok();
}

static void link_by_client(const struct casebook *book)
{
    struct care_claim *previous = NULL;
    for (size_t i = 0; i < book->count; i++) {
        struct care_claim *c = book->claims[i];
        c->first_of_client = c;
        if (previous != NULL && strcmp(previous->client, c->client) == 0) {
            c->first_of_client = previous->first_of_client;
            previous->next_of_client = c;
        }
        previous = c;
    }
}

err casebook_read(struct casebook *book)
{
    json_auto_t *proposals = json_object();
    struct reading reading = {.book = book, .proposals = proposals};
    book->count = 0;
    /* First, so that a proposal which is replaced while it is read keeps the earlier number. */
    TRY(casebook_scan(book, "last_proposal", NULL, take_proposal_number, proposals));
    TRY(casebook_scan(book, "budget", NULL, take_budget, book));
    TRY(casebook_scan(book, "claim", NULL, take_claim, &reading));
    if (book->count > 0) {
        qsort(book->claims, book->count, sizeof(struct care_claim *), compare_ids);
        TRY(casebook_scan(book, "filing", NULL, take_filing, book));
        TRY(casebook_scan(book, "paper", NULL, take_paper, book));
        TRY(casebook_scan(book, "draft", NULL, take_draft, book));
        TRY(casebook_scan(book, "split", NULL, take_split, book));
        qsort(book->claims, book->count, sizeof(struct care_claim *), compare_cases);
        link_by_client(book);
    }
    TRY(select_claims(book));
    return grounds_read(book);
}

const char *casebook_confirm_command(struct casebook *book, const char *options,
                                     const struct entries *list)
{
    static const char *const SELECTING[] = {"client", "agreement", "claim", "from", "through"};
    const struct given *g = book->session->given;
    struct arena *a = &book->arena;
    const struct list_totals totals = entries_totals(list);
    const char *command = arena_printf(a, "concordat care confirm %s%s", book->law->name, options);
    for (size_t option = 0; option < sizeof SELECTING / sizeof *SELECTING; option++) {
        for (size_t i = 0; given_each(g, SELECTING[option], i) != NULL; i++) {
            command = arena_printf(a, "%s --%s %s", command, SELECTING[option],
                                   shell_word(a, given_each(g, SELECTING[option], i)));
        }
    }
    return arena_printf(a, "%s --total '%s' --checksum %s", command, entry_money(a, totals.control),
                        totals.checksum);
}

void casebook_done(struct casebook *book)
{
    free(book->claims);
    json_decref(book->budgets);
    arena_done(&book->arena);
    scheme_done(&book->scheme);
    *book = (struct casebook){0};
}
