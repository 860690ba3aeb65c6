/** Bank orders and books take the balances, so they should wait for corrections. */
import { Notice } from "../shell/layout";
import { Incomplete, useLive } from "../shell/load";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import { communitiesOf } from "./contract";
import { taskOf, unbilledSteps } from "./tasks";

async function tasksIn(contract: string, isDebit: boolean) {
  const of = (await communitiesOf(visit())).find(({ name }) => name === contract);
  if (of?.organiser !== visit().party) return [];
  const steps = await unbilledSteps(of);
  return steps.filter(({ name }) => isDebit || name === "again").map((step) => taskOf(of, step));
}

/** Nothing for a contract that is no community of the visitor. A debit also needs its invoice. */
export function Unbilled({ contract, isDebit = false }: { contract: string; isDebit?: boolean }) {
  const load = useLive(() => tasksIn(contract, isDebit), [contract, isDebit, language()]);
  const tasks = load.value ?? [];
  if (tasks.length === 0) return <Incomplete load={load} />;
  return (
    <Notice tone="warn" live="status">
      <p>{t(isDebit ? "community.unbilled" : "community.uncorrected")}</p>
      <ul>
        {tasks.map(({ href, title, subject }) => (
          <li key={title + href}>
            <a href={href}>{title}</a> · {subject}
          </li>
        ))}
      </ul>
    </Notice>
  );
}
