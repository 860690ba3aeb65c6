/** The allocation key in force, those to come and the earlier ones; changing and withdrawing one. */
import type { Values } from "../forms/draft";
import { Fold, shortDay } from "../jobs/parts";
import type { AllocationKey } from "../my/allocation";
import { Card } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { t } from "../shell/words";
import { todayIn } from "./calendar";
import { applyingFrom, type Community, NEVER, rowsOf } from "./contract";
import { KeyTable, type Part } from "./key-table";
import { Term, type TermsProps } from "./terms";

type Key = AllocationKey & { parts: Part[] };

async function keysOf(of: Community): Promise<Key[]> {
  const [keys, parts] = await Promise.all([
    rowsOf<AllocationKey>(of, "allocation_key"),
    rowsOf<Part & { since: string }>(of, "key_part"),
  ]);
  return keys.map((key) => ({ ...key, parts: parts.filter(({ since }) => since === key.since) }));
}

function Timeline({ keys, today }: { keys: Key[]; today: string }) {
  const current = applyingFrom(keys, today);
  const earlier = keys.filter((key) => !current.includes(key));
  function tableOf(key: Key) {
    const state = !current.includes(key) ? "past" : key.since <= today ? "current" : "coming";
    const title = t(`community.key.${state}`, { day: shortDay(key.since) });
    return <KeyTable key={key.since} title={title} {...key} />;
  }
  return (
    <>
      {!current.some(({ since }) => since <= today) && <p>{t("community.key.default")}</p>}
      {current.map(tableOf)}
      {earlier.length > 0 && <Fold title={t("community.key.earlier")}>{earlier.map(tableOf)}</Fold>}
    </>
  );
}

export function Keys(props: TermsProps) {
  const { of } = props;
  const load = useLive(() => keysOf(of), [of.name]);
  function show(keys: Key[]) {
    // An event replaces the whole key, so its form begins with the one of its day.
    function given({ since = NEVER }: Values): Values {
      const { parts = [], rounds } = applyingFrom(keys, `${since}`)[0] ?? {};
      return { parts, rounds: rounds || undefined };
    }
    const days = keys.map(({ since }) => ({ value: since, label: shortDay(since) }));
    return (
      <>
        <Timeline keys={keys} today={todayIn(of)} />
        <Term {...props} event="set_key" given={given} />
        <Term {...props} event="withdraw_key" options={{ since: days }} />
      </>
    );
  }
  return (
    <Card title={t("community.key.title")}>
      <Loaded load={load}>{show}</Loaded>
    </Card>
  );
}
