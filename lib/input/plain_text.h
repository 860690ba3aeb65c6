/* Makes a user's text safe to show in a terminal or a document. */
#ifndef INPUT_PLAIN_TEXT_H
#define INPUT_PLAIN_TEXT_H

#include "base/arena.h"

/* Returns a copy in the arena, without the characters that are invisible, control a device or
 * change the direction of writing. Line feeds stay. */
const char *plain_text(struct arena *a, const char *text);

#endif
