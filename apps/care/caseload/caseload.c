#include "apps/care/caseload/caseload.h"

#include "apps/care/caseload/cells.h"
#include "apps/common/directory/commitment.h"
#include "apps/formats/table/number.h"
#include "input/iban.h"

#define CASELOAD_ARENA ((size_t)4 << 30)

struct reader {
    struct caseload *result;
    struct list list;
    struct case_layout layout;
    struct cell_reader cells;
    struct findings *findings;
    struct map records, people;
    struct case_record **last_client;
    struct case_person **last_person;
    const struct fact *constants[CASE_COLUMNS];
    /* Of the current row. */
    const struct row *row;
    const struct fact *facts[CASE_COLUMNS];
    struct case_record *client; /* stays for a row without a client's number */
};

#define AT_LINE(r, number) (&(struct place){.file = (r)->list.path, .line = (number)})

static struct bytes heading_of(const struct reader *r, enum case_column c)
{
    return r->layout.notations[c].unit.heading;
}

/* ---- one row ---- */

static void contradict(const struct reader *r, struct bytes heading, uint64_t earlier)
{
    find_fault(
        r->findings, LIST_AT(&r->list, r->row), heading,
        "line %llu has another value in this column for the same number; correct one of them",
        (unsigned long long)earlier);
}

static void merge_fact(const struct reader *r, struct case_record *record, enum case_column c)
{
    const struct fact *was = record->facts[c];
    const struct fact *is = r->facts[c];
    if (was == NULL) {
        record->facts[c] = is;
    } else if (is != NULL && strcmp(was->text, is->text) != 0) {
        contradict(r, heading_of(r, c), was->line);
    }
}

static void merge_facts(const struct reader *r, struct case_record *record, enum case_subject of)
{
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        if (CASE_COLUMN_FACTS[c].subject == of) {
            merge_fact(r, record, c);
        }
    }
}

/* Whether the row has details of her. */
static bool read_details(struct reader *r, enum case_subject who, struct person *ret)
{
    struct arena *a = &r->result->arena;
    bool any = false;
    *ret = (struct person){.at = *LIST_AT(&r->list, r->row)};
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        const struct bytes text = list_text(r->row, r->layout.persons[who].columns[c]);
        ret->cells[c] = number_blank(text) ? "" : arena_text(a, text);
    }
    people_parts_join(&r->layout.persons[who].parts, r->row, a, ret, r->findings);
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        any |= ret->cells[c][0] != '\0';
        if (strlen(ret->cells[c]) > PEOPLE_CELL_MAX) {
            find_fault(r->findings, &ret->at, bytes_text(ret->cells[c]),
                       "a cell has at most %d bytes", PEOPLE_CELL_MAX);
            ret->cells[c] = "";
        }
    }
    return any;
}

static void merge_details(const struct reader *r, enum case_subject who, struct case_person *p,
                          const struct person *is)
{
    for (enum people_column c = PEOPLE_NAME; c < PEOPLE_COLUMNS; c++) {
        const uint32_t column = r->layout.persons[who].columns[c];
        if (p->person.cells[c][0] == '\0') {
            p->person.cells[c] = is->cells[c];
            p->lines[c] = r->row->line;
        } else if (is->cells[c][0] != '\0' && !committed_value_equal(&p->person, is, c)) {
            contradict(r,
                       column == NO_COLUMN ? people_heading(c) : list_text(&r->list.header, column),
                       p->lines[c]);
        }
    }
}

static void take_person(struct reader *r, enum case_subject who, const struct fact *party,
                        const struct person *details)
{
    char compact[IBAN_SIZE];
    const char *iban = details->cells[PEOPLE_IBAN];
    const char *problem = iban[0] == '\0' ? NULL : iban_parse(iban, compact);
    if (problem != NULL) {
        find_fault(r->findings, &details->at, bytes_text(iban), "%s", problem);
    }
    struct case_person *p = map_get(&r->people, bytes_text(party->text));
    if (p == NULL) {
        p = arena_new(&r->result->arena, 1, sizeof *p);
        p->person = *details;
        p->person.cells[PEOPLE_PARTY] = party->text;
        p->in_full = party->number != 0;
        for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
            p->lines[c] = r->row->line;
        }
        (void)map_put(&r->people, bytes_text(party->text), p);
        *r->last_person = p;
        r->last_person = &p->next;
    } else {
        merge_details(r, who, p, details);
    }
    p->is[who] = true;
}

/* Whether the row has that subject's number. Without it, the row must say nothing about it. */
static bool take_subject(struct reader *r, enum case_column number)
{
    const enum case_subject of = CASE_COLUMN_FACTS[number].subject;
    struct person details;
    bool any = of <= OF_CAREGIVER && read_details(r, of, &details);
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        /* Exports fill in "no" and 0 in rows that have no such subject. */
        const enum case_type type = CASE_COLUMN_FACTS[c].type;
        any |= CASE_COLUMN_FACTS[c].subject == of && r->facts[c] != NULL &&
               (r->facts[c]->number != 0 || (type != AS_BOOL && type != AS_MONEY));
    }
    any |= number == CASE_AGREEMENT && r->facts[CASE_CAREGIVER] != NULL;
    if (r->facts[number] == NULL && any) {
        find_fault(r->findings, LIST_AT(&r->list, r->row), heading_of(r, number),
                   "this number is missing, although the row has cells that belong to it; fill it "
                   "in, or name its column with --column %s=HEADING",
                   CASE_COLUMN_FACTS[number].name);
        findings_suggest(r->findings, "column", NULL);
    } else if (r->facts[number] != NULL && of <= OF_CAREGIVER) {
        take_person(r, of, r->facts[number], &details);
    }
    return r->facts[number] != NULL;
}

static struct case_record *new_record(struct reader *r, const char *key, struct case_record **at)
{
    struct case_record *record = arena_new(&r->result->arena, 1, sizeof *record);
    *record =
        (struct case_record){.key = key, .line = r->row->line, .client = r->client, .next = *at};
    *at = record;
    return record;
}

/* The record that the row's number names. A new one is appended to the list. */
static struct case_record *record_of(struct reader *r, enum case_column number,
                                     struct case_record **list)
{
    const char *key = r->facts[number]->text;
    const char *name = arena_printf(&r->result->arena, "%d %s", (int)number, key);
    struct case_record *record = map_get(&r->records, bytes_text(name));
    if (record == NULL) {
        while (*list != NULL) {
            list = &(*list)->next;
        }
        record = new_record(r, key, list);
        (void)map_put(&r->records, bytes_text(name), record);
    } else if (number != CASE_CLIENT && record->client != r->client) {
        find_fault(r->findings, LIST_AT(&r->list, r->row), heading_of(r, number),
                   "line %llu has this number for another client; each needs its own",
                   (unsigned long long)record->line);
    }
    return record;
}

static bool is_before(const struct fact *last, const struct fact *first)
{
    return last != NULL && first != NULL && last->number < first->number;
}

/* One person may have two offices, such as administrator and mentor, or one in several periods. */
static void take_mandate(struct reader *r)
{
    const struct fact *relation = r->facts[CASE_RELATION];
    const char *agent = r->facts[CASE_REPRESENTATIVE]->text;
    struct case_record **at = &r->client->mandates;
    for (; *at != NULL; at = &(*at)->next) {
        const struct fact *other = (*at)->facts[CASE_RELATION];
        const bool is_apart =
            is_before((*at)->facts[CASE_MANDATE_LAST], r->facts[CASE_MANDATE_FIRST]) ||
            is_before(r->facts[CASE_MANDATE_LAST], (*at)->facts[CASE_MANDATE_FIRST]);
        if (strcmp((*at)->key, agent) == 0 && !is_apart &&
            (relation == NULL || other == NULL || strcmp(relation->text, other->text) == 0)) {
            break;
        }
    }
    merge_facts(r, *at != NULL ? *at : new_record(r, agent, at), OF_REPRESENTATIVE);
}

/* Each first day of an agreement begins a wording. A row without one adds to the latest. */
static void take_wording(struct reader *r)
{
    struct case_record *agreement = record_of(r, CASE_AGREEMENT, &r->client->agreements);
    const struct fact *first = r->facts[CASE_AGREEMENT_FIRST];
    struct case_record **at = &agreement->wordings;
    bool is_same = false;
    for (; *at != NULL; at = &(*at)->next) {
        const struct fact *other = (*at)->facts[CASE_AGREEMENT_FIRST];
        is_same =
            first == NULL ? (*at)->next == NULL : other == NULL || other->number == first->number;
        if (is_same || (first != NULL && other->number > first->number)) {
            break;
        }
    }
    struct case_record *wording = is_same ? *at : new_record(r, agreement->key, at);
    merge_facts(r, wording, OF_AGREEMENT);
    merge_fact(r, wording, CASE_CAREGIVER);
}

/* False after an error. */
static bool read_cells(struct reader *r)
{
    const struct list *l = &r->list;
    const struct row *row = r->row;
    bool is_valid = true;
    for (size_t i = l->header.count; i < row->count && !l->workbook; i++) {
        if (row->cells[i].text.size > 0) {
            find_fault(r->findings, LIST_AT(l, row), bytes_of(NULL, 0),
                       "this row has more cells than the header; quote values that contain the "
                       "separator");
            return false;
        }
    }
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        const uint32_t column = r->layout.columns[c];
        r->facts[c] =
            column < row->count ? case_cell_read(&r->cells, c, row, &row->cells[column]) : NULL;
        is_valid &= r->facts[c] != NULL || CASE_COLUMN_FACTS[c].type != AS_NUMBER ||
                    (c != CASE_CLIENT && number_blank(list_text(row, column))) ||
                    list_text(row, column).size == 0;
    }
    return is_valid;
}

/* Such a row would give one funder's client the caregiver of another's who has the same number. */
static bool mixes_funders(const struct reader *r)
{
    const char *first = NULL;
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        const char *funder = r->facts[c] == NULL ? NULL : r->facts[c]->funder;
        if (first == NULL) {
            first = funder;
        }
        if (funder != NULL && strcmp(funder, first) != 0) {
            find_fault(r->findings, LIST_AT(&r->list, r->row), heading_of(r, c),
                       "this row has numbers of both %s and %s; give --funder with the one whose "
                       "file this is",
                       first, funder);
            findings_suggest(r->findings, "funder", NULL);
            return true;
        }
    }
    return false;
}

/* Empty cells at the end are left out, since programs differ in whether they write them. */
static void hash_row(struct sha256 *hash, const struct row *row)
{
    size_t count = row->count;
    while (count > 0 && row->cells[count - 1].text.size == 0) {
        count--;
    }
    for (size_t i = 0; i < count; i++) {
        sha256_add_bytes(hash, row->cells[i].text);
        sha256_add_bytes(hash, bytes_text(i + 1 < count ? "\x1f" : "\x1e"));
    }
}

/* Each client has her own hash, so that erasing one leaves the proof of the others. */
static void add_to_client_hash(struct reader *r)
{
    if (r->client->rows == NULL) {
        r->client->rows = arena_new(&r->result->arena, 1, sizeof *r->client->rows);
        sha256_init(r->client->rows);
        hash_row(r->client->rows, &r->list.header);
    }
    hash_row(r->client->rows, r->row);
}

static void take_row(struct reader *r)
{
    if (!read_cells(r) || mixes_funders(r)) {
        return;
    }
    if (take_subject(r, CASE_CLIENT)) {
        r->client = record_of(r, CASE_CLIENT, r->last_client);
        r->client->client = r->client;
        if (*r->last_client != NULL) {
            r->last_client = &r->client->next;
        }
        merge_facts(r, r->client, OF_CLIENT);
    }
    const bool has_mandate = take_subject(r, CASE_REPRESENTATIVE);
    const bool has_budget = take_subject(r, CASE_BUDGET);
    (void)take_subject(r, CASE_CAREGIVER);
    const bool has_wording = take_subject(r, CASE_AGREEMENT);
    if (r->facts[CASE_CLIENT] == NULL && (has_mandate || has_budget || has_wording)) {
        if (r->client == NULL) {
            find_fault(r->findings, LIST_AT(&r->list, r->row), bytes_of(NULL, 0),
                       "neither this row nor one above it has a client's number");
            return;
        }
        find_note(r->findings, LIST_AT(&r->list, r->row), bytes_of(NULL, 0),
                  "a row without a client's number belongs to the client above it, so never sort "
                  "this file");
    }
    if (r->facts[CASE_CLIENT] != NULL || has_mandate || has_budget || has_wording) {
        add_to_client_hash(r);
    }
    if (has_mandate) {
        take_mandate(r);
    }
    if (has_budget) {
        merge_facts(r, record_of(r, CASE_BUDGET, &r->client->budgets), OF_BUDGET);
    }
    if (has_wording) {
        take_wording(r);
    }
}

/* ---- whole records ---- */

static void add_constants(const struct reader *r, struct case_record *record, enum case_subject of)
{
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        if (CASE_COLUMN_FACTS[c].subject == of && record->facts[c] == NULL) {
            record->facts[c] = r->constants[c];
        }
    }
}

/* The list ends with CASE_COLUMNS. */
static bool has_all(const struct reader *r, const struct case_record *record,
                    const enum case_column *needed)
{
    bool is_complete = true;
    for (; *needed != CASE_COLUMNS; needed++) {
        if (record->facts[*needed] != NULL) {
            continue;
        }
        is_complete = false;
        if (r->layout.columns[*needed] == NO_COLUMN) {
            find_fault(r->findings, AT_LINE(r, r->list.header.line), bytes_of(NULL, 0),
                       "no column was found for %s; add one, or give --column NAME=HEADING or "
                       "--arg NAME=VALUE",
                       CASE_COLUMN_FACTS[*needed].name);
            findings_suggest(r->findings, "column", NULL);
            findings_suggest(r->findings, "arg", NULL);
        } else {
            find_fault(r->findings, AT_LINE(r, record->line), heading_of(r, *needed),
                       "the value for %s is missing", CASE_COLUMN_FACTS[*needed].name);
        }
    }
    return is_complete;
}

static void check_period(const struct reader *r, const struct case_record *record,
                         enum case_column first, enum case_column last)
{
    if (record->facts[first] != NULL && record->facts[last] != NULL &&
        record->facts[last]->number < record->facts[first]->number) {
        find_fault(r->findings, AT_LINE(r, record->line), heading_of(r, last),
                   "the last day lies before the first");
    }
}

static void check_spending(const struct reader *r, struct case_record *budget)
{
    const struct fact *spent = budget->facts[CASE_SPENT];
    const struct fact *paid = budget->facts[CASE_PAID_THROUGH];
    const struct place *at = AT_LINE(r, budget->line);
    const bool has_paid_days =
        paid != NULL && paid->number >= budget->facts[CASE_BUDGET_FIRST]->number;
    if (spent == NULL && has_paid_days && paid->line != 0) {
        find_fault(r->findings, at, heading_of(r, CASE_SPENT),
                   "days are paid already, so state what they have cost, even if that is 0");
    } else if (spent != NULL && spent->number > 0 && !has_paid_days) {
        find_fault(r->findings, at, heading_of(r, CASE_PAID_THROUGH),
                   "an amount that is already spent needs the last day of the budget that it has "
                   "paid for; fill it in, or give --arg paid_through=YYYY-MM-DD");
        findings_suggest(r->findings, "arg", NULL);
    } else if (spent != NULL && spent->number > budget->facts[CASE_AMOUNT]->number) {
        find_fault(r->findings, at, bytes_text(spent->text), "more is spent than the budget has");
    }
    if (spent == NULL || !has_paid_days) {
        budget->facts[CASE_PAID_THROUGH] = NULL;
    }
}

static void check_budget(const struct reader *r, struct case_record *budget)
{
    static const enum case_column NEEDED[] = {CASE_LAW, CASE_BUDGET_FIRST, CASE_BUDGET_LAST,
                                              CASE_AMOUNT, CASE_COLUMNS};
    add_constants(r, budget, OF_BUDGET);
    if (!has_all(r, budget, NEEDED)) {
        return;
    }
    check_period(r, budget, CASE_BUDGET_FIRST, CASE_BUDGET_LAST);
    check_spending(r, budget);
    const struct fact *last = budget->facts[CASE_BUDGET_LAST];
    if (civil_day_split((int32_t)last->number).day == 1) {
        find_note(r->findings, AT_LINE(r, budget->line), bytes_text(last->text),
                  "this budget includes the first of a month as its last day");
    }
}

static void check_wording(const struct reader *r, struct case_record *wording)
{
    static const enum case_column NEEDED[] = {
        CASE_CAREGIVER, CASE_KIND, CASE_RATE, CASE_CARE, CASE_AGREEMENT_FIRST, CASE_COLUMNS};
    const struct fact **facts = wording->facts;
    if (facts[CASE_HOURS] != NULL && facts[CASE_MINUTES] != NULL &&
        facts[CASE_HOURS]->number != facts[CASE_MINUTES]->number) {
        find_fault(r->findings, AT_LINE(r, wording->line), bytes_of(NULL, 0),
                   "the hours and the minutes per month differ; state one of them");
    }
    if (facts[CASE_HOURS] != NULL) {
        facts[CASE_MINUTES] = facts[CASE_HOURS];
    }
    add_constants(r, wording, OF_AGREEMENT);
    if (facts[CASE_MINUTES] == NULL) {
        facts[CASE_MINUTES] = facts[CASE_HOURS];
    }
    (void)has_all(r, wording, NEEDED);
    if (r->layout.columns[CASE_RATE_UNIT] != NO_COLUMN) {
        (void)has_all(r, wording, (const enum case_column[]){CASE_RATE_UNIT, CASE_COLUMNS});
    }
    check_period(r, wording, CASE_AGREEMENT_FIRST, CASE_AGREEMENT_LAST);
}

static void check_mandate(const struct reader *r, struct case_record *mandate)
{
    add_constants(r, mandate, OF_REPRESENTATIVE);
    check_period(r, mandate, CASE_MANDATE_FIRST, CASE_MANDATE_LAST);
    if (!has_all(r, mandate, (const enum case_column[]){CASE_RELATION, CASE_COLUMNS})) {
        return;
    }
    const char *relation = mandate->facts[CASE_RELATION]->text;
    if (mandate->facts[CASE_MANDATE_LAST] == NULL &&
        (strcmp(relation, "parent") == 0 || strcmp(relation, "guardian") == 0)) {
        find_fault(r->findings, AT_LINE(r, mandate->line), heading_of(r, CASE_MANDATE_LAST),
                   "a parent or guardian needs a last day, at the latest the one before the client "
                   "comes of age");
    }
}

static void check_client(const struct reader *r, struct case_record *client)
{
    add_constants(r, client, OF_CLIENT);
    for (struct case_record *b = client->budgets; b != NULL; b = b->next) {
        check_budget(r, b);
    }
    for (struct case_record *m = client->mandates; m != NULL; m = m->next) {
        check_mandate(r, m);
    }
    for (const struct case_record *a = client->agreements; a != NULL; a = a->next) {
        for (struct case_record *w = a->wordings; w != NULL; w = w->next) {
            check_wording(r, w);
        }
    }
    if (client->facts[CASE_MOVES_TO] != NULL && client->budgets == NULL) {
        find_fault(
            r->findings, AT_LINE(r, client->line), heading_of(r, CASE_MOVES_TO),
            "a client who moves needs her budget in the file, with the last day that you pay");
    }
}

/* ---- the file ---- */

static void read_constants(struct reader *r, const struct case_options *options)
{
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        const char *value = case_option(options->constants, CASE_COLUMN_FACTS[c].name);
        if (value != NULL) {
            /* A title such as "in thousands" is not about the command line. */
            struct case_layout plain = r->layout;
            struct list_unit *unit = &plain.notations[c].unit;
            *unit = (struct list_unit){.expected = unit->expected,
                                       .column = stated_unit_of(unit->expected)};
            struct cell_reader cells = r->cells;
            cells.layout = &plain;
            r->constants[c] = case_cell_read(&cells, c, &(struct row){0},
                                             &(struct cell){.text = bytes_text(value)});
        }
        r->result->has[c] = r->layout.columns[c] != NO_COLUMN;
        if (CASE_COLUMN_FACTS[c].type == AS_NUMBER) {
            case_cells_check_not_bsn(&r->cells, c);
        }
    }
    r->result->has[CASE_MINUTES] |= r->result->has[CASE_HOURS];
}

static bool check_size(const struct reader *r)
{
    const struct list *l = &r->list;
    if (l->count > CASELOAD_ROWS_MAX) {
        find_fault(r->findings, LIST_AT(l, &l->rows[CASELOAD_ROWS_MAX]), bytes_of(NULL, 0),
                   "the list is too large; split it before this row");
    } else if (l->count == 0) {
        find_fault(r->findings, LIST_AT(l, &l->header), bytes_of(NULL, 0),
                   "no row follows the header");
    } else {
        list_check_not_cut_off(l);
    }
    return r->findings->fault_count == 0;
}

static void read_rows(struct reader *r, const struct case_options *options)
{
    read_constants(r, options);
    if (!check_size(r)) {
        return;
    }
    for (r->row = r->list.rows; r->row < r->list.rows + r->list.count; r->row++) {
        take_row(r);
    }
    /* A cell that could not be read would be reported again, as missing. */
    const bool is_readable = r->findings->fault_count == 0;
    for (struct case_record *c = r->result->clients; c != NULL && is_readable; c = c->next) {
        check_client(r, c);
    }
}

void caseload_read(const struct case_options *options, struct findings *f, struct caseload *ret)
{
    require(options->funder != NULL || options->numbering != NULL);
    *ret = (struct caseload){.path = options->path};
    arena_init(&ret->arena, CASELOAD_ARENA);
    struct reader r = {
        .result = ret, .findings = f, .last_client = &ret->clients, .last_person = &ret->people};
    r.cells = (struct cell_reader){&r.list, &r.layout, options, &ret->arena};
    map_init(&r.records, 0, 0);
    map_init(&r.people, 0, 0);
    if (list_read(options->path, f, &r.list) && case_layout_find(&r.list, options, &r.layout)) {
        read_rows(&r, options);
    }
    ret->mapping = r.layout.mapping;
    map_done(&r.records);
    map_done(&r.people);
    list_done(&r.list);
}

void caseload_done(struct caseload *c)
{
    json_decref(c->mapping);
    arena_done(&c->arena);
    *c = (struct caseload){0};
}
