#include "cli/prompt.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#ifdef HAVE_LIBEDIT
#include <locale.h>

#include <editline/readline.h>
#endif

struct prompt prompt_of_file(FILE *file, const char *name)
{
    return (struct prompt){file, name, file == stdin && isatty(STDIN_FILENO) == 1, 0};
}

char *prompt_next(struct prompt *in, const char *prompt)
{
    char *line = NULL;
    size_t room = 0;
    in->number++;
    (void)fflush(stdout);
#ifdef HAVE_LIBEDIT
    if (in->terminal && isatty(STDOUT_FILENO) == 1) {
        (void)setlocale(LC_CTYPE, "C.UTF-8"); /* in another, letters with accents are dropped */
        line = readline(prompt);
        (void)setlocale(LC_CTYPE, "C");
        if (line != NULL && line[0] != '\0') {
            (void)add_history(line);
        }
        return line;
    }
#endif
    if (in->terminal) {
        (void)fputs(prompt, stderr);
    }
    ssize_t size = getline(&line, &room, in->file);
    if (size < 0) {
        free(line);
        return NULL;
    }
    for (ssize_t i = 0; i < size; i++) {
        line[i] = line[i] == '\0' ? '\x7F' : line[i]; /* nothing behind it is lost unsaid */
    }
    while (size > 0 && (line[size - 1] == '\n' || line[size - 1] == '\r')) {
        line[--size] = '\0';
    }
    if (in->number == 1 && strncmp(line, "\xEF\xBB\xBF", 3) == 0) {
        memmove(line, line + 3, (size_t)size - 2);
    }
    return line;
}
