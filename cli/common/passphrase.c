#include "cli/common/passphrase.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/require.h"
#include "crypto/keyfile.h"
#include "crypto/secret.h"

enum { KNOWN_MAX = 32, TRIES = 3, KEY_BYTES_MAX = 4096, FILE_BYTES_MAX = 64 << 10 };

static const char *named;             /* by the command line */
static struct bytes known[KNOWN_MAX]; /* secret_copy; what was typed or read so far */
static size_t known_count;
static bool file_read;

void passphrase_file(const char *path)
{
    named = path;
}

static const char *file_path(void)
{
    const char *path = named != NULL ? named : getenv("CONCORDAT_PASSPHRASE_FILE");
    return path == NULL || *path == '\0' ? NULL : path;
}

bool passphrase_file_named(void)
{
    return file_path() != NULL;
}

static void remember(struct bytes text)
{
    if (known_count < KNOWN_MAX) {
        known[known_count++] = secret_copy(text);
    }
}

/* ---- from a file ---- */

/* Read once: it may be a descriptor (/dev/fd/3), which gives its content only once. */
static err read_lines(struct errtext *reterr)
{
    struct buf text;
    if (file_read || file_path() == NULL) {
        return err_ok();
    }
    buf_init(&text, FILE_BYTES_MAX);
    err e = keyfile_read_secret(file_path(), &text, reterr);
    for (size_t at = 0; at < text.size;) {
        const uint8_t *line = text.data + at;
        const uint8_t *end = memchr(line, '\n', text.size - at);
        size_t size = end == NULL ? text.size - at : (size_t)(end - line);
        at += size + 1;
        size -= size > 0 && line[size - 1] == '\r';
        if (size > 0 && size <= PASSPHRASE_BYTES_MAX) {
            remember(bytes_of(line, size));
        }
    }
    keyfile_wipe(&text);
    file_read = !failed(e);
    return e;
}

/* ---- from a person ---- */

/* The terminal of the session, also when standard input is something else. */
static int terminal_open(void)
{
    int fd = open("/dev/tty", O_RDWR | O_CLOEXEC | O_NOCTTY);
    if (fd < 0 && isatty(STDIN_FILENO)) {
        fd = fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 3);
    }
    return fd;
}

bool passphrase_terminal(void)
{
    int fd = terminal_open();
    if (fd >= 0) {
        close(fd);
    }
    return fd >= 0;
}

static void say(int fd, const char *text)
{
    if (write(fd, text, strlen(text)) < 0) {
        return; /* whoever does not see the question will not answer it */
    }
}

/* Keys as a terminal that does not echo sends them. Returns how many octets; -1: given up. */
static ssize_t type_line(int fd, uint8_t text[PASSPHRASE_BYTES_MAX])
{
    enum { INTERRUPT = 3, END = 4, BACKSPACE = 8, KILL_LINE = 21, DELETE = 127 };
    ssize_t size = 0;
    for (;;) {
        uint8_t c = 0;
        ssize_t got = read(fd, &c, 1);
        if (got < 0 && errno == EINTR) {
            continue;
        }
        if (got <= 0 || c == INTERRUPT || (c == END && size == 0)) {
            return -1;
        }
        if (c == '\n' || c == '\r' || c == END) {
            return size;
        }
        if (c == KILL_LINE) {
            size = 0;
        } else if (c == BACKSPACE || c == DELETE) {
            while (size > 0 && (text[--size] & 0xc0) == 0x80) {
            } /* a whole character of UTF-8 */
        } else if (size < PASSPHRASE_BYTES_MAX) {
            text[size++] = c;
        }
    }
}

/* Asks once; the answer is in text. CANCELLED when the person gives up. */
static err ask(int fd, const char *question, const char *whose, uint8_t *text, size_t *ret_size,
               struct errtext *reterr)
{
    struct termios before;
    bool quiet = tcgetattr(fd, &before) == 0;
    struct termios now = before;
    now.c_lflag &= ~(tcflag_t)(ECHO | ICANON | ISIG);
    now.c_cc[VMIN] = 1;
    now.c_cc[VTIME] = 0;
    say(fd, question);
    say(fd, whose);
    say(fd, ": ");
    if (quiet) {
        (void)tcsetattr(fd, TCSANOW, &now); /* what was typed ahead counts */
    }
    ssize_t size = type_line(fd, text);
    if (quiet) {
        (void)tcsetattr(fd, TCSANOW, &before);
    }
    say(fd, "\n");
    *ret_size = size < 0 ? 0 : (size_t)size;
    return size < 0 ? err_fail(reterr, ERR_CANCELLED, "no passphrase was given") : err_ok();
}

static err nobody_to_ask(const char *whose, struct errtext *reterr)
{
    return err_fail(reterr, ERR_INVALID,
                    "%s: a passphrase is needed, and there is no terminal to ask on: give "
                    "--passphrase-file FILE (mode 0600; /dev/fd/N for a descriptor)",
                    whose);
}

/* ---- keys that are there ---- */

typedef err key_reader(struct bytes pem, struct bytes passphrase, void *ret,
                       struct errtext *reterr);

static err open_sign(struct bytes pem, struct bytes passphrase, void *ret, struct errtext *reterr)
{
    return sign_key_from_pem(pem, passphrase, ret, reterr);
}

static err open_cert(struct bytes pem, struct bytes passphrase, void *ret, struct errtext *reterr)
{
    return cert_key_from_pem(pem, passphrase, ret, reterr);
}

static err try_known(key_reader *reader, struct bytes pem, void *ret, struct errtext *reterr)
{
    err e = err_fail(reterr, ERR_DENIED, "no passphrase of %s opens the key", file_path());
    for (size_t i = known_count; i > 0 && err_is(e, ERR_DENIED); i--) {
        e = reader(pem, known[i - 1], ret, NULL);
    }
    return e;
}

static err unlock(key_reader *reader, const char *path, struct bytes pem, void *ret,
                  struct errtext *reterr)
{
    uint8_t text[PASSPHRASE_BYTES_MAX];
    size_t size = 0;
    TRY(read_lines(reterr));
    err e = try_known(reader, pem, ret, reterr);
    if (!err_is(e, ERR_DENIED) || file_path() != NULL) {
        return e;
    }
    int fd = terminal_open();
    if (fd < 0) {
        return nobody_to_ask("the key is encrypted", reterr);
    }
    for (int i = 0; i < TRIES && err_is(e, ERR_DENIED); i++) {
        e = ask(fd, "Passphrase of ", path, text, &size, reterr);
        if (!failed(e)) {
            e = reader(pem, bytes_of(text, size), ret, reterr);
        }
        if (!failed(e)) {
            remember(bytes_of(text, size));
        } else if (err_is(e, ERR_DENIED)) {
            say(fd, "It does not open the key.\n");
        }
    }
    mem_wipe(text, sizeof text);
    close(fd);
    return e;
}

static err open_key(key_reader *reader, const char *path, struct bytes pem, void *ret,
                    struct errtext *reterr)
{
    return keyfile_is_locked(pem) ? unlock(reader, path, pem, ret, reterr)
                                  : reader(pem, bytes_of(NULL, 0), ret, reterr);
}

err passphrase_sign_key(const char *path, struct bytes pem, struct sign_key **ret,
                        struct errtext *reterr)
{
    return open_key(open_sign, path, pem, ret, reterr);
}

err passphrase_cert_key(const char *path, struct cert_key **ret, struct errtext *reterr)
{
    struct buf pem;
    buf_init(&pem, KEY_BYTES_MAX);
    err e = keyfile_read_secret(path, &pem, reterr);
    if (!failed(e)) {
        e = open_key(open_cert, path, buf_bytes(&pem), ret, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", path) : e;
    }
    keyfile_wipe(&pem);
    return e;
}

err passphrase_ask_pin(const char *token, struct buf *ret, struct errtext *reterr)
{
    size_t size = 0;
    int fd = terminal_open();
    if (fd < 0) {
        return err_fail(reterr, ERR_INVALID,
                        "%s needs a PIN, and there is no terminal: add ?pin-source=FILE (mode "
                        "0600) to the URI",
                        token);
    }
    err e = ask(fd, "PIN of ", token, buf_room(ret, PASSPHRASE_BYTES_MAX), &size, reterr);
    close(fd);
    buf_added(ret, size);
    return failed(e) || size == 0 ? err_fail(reterr, ERR_CANCELLED, "no PIN was given") : e;
}

/* ---- new keys ---- */

static err type_twice(int fd, const char *whose, bool may_be_none, struct bytes *ret,
                      struct errtext *reterr)
{
    uint8_t text[2][PASSPHRASE_BYTES_MAX];
    size_t size[2] = {0, 0};
    err e = err_ok();
    bool same = false;
    for (int i = 0; i < TRIES && !same && !failed(e); i++) {
        e = ask(fd, "New passphrase for ", whose, text[0], &size[0], reterr);
        if (!failed(e) && size[0] == 0 && !may_be_none) {
            say(fd, "It cannot be empty.\n");
            continue;
        }
        e = failed(e) ? e : ask(fd, "The same again, for ", whose, text[1], &size[1], reterr);
        same = !failed(e) && size[0] == size[1] && memcmp(text[0], text[1], size[0]) == 0;
        if (!failed(e) && !same) {
            say(fd, "They differ.\n");
        }
    }
    if (same && size[0] > 0) {
        remember(bytes_of(text[0], size[0]));
        *ret = known[known_count - 1];
    }
    mem_wipe(text, sizeof text);
    return failed(e) || same ? e : err_fail(reterr, ERR_CANCELLED, "no passphrase was typed twice");
}

err passphrase_new(const char *whose, bool may_be_none, struct bytes *ret, struct errtext *reterr)
{
    require(ret != NULL);
    *ret = bytes_of(NULL, 0);
    TRY(read_lines(reterr));
    if (file_path() != NULL && known_count == 0) {
        return err_fail(reterr, ERR_INVALID, "%s: no passphrase in it", file_path());
    }
    if (file_path() != NULL) {
        *ret = known[0];
        return err_ok();
    }
    int fd = terminal_open();
    if (fd < 0) {
        return nobody_to_ask(whose, reterr);
    }
    err e = type_twice(fd, whose, may_be_none, ret, reterr);
    close(fd);
    return e;
}
