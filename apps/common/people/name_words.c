#include "apps/common/people/name_words.h"

#include <stdlib.h>
#include <string.h>

#include <utf8proc.h>

/* Unicode does not decompose these. */
static const struct {
    utf8proc_int32_t letter;
    const char *plain;
} LETTERS[] = {{0xe6, "ae"}, {0xf0, "d"},  {0xf8, "o"},  {0xfe, "th"}, {0x111, "d"},
               {0x127, "h"}, {0x131, "i"}, {0x142, "l"}, {0x153, "oe"}};

static bool is_word_character(utf8proc_int32_t c)
{
    const utf8proc_category_t category = utf8proc_category(c);
    return (category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_LO &&
            category != UTF8PROC_CATEGORY_LM) ||
           category == UTF8PROC_CATEGORY_ND;
}

static void append(char word[NAME_WORD_SIZE], utf8proc_int32_t c)
{
    char text[8] = "";
    (void)utf8proc_encode_char(c, (utf8proc_uint8_t *)text);
    for (size_t i = 0; i < sizeof LETTERS / sizeof *LETTERS; i++) {
        if (LETTERS[i].letter == c) {
            memcpy(text, LETTERS[i].plain, strlen(LETTERS[i].plain) + 1);
        }
    }
    const size_t size = strlen(word);
    if (size + strlen(text) < NAME_WORD_SIZE) {
        memcpy(word + size, text, strlen(text) + 1);
    }
}

static void end_word(struct name_words *words, char word[NAME_WORD_SIZE])
{
    bool is_new = word[0] != '\0' && words->count < NAME_WORDS_MAX;
    for (size_t i = 0; is_new && i < words->count; i++) {
        is_new = strcmp(words->list[i], word) != 0;
    }
    if (is_new) {
        memcpy(words->list[words->count++], word, NAME_WORD_SIZE);
    }
    word[0] = '\0';
}

static struct name_words words_of(const char *text, bool also_joined)
{
    struct name_words words = {.count = 0};
    char word[NAME_WORD_SIZE] = "";
    char joined[NAME_WORD_SIZE] = "";
    utf8proc_uint8_t *folded = NULL;
    const utf8proc_ssize_t size =
        utf8proc_map((const utf8proc_uint8_t *)text, 0, &folded,
                     UTF8PROC_NULLTERM | UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT | UTF8PROC_CASEFOLD |
                         UTF8PROC_STRIPMARK | UTF8PROC_IGNORE);
    for (utf8proc_ssize_t at = 0; at <= size;) {
        utf8proc_int32_t c = ' ';
        at += at < size ? utf8proc_iterate(folded + at, size - at, &c) : 1;
        if (is_word_character(c)) {
            append(word, c);
            append(joined, c);
            continue;
        }
        end_word(&words, word);
        if (also_joined && (c == ' ' || c == ',')) {
            end_word(&words, joined);
        }
    }
    free(folded);
    return words;
}

struct name_words name_words_of_name(const char *name)
{
    return words_of(name, true);
}

struct name_words name_words_of_search(const char *text)
{
    return words_of(text, false);
}

bool name_words_match(const struct name_words *search, const char *name)
{
    const struct name_words words = name_words_of_name(name);
    bool all = search->count > 0;
    for (size_t i = 0; all && i < search->count; i++) {
        all = false;
        for (size_t k = 0; !all && k < words.count; k++) {
            all = strncmp(words.list[k], search->list[i], strlen(search->list[i])) == 0;
        }
    }
    return all;
}
