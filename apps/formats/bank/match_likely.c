#include "apps/formats/bank/match_likely.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/formats/bank/match_payer.h"
#include "base/compare.h"

/* The payments that wait with one account, or with one name. */
struct sharing {
    struct match_item *item;
    struct sharing *next;
};

enum { WORDS_MAX = SEPA_NAME_SIZE / 2 + 1 };

/* Banks drop middle names, and people write initials. */
enum shortening { WHOLE_NAME, WORD_OMITTED, WORD_ABBREVIATED };

/* "MARTIN, Léa" and "Lea Martin" both become "lea martin ". The shortening applies to the word at
 * `index`. The result is empty if there is no such word, or if fewer than two would remain. */
static struct bytes name_key(const char *name, enum shortening shortening, size_t index,
                             char ret[SEPA_NAME_SIZE + 1])
{
    char plain[SEPA_NAME_SIZE];
    char *words[WORDS_MAX];
    size_t count = 0;
    size_t size = 0;
    (void)sepa_text(name, plain, sizeof plain);
    for (char *at = plain; *at != '\0'; at++) {
        *at = isalnum((uint8_t)*at) ? (char)tolower((uint8_t)*at) : '\0';
        if (*at != '\0' && (at == plain || at[-1] == '\0')) {
            words[count++] = at;
        }
    }
    const size_t count_min = shortening == WORD_OMITTED ? 3 : 2;
    if (shortening != WHOLE_NAME && (count < count_min || index >= count)) {
        return bytes_of(ret, 0);
    }
    if (shortening == WORD_OMITTED) {
        words[index] = words[--count];
    } else if (shortening == WORD_ABBREVIATED) {
        words[index][1] = '\0';
    }
    qsort((void *)words, count, sizeof *words, compare_texts);
    for (size_t i = 0; i < count; i++) {
        memcpy(ret + size, words[i], strlen(words[i]));
        size += strlen(words[i]);
        ret[size++] = ' ';
    }
    return bytes_of(ret, size);
}

static void suggest(struct match_item *item, const char *who)
{
    size_t at = 0;
    while (at < MATCH_LIKELY_MAX && item->likely[at] != NULL &&
           strcmp(item->likely[at], who) != 0) {
        at++;
    }
    if (at < MATCH_LIKELY_MAX) {
        item->likely[at] = who;
    }
}

static void index_waiting(struct match *m, struct map *index, struct bytes key,
                          struct match_item *item)
{
    if (key.size > 0) {
        struct sharing *added = arena_new(&m->arena, 1, sizeof *added);
        added->item = item;
        added->next = map_put(index, key, added);
    }
}

static void suggest_to_all(struct match *m, const struct match_contract *c, const struct sharing *s,
                           const char *who)
{
    for (; s != NULL; s = s->next) {
        suggest(s->item,
                m->contract_count == 1 ? who : arena_printf(&m->arena, "%s/%s", c->name, who));
    }
}

static void suggest_by_name(struct match *m, const struct match_contract *c,
                            const struct map *index, const char *name, const char *who)
{
    char text[SEPA_NAME_SIZE + 1];
    suggest_to_all(m, c, map_get(index, name_key(name, WHOLE_NAME, 0, text)), who);
    for (enum shortening how = WORD_OMITTED; how <= WORD_ABBREVIATED; how++) {
        struct bytes key = name_key(name, how, 0, text);
        for (size_t word = 1; key.size > 0; key = name_key(name, how, word++, text)) {
            suggest_to_all(m, c, map_get(index, key), who);
        }
    }
}

static void suggest_holders(struct match *m, const struct match_contract *c,
                            const struct map *index, bool by_name)
{
    for (size_t i = 0; i < (c->holders_pay ? c->holder_count : c->document_count); i++) {
        const char *holder = c->holders_pay ? c->holders[i].party : c->documents[i].holder;
        const char *who = c->holders_pay ? holder : c->documents[i].who;
        const struct sepa_holder *h =
            holder == NULL ? NULL : map_get(&c->by_party, bytes_text(holder));
        if (h == NULL) {
            continue;
        }
        if (!by_name) {
            suggest_to_all(m, c, map_get(index, bytes_text(h->iban)), who);
            continue;
        }
        suggest_by_name(m, c, index, h->name, who);
        suggest_by_name(m, c, index, h->person == NULL ? "" : h->person, who);
    }
}

struct suggesting {
    struct match *match;
    struct match_item *item;
};

static void suggest_named(void *suggesting, const struct match_contract *c, const char *who)
{
    const struct suggesting *s = suggesting;
    suggest_to_all(s->match, c, &(struct sharing){.item = s->item}, who);
}

/* Some tables have the payer only in the text, so any two words in a row may be her name. */
static void index_names_in_text(struct match *m, struct map *index, struct match_item *item)
{
    char pair[SEPA_NAME_SIZE];
    char key[SEPA_NAME_SIZE + 1];
    for (const char *first = item->payment->text; strchr(first, ' ') != NULL;) {
        const char *second = strchr(first, ' ') + 1;
        const size_t size = (size_t)(second - first) + strcspn(second, " ");
        (void)snprintf(pair, sizeof pair, "%.*s", (int)size, first);
        index_waiting(m, index, name_key(pair, WHOLE_NAME, 0, key), item);
        first = second;
    }
}

void match_likely_mark(struct match *m)
{
    char key[SEPA_NAME_SIZE + 1];
    struct map by_iban;
    struct map by_name;
    map_init(&by_iban, 0, 0);
    map_init(&by_name, 0, 0);
    for (size_t i = 0; i < m->waiting_count; i++) {
        struct match_item *item = m->waiting[i];
        const struct payer named = match_payer_by_text(m, item->payment);
        if (named.who != NULL || named.suggested != NULL) {
            suggest(item, named.who != NULL ? named.who : named.suggested);
        } else {
            match_payer_each_named(
                m, item->payment,
                &(struct name_visitor){suggest_named, &(struct suggesting){m, item}});
        }
        if (item->payment->name[0] == '\0') {
            index_names_in_text(m, &by_name, item);
        }
        index_waiting(m, &by_iban, bytes_text(item->payment->iban), item);
        index_waiting(m, &by_name, name_key(item->payment->name, WHOLE_NAME, 0, key), item);
    }
    for (size_t i = 0; i < m->contract_count && by_iban.count > 0; i++) {
        suggest_holders(m, &m->contracts[i], &by_iban, false);
    }
    for (size_t i = 0; i < m->contract_count && by_name.count > 0; i++) {
        suggest_holders(m, &m->contracts[i], &by_name, true);
    }
    map_done(&by_name);
    map_done(&by_iban);
}
