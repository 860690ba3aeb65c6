/* Plain tables, as people save them: no standard, but words in their headings. Wide: a column a
 * meter. Long: a column with the meter. Concordat's own files are the cases ts,c01,... and
 * ts,point,wh. */
#include <stdlib.h>
#include <string.h>

#include "apps/energy/meter/layout.h"
#include "apps/energy/meter/quantity.h"
#include "apps/energy/meter/tabular.h"
#include "apps/formats/table/meter_number.h"
#include "apps/formats/table/moment.h"

enum { ID_DIGITS_MIN = 6, ID_SIZE_MIN = 8 };

/* ---- headings ---- */

static bool separates(uint8_t c)
{
    return c == ' ' || c == '(' || c == ')' || c == '[' || c == ']' || c == ',' || c == ':';
}

/* The line of c01_kwh ends the id, that of c01_own belongs to a name. */
static bool ends_word(struct bytes heading, size_t at)
{
    size_t end = at + 1;
    while (end < heading.size && !separates(heading.data[end])) {
        end++;
    }
    return separates(heading.data[at]) ||
           (heading.data[at] == '_' &&
            unit_read(bytes_of(heading.data + at + 1, end - at - 1)) != NULL);
}

bool plain_is_id(struct bytes word)
{
    size_t digits = 0;
    word = meter_number_trim(word);
    for (size_t i = 0; i < word.size; i++) {
        uint8_t c = word.data[i];
        bool digit = c >= '0' && c <= '9';
        if (!digit && ((c | 0x20) < 'a' || (c | 0x20) > 'z')) {
            return false;
        }
        digits += digit;
    }
    return take_own_id(word) || (word.size >= ID_SIZE_MIN && digits >= ID_DIGITS_MIN);
}

/* A member may be called "total" or "date"; such a word keeps its usual meaning in a heading. */
static bool is_known(const struct take *take, struct bytes word)
{
    char folded[HEADING_MAX];
    if (take == NULL || !take_knows(take, word)) {
        return false;
    }
    return strchr(words_fold(word, folded), ' ') != NULL ||
           (words_kind(folded) == COLUMN_OTHER && words_side(folded) == METER_ASK &&
            unit_read(word) == NULL);
}

/* A colon ends a word unless it is part of a known name: "flat:12". */
static size_t word_end(const struct take *take, struct bytes heading, size_t begin)
{
    size_t end = SIZE_MAX;
    for (size_t i = begin;; i++) {
        if (i < heading.size && !ends_word(heading, i)) {
            continue;
        }
        if (end == SIZE_MAX || is_known(take, bytes_of(heading.data + begin, i - begin))) {
            end = i;
        }
        if (i == heading.size || heading.data[i] != ':') {
            return end;
        }
    }
}

/* Nor does the comma of "09900000000001,0" end a word. */
static size_t id_end(const struct take *take, struct bytes heading, size_t begin)
{
    const size_t end = word_end(take, heading, begin);
    if (end == heading.size || heading.data[end] != ',') {
        return end;
    }
    const size_t longer = word_end(NULL, heading, end + 1);
    const struct bytes number = bytes_of(heading.data + begin, longer - begin);
    return meter_number_trim(number).size < number.size ? longer : end;
}

/* The meter's id in "PRM 09900000000001 (kWh)"; the words around it go to `rest`. */
static struct bytes find_id(const struct take *take, struct bytes heading, char rest[HEADING_MAX])
{
    struct bytes id = {NULL, 0};
    size_t size = 0;
    for (size_t i = 0; i < heading.size;) {
        size_t begin = i;
        i = id_end(take, heading, begin);
        struct bytes word = bytes_of(heading.data + begin, i - begin);
        if (id.size == 0 && (plain_is_id(word) || is_known(take, word))) {
            id = word;
        } else if (size + word.size + 1 < HEADING_MAX) {
            memcpy(rest + size, word.data, word.size);
            size += word.size;
            rest[size++] = ' ';
        }
        i++;
    }
    rest[size] = '\0';
    return id;
}

/* Whether nothing but a unit, a direction and small words stands beside the id. */
static bool only_known_words(const char *folded)
{
    static const char *const SMALL[] = {
        "in",     "en",         "prm",      "pdl",         "ean",          "zahlpunkt",
        "meter",  "point",      "compteur", "zahler",      "cups",         "energie",
        "energy", "wirkarbeit", "lastgang", "wirkenergie", "energiemenge", "messwert"};
    while (*folded != '\0') {
        char word[HEADING_MAX];
        size_t size = strcspn(folded, " ");
        memcpy(word, folded, size);
        word[size] = '\0';
        bool known = unit_read(bytes_text(word)) != NULL || words_side(word) != METER_ASK;
        for (size_t i = 0; i < sizeof SMALL / sizeof *SMALL; i++) {
            known = known || strcmp(word, SMALL[i]) == 0;
        }
        if (!known) {
            return false;
        }
        folded += size + (folded[size] == ' ');
    }
    return true;
}

static void take_time(struct layout *l, uint32_t column, enum column_kind kind)
{
    if (l->time_count < TIME_COLUMNS_MAX) {
        l->times[l->time_count] = column;
        l->time_kinds[l->time_count++] = kind;
    }
}

bool plain_names_meter(const struct take *take, struct bytes heading)
{
    char rest[HEADING_MAX];
    return find_id(take, heading, rest).size > 0;
}

static bool is_metering_point(struct bytes text)
{
    return text.size == METERING_POINT_SIZE && text.data[0] >= 'A' && text.data[1] >= 'A' &&
           plain_is_id(text);
}

/* "Shop - AT00... (1200000001) - Verbrauch [kWh]": a free label, the meter, then the quantity. */
static bool take_labelled(struct layout *l, uint32_t column, struct bytes heading)
{
    char folded[HEADING_MAX];
    bool many;
    for (size_t begin = 0, end; begin < heading.size; begin = end + 1) {
        end = word_end(NULL, heading, begin);
        const struct bytes id = bytes_of(heading.data + begin, end - begin);
        if (!is_metering_point(id)) {
            continue;
        }
        const struct bytes rest = bytes_of(heading.data + end, heading.size - end);
        const char *words = words_fold(rest, folded);
        words += strspn(words, "0123456789 "); /* the number of the device */
        const struct unit *unit = words_unit(rest, &many);
        if (unit == NULL || words_side(words) == METER_ASK || !only_known_words(words) ||
            quantity_of_label(bytes_of(heading.data, begin)) != QUANTITY_TOTAL ||
            (l->take != NULL && take_is_left_out(l->take, heading))) {
            return false;
        }
        (void)layout_value(l, column, id, words_side(words), unit);
        return true;
    }
    return false;
}

void plain_column(struct layout *l, uint32_t column, struct bytes text)
{
    char clean[HEADING_MAX];
    char rest[HEADING_MAX];
    char folded[HEADING_MAX];
    bool many;
    struct bytes heading = words_clean(text, clean);
    struct bytes id = find_id(l->take, heading, rest);
    if (!only_known_words(words_fold(bytes_text(rest), folded))) {
        id = find_id(NULL, heading, rest); /* in a longer phrase a name is just a word */
        words_fold(bytes_text(rest), folded);
    }
    enum column_kind kind = words_kind(folded);
    const struct unit *unit = words_unit(bytes_text(rest), &many);
    l->foreign = l->foreign || words_foreign(folded);
    if (kind == COLUMN_SIDE && unit != NULL) {
        kind = COLUMN_VALUE;
    }
    if (id.size > 0 && only_known_words(folded)) {
        (void)layout_value(l, column, id, words_side(folded), unit);
        return;
    }
    if (id.size > 0 && take_labelled(l, column, heading)) {
        return;
    }
    switch (id.size > 0 || many ? COLUMN_OTHER : kind) {
    case COLUMN_START:
    case COLUMN_END:
    case COLUMN_TIME:
        take_time(l, column, kind);
        l->own = l->own || strcmp(folded, "ts") == 0 || strcmp(folded, "ts utc") == 0;
        break;
    case COLUMN_METER:
        l->meter = column;
        l->french = words_have(folded, "prm") || words_have(folded, "pdl");
        break;
    case COLUMN_SIDE:
        l->side = column;
        break;
    case COLUMN_UNIT:
        l->unit = column;
        break;
    case COLUMN_LEFT_OUT:
        if (l->quality == NO_COLUMN && strcmp(folded, "status") == 0) {
            l->quality = column;
        } else {
            layout_other(l, column, heading, true);
        }
        break;
    case COLUMN_VALUE:
    case COLUMN_OTHER:
        if (id.size == 0 && !many &&
            (kind == COLUMN_VALUE || unit != NULL || words_side(folded) != METER_ASK)) {
            (void)layout_value(l, column, id, words_side(folded), unit);
        } else {
            layout_other(l, column, heading, false);
        }
        break;
    }
}

/* c01_own beside c01: a part of what the file has. */
static bool is_part(const struct layout *l, const char *heading)
{
    for (size_t i = 0; i < l->value_count; i++) {
        const char *meter = l->values[i].meter;
        size_t size = meter == NULL ? 0 : strlen(meter);
        if (size > 0 && strncmp(heading, meter, size) == 0 &&
            (heading[size] == '_' || heading[size] == ' ' || heading[size] == '-')) {
            return true;
        }
    }
    return false;
}

/* A wide table's columns without a meter are sums or misspelt; a long one's with a meter are none
 * of its values. */
static void keep_one_kind(struct layout *l, const struct row *row, bool wide)
{
    size_t kept = 0;
    for (size_t i = 0; i < l->value_count; i++) {
        struct value_column v = l->values[i];
        if ((v.meter != NULL) == wide) {
            l->values[kept++] = v;
        } else {
            char folded[HEADING_MAX];
            struct bytes heading = row->cells[v.column].text;
            bool sum = strncmp(words_fold(heading, folded), "gesamt", 6) == 0;
            layout_other(l, v.column, heading, sum); /* "Gesamtverbrauch (kWh)" */
            free(v.meter);
        }
    }
    l->value_count = kept;
}

/* "Verbrauch Gesamt" beside "Verbrauch Hochtarif" is one meter's energy. Elsewhere such a column
 * may be a running total or the sum of several meters. */
static void take_tariff_totals(struct layout *l, const struct row *row)
{
    size_t kept = 0;
    for (size_t i = 0; i < l->other_count; i++) {
        const struct other_column other = l->others[i];
        const struct bytes heading = bytes_text(other.heading);
        char folded[HEADING_MAX];
        const enum meter_side side = words_side(words_fold(heading, folded));
        bool is_total = false;
        bool many;
        for (size_t k = 0; k < l->value_count && side != METER_ASK; k++) {
            struct value_column *v = &l->values[k];
            if (v->meter == NULL && v->side == side && quantity_is_total(heading) &&
                quantity_is_tariff(row_text(row, v->column))) {
                v->total = other.column;
                is_total = true;
            }
        }
        if (is_total) {
            (void)layout_value(l, other.column, bytes_of(NULL, 0), side,
                               words_unit(heading, &many));
            free(other.heading);
        } else {
            l->others[kept++] = other;
        }
    }
    l->other_count = kept;
}

static bool twice_timed(const struct layout *l, const struct row *row)
{
    for (size_t i = 0; i < l->time_count; i++) {
        for (size_t k = 0; k < i; k++) {
            char a[HEADING_MAX];
            char b[HEADING_MAX];
            if (strcmp(words_fold(row->cells[l->times[i]].text, a),
                       words_fold(row->cells[l->times[k]].text, b)) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* An id of any country in the file's name. */
static void find_name(struct layout *l)
{
    static const struct {
        const char *letters;
        size_t more;
    } FORMS[] = {{"AT", 31}, {"DE", 31}, {"CH", 31}, {"ES", 20}, {"ES", 18},
                 {"PT", 18}, {"IT", 12}, {"", 18},   {"", 14}};
    for (size_t i = 0; i < sizeof FORMS / sizeof *FORMS; i++) {
        if (layout_meter_from_name(l, FORMS[i].letters, FORMS[i].more)) {
            return;
        }
    }
}

static void take_hints(struct title_hints *h, const struct row *row)
{
    bool only_unit = true;
    h->unit = NULL;
    for (uint32_t i = 0; i < row->count; i++) {
        const struct bytes text = row->cells[i].text;
        if (is_metering_point(text)) {
            h->several_meters |= h->meter[0] != '\0' && !bytes_equal(text, bytes_text(h->meter));
            memcpy(h->meter, text.data, text.size);
        }
        if (text.size > 0) {
            const struct unit *unit = unit_read(text);
            only_unit = only_unit && unit != NULL && (h->unit == NULL || h->unit == unit);
            h->unit = only_unit ? unit : NULL;
        }
    }
}

/* "Zählpunkt: AT00..." or "Zählpunkt;AT00..." above the heading, if it is the only one there. */
void plain_title(struct layout *l, const struct row *row)
{
    bool labelled = false;
    take_hints(&l->hints, row);
    for (uint32_t i = 0; i < row->count; i++) {
        char clean[HEADING_MAX];
        char rest[HEADING_MAX];
        char folded[HEADING_MAX];
        struct bytes id = find_id(NULL, words_clean(row->cells[i].text, clean), rest);
        labelled = labelled || words_kind(words_fold(bytes_text(rest), folded)) == COLUMN_METER;
        if (labelled && id.size > 0) {
            l->state++;
            layout_meter(l, id);
        }
    }
}

void plain_finish(struct layout *l, const struct row *row)
{
    size_t wide = 0;
    for (size_t i = 0; i < l->value_count; i++) {
        wide += l->values[i].meter != NULL;
    }
    keep_one_kind(l, row, wide > 0 && l->meter == NO_COLUMN);
    for (size_t i = 0; i < l->other_count; i++) {
        l->others[i].told = l->others[i].told || is_part(l, l->others[i].heading);
    }
    if (l->state != 1 && l->meter_id != NULL) {
        free(l->meter_id);
        l->meter_id = NULL;
    }
    if (wide == 0 && l->meter == NO_COLUMN && l->meter_id == NULL) {
        find_name(l);
        if (l->meter_id == NULL && l->hints.meter[0] != '\0' && !l->hints.several_meters) {
            layout_meter(l, bytes_text(l->hints.meter));
        }
    }
    if (l->value_count == 1 && l->values[0].unit == NULL && l->unit == NO_COLUMN && !l->own) {
        l->values[0].unit = l->hints.unit;
    }
    l->format = l->own     ? "ts, points"
                : wide > 0 ? "plain table, a column a meter"
                           : "plain table, a row a reading";
    l->plain = true;
}

/* The width of the left half, if the right half repeats its headings; else 0. */
static uint32_t find_twin(const struct row *row)
{
    uint32_t first = 0;
    const uint32_t width = (uint32_t)tabular_width(row);
    while (first < width && row->cells[first].text.size == 0) {
        first++;
    }
    const uint32_t shift = (width - first + 1) / 2; /* an empty column may separate them */
    for (uint32_t i = first; i < first + shift; i++) {
        if (!bytes_equal(row_text(row, i), row_text(row, i + shift))) {
            return 0;
        }
    }
    return shift;
}

const char TWO_TABLES[] = "two columns have the same heading for the time, so there are two tables "
                          "side by side: put each into a file or a sheet of its own";

bool plain_heading(struct layout *l, const struct row *row)
{
    uint64_t near = l->near_line;
    struct layout empty = layout_new(l->path, l->sheet);
    empty.meter_id = l->meter_id; /* of a title */
    empty.take = l->take;
    empty.state = l->state;
    empty.hints = l->hints;
    l->meter_id = NULL;
    meter_layout_done(l); /* what an earlier row seemed to say */
    *l = empty;
    l->twin_shift = find_twin(row);
    const size_t count = l->twin_shift > 0 ? tabular_width(row) - l->twin_shift : row->count;
    for (uint32_t i = 0; i < count; i++) {
        plain_column(l, i, row->cells[i].text);
    }
    if (l->time_count == 0 || l->value_count == 0) {
        if (l->time_count > 0 && row->count > 1 && near == 0) {
            near = row->line;
        }
        l->near_line = near;
        plain_title(l, row);
        return false;
    }
    plain_finish(l, row);
    take_tariff_totals(l, row);
    plain_share_columns(l, row, count);
    l->refusal = twice_timed(l, row) ? TWO_TABLES : NULL;
    return l->value_count > 0;
}

/* ---- times ---- */

/* The first column of a kind (COLUMN_OTHER: of any) that has a date, or a time; one that has
 * nothing else goes before. */
static uint32_t find_time(const struct layout *l, const struct row *row, enum column_kind kind,
                          bool date)
{
    uint32_t found = NO_COLUMN;
    for (size_t i = 0; i < l->time_count; i++) {
        struct moment m;
        uint32_t column = l->times[i];
        if ((kind != COLUMN_OTHER && l->time_kinds[i] != kind) || column >= row->count ||
            (!moment_parse(&row->cells[column], METER_DATES_DMY, false, &m) &&
             !moment_parse(&row->cells[column], METER_DATES_MDY, false, &m)) ||
            !(date ? m.date : m.time)) {
            continue;
        }
        if (!(date ? m.time : m.date)) {
            return column;
        }
        if (found == NO_COLUMN) {
            found = column;
        }
    }
    return found;
}

void plain_first(struct layout *l, const struct row *row)
{
    static const enum column_kind ORDER[] = {COLUMN_START, COLUMN_END, COLUMN_TIME};
    l->stamped = COLUMN_TIME;
    l->time = NO_COLUMN;
    for (size_t i = 0; i < 3 && l->time == NO_COLUMN; i++) {
        l->stamped = ORDER[i];
        l->time = find_time(l, row, ORDER[i], false);
    }
    l->date = find_time(l, row, l->stamped, true);
    if (l->date == NO_COLUMN) {
        l->date = find_time(l, row, COLUMN_TIME, true);
    }
    if (l->date == NO_COLUMN) {
        l->date = find_time(l, row, COLUMN_OTHER, true);
    }
    if (l->stamped == COLUMN_START) {
        l->end_time = find_time(l, row, COLUMN_END, false);
        l->end_date = find_time(l, row, COLUMN_END, true);
        if (l->end_date == NO_COLUMN) {
            l->end_date = l->date;
        }
    }
    /* "Date de debut" beside "Heure": the date says what the time is. */
    for (size_t i = 0; i < l->time_count && l->stamped == COLUMN_TIME; i++) {
        if (l->times[i] == l->date) {
            l->stamped = l->time_kinds[i];
        }
    }
    if (l->date == NO_COLUMN) {
        l->date = l->times[0];
    }
    if (l->time == NO_COLUMN) {
        l->time = l->date;
    }
    struct moment m;
    if (l->time < row->count && moment_parse(&row->cells[l->time], METER_DATES_DMY, false, &m) &&
        m.span) {
        l->stamped = COLUMN_START; /* "10:00-10:15" says both */
    }
}
