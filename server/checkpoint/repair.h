/* Replaces a state that cannot be read. */
#ifndef SERVER_CHECKPOINT_REPAIR_H
#define SERVER_CHECKPOINT_REPAIR_H

struct node;

void repair_init(struct node *n);
void repair_done(struct node *n);
/* Reports an unreadable part of the state. The repair starts as soon as it can. */
void repair_wanted(struct node *n);
/* Call it once a second. Starts a wanted repair, or reports what the repair waits for. */
void repair_second(struct node *n);

#endif
