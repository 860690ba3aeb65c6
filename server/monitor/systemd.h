/* The sd_notify(3) protocol: datagrams to NOTIFY_SOCKET, or a no-op if that is unset.
 *
 * Implemented here because it is one sendto, whereas libsystemd would load a cipher library and
 * three compressors into a process that holds keys. */
#ifndef SERVER_MONITOR_SYSTEMD_H
#define SERVER_MONITOR_SYSTEMD_H

#include <stdbool.h>
#include <stdint.h>

/* Reads who is to be told, and how often. Once, before threads start. */
void notify_start(void);

/* How often notify_alive is due, at least twice in each interval of the watchdog; 0: nobody
 * listens. */
uint64_t notify_beat_ns(void);

/* One line for `systemctl status`; sent if it is another one than before. */
void notify_status(const char *text);

/* The start is over. Once is enough: what did not get through is said again by notify_alive. */
void notify_ready(void);

/* The loop runs. Until notify_ready this also gives the start more time: a node that waits for
 * others, or fetches a checkpoint, is well. */
void notify_alive(void);

void notify_stopping(void);

/* Work during which the loop cannot say that it runs: opening, closing or exchanging the state. A
 * thread says so in its place while the process uses the processor or its disk, so that a hung one
 * is found all the same. Not nested. */
void notify_work_begin(void);
void notify_work_end(void);

#endif
