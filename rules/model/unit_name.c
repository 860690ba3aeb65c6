#include "rules/model/unit_name.h"

#include <string.h>

#include "base/require.h"

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* 0 if no word starts here. */
static size_t word_size(const char *text)
{
    return strspn(text, LETTERS) == 0 ? 0 : strspn(text, LETTERS "0123456789_");
}

bool unit_name_is_valid(const char *text)
{
    require(text != NULL);
    const size_t above = word_size(text);
    const size_t below = text[above] == '/' ? word_size(text + above + 1) : 0;
    return above > 0 && text[below == 0 ? above : above + 1 + below] == '\0';
}
