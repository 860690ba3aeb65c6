/** Her place in the day's allocation key, and what it has brought her. */
import * as format from "../shell/format";
import { Card, Facts } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { t } from "../shell/words";
import {
  allocationOn,
  coverageOf,
  earlierSentences,
  isDefaultKey,
  keySentences,
} from "./allocation";
import type { Reading } from "./curves";
import { type Meter, sidesOf } from "./holdings";
import { meterName, metersReadIn } from "./metered";

async function explanationOf(meter: Meter, day: string) {
  const [allocation, read] = await Promise.all([
    allocationOn(meter, day),
    metersReadIn(meter, day),
  ]);
  return { ...allocation, read, points: meter.points };
}

function Rules({ explanation }: { explanation: Awaited<ReturnType<typeof explanationOf>> }) {
  const { key, parts, earlier, read, points, isByOperator } = explanation;
  const nameOf = (point: string) => meterName(points, point);
  // Without a key of the community's, nothing is known of how the operator divides.
  if (isByOperator && isDefaultKey(key)) return <p>{t("my.key.operator")}</p>;
  const texts = read.used.map((meter) =>
    keySentences(key, parts.find((part) => part.meter === meter) ?? {}).join(" "),
  );
  const distinct = [...new Set(texts)];
  const metersOf = (text: string) =>
    format.list(read.used.filter((_, at) => texts[at] === text).map(nameOf));
  return (
    <>
      {isByOperator && <p>{t("my.key.operator")}</p>}
      {distinct.map((text) => (
        <p key={text}>
          {distinct.length > 1 && <b>{t("my.meter", { meter: metersOf(text) })} </b>}
          {text}
        </p>
      ))}
      {read.made.length > 0 && <p>{t("my.key.producer")}</p>}
      {key && <p class="hint">{t("my.key.since", { day: format.day(key.since) })}</p>}
      {earlier.map((part) => (
        <p key={part.meter} class="hint">
          {read.used.length > 1 && <b>{t("my.meter", { meter: nameOf(part.meter) })} </b>}
          {earlierSentences(part).join(" ")}
        </p>
      ))}
    </>
  );
}

export function AllocationCard(props: { meter: Meter; day: string; readings: Reading[] }) {
  const { meter, day, readings } = props;
  const load = useLive(() => explanationOf(meter, day), [meter, day]);
  const counts = sidesOf(readings).flatMap((side) => {
    const coverage = coverageOf(readings.filter((one) => one.side === side));
    return (["full", "part", "none"] as const)
      .filter((how) => coverage[how] > 0)
      .map((how): [string, string] => [
        t(`my.${side}.${how}`),
        t("my.quarters", { count: coverage[how] }),
      ]);
  });
  return (
    <Card title={t("my.key")}>
      <Loaded load={load}>{(explanation) => <Rules explanation={explanation} />}</Loaded>
      {counts.length > 0 && (
        <div class="amounts">
          <Facts items={counts} />
        </div>
      )}
    </Card>
  );
}
