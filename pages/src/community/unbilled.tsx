/** A direct debit takes the balance, so it should wait for corrections and their invoices. */
import { Notice } from "../shell/layout";
import { Incomplete, useLive } from "../shell/load";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import { communitiesOf } from "./contract";
import { taskOf, unbilledSteps } from "./tasks";

async function tasksIn(contract: string) {
  const of = (await communitiesOf(visit())).find(({ name }) => name === contract);
  if (of?.organiser !== visit().party) return [];
  return (await unbilledSteps(of)).map((step) => taskOf(of, step));
}

/** Nothing for a contract that is no community of the visitor. */
export function Unbilled({ contract }: { contract: string }) {
  const load = useLive(() => tasksIn(contract), [contract, language()]);
  const tasks = load.value ?? [];
  if (tasks.length === 0) return <Incomplete load={load} />;
  return (
    <Notice tone="warn" live="status">
      <p>{t("community.unbilled")}</p>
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
