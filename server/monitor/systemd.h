/* The sd_notify(3) protocol: datagrams to NOTIFY_SOCKET, or a no-op if that is unset.
 *
 * Implemented here because it is one sendto, whereas libsystemd would load a cipher library and
 * three compressors into a process that holds keys. */
#ifndef SERVER_MONITOR_SYSTEMD_H
#define SERVER_MONITOR_SYSTEMD_H

#include <stdint.h>

/* Reads the socket and the watchdog interval from the environment. Call it once, before threads
 * start. */
void notify_start(void);

/* Returns how often notify_alive is due, at least twice per watchdog interval, or 0 if there is no
 * service manager. */
uint64_t notify_beat_ns(void);

/* Sends one line for `systemctl status`, if it differs from the last one. */
void notify_status(const char *text);

/* Reports that startup is complete. If the message is lost, notify_alive repeats it. */
void notify_ready(void);

/* Reports that the loop runs. Before notify_ready it also extends the startup timeout, because a
 * node that waits for peers or downloads a snapshot is healthy. */
void notify_alive(void);

void notify_stopping(void);

/* These enclose work that blocks the loop: opening, closing or replacing the state. Meanwhile a
 * thread feeds the watchdog, but only while the process uses the CPU or the disk, so a hang is
 * still detected. They must not be nested. */
void notify_work_begin(void);
void notify_work_end(void);

#endif
