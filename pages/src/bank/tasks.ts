/** What waits at the bank, for the home page. */
import type { Task } from "../shell/task";
import { banks } from "./contract";
import { entryTasks } from "./waiting";

export async function bankTasks(): Promise<Promise<Task[]>[]> {
  return (await banks()).map(entryTasks);
}
