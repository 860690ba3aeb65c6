/* SoftHSM, as some hardware answers: a BIT STRING point, and a user who is logged in already. */
#include <dlfcn.h>
#include <string.h>

#include <p11-kit/pkcs11.h>

#define REAL_MODULE "/usr/lib/softhsm/libsofthsm2.so"

enum { KEY_SIZE = 32, OCTET_STRING_SIZE = KEY_SIZE + 2 };

static CK_FUNCTION_LIST *real;
static CK_FUNCTION_LIST changed;

static CK_RV get_attribute(CK_SESSION_HANDLE session, CK_OBJECT_HANDLE object, CK_ATTRIBUTE *one,
                           CK_ULONG count)
{
    const CK_RV result = real->C_GetAttributeValue(session, object, one, count);
    if (result == CKR_OK && one->type == CKA_EC_POINT && one->ulValueLen == OCTET_STRING_SIZE) {
        unsigned char *point = one->pValue;
        memmove(point + 3, point + 2, KEY_SIZE);
        memcpy(point, (unsigned char[]){0x03, KEY_SIZE + 1, 0}, 3);
        one->ulValueLen++;
    }
    return result;
}

static CK_RV log_in(CK_SESSION_HANDLE session, CK_USER_TYPE user, CK_UTF8CHAR *pin, CK_ULONG size)
{
    const CK_RV result = real->C_Login(session, user, pin, size);
    return result == CKR_OK ? CKR_USER_ALREADY_LOGGED_IN : result;
}

CK_RV C_GetFunctionList(CK_FUNCTION_LIST **ret)
{
    CK_C_GetFunctionList get = NULL;
    *(void **)&get = dlsym(dlopen(REAL_MODULE, RTLD_NOW), "C_GetFunctionList");
    const CK_RV result = get(&real);
    changed = *real;
    changed.C_GetAttributeValue = get_attribute;
    changed.C_Login = log_in;
    *ret = &changed;
    return result;
}
