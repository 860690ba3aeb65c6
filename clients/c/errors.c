#include "clients/c/errors.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/arena.h"
#include "base/mem.h"
#include "base/utf8.h"

enum { CAUSE_BYTES_MAX = 2048, ERROR_ARENA = 1 << 20 };

static const struct {
    const char *name;
    enum concordat_kind parent;
} KINDS[] = {
    [CONCORDAT_ERROR] = {"ConcordatError", CONCORDAT_ERROR},
    [CONCORDAT_PROFILE_ERROR] = {"ProfileError", CONCORDAT_ERROR},
    [CONCORDAT_CERTIFICATE_ERROR] = {"CertificateError", CONCORDAT_ERROR},
    [CONCORDAT_UNKNOWN_CONTRACT] = {"UnknownContract", CONCORDAT_ERROR},
    [CONCORDAT_BAD_ARGUMENT] = {"BadArgument", CONCORDAT_ERROR},
    [CONCORDAT_BAD_UNIT] = {"BadUnit", CONCORDAT_BAD_ARGUMENT},
    [CONCORDAT_NOT_PROVED] = {"NotProved", CONCORDAT_ERROR},
    [CONCORDAT_REFUSED] = {"Refused", CONCORDAT_ERROR},
    [CONCORDAT_EXPIRED] = {"Expired", CONCORDAT_REFUSED},
    [CONCORDAT_UNKNOWN_PARTY] = {"UnknownParty", CONCORDAT_REFUSED},
    [CONCORDAT_REUSED_ID] = {"ReusedId", CONCORDAT_REFUSED},
    [CONCORDAT_OTHERS_DATA] = {"OthersData", CONCORDAT_REFUSED},
    [CONCORDAT_NOT_FOUND] = {"NotFound", CONCORDAT_REFUSED},
    [CONCORDAT_PAUSED] = {"Paused", CONCORDAT_REFUSED},
    [CONCORDAT_REJECTED] = {"Rejected", CONCORDAT_ERROR},
    [CONCORDAT_OUTCOME_UNKNOWN] = {"OutcomeUnknown", CONCORDAT_ERROR},
    [CONCORDAT_NO_QUORUM] = {"NoQuorum", CONCORDAT_OUTCOME_UNKNOWN},
    [CONCORDAT_UNAVAILABLE] = {"Unavailable", CONCORDAT_ERROR},
};

struct owned_error {
    struct concordat_error shown; /* first */
    struct concordat_done *done;
    struct arena arena;
};

/* Words of nodes and files go into logs: one line of UTF-8 that does nothing to a terminal. */
static const char *plain(struct arena *a, const char *words)
{
    char *text = arena_text(a, bytes_text(words == NULL ? "" : words));
    const size_t size = strlen(text);
    for (size_t at = 0; at < size;) {
        size_t length = 1;
        while (length <= 4 && at + length <= size && !utf8_valid(bytes_of(text + at, length))) {
            length++;
        }
        if (length > 4 || at + length > size || text[at] == '\n') {
            text[at] = '?';
            length = 1;
        }
        at += length;
    }
    text[utf8_make_plain(text, size)] = '\0';
    return text;
}

bool error_set(struct concordat_error **error, const struct error_facts *facts, const char *fmt,
               ...)
{
    char cause[CAUSE_BYTES_MAX];
    va_list arguments;
    va_start(arguments, fmt);
    vsnprintf(cause, sizeof cause, fmt, arguments);
    va_end(arguments);
    struct owned_error *e = mem_new(1, sizeof *e);
    arena_init(&e->arena, ERROR_ARENA);
    e->done = facts->done;
    e->shown = (struct concordat_error){
        .kind = facts->kind,
        .name = KINDS[facts->kind].name,
        .message = plain(&e->arena, arena_printf(&e->arena, "%s; %s", cause, facts->remedy)),
        .remedy = plain(&e->arena, facts->remedy),
        .reason = plain(&e->arena, facts->reason),
        .path = plain(&e->arena, facts->path),
        .done = facts->done};
    *error = &e->shown;
    return false;
}

bool error_unless_given(struct concordat_error **error, const void *pointer, const char *name)
{
    if (error == NULL || *error != NULL) {
        return false;
    }
    return pointer != NULL || ERROR_MISUSE(error, "%s is NULL", name);
}

bool error_unless_text(struct concordat_error **error, const char *text, const char *name)
{
    if (!error_unless_given(error, text, name)) {
        return false;
    }
    return (strlen(text) <= ERROR_TEXT_BYTES_MAX && utf8_valid(bytes_text(text))) ||
           ERROR_SET(error, CONCORDAT_BAD_ARGUMENT, "give it in UTF-8",
                     "%s is no UTF-8, or has over %d bytes", name, ERROR_TEXT_BYTES_MAX);
}

bool error_unless_zero(struct concordat_error **error, const void *const reserved[], size_t size)
{
    for (size_t i = 0; i < size / sizeof *reserved; i++) {
        if (reserved[i] != NULL) {
            return ERROR_SET(error, CONCORDAT_ERROR,
                             "zero the struct before filling it, or install the libconcordat that "
                             "the program was built with",
                             "a reserved member of a struct is set");
        }
    }
    return true;
}

bool concordat_error_is(const struct concordat_error *error, enum concordat_kind kind)
{
    return error != NULL &&
           (kind == CONCORDAT_ERROR || kind == error->kind || kind == KINDS[error->kind].parent);
}

void concordat_error_clear(struct concordat_error **error)
{
    if (error == NULL || *error == NULL) {
        return;
    }
    struct owned_error *e = (struct owned_error *)*error;
    concordat_done_free(e->done);
    arena_done(&e->arena);
    free(e);
    *error = NULL;
}
