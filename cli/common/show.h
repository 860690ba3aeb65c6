/* How answers are shown: JSON of the messages that nodes send, times, tables. */
#ifndef CLI_SHOW_H
#define CLI_SHOW_H

#include <jansson.h>

#include "base/bytes.h"
#include "clients/core/json_bytes.h"
#include "proto/service.h"

json_t *show_time_json(uint64_t unix_ns);

/* {"height":..,"time":..,"size":..,"digest":..}. */
json_t *show_at(const struct at *at);

/* "accepted", "rejected", "fault". */
const char *show_end(enum end end);

/* From now on standard output has no control characters but tab and line feed, nor such as mislead
 * a reader: '?' stands for them. For what people read of a ledger, where others have written. */
void show_plain_output(void);

/* One outcome as JSON, and as a line for people. */
json_t *show_outcome(const struct event_outcome *o);
void show_outcome_line(const struct event_outcome *o);

/* Changes of the nodes that are under way. */
json_t *show_pending(const struct pending_change *list, size_t count);

/* A whole answer: one JSON document, or lines for people. */
void show_reply(const struct submit_reply *r, bool json);
json_t *show_reply_json(const struct submit_reply *r);

/* A JSON text of the ledger as a value, so that it is read and not quoted again; empty: null. */
json_t *show_parsed(struct bytes json);

/* Adds "sifted": true to a partial view, and nothing to a complete one. Returns the object. */
json_t *show_filtered(json_t *object, bool filtered);

/* The answer to a dry run. */
void show_simulation(const struct simulate_reply *r, bool json);

/* Prints a document on one line, or indented for people; takes the reference. */
void show_json(json_t *document);
void show_json_line(json_t *document);

#endif
