/** Every argument of the events that the visitor is asked to sign. */
import { Amount, Duration, Time } from "concordat";
import { useState } from "preact/hooks";
import * as format from "../shell/format";
import { Card, Facts } from "../shell/layout";
import { useNames } from "../shell/names";
import { contractLabel, serviceName } from "../shell/presentation";
import { t } from "../shell/words";
import type { ShownEvent } from "../signing/request";
import { trimmed } from "../values/codecs";
import { writtenDuration } from "../values/days";
import { labelOf, titleOf, type Where } from "../values/labels";
import { isDay } from "../view/values";

const PAGE_SIZE = 10;

function textOf(value: unknown, nameOf: (party: string) => string): string | undefined {
  if (value instanceof Amount) return format.amount(trimmed(value));
  if (value instanceof Time) return format.time(new Date(+value));
  if (value instanceof Duration) return writtenDuration(value);
  if (typeof value === "boolean") return t(value ? "forms.yes" : "forms.no");
  if (typeof value === "object" && value !== null) return undefined;
  if (isDay(value)) return format.day(`${value}`);
  const name = nameOf(`${value}`);
  return name === `${value}` ? name : `${name} (${value})`;
}

function Argument({ value, where }: { value: unknown; where: Where }) {
  const nameOf = useNames(where.contract);
  const choice = typeof value === "string" && contractLabel(where.contract, `choice.${value}`);
  const text = choice || textOf(value, nameOf);
  if (text !== undefined) return <bdi translate={false}>{text}</bdi>;
  const nested = (inner: unknown) => <Argument value={inner} where={where} />;
  if (!Array.isArray(value)) {
    const fields = Object.entries(value as object);
    return <Facts items={fields.map(([name, inner]) => [labelOf(where, name), nested(inner)])} />;
  }
  return (
    <ol>
      {value.map((item, index) => (
        <li key={index}>{nested(item)}</li>
      ))}
    </ol>
  );
}

const titleOfEvent = ({ contract, action }: ShownEvent) =>
  `${titleOf({ contract, event: action })} (${serviceName(contract)})`;

/** The totals come first, so that nothing hides at the end of a long list. */
export function Events({ events }: { events: ShownEvent[] }) {
  const [shown, setShown] = useState(PAGE_SIZE);
  const totals = new Map<string, number>();
  for (const title of events.map(titleOfEvent)) totals.set(title, (totals.get(title) ?? 0) + 1);
  return (
    <>
      {events.length > 1 && (
        <Facts items={[...totals].map(([title, count]) => [title, `${format.number(count)} ×`])} />
      )}
      {events.slice(0, shown).map((event, index) => (
        <Card key={index} title={titleOfEvent(event)}>
          <Argument value={event.args} where={{ contract: event.contract, event: event.action }} />
          {event.legalDate && <Facts items={[[t("forms.legal"), format.day(event.legalDate)]]} />}
        </Card>
      ))}
      {shown < events.length && (
        <button type="button" onClick={() => setShown(2 * shown)}>
          {t("cosign.more", { count: format.number(events.length - shown) })}
        </button>
      )}
    </>
  );
}
