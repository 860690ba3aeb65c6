#include "cli/common/pkcs11_token.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <p11-kit/p11-kit.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "cli/common/passphrase.h"
#include "crypto/keyfile.h"

err pkcs11_token_check(const struct pkcs11_token *t, CK_RV result, const char *action,
                       struct errtext *reterr)
{
    return result == CKR_OK ? err_ok()
                            : err_fail(reterr, ERR_IO, "%s: cannot %s: %s", t->name, action,
                                       p11_kit_strerror(result));
}

static err parse_uri(const char *text, P11KitUri *uri, struct errtext *reterr)
{
    const int result = p11_kit_uri_parse(text, P11_KIT_URI_FOR_ANY, uri);
    if (result != P11_KIT_URI_OK || p11_kit_uri_any_unrecognized(uri)) {
        return err_fail(reterr, ERR_INVALID,
                        "invalid PKCS#11 URI (%s); write 'pkcs11:token=LABEL;object=LABEL'",
                        result == P11_KIT_URI_OK ? "unknown attribute or value"
                                                 : p11_kit_uri_message(result));
    }
    if (p11_kit_uri_get_pin_value(uri) != NULL) {
        return err_fail(reterr, ERR_INVALID,
                        "pin-value in a PKCS#11 URI would expose the PIN; use pin-source=FILE, or "
                        "neither to be prompted");
    }
    return err_ok();
}

/* The module that the URI names goes to named[0]; without one, *ret lists all registered. */
static err load_modules(P11KitUri *uri, CK_FUNCTION_LIST **named, CK_FUNCTION_LIST ***ret,
                        struct errtext *reterr)
{
    static CK_FUNCTION_LIST **registered;
    const char *path = p11_kit_uri_get_module_path(uri);
    const char *name = p11_kit_uri_get_module_name(uri);
    p11_kit_be_quiet();
    *ret = named;
    if (path != NULL) {
        named[0] = p11_kit_module_load(path, 0);
        return named[0] != NULL && p11_kit_module_initialize(named[0]) == CKR_OK
                   ? err_ok()
                   : err_fail(reterr, ERR_IO, "cannot load the PKCS#11 module %s: %s", path,
                              p11_kit_message() != NULL ? p11_kit_message() : "no reason given");
    }
    if (registered == NULL) {
        registered = p11_kit_modules_load_and_initialize(0);
    }
    if (name != NULL) {
        named[0] = p11_kit_module_for_name(registered, name);
    } else if (registered != NULL) {
        *ret = registered;
    }
    return err_ok();
}

static void set_name(struct pkcs11_token *t, const CK_TOKEN_INFO *info)
{
    snprintf(t->name, sizeof t->name, "token '%.*s'",
             (int)p11_kit_space_strlen(info->label, sizeof info->label), (const char *)info->label);
}

/* Returns how many of the module's tokens match, and takes the last. */
static size_t match_tokens(struct pkcs11_token *t, CK_FUNCTION_LIST *module, CK_SLOT_ID *ret)
{
    const CK_SLOT_ID wanted = p11_kit_uri_get_slot_id(t->uri);
    CK_INFO library;
    CK_ULONG count = 0;
    size_t matches = 0;
    if (module->C_GetInfo(&library) != CKR_OK || !p11_kit_uri_match_module_info(t->uri, &library) ||
        module->C_GetSlotList(CK_TRUE, NULL, &count) != CKR_OK) {
        return 0;
    }
    CK_SLOT_ID *slots = mem_new(count + 1, sizeof *slots);
    const bool listed = module->C_GetSlotList(CK_TRUE, slots, &count) == CKR_OK;
    for (size_t i = 0; listed && i < count; i++) {
        CK_SLOT_INFO slot;
        CK_TOKEN_INFO token;
        if ((wanted == (CK_SLOT_ID)-1 || wanted == slots[i]) &&
            module->C_GetSlotInfo(slots[i], &slot) == CKR_OK &&
            module->C_GetTokenInfo(slots[i], &token) == CKR_OK &&
            (token.flags & CKF_TOKEN_INITIALIZED) != 0 &&
            p11_kit_uri_match_slot_info(t->uri, &slot) &&
            p11_kit_uri_match_token_info(t->uri, &token)) {
            matches++;
            set_name(t, &token);
            t->flags = token.flags;
            t->module = module;
            *ret = slots[i];
        }
    }
    free(slots);
    return matches;
}

static err find_slot(struct pkcs11_token *t, CK_FUNCTION_LIST **modules, CK_SLOT_ID *ret,
                     struct errtext *reterr)
{
    size_t count = 0;
    set_name(t, p11_kit_uri_get_token_info(t->uri));
    for (; *modules != NULL; modules++) {
        count += match_tokens(t, *modules, ret);
    }
    if (count == 0) {
        return err_fail(reterr, ERR_NOT_FOUND,
                        "%s is not present; connect it and check `p11-kit list-modules`, or add "
                        "?module-path=FILE to the URI",
                        t->name);
    }
    return count == 1
               ? err_ok()
               : err_fail(reterr, ERR_INVALID,
                          "%zu tokens match the URI; add token=LABEL or serial=NUMBER", count);
}

err pkcs11_token_open(const char *uri, bool writable, struct pkcs11_token *ret,
                      struct errtext *reterr)
{
    CK_FUNCTION_LIST *named[2] = {NULL, NULL};
    CK_FUNCTION_LIST **modules = NULL;
    const CK_FLAGS flags = CKF_SERIAL_SESSION | (writable ? CKF_RW_SESSION : 0);
    *ret = (struct pkcs11_token){.uri = p11_kit_uri_new()};
    TRY(parse_uri(uri, ret->uri, reterr));
    TRY(load_modules(ret->uri, named, &modules, reterr));
    TRY(find_slot(ret, modules, &ret->slot, reterr));
    return pkcs11_token_check(
        ret, ret->module->C_OpenSession(ret->slot, flags, NULL, NULL, &ret->session),
        "open a session", reterr);
}

/* A byte order mark or a line ending must not cost one of the token's few attempts. */
static err read_pin_file(const char *source, struct buf *pin, struct errtext *reterr)
{
    const char *path = strncmp(source, "file:", 5) == 0 ? source + 5 : source;
    TRY(keyfile_read_secret(path, pin, reterr));
    buf_consume(pin, pin->size - utf8_without_mark(buf_bytes(pin)).size);
    while (pin->size > 0 &&
           (pin->data[pin->size - 1] == '\n' || pin->data[pin->size - 1] == '\r')) {
        pin->size--;
    }
    bool plain = pin->size > 0;
    for (size_t i = 0; i < pin->size; i++) {
        plain = plain && pin->data[i] >= ' ';
    }
    return plain ? err_ok()
                 : err_fail(reterr, ERR_INVALID, "%s must hold the PIN as one line of UTF-8", path);
}

/* A key with CKA_ALWAYS_AUTHENTICATE needs the PIN for each signature of one command. */
static struct typed_pin {
    struct typed_pin *next;
    const CK_FUNCTION_LIST *module;
    CK_SLOT_ID slot;
    struct buf pin;
} *typed_pins;

static void wipe_typed_pins(void)
{
    for (struct typed_pin *p = typed_pins; p != NULL; p = p->next) {
        keyfile_wipe(&p->pin);
    }
}

static err ask_pin_once(const struct pkcs11_token *t, struct buf *pin, struct errtext *reterr)
{
    for (const struct typed_pin *p = typed_pins; p != NULL; p = p->next) {
        if (p->module == t->module && p->slot == t->slot) {
            buf_put_bytes(pin, buf_bytes(&p->pin));
            return err_ok();
        }
    }
    TRY(passphrase_ask_pin(t->name, pin, reterr));
    if (typed_pins == NULL) {
        (void)atexit(wipe_typed_pins);
    }
    struct typed_pin *typed = mem_new(1, sizeof *typed);
    *typed = (struct typed_pin){.next = typed_pins, .module = t->module, .slot = t->slot};
    buf_init(&typed->pin, PASSPHRASE_BYTES_MAX);
    buf_put_bytes(&typed->pin, buf_bytes(pin));
    typed_pins = typed;
    return err_ok();
}

static err get_pin(const struct pkcs11_token *t, struct buf *pin, struct errtext *reterr)
{
    const char *source = p11_kit_uri_get_pin_source(t->uri);
    if (source != NULL) {
        return read_pin_file(source, pin, reterr);
    }
    if ((t->flags & CKF_PROTECTED_AUTHENTICATION_PATH) != 0) {
        fprintf(stderr, "Enter the PIN of %s on its keypad.\n", t->name);
        return err_ok();
    }
    return ask_pin_once(t, pin, reterr);
}

static bool is_logged_in(const struct pkcs11_token *t)
{
    CK_SESSION_INFO info;
    return (t->flags & CKF_LOGIN_REQUIRED) == 0 ||
           (t->module->C_GetSessionInfo(t->session, &info) == CKR_OK &&
            (info.state == CKS_RO_USER_FUNCTIONS || info.state == CKS_RW_USER_FUNCTIONS));
}

err pkcs11_token_login(const struct pkcs11_token *t, CK_USER_TYPE user, struct errtext *reterr)
{
    static CK_RV result = CKR_OK;
    if (user == CKU_USER && is_logged_in(t)) {
        return err_ok();
    }
    if (result == CKR_OK) {
        struct buf pin;
        buf_init(&pin, PASSPHRASE_BYTES_MAX);
        const err e = get_pin(t, &pin, reterr);
        result = failed(e) ? CKR_OK : t->module->C_Login(t->session, user, pin.data, pin.size);
        if (result == CKR_USER_ALREADY_LOGGED_IN) {
            result = CKR_OK;
        }
        keyfile_wipe(&pin);
        TRY(e);
    }
    if (result == CKR_PIN_INCORRECT || result == CKR_PIN_LEN_RANGE) {
        return err_fail(reterr, ERR_DENIED,
                        "%s: wrong PIN; check it before you retry, as further failures may lock "
                        "the token",
                        t->name);
    }
    return pkcs11_token_check(t, result, "log in", reterr);
}
