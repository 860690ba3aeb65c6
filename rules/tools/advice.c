/* A hint repeats the typed value in its correct form only if that form is valid and the meaning is
 * beyond doubt. Otherwise it gives an example that cannot be mistaken for the user's value. */
#include "rules/tools/advice.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/require.h"
#include "rules/model/canon.h"
#include "rules/model/json.h"
#include "rules/syntax/diagnostics.h"

#define DIGITS "0123456789"

enum { TYPED_MAX = 80 }; /* a longer text is not looked at */

struct refused {
    const struct rules_registry *registry;
    const struct type *type;
    const char *typed; /* "" if it is no text or whole number */
    struct arena *arena;
};

static bool is_valid(const struct refused *r, const char *text)
{
    const struct raw raw = {.kind = RAW_TEXT, .json = true, .as.text = bytes_text(text)};
    struct value value;
    return input_validate_one(&raw, r->type, r->registry, "", r->arena, &value) == NULL;
}

/* ---- amounts ---- */

/* The octets of a blank of any kind, or of an apostrophe between thousands; or 0. */
static size_t gap_size(const char *at)
{
    static const char *const GAPS[] = {" ", "\t", "\u00A0", "\u202F", "'", "’"};
    for (size_t i = 0; i < sizeof GAPS / sizeof *GAPS; i++) {
        if (strncmp(at, GAPS[i], strlen(GAPS[i])) == 0) {
            return strlen(GAPS[i]);
        }
    }
    return 0;
}

struct number {
    char whole[TYPED_MAX + 1], decimals[TYPED_MAX + 1];
    bool negative, comma, grouped;
};

/* Of "1.234,56", "1 234.56", "1,234,567": groups have three digits, and the sign of the decimals is
 * the last and stands once. */
static bool split_number(const char *text, struct number *ret)
{
    const char *comma = strrchr(text, ',');
    const char *point = strrchr(text, '.');
    const char *sign = comma == NULL || (point != NULL && point > comma) ? point : comma;
    sign = sign != NULL && strchr(text, *sign) == sign ? sign : text + strlen(text);
    ret->comma = *sign == ',';
    (void)snprintf(ret->decimals, sizeof ret->decimals, "%s", *sign == '\0' ? "" : sign + 1);
    size_t size = 0;
    for (const char *at = text; at < sign; at++) {
        const size_t digits = strspn(at, DIGITS);
        if (at > text && digits != 3) {
            return false;
        }
        ret->grouped = at > text;
        memcpy(ret->whole + size, at, digits);
        size += digits;
        at += digits;
    }
    ret->whole[size] = size == 0 ? '0' : '\0';
    return strspn(ret->decimals, DIGITS) == strlen(ret->decimals);
}

/* The number, and what stands before and behind it without blanks. */
static bool split_amount(const char *typed, struct number *number, char unit[TYPED_MAX + 1])
{
    char digits[TYPED_MAX + 1] = "";
    size_t digit_count = 0;
    size_t unit_size = 0;
    bool ended = false;
    for (const char *at = typed; *at != '\0';) {
        const size_t gap = gap_size(at);
        if (gap > 0) {
            if (digit_count > 0 && !ended && at[gap] != '\0' && strchr(DIGITS, at[gap]) != NULL) {
                digits[digit_count++] = ' ';
            }
        } else if (*at == '-' && digit_count == 0 && !number->negative) {
            number->negative = true;
        } else if (strchr(DIGITS ".,", *at) != NULL && !ended) {
            digits[digit_count++] = *at;
        } else {
            ended = digit_count > 0;
            unit[unit_size++] = *at;
        }
        at += gap > 0 ? gap : 1;
    }
    unit[unit_size] = '\0';
    return strpbrk(digits, DIGITS) != NULL && split_number(digits, number);
}

static bool is_cent(struct bytes word)
{
    static const char *const CENTS[] = {"c", "ct", "Ct", "cts", "cent", "Cent", "cents", "c€"};
    for (size_t i = 0; i < sizeof CENTS / sizeof *CENTS; i++) {
        if (bytes_equal(word, bytes_text(CENTS[i]))) {
            return true;
        }
    }
    return false;
}

static const char *unit_word(const struct refused *r, struct bytes word)
{
    const char *meant = reword_unit(r->registry, word);
    return is_cent(word) ? "EUR" : meant != NULL ? meant : arena_text(r->arena, word);
}

static const char *unit_meant(const struct refused *r, const char *unit)
{
    const size_t above = strcspn(unit, "/");
    if (unit[0] == '\0') {
        return arena_text(r->arena, r->type->measure->name);
    }
    const char *first = unit_word(r, bytes_of(unit, above));
    return unit[above] == '\0'
               ? first
               : arena_printf(r->arena, "%s/%s", first, unit_word(r, bytes_text(unit + above + 1)));
}

static const char *number_text(const struct refused *r, const struct number *n, bool cents)
{
    const char *sign = n->negative ? "-" : "";
    const size_t size = strlen(n->whole);
    if (!cents) {
        return arena_printf(r->arena, "%s%s%s%s", sign, n->whole, n->decimals[0] == '\0' ? "" : ".",
                            n->decimals);
    }
    return size > 2 ? arena_printf(r->arena, "%s%.*s.%s%s", sign, (int)size - 2, n->whole,
                                   n->whole + size - 2, n->decimals)
                    : arena_printf(r->arena, "%s0.%s%s%s", sign, size == 1 ? "0" : "", n->whole,
                                   n->decimals);
}

static const char *advise_amount(const struct refused *r)
{
    struct number n = {.negative = false};
    char typed_unit[TYPED_MAX + 1];
    const char *example = arena_printf(r->arena,
                                       "an amount is a number with its unit, and decimals follow a "
                                       "point, as in \"1.5 %.*s\"",
                                       BYTES_ARG(r->type->measure->name));
    if (!split_amount(r->typed, &n, typed_unit)) {
        return example;
    }
    const char *unit = unit_meant(r, typed_unit);
    const bool cents = is_cent(bytes_of(typed_unit, strcspn(typed_unit, "/")));
    const char *right = arena_printf(r->arena, "%s %s", number_text(r, &n, cents), unit);
    if (!n.grouped && !cents && strlen(n.decimals) == 3 && n.whole[0] != '0' &&
        strlen(n.whole) <= 3) { /* half of Europe reads a thousand */
        const char *thousands =
            arena_printf(r->arena, "%s%s%s %s", n.negative ? "-" : "", n.whole, n.decimals, unit);
        return !is_valid(r, thousands)
                   ? example
                   : arena_printf(r->arena,
                                  "decimals follow a point, and thousands have no sign: %s%s%s, "
                                  "if these are thousands",
                                  is_valid(r, right) ? right : "",
                                  is_valid(r, right) ? ", or " : "", thousands);
    }
    if (!is_valid(r, right)) {
        return example;
    }
    return arena_printf(r->arena, "%s: %s",
                        n.grouped ? "decimals follow a point, and thousands have no sign"
                        : n.comma ? "decimals follow a point"
                                  : "a number with its unit",
                        right);
}

/* ---- days and times ---- */

/* The first three numbers of a text as a day, whether the year is first or last; *rest is what
 * follows them. */
static bool read_day(const char *typed, struct civil_date *ret, const char **rest)
{
    int32_t parts[3];
    size_t sizes[3];
    const char *at = typed;
    for (size_t i = 0; i < 3; i++) {
        at += i > 0 ? strspn(at, "./- ") : strspn(at, " ");
        sizes[i] = strspn(at, DIGITS);
        if (sizes[i] == 0 || sizes[i] > 4) {
            return false;
        }
        parts[i] = (int32_t)strtol(at, NULL, 10);
        at += sizes[i];
    }
    *rest = at;
    *ret = sizes[0] == 4 ? (struct civil_date){parts[0], parts[1], parts[2]}
                         : (struct civil_date){parts[2], parts[1], parts[0]};
    return sizes[0] == 4 || sizes[2] == 4;
}

static const char *advise_date(const struct refused *r)
{
    struct civil_date d;
    const char *rest = NULL;
    int32_t day = 0;
    if (!read_day(r->typed, &d, &rest)) {
        return "a date is written year-month-day, as in 2026-07-01";
    }
    if (civil_day_make(d, &day) != NUM_OK) {
        return "there is no such day; a date is written year-month-day, as in 2026-07-01";
    }
    /* 03/04/2026 is in March for an American */
    const bool doubt = strchr(r->typed, '/') != NULL && d.day <= 12 && d.day != d.month;
    return arena_printf(r->arena, "a date is written %04d-%02d-%02d%s", (int)d.year, (int)d.month,
                        (int)d.day, doubt ? " (year, month, day)" : "");
}

/* ---- the others ---- */

static const char *advise_party(const struct refused *r)
{
    char *small = arena_printf(r->arena, "%s", r->typed);
    for (char *c = small; *c != '\0'; c++) {
        *c = *c >= 'A' && *c <= 'Z' ? (char)(*c + 'a' - 'A') : *c;
    }
    return strcmp(small, r->typed) != 0 && is_valid(r, small)
               ? arena_printf(r->arena, "a party is written in small letters: %s", small)
               : "the name of a party is a text of a to z, 0 to 9 and . _ : -";
}

static const char *advise_value(const struct refused *r)
{
    switch (r->type->kind) {
    case TYPE_AMOUNT:
        return advise_amount(r);
    case TYPE_DATE:
        return advise_date(r);
    case TYPE_PARTY:
        return advise_party(r);
    case TYPE_TIMESTAMP:
        return "a time is written with seconds and its zone, as in 2026-07-01T10:00:00Z or "
               "2026-07-01T12:00:00+02:00";
    case TYPE_DURATION:
        return "a duration is written in hours, minutes or seconds, as in 72h, 1h30m or 900s";
    case TYPE_BOOL:
        return "true or false, without quotes";
    case TYPE_INT:
        return "a whole number, without quotes, unit or signs between its digits";
    case TYPE_BYTES:
        return "two of 0 to 9 and a to f for each octet";
    case TYPE_LIST:
        return "a list is written in JSON, as in [1, 2] or [{\"who\": \"ann\"}]";
    case TYPE_RECORD:
        return "a record is written in JSON, as in {\"who\": \"ann\"}";
    case TYPE_STRING:
        return "a text stands in quotes";
    case TYPE_RATIO:
        break;
    }
    return NULL;
}

/* ---- from a reason to its value ---- */

static const struct field *field_named(const struct field *fields, uint32_t count,
                                       struct bytes name)
{
    for (uint32_t i = 0; i < count; i++) {
        if (bytes_equal(fields[i].name, name)) {
            return &fields[i];
        }
    }
    return NULL;
}

/* Follows the path that begins a reason, as far as there is a value. Returns the rest of it. */
static const char *follow(const char *at, struct refused *r, const struct raw **raw)
{
    for (;;) {
        if (*at == '[' && r->type->kind == TYPE_LIST && (*raw)->kind == RAW_LIST) {
            const size_t index = strtoul(at + 1, NULL, 10);
            if (index >= (*raw)->as.list.count || strchr(at, ']') == NULL) {
                return at; /* an undeclared name may look like any path */
            }
            *raw = &(*raw)->as.list.items[index];
            r->type = r->type->item;
            at = strchr(at, ']') + 1;
            continue;
        }
        if (*at != '.' || r->type->kind != TYPE_RECORD || (*raw)->kind != RAW_RECORD) {
            return at;
        }
        const struct bytes name = bytes_of(at + 1, strcspn(at + 1, ".[:"));
        const struct field *f = field_named(r->type->fields, r->type->field_count, name);
        const struct raw *member = json_member(*raw, arena_text(r->arena, name));
        if (f == NULL || member == NULL) {
            return at;
        }
        *raw = member;
        r->type = f->type;
        at += 1 + name.size;
    }
}

static const char *fields_text(const struct refused *r)
{
    struct buf text;
    buf_init_in(&text, r->arena, 1 << 20);
    buf_put_text(&text, "there are: ");
    for (uint32_t i = 0; i < r->type->field_count; i++) {
        const struct field *f = &r->type->fields[i];
        buf_printf(&text, "%s%.*s%s: ", i == 0 ? "" : ", ", BYTES_ARG(f->name),
                   f->optional ? "?" : "");
        type_print(f->type, r->registry, &text);
    }
    return r->type->field_count == 0 ? "there are none" : arena_text(r->arena, buf_bytes(&text));
}

static bool ends_with(const char *text, const char *end)
{
    return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

static const char *advise(struct refused *r, const struct raw *raw, const char *why)
{
    const char *rest = follow(why + strlen("args"), r, &raw);
    if (*rest == '.' && r->type->kind == TYPE_RECORD) {
        return fields_text(r);
    }
    if (raw->kind == RAW_INT) {
        r->typed = arena_printf(r->arena, "%lld", (long long)raw->as.number);
    } else if (raw->kind == RAW_TEXT && raw->as.text.size <= TYPED_MAX) {
        r->typed = arena_text(r->arena, raw->as.text);
    }
    if (r->type->kind == TYPE_AMOUNT && strncmp(rest, ": finer than", 12) == 0) {
        struct buf step;
        buf_init_in(&step, r->arena, 256);
        measure_print(r->type->measure, 1, &step);
        return arena_printf(r->arena, "decimals follow a point, and the smallest step is %.*s",
                            BYTES_ARG(buf_bytes(&step)));
    }
    const bool words = strncmp(rest, ": not one of", 12) == 0;
    return !words && (ends_with(rest, " expected") || ends_with(rest, "not a party name"))
               ? advise_value(r)
               : NULL;
}

err rules_args_advised(const struct rules_program *program, struct bytes event, struct bytes json,
                       struct buf *ret_args, struct errtext *reterr)
{
    require(reterr != NULL);
    const err e = rules_args_from_json(program, event, json, ret_args, reterr);
    const struct event *ev = program_event(program, event);
    if (!failed(e) || ev == NULL || strncmp(reterr->text, "args.", 5) != 0 ||
        strlen(reterr->text) + 1 == sizeof reterr->text) {
        return e;
    }
    const struct type all = {.kind = TYPE_RECORD, .fields = ev->args, .field_count = ev->arg_count};
    struct arena arena;
    struct raw raw;
    struct refused r = {program->env.registry, &all, "", &arena};
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    const char *why = arena_text(&arena, bytes_text(reterr->text));
    const char *advice = json_parse(json, &arena, &raw) == NULL ? advise(&r, &raw, why) : NULL;
    if (advice != NULL) {
        (void)err_fail(reterr, e.code, "%s; %s", why, advice);
    }
    arena_done(&arena);
    return e;
}

static bool is_amount(const struct raw *raw)
{
    const struct bytes text = raw->kind == RAW_TEXT ? raw->as.text : bytes_text("");
    const uint8_t *space = text.size == 0 ? NULL : memchr(text.data, ' ', text.size);
    int128 count = 0;
    unsigned decimals = 0;
    return space != NULL && space + 1 < text.data + text.size && space[1] != ' ' &&
           num_decimal_parse(bytes_of(text.data, (size_t)(space - text.data)), &count, &decimals) ==
               NUM_OK;
}

struct bytes rules_unit_wanted(const struct rules_program *program, struct bytes event,
                               struct bytes json, const char *why)
{
    const struct event *ev = program_event(program, event);
    struct bytes wanted = bytes_text("");
    if (ev == NULL || strncmp(why, "args.", 5) != 0) {
        return wanted;
    }
    const struct type all = {.kind = TYPE_RECORD, .fields = ev->args, .field_count = ev->arg_count};
    struct arena arena;
    struct raw root;
    const struct raw *raw = &root;
    struct refused r = {program->env.registry, &all, "", &arena};
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    if (json_parse(json, &arena, &root) == NULL) {
        const char *rest = follow(why + strlen("args"), &r, &raw);
        if (r.type->kind == TYPE_AMOUNT && is_amount(raw) &&
            bytes_has_prefix(bytes_text(rest),
                             bytes_text(arena_printf(&arena, ": %.*s expected",
                                                     BYTES_ARG(r.type->measure->name))))) {
            wanted = r.type->measure->name;
        }
    }
    arena_done(&arena);
    return wanted;
}

static void note_thousands(const struct refused *r, struct bytes name, struct buf *out)
{
    const char *point = strchr(r->typed, '.');
    if (point == NULL || strspn(point + 1, DIGITS) != 3 || point[3] != '0' ||
        !is_valid(r, r->typed) || is_valid(r, arena_printf(r->arena, "0.001%s", point + 4))) {
        return;
    }
    buf_printf(out,
               "%.*s: '%s' may mean thousands; write those without a separator, or else %.*s%s\n",
               BYTES_ARG(name), r->typed, (int)(point + 3 - r->typed), r->typed, point + 4);
}

static void find_thousands(struct refused r, struct bytes name, const struct raw *raw,
                           struct buf *out)
{
    const struct type *type = r.type;
    if (type->kind == TYPE_AMOUNT && raw->kind == RAW_TEXT && raw->as.text.size <= TYPED_MAX) {
        r.typed = arena_text(r.arena, raw->as.text);
        note_thousands(&r, name, out);
    } else if (type->kind == TYPE_LIST && raw->kind == RAW_LIST) {
        r.type = type->item;
        for (size_t i = 0; i < raw->as.list.count; i++) {
            find_thousands(r, name, &raw->as.list.items[i], out);
        }
    } else if (type->kind == TYPE_RECORD && raw->kind == RAW_RECORD) {
        for (uint32_t i = 0; i < type->field_count; i++) {
            const struct raw *member = json_member(raw, arena_text(r.arena, type->fields[i].name));
            r.type = type->fields[i].type;
            if (member != NULL) {
                find_thousands(r, type->fields[i].name, member, out);
            }
        }
    }
}

void rules_args_thousands(const struct rules_program *program, struct bytes event,
                          struct bytes json, struct buf *out)
{
    const struct event *ev = program_event(program, event);
    if (ev == NULL) {
        return;
    }
    const struct type all = {.kind = TYPE_RECORD, .fields = ev->args, .field_count = ev->arg_count};
    struct arena arena;
    struct raw raw;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    if (json_parse(json, &arena, &raw) == NULL) {
        find_thousands((struct refused){program->env.registry, &all, "", &arena}, event, &raw, out);
    }
    arena_done(&arena);
}

void rules_arg_typed(const struct rules_program *program, struct bytes event, struct bytes name,
                     struct bytes typed, struct buf *out)
{
    const struct event *e = program_event(program, event);
    const struct field *f = e == NULL ? NULL : field_named(e->args, e->arg_count, name);
    const bool braced = bytes_has_prefix(typed, bytes_text("{")); /* of an older version, perhaps */
    const enum type_kind kind = f != NULL ? f->type->kind : braced ? TYPE_RECORD : TYPE_STRING;
    struct arena arena;
    struct raw raw;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    if ((kind == TYPE_BOOL || kind == TYPE_INT || kind == TYPE_LIST || kind == TYPE_RECORD) &&
        json_parse(typed, &arena, &raw) == NULL) {
        buf_put_bytes(out, typed);
    } else {
        canon_put_string(out, typed);
    }
    arena_done(&arena);
}

void rules_events_print(const struct rules_program *program, struct buf *out)
{
    const char *between = "";
    for (size_t i = 0; i < program->event_count; i++) {
        if (program->events[i]->signed_by != SIGNED_BY_CLOCK) {
            buf_printf(out, "%s%.*s", between, BYTES_ARG(program->events[i]->name));
            between = ", ";
        }
    }
}
