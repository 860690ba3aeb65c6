#include "apps/formats/table/code_page.h"

#include <ctype.h>
#include <iconv.h>

#include "base/require.h"

enum { BLOCK_BYTES = 4096 };

/* The bytes that are letters in Windows-1250, and something else in Windows-1252. */
static const char DIFFERING[] =
    "\x8c\x8d\x8f\x9c\x9d\x9f\xa1\xa3\xa5\xaa\xaf\xb3\xb9\xba\xbc\xbe\xbf\xc0\xc3\xc5\xc6\xc8"
    "\xca\xcc\xcf\xd0\xd1\xd2\xd5\xd8\xd9\xdb\xde\xe0\xe3\xe5\xe6\xe8\xea\xec\xef\xf0\xf1\xf2"
    "\xf5\xf8\xf9\xfb\xfe";

struct word {
    char text[CODE_PAGE_WORD_MAX];
    size_t size;
    uint64_t line;
    bool differs;
};

/* Leaves *w at the first word that differs, or else at the end of the text. */
static void find_word(struct source *s, struct word *w)
{
    uint8_t block[BLOCK_BYTES];
    for (size_t size = 0; (size = source_bytes(s, block, sizeof block)) > 0;) {
        for (size_t i = 0; i < size; i++) {
            const uint8_t c = block[i];
            if (c >= 0x80 || isalpha(c)) {
                w->size %= sizeof w->text; /* of a longer word, the end is kept */
                w->text[w->size++] = (char)c;
                w->differs |= strchr(DIFFERING, c) != NULL;
            } else if (w->differs) {
                return;
            } else {
                w->size = 0;
                w->line += c == '\n';
            }
        }
    }
}

/* A byte that Windows-1252 lacks becomes a question mark, as it does in the cells. */
static void convert_example(struct source *s, struct word *w, struct code_page_check *to)
{
    char *in = w->text;
    char *out = to->example;
    size_t left = w->size;
    size_t room = sizeof to->example - 1;
    require(s->convert != NULL);
    while (iconv(s->convert, &in, &left, &out, &room) == (size_t)-1) {
        require(left > 0 && *in != '?');
        *in = '?';
    }
}

struct code_page_check code_page_check(struct source *s)
{
    struct word w = {.line = 1};
    struct code_page_check check = {0};
    if (s->encoding != SOURCE_CP1252) {
        return check;
    }
    source_rewind(s);
    find_word(s, &w);
    if (w.differs) {
        check.line = w.line;
        convert_example(s, &w, &check);
    }
    return check;
}
