#include "cli/authoring/repl_parse.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "cli/common/law.h"
#include "rules/model/canon.h"
#include "rules/model/compile.h"
#include "rules/tools/advice.h"
#include "rules/tools/interactive.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"

/* ---- words ---- */

/* Behind the character at `at`, or behind the text in quotes that begins there. An apostrophe in a
 * word opens none. */
static const char *step_over(const char *text, const char *at)
{
    const char quote = *at;
    if (quote != '"' && (quote != '\'' || (at > text && isalnum((unsigned char)at[-1])))) {
        return at + 1;
    }
    for (at++; *at != '\0' && *at != quote; at++) {
        at += *at == '\\' && at[1] != '\0';
    }
    return at + (*at != '\0');
}

static int depth_change(char c)
{
    return (c == '(' || c == '[' || c == '{') - (c == ')' || c == ']' || c == '}');
}

int repl_parse_open_brackets(const char *text)
{
    int depth = 0;
    for (const char *at = text; *at != '\0'; at = step_over(text, at)) {
        depth += depth_change(*at);
    }
    return depth;
}

void repl_parse_trim(char *text)
{
    const char *at = text;
    while (*at != '\0' && (strncmp(at, "//", 2) != 0 || (at > text && at[-1] != ' '))) {
        at = step_over(text, at);
    }
    size_t size = (size_t)(at - text);
    while (size > 0 && isspace((unsigned char)text[size - 1])) {
        size--;
    }
    text[size] = '\0';
}

static const char *skip_blanks(const char *at)
{
    return at + strspn(at, " ");
}

static bool is_word(const char *at, const char *word)
{
    const size_t size = strlen(word);
    return strncmp(at, word, size) == 0 && (at[size] == ' ' || at[size] == '\0');
}

static bool is_tail(const char *at)
{
    return is_word(at, "by") || is_word(at, "at") || is_word(at, "rejected by");
}

/* The length of NAME in NAME=, or 0. */
static size_t argument_size(const char *at)
{
    const size_t size = strspn(at, NAME_CHARACTERS);
    const char *equals = skip_blanks(at + size);
    return equals[0] == '=' && equals[1] != '=' ? size : 0;
}

/* Takes a value, which may have blanks, up to the next argument or the next part of the tail. */
static char *take_value(const char **at, struct arena *a)
{
    const char *text = skip_blanks(*at);
    const char *end = text;
    for (int depth = 0; *end != '\0'; end = step_over(text, end)) {
        if (depth <= 0 && *end == ' ' &&
            (is_tail(end + 1) || argument_size(end + 1 + (end[1] == '\'')) > 0)) {
            break;
        }
        depth += depth_change(*end);
    }
    *at = skip_blanks(end);
    while (end > text && (end[-1] == ' ' || end[-1] == ',')) {
        end--;
    }
    return arena_text(a, bytes_of(text, (size_t)(end - text)));
}

static char *unquoted(char *text)
{
    const size_t size = strlen(text);
    if (size < 2 || (text[0] != '"' && text[0] != '\'') || text[size - 1] != text[0]) {
        return text;
    }
    size_t to = 0;
    for (size_t i = 1; i + 1 < size; i++) {
        i += text[i] == '\\' && i + 2 < size && strchr("\\\"'", text[i + 1]) != NULL;
        text[to++] = text[i];
    }
    text[to] = '\0';
    return text;
}

/* ---- times ---- */

static bool local_time(const struct sandbox *s, int32_t day, int64_t second, struct rules_time *ret)
{
    const int64_t wall = (int64_t)day * 86400 + second;
    int32_t offset = 0;
    struct civil_time t;
    if (civil_time_make(wall - s->zone.offset_s, &t) != NUM_OK ||
        civil_zone_offset(s->zone, t.seconds, &offset) != NUM_OK ||
        civil_time_make(wall - offset, &t) != NUM_OK) {
        return false;
    }
    *ret = (struct rules_time){t.seconds, 0};
    return true;
}

/* "8:30" or "08:30:15" as seconds of a day. */
static bool clock_parse(const char *text, int64_t *ret)
{
    char whole[48];
    struct civil_time t;
    const size_t size = strlen(text);
    (void)snprintf(whole, sizeof whole, "1970-01-01T%s%.8s%sZ", size % 3 == 1 ? "0" : "", text,
                   size <= 5 ? ":00" : "");
    if (size > 8 || civil_time_parse(bytes_text(whole), &t) != NUM_OK) {
        return false;
    }
    *ret = t.seconds;
    return true;
}

/* "3 days": days and months keep the time of day, also when the clocks change. */
static bool span_parse(const struct sandbox *s, const char *text, int32_t today, int64_t second,
                       struct rules_time *ret)
{
    static const struct {
        const char *word;
        int64_t seconds, days, months;
    } UNITS[] = {{"seconds", 1, 0, 0}, {"minutes", 60, 0, 0}, {"hours", 3600, 0, 0},
                 {"days", 0, 1, 0},    {"weeks", 0, 7, 0},    {"months", 0, 0, 1},
                 {"years", 0, 0, 12}};
    const size_t digits = strspn(text, "0123456789");
    const char *word = skip_blanks(text + digits);
    const int64_t count = digits == 0 || digits > 9 ? -1 : strtoll(text, NULL, 10);
    struct civil_time t;
    for (size_t i = 0; count >= 0 && *word != '\0' && i < sizeof UNITS / sizeof *UNITS; i++) {
        if (strncmp(UNITS[i].word, word, strlen(word)) != 0) {
            continue;
        }
        if (UNITS[i].seconds > 0) {
            *ret = (struct rules_time){s->now.seconds + count * UNITS[i].seconds, s->now.nanos};
            return civil_time_make(ret->seconds, &t) == NUM_OK;
        }
        return civil_day_add(today, count * UNITS[i].days, &today) == NUM_OK &&
               civil_day_add_months(today, count * UNITS[i].months, CIVIL_MISSING_DOWN, &today) ==
                   NUM_OK &&
               local_time(s, today, second, ret);
    }
    return false;
}

static bool time_parse(const struct sandbox *s, const char *text, struct rules_time *ret)
{
    struct civil_time t = {s->now.seconds, s->now.nanos};
    struct civil_parts now;
    int32_t day = 0;
    int64_t second = 43200;
    if (strlen(text) >= 10 && civil_day_parse(bytes_of(text, 10), &day) == NUM_OK) {
        if (civil_time_parse(bytes_text(text), &t) == NUM_OK) {
            *ret = (struct rules_time){t.seconds, t.nanos};
            return true;
        }
        return (text[10] == '\0' || (strchr(" T", text[10]) && clock_parse(text + 11, &second))) &&
               local_time(s, day, second, ret);
    }
    if (civil_time_split(t, s->zone, &now) != NUM_OK || civil_day_make(now.date, &day) != NUM_OK) {
        return false;
    }
    if (clock_parse(text, &second)) {
        return local_time(s, day, second, ret);
    }
    return span_parse(s, text, day, (int64_t)now.hour * 3600 + now.minute * 60 + now.second, ret);
}

err repl_parse_time(const struct sandbox *s, const char *text, struct arena *a,
                    struct rules_time *ret, struct errtext *reterr)
{
    struct rules_interactive typed;
    if (time_parse(s, text, ret)) {
        return err_ok();
    }
    if (strchr(text, '(') == NULL && strcmp(text, "now") != 0) {
        return err_fail(reterr, ERR_INVALID,
                        "'%.80s' is no time; write 2026-10-01, 2026-10-01 08:30, 18:00, "
                        "2026-10-01T06:30:00Z, or 3 days (minutes, hours, weeks, months, years)",
                        text);
    }
    TRY(rules_interactive_read(s->run, bytes_text(arena_printf(a, "wait %s", text)), s->now, a,
                               &typed, reterr));
    *ret = typed.moment;
    return err_ok();
}

/* ---- events ---- */

struct speaking {
    const struct sandbox *s;
    const struct event *event;
    struct arena *arena;
    const char *at;
    struct buf args, by; /* JSON */
};

static err take_named(struct speaking *k, struct errtext *reterr)
{
    const struct rules_program *p = k->s->program;
    struct buf checked;
    buf_put_text(&k->args, "{");
    while (*k->at != '\0' && !is_tail(k->at)) {
        const char *at = k->at;
        if (*at == '\'') { /* as in a shell: 'amount=12 EUR' */
            at = unquoted(take_value(&k->at, k->arena));
        }
        const bool whole = at != k->at;
        const struct bytes name = bytes_of(at, argument_size(at));
        if (name.size == 0) {
            return err_fail(reterr, ERR_INVALID, "NAME=VALUE is expected, not '%.60s'; it is %.*s",
                            at, BYTES_ARG(k->event->facts.signature));
        }
        at = strchr(at, '=') + 1;
        const char *value = whole ? at : unquoted(take_value(&at, k->arena));
        if (!whole) {
            k->at = at;
        }
        buf_printf(&k->args, "%s\"%.*s\":", k->args.size == 1 ? "" : ",", BYTES_ARG(name));
        rules_arg_typed(p, k->event->name, name, bytes_text(value), &k->args);
    }
    buf_put_text(&k->args, "}");
    const struct law_event event = {
        .program = p, .action = k->event->name, .json = buf_bytes(&k->args)};
    TRY(law_refuse_thousands(&event, reterr));
    buf_init_in(&checked, k->arena, ARGS_BYTES_MAX);
    return rules_args_advised(p, k->event->name, buf_bytes(&k->args), &checked, reterr);
}

/* Behind the parenthesis that closes the one at k->at. */
static const char *take_listed(struct speaking *k)
{
    const char *text = k->at;
    const char *end = text;
    int depth = 0;
    do {
        depth += depth_change(*end);
        end = step_over(text, end);
    } while (*end != '\0' && depth > 0);
    k->at = skip_blanks(end);
    return arena_text(k->arena, bytes_of(text, (size_t)(end - text)));
}

static void put_signer(struct speaking *k, struct bytes party)
{
    buf_put_text(&k->by, k->by.size == 0 ? "" : ",");
    canon_put_string(&k->by, party);
}

/* A name of the header stands for its party. */
static err take_signers(struct speaking *k, char *list, struct errtext *reterr)
{
    const struct rules_program *p = k->s->program;
    char *rest = NULL;
    for (char *word = strtok_r(list, " ,", &rest); word != NULL;
         word = strtok_r(NULL, " ,", &rest)) {
        if (strcmp(word, "and") == 0) {
            continue;
        }
        const bool named = word[0] != '"';
        struct bytes party = bytes_text(unquoted(word));
        for (size_t i = 0; named && i < p->party_count; i++) {
            if (bytes_equal(p->parties[i]->name, bytes_text(word))) {
                party = p->parties[i]->text;
            }
        }
        if (!value_party_valid(party)) {
            return err_fail(reterr, ERR_INVALID,
                            "by '%.80s': the name of a party has a to z, 0 to 9 and . _ : -", word);
        }
        put_signer(k, party);
    }
    return k->by.size > 0 ? err_ok() : err_fail(reterr, ERR_INVALID, "by whom? Write by PARTY");
}

static err take_tail(struct speaking *k, struct repl_parse_event *ret, struct errtext *reterr)
{
    while (*k->at != '\0') {
        const char *word = k->at;
        if (is_word(word, "rejected by clause")) {
            k->at += strlen("rejected by clause");
            ret->rejected = take_value(&k->at, k->arena);
        } else if (is_word(word, "by")) {
            k->at += 2;
            TRY(take_signers(k, take_value(&k->at, k->arena), reterr));
        } else if (is_word(word, "at")) {
            k->at += 2;
            TRY(repl_parse_time(k->s, take_value(&k->at, k->arena), k->arena, &ret->now, reterr));
        } else {
            return err_fail(reterr, ERR_INVALID,
                            "'%.60s' is not understood; behind the arguments may stand: by PARTY, "
                            "at TIME, rejected by clause N",
                            word);
        }
    }
    if (k->by.size > 0) {
        return err_ok();
    }
    for (uint32_t i = 0; i < k->event->facts.signer_count; i++) {
        put_signer(k, k->event->facts.signers[i]);
    }
    return k->by.size > 0 ? err_ok()
                          : err_fail(reterr, ERR_INVALID,
                                     k->event->facts.clock
                                         ? "only a timer does '%.*s'; 'timers' shows those that "
                                           "wait, 'wait' lets the next one fire"
                                         : "anyone may sign '%.*s': say who does, as in: by ann",
                                     BYTES_ARG(k->event->name));
}

err repl_parse_event(const struct sandbox *s, const char *text, struct arena *a,
                     struct repl_parse_event *ret, struct errtext *reterr)
{
    const struct bytes name = bytes_of(text, strspn(text, NAME_CHARACTERS));
    struct speaking k = {.s = s,
                         .event = program_event(s->program, name),
                         .arena = a,
                         .at = skip_blanks(text + name.size)};
    struct repl_parse_event e = {.now = s->now, .rejected = ""};
    char now[CIVIL_TIME_TEXT_MAX];
    buf_init_in(&k.args, a, RULES_JSON_BYTES_MAX);
    buf_init_in(&k.by, a, RULES_JSON_BYTES_MAX);
    if (k.event == NULL) {
        rules_events_print(s->program, &k.args);
        return err_fail(reterr, ERR_INVALID, "there is no event '%.*s'; there are: %s",
                        BYTES_ARG(name), arena_text(a, buf_bytes(&k.args)));
    }
    const char *listed = *k.at == '(' ? take_listed(&k) : NULL;
    if (listed == NULL) {
        TRY(take_named(&k, reterr));
    }
    TRY(take_tail(&k, &e, reterr));
    if (listed != NULL) { /* at the clock as it stands, as in a test */
        struct rules_interactive typed;
        const char *step = arena_printf(a, "when %.*s%s by \"-\"", BYTES_ARG(name), listed);
        TRY(rules_interactive_read(s->run, bytes_text(step), s->now, a, &typed, reterr));
        buf_put_bytes(&k.args, typed.json);
    }
    (void)civil_time_print((struct civil_time){e.now.seconds, e.now.nanos}, now);
    e.line = arena_printf(a, "{\"event\":\"%.*s\",\"by\":[%.*s],\"now\":\"%s\",\"args\":%.*s}",
                          BYTES_ARG(name), BYTES_ARG(buf_bytes(&k.by)), now,
                          BYTES_ARG(buf_bytes(&k.args)));
    *ret = e;
    return err_ok();
}
