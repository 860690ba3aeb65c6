#include "input/iban.h"

#include <string.h>

#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define DIGITS "0123456789"

/* Countries of SEPA, each with the length of its IBANs. */
static const char EEA[] = "AT20 BE16 BG22 CY28 CZ24 DE22 DK18 EE20 ES24 FI18 FR27 GR27 HR21 HU28 "
                          "IE22 IS26 IT27 LI21 LT20 LU20 LV21 MT31 NL18 NO15 PL28 PT25 RO24 SE24 "
                          "SI19 SK24 ";
static const char OTHERS[] = "AD24 AL28 CH21 GB22 GI23 MC27 MD24 ME22 MK19 RS22 SM27 VA22 ";

void iban_compact(const char *text, char ret[IBAN_SIZE])
{
    size_t size = 0;
    for (; *text != '\0' && size < IBAN_SIZE - 1; text++) {
        char c = (char)(*text >= 'a' && *text <= 'z' ? *text - 'a' + 'A' : *text);
        if (strchr(CAPITALS DIGITS, c) != NULL) {
            ret[size++] = c;
        }
    }
    ret[size] = '\0';
}

static size_t length_in(const char *countries, const char *iban)
{
    for (; *countries != '\0'; countries += 5) {
        if (strncmp(countries, iban, 2) == 0) {
            return (size_t)(countries[2] - '0') * 10 + (size_t)(countries[3] - '0');
        }
    }
    return 0;
}

bool iban_has_prefix(const char *id)
{
    return strspn(id, CAPITALS) == 2 && strspn(id + 2, DIGITS) >= 2;
}

int iban_remainder(const char *id, size_t body)
{
    size_t size = strlen(id);
    int rest = 0;
    for (size_t i = body; i < size + 4; i++) {
        char c = id[i % size];
        rest = (c <= '9' ? rest * 10 + (c - '0') : rest * 100 + (c - 'A' + 10)) % 97;
    }
    return rest;
}

const char *iban_parse(const char *text, char ret[IBAN_SIZE])
{
    iban_compact(text, ret);
    if (strncmp(ret, "IBAN", 4) == 0) {
        memmove(ret, ret + 4, IBAN_SIZE - 4);
    }
    if (!iban_has_prefix(ret)) {
        return "no IBAN: it begins with a country and two digits, as FR76";
    }
    size_t length = length_in(EEA, ret) + length_in(OTHERS, ret);
    if (length == 0) {
        return "this IBAN is of no country of SEPA";
    }
    if (strlen(ret) != length) {
        return strlen(ret) < length ? "this IBAN is too short for its country"
                                    : "this IBAN is too long for its country";
    }
    return iban_remainder(ret, 4) == 1 ? NULL
                                       : "the check digits of this IBAN do not fit: it is mistyped";
}

bool iban_in_eea(const char *iban)
{
    return length_in(EEA, iban) > 0;
}
