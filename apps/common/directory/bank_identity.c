#include "apps/common/directory/bank_identity.h"

#include "input/json_access.h"

#include <ctype.h>
#include <stdio.h>

/* More than a name, or the text of a payment, can have. The rest is left out. */
enum { FOLDED_SIZE = 1024 };

/* Banks put these around a name, as in "M OU MME FAVRE". */
static const char TITLES[] = " m mr mrs ms mme mlle monsieur madame herr frau dhr mevr mw dr fam "
                             "and or et ou und oder en of ";

/* ---- folding ---- */

/* German banks write Müller as MUELLER, and others as MULLER. */
static void drop_umlaut_e(char *word)
{
    size_t size = 0;
    for (const char *at = word; *at != '\0'; at++) {
        if (*at != 'e' || size == 0 || strchr("aou", word[size - 1]) == NULL) {
            word[size++] = *at;
        }
    }
    word[size] = '\0';
}

/* "Favre, Inès" becomes " favre ines ". Each word lies between two spaces. */
static json_t *fold_words(const char *text)
{
    char folded[FOLDED_SIZE] = " ";
    while (*text != '\0') {
        char part[FOLDED_SIZE]; /* one at a time, since name_words has room for few words */
        const size_t size = strcspn(text, " ");
        snprintf(part, sizeof part, "%.*s", (int)size, text);
        text += size + strspn(text + size, " ");
        struct name_words words = name_words_of_search(part);
        for (size_t i = 0; i < words.count; i++) {
            const size_t used = strlen(folded);
            drop_umlaut_e(words.list[i]);
            if (used + strlen(words.list[i]) + 1 < sizeof folded) {
                snprintf(folded + used, sizeof folded - used, "%s ", words.list[i]);
            }
        }
    }
    return json_string(folded);
}

/* People type an IBAN with spaces, and in either case. */
static json_t *fold_like_iban(const char *text)
{
    char folded[FOLDED_SIZE];
    size_t size = 0;
    for (; *text != '\0' && size + 1 < sizeof folded; text++) {
        if (isalnum((unsigned char)*text)) {
            folded[size++] = (char)toupper((unsigned char)*text);
        }
    }
    return json_stringn(folded, size);
}

const char *const PAYMENT_IDS[PAYMENT_ID_COUNT] = {"end_to_end", "batch", "message", "mandate"};

static json_t *fold_id(const char *id)
{
    return json_pack("{so so}", "words", fold_words(id), "compact", fold_like_iban(id));
}

json_t *bank_identity_fold(const json_t *payment)
{
    json_t *ids = json_array();
    for (size_t i = 0; i < PAYMENT_ID_COUNT; i++) {
        if (json_get_text(payment, PAYMENT_IDS[i])[0] != '\0') {
            json_array_append_new(ids, fold_id(json_get_text(payment, PAYMENT_IDS[i])));
        }
    }
    return json_pack("{ss so so so so}", "iban", json_get_text(payment, "iban"), "name",
                     fold_words(json_get_text(payment, "name")), "text",
                     fold_words(json_get_text(payment, "text")), "compact_text",
                     fold_like_iban(json_get_text(payment, "text")), "ids", ids);
}

/* ---- her identity ---- */

struct bank_identity bank_identity_new(void)
{
    return (struct bank_identity){json_object(), json_object(), json_object()};
}

static void add_name(struct bank_identity *identity, const char *name)
{
    json_auto_t *folded = fold_words(name);
    if (json_string_length(folded) > 1) {
        json_object_set_new(identity->names, json_string_value(folded), json_true());
    }
}

void bank_identity_add(struct bank_identity *identity, struct index_versions versions)
{
    for (size_t i = 0; i < versions.count; i++) {
        const struct person *p = &versions.rows[i].person;
        char value[COMMITTED_VALUE_SIZE];
        const char *iban = committed_value(p, PEOPLE_IBAN, value);
        if (iban[0] != '\0') {
            json_object_set_new(identity->accounts, iban, json_true());
        }
        add_name(identity, p->cells[PEOPLE_NAME]);
        add_name(identity, p->cells[PEOPLE_HOLDER]);
    }
}

struct sharer_search {
    const json_t *parties;
    bool found;
};

static void check_sharer(void *context, const char *party)
{
    struct sharer_search *search = context;
    for (size_t i = 0; i < json_array_size(search->parties); i++) {
        if (strcmp(json_string_value(json_array_get(search->parties, i)), party) == 0) {
            return;
        }
    }
    search->found = true;
}

void bank_identity_check_shared(struct bank_identity *identity, struct list_index *list,
                                const char *iban, const json_t *parties)
{
    struct sharer_search search = {.parties = parties};
    if (json_object_get(identity->accounts, iban) != NULL) {
        index_each_with_iban(list, iban, check_sharer, &search);
    }
    if (search.found) {
        json_object_set_new(identity->shared, iban, json_true());
    }
}

void bank_identity_done(struct bank_identity *identity)
{
    json_decref(identity->accounts);
    json_decref(identity->shared);
    json_decref(identity->names);
    *identity = (struct bank_identity){0};
}

/* ---- comparing ---- */

/* How the words of one folded text occur in another. */
struct overlap {
    size_t whole;    /* words of several letters that it has */
    size_t initials; /* others, where one of the two texts has only the first letter */
    size_t missing;
};

/* `word` lies in a folded text, so the search includes the spaces around it. */
static bool has_word(const char *folded, const char *word, size_t size)
{
    return memmem(folded, strlen(folded), word - 1, size + 2) != NULL;
}

/* Titles count nowhere. */
static struct overlap find_overlap(const char *words, const char *other)
{
    struct overlap found = {0};
    for (const char *word = words + 1; *word != '\0'; word = strchr(word, ' ') + 1) {
        const size_t size = strcspn(word, " ");
        const char initial[] = {' ', word[0], size == 1 ? '\0' : ' ', '\0'};
        if (has_word(TITLES, word, size)) {
            continue;
        }
        if (size > 1 && has_word(other, word, size)) {
            found.whole++;
        } else if (strstr(other, initial) != NULL) {
            found.initials++;
        } else {
            found.missing++;
        }
    }
    return found;
}

/* In any order, and among other words. A long name may lack one, such as a middle name. */
static bool mentions(const char *text, const char *name)
{
    const struct overlap o = find_overlap(name, text);
    return o.whole > 0 && (o.missing == 0 || (o.missing == 1 && o.whole + o.initials > 1));
}

/* As "MME FAVRE" is of "Inès Favre". */
static bool is_part_of(const char *part, const char *name)
{
    const struct overlap o = find_overlap(part, name);
    return o.whole > 0 && o.missing == 0;
}

/* An id is short and often lacks spaces, as in "IFAVRE2027", so one word of her name is enough,
 * even within another. A shorter word would be in many ids by chance: it counts only on its own, or
 * together with the rest of the name. */
static bool id_has_name(const char *id, const char *name)
{
    enum { WITHIN_WORD_MIN = 4, OWN_WORD_MIN = 3 };
    size_t found = 0;
    size_t missing = 0;
    for (const char *word = name + 1; *word != '\0'; word = strchr(word, ' ') + 1) {
        const size_t size = strcspn(word, " ");
        if (size == 1 || has_word(TITLES, word, size)) {
            continue;
        }
        if (memmem(id, strlen(id), word, size) == NULL) {
            missing++;
        } else if (size >= WITHIN_WORD_MIN || (size >= OWN_WORD_MIN && has_word(id, word, size))) {
            return true;
        } else {
            found++;
        }
    }
    return found > 1 && missing == 0;
}

static bool has_account(const struct bank_identity *identity, const char *compact)
{
    const char *iban;
    const json_t *unused;
    json_object_foreach(identity->accounts, iban, unused)
    {
        if (strstr(compact, iban) != NULL) {
            return true;
        }
    }
    return false;
}

static bool is_in_folded_id(const struct bank_identity *identity, const json_t *folded)
{
    const char *name;
    const json_t *unused;
    json_object_foreach(identity->names, name, unused)
    {
        if (id_has_name(json_get_text(folded, "words"), name)) {
            return true;
        }
    }
    return has_account(identity, json_get_text(folded, "compact"));
}

bool bank_identity_is_in_id(const struct bank_identity *identity, const char *id)
{
    json_auto_t *folded = fold_id(id);
    const bool found = is_in_folded_id(identity, folded);
    return found;
}

enum payment_link bank_identity_link(const struct bank_identity *identity, const json_t *folded)
{
    const char *iban = json_get_text(folded, "iban");
    const char *payer = json_get_text(folded, "name");
    const char *key;
    const json_t *unused;
    if (json_object_get(identity->accounts, iban) != NULL) {
        return json_object_get(identity->shared, iban) == NULL ? PAYMENT_HERS : PAYMENT_MAY_BE_HERS;
    }
    json_object_foreach(identity->names, key, unused)
    {
        if (strcmp(payer, key) == 0 || mentions(payer, key) || is_part_of(payer, key) ||
            mentions(json_get_text(folded, "text"), key)) {
            return PAYMENT_MAY_BE_HERS;
        }
    }
    const json_t *ids = json_object_get(folded, "ids");
    for (size_t i = 0; i < json_array_size(ids); i++) {
        if (is_in_folded_id(identity, json_array_get(ids, i))) {
            return PAYMENT_MAY_BE_HERS;
        }
    }
    return has_account(identity, json_get_text(folded, "compact_text")) ? PAYMENT_MAY_BE_HERS
                                                                        : PAYMENT_NOT_HERS;
}
