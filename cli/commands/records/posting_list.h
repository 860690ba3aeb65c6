/* Prints the postings of records as a list that a spreadsheet and `request import` read. */
#ifndef CLI_COMMANDS_RECORDS_POSTING_LIST_H
#define CLI_COMMANDS_RECORDS_POSTING_LIST_H

#include "proto/service.h"

struct rules_program;

/* Whether an event has a statement that posts to or from an account. */
bool posting_list_event_posts(const struct rules_program *program, size_t index);

void posting_list_print_header(void);

/* One CSV row, or JSON line, for each transfer, issue and retirement that the entry shows. */
void posting_list_print(const struct watch_entry *entry, bool json, struct arena *scratch);

#endif
