#include "storage/tempdir.h"

#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "storage/dir.h"

enum { REMOVE_TRIES = 20 }; /* the command goes on writing meanwhile, until its folder is gone */

static volatile bool running; /* a step that ends by itself */
static volatile bool stopped; /* by a signal */
static bool watched;
static sigset_t endings;
static char leftover[SCRATCH_PATH_SIZE]; /* the folder; empty: none */

static void *wait_for_signal(void *none)
{
    int number = 0;
    struct errtext why;
    while (sigwait(&endings, &number) == 0 && running && !stopped) {
        stopped = true;
    }
    for (int i = 0; leftover[0] != '\0' && i < REMOVE_TRIES; i++) {
        if (!failed(dir_remove(leftover, &why))) {
            break;
        }
    }
    (void)signal(number, SIG_DFL);
    (void)pthread_sigmask(SIG_UNBLOCK, &endings, NULL);
    (void)raise(number);
    return none;
}

/* Whoever started the command with nohup wants it to outlast the terminal. */
static bool is_ignored(int number)
{
    struct sigaction now;
    return sigaction(number, NULL, &now) == 0 && now.sa_handler == SIG_IGN;
}

void tempdir_hold(void)
{
    if (watched) {
        return;
    }
    (void)sigemptyset(&endings);
    (void)sigaddset(&endings, SIGINT);
    (void)sigaddset(&endings, SIGTERM);
    if (!is_ignored(SIGHUP)) {
        (void)sigaddset(&endings, SIGHUP);
    }
    (void)pthread_sigmask(SIG_BLOCK, &endings, NULL);
}

err tempdir_make(const char *place, char ret[SCRATCH_PATH_SIZE], struct errtext *reterr)
{
    const bool inner = leftover[0] != '\0' && access(leftover, F_OK) == 0;
    const char *tmp = inner ? leftover : place != NULL ? place : getenv("TMPDIR");
    snprintf(ret, SCRATCH_PATH_SIZE, "%.4000s/concordat-replay-XXXXXX",
             tmp == NULL || *tmp == '\0' ? "/tmp" : tmp);
    if (mkdtemp(ret) == NULL) {
        return err_fail(reterr, ERR_IO,
                        "%s: cannot be made; set TMPDIR to a place with room for "
                        "the ledger's state",
                        ret);
    }
    if (!inner) {
        snprintf(leftover, sizeof(leftover), "%s", ret);
    }
    return err_ok();
}

err tempdir_join(char ret[SCRATCH_PATH_SIZE], const char *dir, const char *name,
                 struct errtext *reterr)
{
    int n = snprintf(ret, SCRATCH_PATH_SIZE, "%s/%s", dir, name);
    return n > 0 && n < SCRATCH_PATH_SIZE
               ? err_ok()
               : err_fail(reterr, ERR_LIMIT, "%s: the name is too long", dir);
}

err tempdir_watch(struct errtext *reterr)
{
    pthread_t thread;
    if (watched) {
        return err_ok();
    }
    watched = true;
    if (pthread_create(&thread, NULL, wait_for_signal, NULL) != 0) {
        (void)pthread_sigmask(SIG_UNBLOCK, &endings, NULL);
        return err_fail(reterr, ERR_IO, "no thread can be started");
    }
    (void)pthread_detach(thread);
    return err_ok();
}

void tempdir_graceful(bool graceful)
{
    running = graceful;
}

const volatile bool *tempdir_stop(void)
{
    return &stopped;
}
