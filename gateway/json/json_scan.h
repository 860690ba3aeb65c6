/* A pull tokenizer for JSON, which reports errors with their position.
 *
 * jansson decodes the strings. Its tree is of no use here: it rounds numbers, cannot hold a uint64,
 * takes forty times the memory of the text, and names no field when it refuses one. */
#ifndef GATEWAY_JSON_JSON_SCAN_H
#define GATEWAY_JSON_JSON_SCAN_H

#include "gateway/json/json.h"

enum json_token {
    JSON_TOKEN_OBJECT,
    JSON_TOKEN_LIST,
    JSON_TOKEN_STRING,
    JSON_TOKEN_NUMBER, /* or what begins like one */
    JSON_TOKEN_TRUE,
    JSON_TOKEN_FALSE,
    JSON_TOKEN_NULL,
    JSON_TOKEN_OTHER,
    JSON_TOKEN_END,
};

/* The member of an object that is being read. */
struct json_step {
    const char *name; /* NULL: none at present */
    size_t item;      /* of its list, from 1; 0: none at present */
};

struct json_scan {
    struct bytes text;
    size_t at;
    size_t token_at; /* where the last token began; errors point here */
    struct json_step steps[JSON_DEPTH_MAX];
    size_t depth;
    struct json_t *string; /* owned: the last one that had escapes */
    struct json_fault *fault;
};

void json_scan_init(struct json_scan *s, struct bytes text, struct json_fault *fault);
void json_scan_done(struct json_scan *s);

/* Skips white space, and returns the kind of the next token. */
enum json_token json_scan_peek(struct json_scan *s);

/* Takes this mark if it comes next. */
bool json_scan_mark(struct json_scan *s, char mark);

/* Takes the number, true, false or null that comes next. */
struct bytes json_scan_word(struct json_scan *s);

/* Takes the string that comes next: UTF-8, valid until the next string. Fails with INVALID. */
err json_scan_string(struct json_scan *s, struct bytes *ret) ERR_MUST_USE;

/* Records the error in s->fault, and returns INVALID. */
err json_scan_fail(struct json_scan *s, const char *remedy, const char *cause, ...)
    ERR_PRINTF(3, 4);

/* Fails because the next token is not `wanted`, such as "a string". */
err json_scan_unexpected(struct json_scan *s, const char *wanted, const char *remedy);

/* The beginning of a text of UTF-8, fit to be shown in a fault. */
struct json_shown {
    char text[68];
};
struct json_shown json_scan_show(struct bytes text);

#endif
