/** What waits at the bank, for the home page. */
import type { Task } from "../shell/task";

export async function bankTasks(): Promise<Promise<Task[]>[]> {
  return [];
}
