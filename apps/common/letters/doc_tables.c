#include "apps/common/letters/doc_tables.h"

#include <stdlib.h>

#include "base/limits.h"
#include "base/scoped.h"
#include "clients/core/rows.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"

#define HEADS "doc_head"
#define LINES "doc_line"

struct reader {
    struct law *law;
    const struct doc_query *query;
    struct arena *arena;
};

static const struct table *table_of(const struct law *law, const char *name)
{
    return program_table(law->programs[0], bytes_text(name));
}

bool doc_tables_exist(const struct law *law)
{
    const struct table *heads = table_of(law, HEADS);
    return heads != NULL && bytes_equal(heads->owner, bytes_text(law->name));
}

const char *doc_issuer_role(const struct law *law, struct arena *a)
{
    const struct rules_program *p = law_today(law);
    for (size_t i = 0; i < p->party_count; i++) {
        if (bytes_equal(p->parties[i]->name, bytes_text("issuer"))) {
            return "issuer";
        }
    }
    return p->party_count == 0 ? "" : arena_text(a, p->parties[0]->name);
}

static const struct type *type_of(const struct law *law, const char *field)
{
    const struct table *heads = table_of(law, HEADS);
    for (uint32_t i = 0; i < heads->row->field_count; i++) {
        if (bytes_equal(heads->row->fields[i].name, bytes_text(field))) {
            return heads->row->fields[i].type;
        }
    }
    return NULL;
}

bool doc_tables_have_kind(const struct law *law, const char *kind)
{
    const struct type *kinds = doc_tables_exist(law) ? type_of(law, "kind") : NULL;
    for (uint32_t i = 0; kinds != NULL && i < kinds->word_count; i++) {
        if (bytes_equal(kinds->words[i], bytes_text(kind))) {
            return true;
        }
    }
    return kinds != NULL && kinds->word_count == 0;
}

enum doc_field doc_field_of(const struct law *law, const char *name)
{
    const struct type *type = type_of(law, name);
    if (type == NULL || type->kind == TYPE_LIST || type->kind == TYPE_RECORD) {
        return DOC_FIELD_NONE;
    }
    if (type->kind == TYPE_DATE || type->kind == TYPE_AMOUNT) {
        return type->kind == TYPE_DATE ? DOC_FIELD_DATE : DOC_FIELD_AMOUNT;
    }
    return type->word_count > 0 ? DOC_FIELD_CHOICE : DOC_FIELD_PLAIN;
}

/* ---- the interface ---- */

struct column {
    const char *table, *name;
    const char *declaration;
    enum type_kind kind;
    bool required;
};

static const struct column COLUMNS[] = {
    {HEADS, "number", "[number: string(35)]", TYPE_STRING, true},
    {HEADS, "who", "who: party", TYPE_PARTY, true},
    {HEADS, "kind", "kind: \"invoice\" | ...", TYPE_STRING, true},
    {HEADS, "issued", "issued: date", TYPE_DATE, true},
    {HEADS, "due", "due?: date", TYPE_DATE, false},
    {HEADS, "first", "first?: date", TYPE_DATE, false},
    {HEADS, "last", "last?: date", TYPE_DATE, false},
    {HEADS, "cites", "cites?: string(35)", TYPE_STRING, false},
    {HEADS, "reference", "reference?: string(35)", TYPE_STRING, false},
    {LINES, "number", "[number: string(35), no: int]", TYPE_STRING, true},
    {LINES, "who", "who: party", TYPE_PARTY, true},
    {LINES, "item", "item: \"WORD\" | ...", TYPE_STRING, true},
    {LINES, "text", "text?: string(100)", TYPE_STRING, false},
};

static bool fits(const struct table *t, const struct column *c)
{
    const bool is_key = c->declaration[0] == '[';
    for (uint32_t i = 0; i < t->row->field_count; i++) {
        const struct field *f = &t->row->fields[i];
        if (bytes_equal(f->name, bytes_text(c->name))) {
            return f->type->kind == c->kind && !(c->required && f->optional) &&
                   (!is_key ||
                    (i == 0 && t->key_count == (strcmp(c->table, HEADS) == 0 ? 1U : 2U)));
        }
    }
    return !c->required;
}

static err check_tables(const struct law *law)
{
    for (const struct column *c = COLUMNS; c < COLUMNS + (sizeof COLUMNS / sizeof *COLUMNS); c++) {
        const struct table *t = table_of(law, c->table);
        if (t != NULL && !fits(t, c)) {
            return err_fail(&law->session->why, ERR_INVALID,
                            "%s: the table %s needs `%s`; see docs/reference/documents.md",
                            law->name, c->table, c->declaration);
        }
    }
    return err_ok();
}

/* ---- amounts ---- */

/* "2.500 m3" or the integer 2, as a count of 10^-decimals. Returns the unit; NULL if it is neither,
 * or has more decimals. */
static const char *read_amount(const json_t *value, unsigned decimals, int128 *ret, struct arena *a)
{
    if (json_is_integer(value)) {
        *ret = json_integer_value(value) * num_power10(decimals);
        return "";
    }
    const char *text = json_string_value(value);
    const size_t size = text == NULL ? 0 : strcspn(text, " ");
    unsigned written = 0;
    if (size == 0 || text[size] != ' ' ||
        num_decimal_parse(bytes_of(text, size), ret, &written) != NUM_OK) {
        return NULL;
    }
    for (; written > decimals && *ret % 10 == 0; written--) {
        *ret /= 10;
    }
    if (written > decimals) {
        return NULL;
    }
    *ret *= num_power10(decimals - written);
    return arena_text(a, bytes_text(text + size + 1));
}

/* Into the unit that the price is for. False: that is of another quantity, or the result is no
 * whole count. */
static bool convert(const struct reader *r, const char *from, const char *to, int128 *count)
{
    const struct rules_registry *registry = r->law->programs[0]->env.registry;
    struct unit have;
    struct unit want;
    struct num_ratio factor;
    if (strcmp(from, to) == 0) {
        return true;
    }
    if (!unit_find(registry, bytes_text(from), &have) ||
        !unit_find(registry, bytes_text(to), &want) || !dim_equal(&have.dim, &want.dim) ||
        num_scale_div(have.scale, want.scale, &factor) != NUM_OK ||
        *count * factor.num % factor.den != 0) {
        return false;
    }
    *count = *count * factor.num / factor.den;
    return true;
}

/* A field has one measure, so lines of several units use quantity_heat, quantity_water. */
static const json_t *find_one(struct table_row *row, const char *name)
{
    const size_t size = strlen(name);
    const json_t *found = NULL;
    for (uint32_t i = row->table->key_count; i < row->table->row->field_count; i++) {
        const struct bytes field = row->table->row->fields[i].name;
        const json_t *value = json_object_getn(row->fields, (const char *)field.data, field.size);
        if (bytes_has_prefix(field, bytes_text(name)) &&
            (field.size == size || field.data[size] == '_') && value != NULL &&
            !json_is_null(value)) {
            if (found != NULL) {
                return json_null(); /* which is no amount */
            }
            found = value;
        }
    }
    return found;
}

/* Returns what is wrong, or NULL. */
static const char *read_quantity(const struct reader *r, struct table_row *row, struct doc_line *l)
{
    const json_t *quantity = find_one(row, "quantity");
    const json_t *price = find_one(row, "price");
    int128 count = 0;
    int128 each = 0;
    if (quantity == NULL) {
        return price == NULL ? NULL : "it has a price, but no quantity";
    }
    const char *unit = read_amount(quantity, DOC_QUANTITY_DECIMALS, &count, r->arena);
    if (unit == NULL) {
        return "it needs one quantity, with at most 6 decimals";
    }
    l->unit = strcmp(unit, "Wh") == 0 ? "kWh" : unit;
    if (price != NULL) {
        const char *per = read_amount(price, PRICE_DECIMALS, &each, r->arena);
        if (per == NULL || (strcmp(per, "EUR") != 0 && strncmp(per, "EUR/", strlen("EUR/")) != 0)) {
            return "it needs one price in EUR, with at most 5 decimals";
        }
        l->unit = per + strlen(strcmp(per, "EUR") == 0 ? "EUR" : "EUR/");
    }
    if (!convert(r, unit, l->unit, &count)) {
        return "its quantity cannot be written in the unit of its price";
    }
    if (num_abs(count) >= FIGURE_MAX || num_abs(each) >= FIGURE_MAX) {
        return "its quantity or price is too large";
    }
    l->quantity = (int64_t)count;
    l->price = (int64_t)each;
    l->has_price = price != NULL;
    return NULL;
}

/* ---- rows ---- */

static const char *text_if(const struct reader *r, struct table_row *row, const char *name)
{
    return field_has(row, name) ? arena_text(r->arena, bytes_text(field_text(row, name))) : NULL;
}

static int32_t day_if(struct table_row *row, const char *name)
{
    return field_has(row, name) ? field_day(row, name) : 0;
}

static int64_t money_if(struct table_row *row, const char *name)
{
    return field_has(row, name) ? field_money(row, name) : 0;
}

static void open_rows(const struct reader *r, const char *table, const struct bytes *number,
                      struct rows *ret)
{
    const struct rows_query query = {.request = {.contract = bytes_text(r->law->name),
                                                 .place = bytes_text(table),
                                                 .keys = number,
                                                 .key_count = number != NULL,
                                                 .page_size = PAGE_SIZE_MAX,
                                                 .local = r->query->local},
                                     .table = table_of(r->law, table),
                                     .view = ROWS_VISIBLE};
    rows_open(ret, r->law->session, &query);
}

static err read_lines(const struct reader *r, struct doc_head *head)
{
    const struct bytes number = bytes_text(head->number);
    const char *wrong = NULL;
    struct doc_line **end = &head->lines;
    struct rows rows;
    open_rows(r, LINES, &number, &rows);
    while (wrong == NULL && rows_next(&rows)) {
        struct table_row *row = &rows.row;
        struct doc_line *l = *end = arena_new(r->arena, 1, sizeof *l);
        *l = (struct doc_line){.item = text_if(r, row, "item"),
                               .text = text_if(r, row, "text"),
                               .net = money_if(row, "net"),
                               .rate = field_has(row, "rate") ? field_rate(row, "rate") : 0,
                               .has_net = field_has(row, "net")};
        wrong = strcmp(field_text(row, "who"), head->who) != 0
                    ? "its `who` is not the document's, whose recipient could not read it"
                    : read_quantity(r, row, l);
        head->line_count++;
        end = &l->next;
    }
    TRY(rows_close(&rows));
    return wrong == NULL ? err_ok()
                         : err_fail(&r->law->session->why, ERR_INVALID, "%s, line %zu: %s",
                                    head->number, head->line_count, wrong);
}

static bool is_selected(const struct doc_query *q, struct table_row *row)
{
    const char *kind = field_text(row, "kind");
    const bool is_invoice = strcmp(kind, "invoice") == 0 || strcmp(kind, "credit_note") == 0;
    const int32_t day = field_day(row, field_has(row, "last") ? "last" : "issued");
    return (q->kind == NULL ? is_invoice : strcmp(kind, q->kind) == 0) && day >= q->first &&
           day < q->end && option_selects(q->recipients, field_text(row, "who"));
}

static bool is_letter(struct table_row *row)
{
    const char *kind = field_text(row, "kind");
    return strcmp(kind, "invoice") != 0 && strcmp(kind, "credit_note") != 0;
}

static struct doc_head *head_of(const struct reader *r, struct table_row *row)
{
    struct doc_head *head = arena_new(r->arena, 1, sizeof *head);
    SCOPED_FREE char *fields = json_dumps(row->fields, JSON_COMPACT);
    *head = (struct doc_head){.number = text_if(r, row, "number"),
                              .who = text_if(r, row, "who"),
                              .kind = text_if(r, row, "kind"),
                              .cites = text_if(r, row, "cites"),
                              .reference = text_if(r, row, "reference"),
                              .issued = field_day(row, "issued"),
                              .due = day_if(row, "due"),
                              .first = day_if(row, "first"),
                              .last = day_if(row, "last"),
                              .net = money_if(row, "net"),
                              .tax = money_if(row, "tax"),
                              .paid = money_if(row, "paid"),
                              .has_net = field_has(row, "net"),
                              .fields = arena_text(r->arena, bytes_text(fields))};
    return head;
}

static int compare_numbers(const void *left, const void *right)
{
    const struct doc_head *const *a = left;
    const struct doc_head *const *b = right;
    return strverscmp((*a)->number, (*b)->number);
}

/* So that 3 comes before 10. */
static void sort_by_number(struct doc_list *list, struct arena *a)
{
    struct doc_head **all = arena_new(a, list->count + 1, sizeof *all);
    size_t count = 0;
    for (struct doc_head *head = list->first; head != NULL; head = head->next) {
        all[count++] = head;
    }
    qsort(all, count, sizeof *all, compare_numbers);
    for (size_t i = 0; i < count; i++) {
        all[i]->next = all[i + 1];
    }
    list->first = all[0];
}

err doc_tables_read(struct law *law, const struct doc_query *query, struct arena *a,
                    struct doc_list *ret)
{
    const struct reader r = {law, query, a};
    const struct bytes number = bytes_text(query->number == NULL ? "" : query->number);
    struct doc_head **end = &ret->first;
    struct rows rows;
    *ret = (struct doc_list){.first = NULL};
    TRY(check_tables(law));
    open_rows(&r, HEADS, query->number == NULL ? NULL : &number, &rows);
    while (rows_next(&rows)) {
        ret->has_letters |= is_letter(&rows.row);
        if (is_selected(query, &rows.row)) {
            *end = head_of(&r, &rows.row);
            end = &(*end)->next;
            ret->count++;
        }
    }
    TRY(rows_close(&rows));
    ret->partial = rows.partial;
    sort_by_number(ret, a);
    for (struct doc_head *head = ret->first; head != NULL && table_of(law, LINES) != NULL;
         head = head->next) {
        TRY(read_lines(&r, head));
    }
    return err_ok();
}

const char *doc_line_name(const struct doc_line *line, const struct labels *labels,
                          const struct locale *locale)
{
    const char *label =
        labels_find(labels, locale, arena_printf(locale->arena, "item.%s", line->item));
    if (line->text == NULL || line->text[0] == '\0') {
        return label;
    }
    return label == NULL ? line->text : arena_printf(locale->arena, "%s: %s", label, line->text);
}
