#include "apps/formats/text/shell_word.h"

#include <string.h>

const char *shell_word(struct arena *a, const char *text)
{
    static const char PLAIN[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789./_-=@";
    if (text[strspn(text, PLAIN)] == '\0') {
        return text;
    }
    const char *word = "'";
    for (const char *c = text; *c != '\0'; c++) {
        word = *c == '\'' ? arena_printf(a, "%s'\\''", word) : arena_printf(a, "%s%c", word, *c);
    }
    return arena_printf(a, "%s'", word);
}
