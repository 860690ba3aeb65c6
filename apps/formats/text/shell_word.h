/* Quotes other people's text in a printed command, which a user may paste into a shell. */
#ifndef APPS_FORMATS_TEXT_SHELL_WORD_H
#define APPS_FORMATS_TEXT_SHELL_WORD_H

#include "base/arena.h"

/* The text itself if it needs no quotes. */
const char *shell_word(struct arena *a, const char *text);

#endif
