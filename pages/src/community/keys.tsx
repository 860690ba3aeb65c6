/** The allocation key in force, those to come and the earlier ones; changing and withdrawing one. */
import type { Values } from "../forms/draft";
import { Fold, shortDay } from "../jobs/parts";
import type { AllocationKey } from "../my/allocation";
import { Card } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { t } from "../shell/words";
import { useActions } from "./actions";
import { nextFirstIn, todayIn } from "./calendar";
import { applyingFrom, type Community, membersOf, metersOf, rowsOf } from "./contract";
import { KeyTable, type Part } from "./key-table";
import { optionsOf, rowAction, type Term, termAction } from "./terms";

type Key = AllocationKey & { parts: Part[] };

async function keysOf(of: Community): Promise<Key[]> {
  const [keys, parts] = await Promise.all([
    rowsOf<AllocationKey>(of, "allocation_key"),
    rowsOf<Part & { since: string }>(of, "key_part"),
  ]);
  return keys.map((key) => ({ ...key, parts: parts.filter(({ since }) => since === key.since) }));
}

/** An event replaces the whole key, so its form begins with the one of its day. */
function keyTerm(of: Community, keys: Key[], day: string): Term {
  function given({ since = day }: Values): Values {
    const { parts = [], rounds } = keys.findLast((key) => key.since <= `${since}`) ?? {};
    return { since: day, parts, rounds: rounds || undefined };
  }
  async function options() {
    const consumers = (await membersOf(of)).filter(({ side }) => side === "used");
    return { "parts.meter": optionsOf(metersOf(consumers)) };
  }
  return { of, event: "set_key", given, options };
}

function Timeline({ of, keys }: { of: Community; keys: Key[] }) {
  const { buttons, panel } = useActions();
  const today = todayIn(of);
  const current = applyingFrom(keys, today);
  const earlier = keys.filter((key) => !current.includes(key));
  function tableOf(key: Key) {
    const { since } = key;
    const state = !current.includes(key) ? "past" : since <= today ? "current" : "coming";
    const day = shortDay(since);
    const row = t("community.key.past", { day });
    const withdrawal = { of, event: "withdraw_key", fixed: { since } };
    return (
      <KeyTable key={since} title={t(`community.key.${state}`, { day })} {...key}>
        {buttons(
          rowAction(t("member.change"), row, keyTerm(of, keys, since)),
          rowAction(t("member.key.withdraw"), row, withdrawal),
        )}
      </KeyTable>
    );
  }
  return (
    <>
      <div class="heading">
        <h2>{t("community.key.title")}</h2>
        {buttons(termAction(t("member.key.new"), "", keyTerm(of, keys, nextFirstIn(of))))}
      </div>
      {panel}
      {!current.some(({ since }) => since <= today) && <p>{t("community.key.default")}</p>}
      {current.map(tableOf)}
      {earlier.length > 0 && <Fold title={t("community.key.earlier")}>{earlier.map(tableOf)}</Fold>}
    </>
  );
}

export function Keys({ of }: { of: Community }) {
  const load = useLive(() => keysOf(of), [of.name]);
  return (
    <Card>
      <Loaded load={load}>{(keys) => <Timeline of={of} keys={keys} />}</Loaded>
    </Card>
  );
}
