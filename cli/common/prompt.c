#include "cli/common/prompt.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/require.h"
#include "base/utf8.h"

#ifdef HAVE_LIBEDIT
#include <histedit.h>
#include <locale.h>

enum { HISTORY_LINES = 1000 };

struct editor {
    EditLine *line;
    History *history;
    const char *words;
};

static const char *words_of(EditLine *line)
{
    struct editor *e = NULL;
    (void)el_get(line, EL_CLIENTDATA, &e);
    return e->words;
}

static struct editor *editor_new(void)
{
    HistEvent event;
    struct editor *e = mem_new(1, sizeof *e);
    (void)setlocale(LC_CTYPE, "C.UTF-8"); /* in the locale C letters with accents are dropped */
    e->line = el_init("concordat", stdin, stderr, stderr);
    e->history = history_init();
    require(e->line != NULL);
    require(e->history != NULL);
    (void)history(e->history, &event, H_SETSIZE, HISTORY_LINES);
    (void)el_set(e->line, EL_CLIENTDATA, e);
    (void)el_set(e->line, EL_PROMPT, words_of);
    (void)el_set(e->line, EL_EDITOR, "emacs");
    (void)el_set(e->line, EL_SIGNAL, 1);
    (void)el_set(e->line, EL_HIST, history, e->history);
    return e;
}

static void editor_free(struct editor *e)
{
    if (e != NULL) {
        el_end(e->line);
        history_end(e->history);
        free(e);
    }
}

static char *editor_read(struct editor *e, const char *words)
{
    HistEvent event;
    int count = 0;
    e->words = words;
    const char *line = el_gets(e->line, &count);
    if (line != NULL && count > 1) {
        (void)history(e->history, &event, H_ENTER, line);
    }
    return line == NULL ? NULL : mem_text(line);
}
#endif

static char *read_plain(struct prompt *in, const char *words)
{
    char *line = NULL;
    size_t room = 0;
    if (in->terminal) {
        (void)fputs(words, stderr);
    }
    const ssize_t size = getline(&line, &room, in->file);
    if (size < 0) {
        free(line);
        return NULL;
    }
    for (ssize_t i = 0; i < size; i++) {
        if (line[i] == '\0') {
            line[i] = '\xFF'; /* no UTF-8: what stands behind it is not lost unsaid */
        }
    }
    return line;
}

static char *read_line(struct prompt *in, const char *words)
{
#ifdef HAVE_LIBEDIT
    if (in->editor != NULL) {
        return editor_read(in->editor, words);
    }
#endif
    return read_plain(in, words);
}

void prompt_init(struct prompt *in, FILE *file, const char *name)
{
    *in = (struct prompt){.file = file, .name = name};
    in->terminal = file == stdin && isatty(STDIN_FILENO) == 1;
#ifdef HAVE_LIBEDIT
    in->editor = in->terminal && isatty(STDERR_FILENO) == 1 ? editor_new() : NULL;
#endif
}

void prompt_done(struct prompt *in)
{
#ifdef HAVE_LIBEDIT
    editor_free(in->editor);
#endif
    in->editor = NULL;
}

static void interrupt(int number)
{
}

char *prompt_next(struct prompt *in, const char *words)
{
    const struct sigaction drops = {.sa_handler = interrupt};
    struct sigaction before;
    in->number++;
    (void)fflush(stdout);
    (void)sigaction(SIGINT, in->terminal ? &drops : NULL, &before);
    errno = 0;
    char *line = read_line(in, words);
    in->dropped = line == NULL && in->terminal && errno == EINTR;
    (void)sigaction(SIGINT, &before, NULL);
    if (in->dropped) {
        clearerr(in->file);
        (void)fputs("\n", stderr);
        return mem_text("");
    }
    size_t size = line == NULL ? 0 : strlen(line);
    while (size > 0 && (line[size - 1] == '\n' || line[size - 1] == '\r')) {
        line[--size] = '\0';
    }
    if (in->number == 1) {
        const struct bytes text = utf8_without_mark(bytes_text(line));
        memmove(line, text.data, text.size + 1);
    }
    return line;
}
