#include "apps/care/caseload/names.h"

#include "apps/formats/list/members.h"
#include "base/hex.h"
#include "crypto/sha256.h"

enum { ID_NUMBER_BYTES_MAX = 20, ID_LETTERS_MAX = 6, FUNDER_HASH_BYTES = 5 };

static_assert((2 * FUNDER_HASH_BYTES) + 1 + ID_NUMBER_BYTES_MAX <= CASE_BUDGET_ID_MAX,
              "every number fits behind the hash");

const char *case_party(struct arena *a, const char *funder, char letter, struct bytes number)
{
    char plain[MEMBER_NUMBER_BYTES_MAX + 1];
    return member_number_read(number, MEMBER_NUMBER_LETTERS_MAX, plain, sizeof plain)
               ? arena_printf(a, "%s.%c%s", funder, letter, plain)
               : NULL;
}

const char *case_id(struct arena *a, const char *funder, struct bytes number, size_t size_max)
{
    char plain[ID_NUMBER_BYTES_MAX + 1];
    char hash[(2 * FUNDER_HASH_BYTES) + 1];
    uint8_t digest[SHA256_SIZE];
    if (!member_number_read(number, ID_LETTERS_MAX, plain, sizeof plain)) {
        return NULL;
    }
    if (strlen(funder) + 1 + strlen(plain) <= size_max) {
        return arena_printf(a, "%s.%s", funder, plain);
    }
    sha256(funder, strlen(funder), digest);
    hex_encode(bytes_of(digest, FUNDER_HASH_BYTES), hash);
    return arena_printf(a, "%s.%s", hash, plain);
}

const char *case_name(struct arena *a, const char *funder, enum case_subject subject,
                      struct bytes number)
{
    return subject <= OF_CAREGIVER
               ? case_party(a, funder, "crz"[subject], number)
               : case_id(a, funder, number,
                         subject == OF_BUDGET ? CASE_BUDGET_ID_MAX : CASE_AGREEMENT_ID_MAX);
}

const char *case_kind_of_care(struct bytes text)
{
    static const char *const KINDS[][2] = {
        {"personal_care", "personal care|persoonlijke verzorging|korperpflege|soins personnels"},
        {"guidance", "guidance|individual support|begeleiding|betreuung|accompagnement"},
        {"nursing", "nursing|verpleging|behandlungspflege|soins infirmiers"},
        {"day_care", "day care|dagbesteding|tagespflege|accueil de jour"},
        {"household", "household|household help|huishoudelijke hulp|haushaltshilfe|aide menagere"},
        {"respite", "respite|respite care|logeeropvang|kurzzeitpflege|accueil de repit"},
    };
    for (size_t i = 0; i < sizeof KINDS / sizeof *KINDS; i++) {
        if (list_text_is(text, KINDS[i][1])) {
            return KINDS[i][0];
        }
    }
    return NULL;
}
