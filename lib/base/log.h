/* One line per event on standard error, for server/ and cli/ only: libraries return errors and do
 * not log. Format: 2026-07-01T10:00:00.123Z LEVEL text. */
#ifndef BASE_LOG_H
#define BASE_LOG_H

enum log_level { LOG_LEVEL_DEBUG, LOG_LEVEL_INFO, LOG_LEVEL_WARN, LOG_LEVEL_ERROR };

/* The least level that is written; default INFO. Any thread, at any time. */
void log_set_level(enum log_level level);

/* For a process that goes on when whoever reads its log does not: from now on no write to standard
 * error waits. Lines to systemd's journal (JOURNAL_STREAM) begin with their priority, "<3>" for
 * ERROR. Once, before threads start. */
void log_start(void);

/* Writes one line in one write(2); control characters are replaced. A line for which there is no
 * room (a full pipe, a terminal on hold) is left out, and the next one that finds room says how
 * many are missing. Any thread. */
void log_line(enum log_level level, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

#define log_debug(...) log_line(LOG_LEVEL_DEBUG, __VA_ARGS__)
#define log_info(...) log_line(LOG_LEVEL_INFO, __VA_ARGS__)
#define log_warn(...) log_line(LOG_LEVEL_WARN, __VA_ARGS__)
#define log_error(...) log_line(LOG_LEVEL_ERROR, __VA_ARGS__)

#endif
