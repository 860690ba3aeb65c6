/* The words of a name, as a search compares them: without accents, case and punctuation. */
#ifndef APPS_COMMON_PEOPLE_NAME_WORDS_H
#define APPS_COMMON_PEOPLE_NAME_WORDS_H

#include <stddef.h>

enum { NAME_WORDS_MAX = 16, NAME_WORD_SIZE = 32 }; /* more is left out */

struct name_words {
    char list[NAME_WORDS_MAX][NAME_WORD_SIZE];
    size_t count;
};

/* "O'Brien" has the words o, brien and obrien, so that each way of typing it finds the person. */
struct name_words name_words_of_name(const char *name);

struct name_words name_words_of_search(const char *text);

/* Whether each word of the search begins a word of the name. */
bool name_words_match(const struct name_words *search, const char *name);

#endif
