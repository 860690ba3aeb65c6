#include "server/reload.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/log.h"
#include "server/config/fd_limit.h"
#include "server/credentials.h"
#include "server/parts.h"

enum { ANSWER_MS = 30000, REOPEN_MS = 5000, RETRY_MS = 50 };
static const char TAKEN = '+', REFUSED = '-'; /* an answer begins with one of them */

/* The socket in that directory, whose own path may be longer than an address. */
static struct sockaddr_un address_in(int dir)
{
    struct sockaddr_un to = {.sun_family = AF_UNIX};
    snprintf(to.sun_path, sizeof to.sun_path, "/proc/self/fd/%d/reload", dir);
    return to;
}

/* ---- the node ---- */

static void swap_texts(char **a, char **b)
{
    char *kept = *a;
    *a = *b;
    *b = kept;
}

static void swap_pair(struct config *a, struct config *b)
{
    swap_texts(&a->certificate, &b->certificate);
    swap_texts(&a->private_key, &b->private_key);
}

static bool same_text(const char *a, const char *b)
{
    return strcmp(a == NULL ? "" : a, b == NULL ? "" : b) == 0;
}

/* `waits` receives the changed keys that take effect only at the next start. */
static err read_again(struct node *n, char *waits, size_t size, struct errtext *reterr)
{
    struct config fresh = {0};
    if (n->config.file == NULL) {
        return credentials_reload(n, reterr);
    }
    TRY(config_load(n->config.file, &fresh, reterr));
    err e = fd_limit_apply(&fresh, reterr);
    /* An unchanged name may have become ambiguous, which must not stop a certificate's renewal. */
    const bool refusals_changed = !same_text(n->config.refuse_peers, fresh.refuse_peers);
    struct peer_set refused = {0};
    if (!failed(e) && refusals_changed) {
        e = refused_peers_resolve(n, fresh.refuse_peers, &refused, reterr);
    }
    if (!failed(e)) {
        swap_pair(&n->config, &fresh);
        e = credentials_reload(n, reterr);
        swap_pair(&n->config, &fresh);
    }
    if (!failed(e)) {
        config_take(&n->config, &fresh, waits, size);
        log_set_level(n->config.log_level);
    }
    if (!failed(e) && refusals_changed) {
        refused_peers_configure(n, &refused);
    }
    config_done(&fresh);
    return e;
}

/* Nobody waits for it if it was a signal by hand. */
static void answer(const struct node *n, char how, const char *text)
{
    char line[ERR_TEXT_MAX + 2];
    int dir = open(n->config.data, O_PATH | O_DIRECTORY | O_CLOEXEC);
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (dir >= 0 && fd >= 0) {
        const struct sockaddr_un to = address_in(dir);
        int size = snprintf(line, sizeof line, "%c%s", how, text);
        (void)sendto(fd, line, (size_t)size < sizeof line ? (size_t)size : sizeof line - 1,
                     MSG_DONTWAIT | MSG_NOSIGNAL, (const struct sockaddr *)&to, sizeof to);
    }
    if (fd >= 0) {
        close(fd);
    }
    if (dir >= 0) {
        close(dir);
    }
}

void reload_run(struct node *n)
{
    char waits[ERR_TEXT_MAX / 2] = "";
    struct errtext text;
    if (failed(read_again(n, waits, sizeof waits, &text))) {
        log_error("reload failed; the old settings and certificate stay in use: %s", text.text);
        answer(n, REFUSED, text.text);
        return;
    }
    snprintf(text.text, sizeof text.text, "certificate reloaded%s%s",
             waits[0] == '\0' ? "" : "; changed, and taken at the next start: ", waits);
    log_info("%s", text.text);
    answer(n, TAKEN, text.text);
}

/* ---- the command ---- */

/* Returns the process that has the state open, by RocksDB's lock on this file, or 0 if none has. */
static pid_t holder(int dir)
{
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    int fd = openat(dir, "state/LOCK", O_RDONLY | O_CLOEXEC);
    bool held = fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
    if (fd >= 0) {
        close(fd);
    }
    return held ? lock.l_pid : 0;
}

/* Root switches to the node's user, because the node must be able to write to the socket. */
static err become_owner(int dir, const char *data, struct errtext *reterr)
{
    struct stat st;
    if (fstat(dir, &st) != 0 ||
        (geteuid() == 0 && (setegid(st.st_gid) != 0 || seteuid(st.st_uid) != 0))) {
        return err_fail(reterr, ERR_IO, "%s: %s", data, strerror(errno));
    }
    return err_ok();
}

/* Replaces a socket that a killed command has left behind. */
static err listen_at(int fd, const struct sockaddr_un *at, struct errtext *reterr)
{
    const struct sockaddr *address = (const struct sockaddr *)at;
    (void)umask(S_IRWXG | S_IRWXO); /* nobody else answers */
    int rc = bind(fd, address, sizeof *at);
    if (rc != 0 && errno == EADDRINUSE) {
        if (connect(fd, address, sizeof *at) == 0) {
            return err_fail(reterr, ERR_AGAIN, "another reload is under way");
        }
        (void)unlink(at->sun_path);
        rc = bind(fd, address, sizeof *at);
    }
    return rc == 0 ? err_ok()
                   : err_fail(reterr, ERR_IO, "cannot wait for an answer in the data directory: %s",
                              strerror(errno));
}

static err signal_and_wait(int fd, pid_t node, struct errtext *ret)
{
    struct pollfd news = {.fd = fd, .events = POLLIN};
    char line[ERR_TEXT_MAX + 1] = "";
    if (kill(node, SIGHUP) != 0) {
        return err_fail(ret, ERR_IO, "cannot signal the node (process %d): %s", (int)node,
                        strerror(errno));
    }
    if (poll(&news, 1, ANSWER_MS) != 1 || recv(fd, line, sizeof line - 1, 0) <= 0) {
        return err_fail(ret, ERR_TIMEOUT,
                        "the node (process %d) has not answered in %d s: it reads its files once "
                        "it has started; its log will say so",
                        (int)node, ANSWER_MS / 1000);
    }
    snprintf(ret->text, sizeof ret->text, "%s", line + 1);
    return line[0] == TAKEN ? err_ok() : (err){ERR_INVALID};
}

static err ask_in(int dir, const char *data, struct errtext *ret)
{
    pid_t node = holder(dir);
    /* A running node releases the lock while it switches to a snapshot or a migrated state. */
    for (int waited = 0; node <= 0 && waited < REOPEN_MS; waited += RETRY_MS) {
        (void)poll(NULL, 0, RETRY_MS);
        node = holder(dir);
    }
    if (node <= 0) {
        return err_fail(ret, ERR_NOT_FOUND, "no node runs on %s", data);
    }
    const struct sockaddr_un at = address_in(dir);
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0) {
        return err_fail(ret, ERR_IO, "socket: %s", strerror(errno));
    }
    err e = listen_at(fd, &at, ret);
    if (!failed(e)) {
        e = signal_and_wait(fd, node, ret);
        (void)unlink(at.sun_path);
    }
    close(fd);
    return e;
}

err reload_ask(const struct config *config, struct errtext *ret)
{
    int dir = open(config->data, O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (dir < 0) {
        return err_fail(ret, ERR_NOT_FOUND, "no node runs on %s: %s", config->data,
                        strerror(errno));
    }
    err e = become_owner(dir, config->data, ret);
    if (!failed(e)) {
        e = ask_in(dir, config->data, ret);
    }
    close(dir);
    return e;
}
