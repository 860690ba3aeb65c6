/* Ledger.Watch, which streams records to clients. */
#ifndef SERVER_SERVICE_WATCH_H
#define SERVER_SERVICE_WATCH_H

#include "net/grpc.h"

struct node;

void watch_init(struct node *n);
void watch_call(struct grpc_call *call, struct bytes message);
void watch_room(struct grpc_call *call);
void watch_cancel(struct grpc_call *call);
/* Resumes the waiting watches after new records. */
void watch_wake(struct node *n);

/* Watches end with their sessions, also while nothing is recorded. */
void watch_second(struct node *n);

#endif
