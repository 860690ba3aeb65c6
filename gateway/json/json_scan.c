#include "gateway/json/json_scan.h"

#include <jansson.h>
#include <stdio.h>

#include "base/require.h"
#include "base/utf8.h"

static const char CUT[] = "...";

static bool continues_character(uint8_t c)
{
    return (c & 0xc0) == 0x80;
}

static bool is_one_of(uint8_t c, const char *set)
{
    return c != 0 && strchr(set, c) != NULL;
}

void json_scan_init(struct json_scan *s, struct bytes text, struct json_fault *fault)
{
    *s = (struct json_scan){.text = utf8_without_mark(text), .fault = fault};
}

void json_scan_done(struct json_scan *s)
{
    json_decref(s->string);
    s->string = NULL;
}

static bool skip_space(struct json_scan *s)
{
    while (s->at < s->text.size && is_one_of(s->text.data[s->at], " \t\r\n")) {
        s->at++;
    }
    s->token_at = s->at;
    return s->at < s->text.size;
}

static struct bytes next_word(const struct json_scan *s)
{
    size_t end = s->at;
    while (end < s->text.size && s->text.data[end] > ' ' && s->text.data[end] < 0x7f &&
           !is_one_of(s->text.data[end], "{}[],:\"")) {
        end++;
    }
    return bytes_of(s->text.data + s->at, end - s->at);
}

enum json_token json_scan_peek(struct json_scan *s)
{
    if (!skip_space(s)) {
        return JSON_TOKEN_END;
    }
    const uint8_t first = s->text.data[s->at];
    const struct bytes word = next_word(s);
    return first == '{'                             ? JSON_TOKEN_OBJECT
           : first == '['                           ? JSON_TOKEN_LIST
           : first == '"'                           ? JSON_TOKEN_STRING
           : is_one_of(first, "-0123456789")        ? JSON_TOKEN_NUMBER
           : bytes_equal(word, bytes_text("true"))  ? JSON_TOKEN_TRUE
           : bytes_equal(word, bytes_text("false")) ? JSON_TOKEN_FALSE
           : bytes_equal(word, bytes_text("null"))  ? JSON_TOKEN_NULL
                                                    : JSON_TOKEN_OTHER;
}

bool json_scan_mark(struct json_scan *s, char mark)
{
    const bool there = skip_space(s) && s->text.data[s->at] == (uint8_t)mark;
    s->at += there;
    return there;
}

struct bytes json_scan_word(struct json_scan *s)
{
    require(s->at < s->text.size);
    const struct bytes word = next_word(s);
    s->at += word.size;
    return word;
}

static err unescape(struct json_scan *s, struct bytes quoted, struct bytes *ret)
{
    json_decref(s->string);
    s->string =
        json_loadb((const char *)quoted.data, quoted.size, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
    if (s->string == NULL) {
        return json_scan_fail(s, "write a backslash as \\\\, and surrogates in pairs",
                              "the string has an escape that stands for no character");
    }
    *ret = bytes_of(json_string_value(s->string), json_string_length(s->string));
    return err_ok();
}

err json_scan_string(struct json_scan *s, struct bytes *ret)
{
    const uint8_t *text = s->text.data;
    const size_t from = s->at;
    size_t end = from + 1;
    bool escapes = false;
    require(from < s->text.size && text[from] == '"');
    while (end < s->text.size && text[end] != '"' && text[end] >= ' ') {
        escapes |= text[end] == '\\';
        end += text[end] == '\\' ? 2 : 1;
    }
    if (end >= s->text.size) {
        return json_scan_fail(s, "close it with a double quote", "the string does not end");
    }
    if (text[end] != '"') {
        return json_scan_fail(s,
                              "close the string before it, or escape it (\\n, \\t, \\u0000); "
                              "`base64 -w0` breaks no lines",
                              "the string holds a line break or another control character");
    }
    const struct bytes inner = bytes_of(text + from + 1, end - from - 1);
    if (!utf8_valid(inner)) {
        return json_scan_fail(s, "send the text as UTF-8", "the string is not UTF-8");
    }
    s->at = end + 1;
    if (escapes) {
        return unescape(s, bytes_of(text + from, s->at - from), ret);
    }
    *ret = inner;
    return err_ok();
}

struct json_shown json_scan_show(struct bytes text)
{
    struct json_shown shown = {""};
    const size_t size_max = sizeof shown.text - sizeof CUT;
    size_t size = text.size < size_max ? text.size : size_max;
    while (size < text.size && continues_character(text.data[size])) {
        size--;
    }
    for (size_t i = 0; i < size; i++) {
        shown.text[i] = (char)(text.data[i] < ' ' ? '?' : text.data[i]);
    }
    const size_t plain = utf8_make_plain(shown.text, size);
    snprintf(shown.text + plain, sizeof shown.text - plain, "%s", size < text.size ? CUT : "");
    return shown;
}

/* If the path is too long, its end is kept. */
static void tell_path(const struct json_scan *s, struct json_fault *ret)
{
    struct buf path;
    buf_init(&path, SIZE_MAX);
    for (size_t i = 0; i < s->depth && s->steps[i].name != NULL; i++) {
        buf_printf(&path, "%s%s", i == 0 ? "" : ".", s->steps[i].name);
        if (s->steps[i].item != 0) {
            buf_printf(&path, "[%zu]", s->steps[i].item - 1);
        }
    }
    buf_put_u8(&path, 0);
    const char *tail = (const char *)path.data;
    for (const char *cut = "";
         (size_t)snprintf(ret->path, sizeof ret->path, "%s%s", cut, tail) >= sizeof ret->path;
         cut = CUT) {
        tail = strchr(tail, '.') + 1;
    }
    buf_done(&path);
}

err json_scan_fail(struct json_scan *s, const char *remedy, const char *cause, ...)
{
    struct json_fault *fault = s->fault;
    if (fault == NULL) {
        return (err){ERR_INVALID};
    }
    va_list arguments;
    va_start(arguments, cause);
    vsnprintf(fault->cause, sizeof fault->cause, cause, arguments);
    va_end(arguments);
    snprintf(fault->remedy, sizeof fault->remedy, "%s", remedy);
    tell_path(s, fault);
    fault->line = fault->column = 1;
    for (size_t i = 0; i < s->token_at; i++) {
        const uint8_t c = s->text.data[i];
        fault->line += c == '\n';
        fault->column = c == '\n' ? 1 : fault->column + !continues_character(c);
    }
    return (err){ERR_INVALID};
}

static err fail_other(struct json_scan *s, const char *wanted, const char *remedy)
{
    const uint8_t first = s->text.data[s->at];
    if (first < ' ' || first >= 0x7f) {
        return json_scan_fail(s, "send UTF-8, not UTF-16, with straight quotes and plain spaces",
                              "expected %s, found the byte 0x%02x", wanted, first);
    }
    struct bytes word = next_word(s);
    word.size += word.size == 0;
    remedy = first == '\''            ? "JSON has double quotes only"
             : is_one_of(first, "/#") ? "JSON has no comments"
                                      : remedy;
    return json_scan_fail(s, remedy, "expected %s, found `%s`", wanted, json_scan_show(word).text);
}

err json_scan_unexpected(struct json_scan *s, const char *wanted, const char *remedy)
{
    static const char *const FOUND[] = {
        [JSON_TOKEN_OBJECT] = "an object", [JSON_TOKEN_LIST] = "a list",
        [JSON_TOKEN_STRING] = "a string",  [JSON_TOKEN_NUMBER] = "a number",
        [JSON_TOKEN_TRUE] = "true",        [JSON_TOKEN_FALSE] = "false",
        [JSON_TOKEN_NULL] = "null",        [JSON_TOKEN_END] = "the end of the text",
    };
    const enum json_token token = json_scan_peek(s);
    if (token == JSON_TOKEN_OTHER) {
        return fail_other(s, wanted, remedy);
    }
    return json_scan_fail(
        s, token == JSON_TOKEN_END ? "send all of it, with every bracket closed" : remedy,
        "expected %s, found %s", wanted, FOUND[token]);
}
