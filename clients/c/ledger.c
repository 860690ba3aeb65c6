#include "clients/c/ledger.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/version.h"
#include "clients/c/errors.h"
#include "proto/methods.h"
#include "proto/service.h"

#define TIMEOUT_NS (UINT64_C(30) * NS_PER_S)

const char *concordat_version(void)
{
    return version_text();
}

void concordat_free(void *memory)
{
    free(memory);
}

char *ledger_whole_path(const char *path)
{
    char *here = path[0] == '/' ? NULL : getcwd(NULL, 0);
    if (here == NULL) {
        return mem_text(path);
    }
    const size_t size = strlen(here) + strlen(path) + 2;
    char *whole = mem_new(size, 1);
    snprintf(whole, size, "%s/%s", here, path);
    free(here);
    return whole;
}

static struct concordat_ledger *open_ledger(const char *profile,
                                            const struct concordat_signer *signer,
                                            struct concordat_error **error)
{
    if (!error_unless_given(error, profile, "profile")) {
        return NULL;
    }
    struct concordat_ledger *l = mem_new(1, sizeof *l);
    char *path = ledger_whole_path(profile);
    const bool open = connection_open(&l->connection, path, signer, error);
    free(path);
    if (!open) {
        free(l);
        return NULL;
    }
    l->signer = signer != NULL ? signer : l->connection.person;
    l->timeout_ns = TIMEOUT_NS;
    return l;
}

struct concordat_ledger *concordat_open(const char *profile, const char *as,
                                        struct concordat_error **error)
{
    struct concordat_ledger *l = open_ledger(profile, NULL, error);
    if (l != NULL && as != NULL && (l->signer = concordat_party(l, as, error)) == NULL) {
        concordat_close(l);
        return NULL;
    }
    return l;
}

struct concordat_ledger *concordat_open_with(const char *profile,
                                             const struct concordat_signer *signer,
                                             struct concordat_error **error)
{
    return error_unless_given(error, signer, "signer") ? open_ledger(profile, signer, error) : NULL;
}

void concordat_close(struct concordat_ledger *ledger)
{
    if (ledger == NULL) {
        return;
    }
    ledger_forget_contracts(ledger);
    connection_close(&ledger->connection);
    for (size_t i = 0; i < PROFILE_KEYS_MAX; i++) {
        concordat_signer_free(ledger->parties[i]);
    }
    free(ledger);
}

void concordat_set_timeout(struct concordat_ledger *ledger, uint32_t milliseconds)
{
    if (ledger != NULL) {
        ledger->timeout_ns = milliseconds == 0 ? TIMEOUT_NS : milliseconds * NS_PER_MS;
    }
}

const struct concordat_signer *concordat_party(struct concordat_ledger *ledger, const char *party,
                                               struct concordat_error **error)
{
    if (!error_unless_given(error, ledger, "ledger") || !error_unless_text(error, party, "party")) {
        return NULL;
    }
    const struct profile *p = &ledger->connection.s.profile;
    for (size_t i = 0; i < p->key_count; i++) {
        if (strcmp(p->keys[i].name, party) != 0) {
            continue;
        }
        if (ledger->parties[i] == NULL) {
            ledger->parties[i] = concordat_signer_from_file(party, p->keys[i].path, NULL, error);
        }
        return ledger->parties[i];
    }
    ERROR_SET(error, CONCORDAT_UNKNOWN_PARTY,
              "add its key file under \"parties\"; an institution registers a party with "
              "`concordat party add`",
              "%s: no key of '%s'", p->path, party);
    return NULL;
}

struct session *ledger_begin(struct concordat_ledger *l)
{
    connection_begin(&l->connection, l->timeout_ns);
    return &l->connection.s;
}

err ledger_contract(struct concordat_ledger *l, const char *name, struct law **ret)
{
    struct known_contract *known = l->contracts;
    while (known != NULL && strcmp(known->name, name) != 0) {
        known = known->next;
    }
    if (known == NULL) {
        known = mem_new(1, sizeof *known);
        snprintf(known->name, sizeof known->name, "%s", name);
        const err e = law_load(&l->connection.s, known->name, &known->law);
        if (failed(e)) {
            free(known);
            return e;
        }
        known->next = l->contracts;
        l->contracts = known;
    }
    *ret = &known->law;
    return err_ok();
}

void ledger_forget_contracts(struct concordat_ledger *l)
{
    while (l->contracts != NULL) {
        struct known_contract *known = l->contracts;
        l->contracts = known->next;
        law_done(&known->law);
        free(known);
    }
}

static bool is_method(const char *text)
{
    static const char SIGNS[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./";
    return text[0] == '/' && strlen(text) < 128 && text[strspn(text, SIGNS)] == '\0';
}

uint8_t *concordat_call(struct concordat_ledger *ledger, const char *method, const void *message,
                        size_t size, size_t *reply_size, struct concordat_error **error)
{
    struct bytes answer;
    uint8_t *reply = NULL;
    if (!error_unless_given(error, ledger, "ledger") ||
        !error_unless_text(error, method, "method") ||
        !error_unless_given(error, size == 0 ? "" : message, "message") ||
        !error_unless_given(error, reply_size, "reply_size")) {
        return NULL;
    }
    if (!is_method(method) || size > GRPC_MESSAGE_BYTES_MAX) {
        ERROR_MISUSE(error, "a method is named like %s, and its message has at most %d bytes",
                     METHOD_STATUS, GRPC_MESSAGE_BYTES_MAX);
        return NULL;
    }
    if (strcmp(method, METHOD_SUBMIT) == 0 || strcmp(strrchr(method, '/'), "/Watch") == 0) {
        ERROR_MISUSE(error, "%s is for concordat_request_send, or for concordat_watch_new", method);
        return NULL;
    }
    buf_put(&ledger_begin(ledger)->request, message, size);
    if (failed(connection_ask(&ledger->connection, method, &answer))) {
        connection_fail(&ledger->connection, CONNECTION_READS, error);
    } else {
        reply = mem_copy(answer.data, answer.size);
        *reply_size = answer.size;
    }
    connection_end(&ledger->connection);
    return reply;
}
