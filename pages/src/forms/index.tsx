/** Every event that the visitor may sign, in any contract. */
import type { SchemaEvent, SchemaReply } from "concordat/proto/contracts";
import { href } from "../shell/address";
import { BackLink } from "../shell/back";
import { Card, Nowhere, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { contractLabel, isKindOf, phraseOf, serviceName, viewFileOf } from "../shell/presentation";
import { headerParties } from "../shell/roles";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import { maySign, titleOf } from "../values/labels";
import { Form } from "./form";

/** Templates whose events for residents have hand-written screens. */
const WITH_SCREENS = [
  "care",
  "care-office",
  "care-recovery",
  "directory",
  "documents",
  "local",
  "mandates",
  "requests",
];

/** A resident acts from a contract's own pages, which offer only what applies to her. */
async function listedEvents(schema: SchemaReply): Promise<SchemaEvent[]> {
  const contract = schema.contract?.name ?? "";
  // Only `concordat retention run` deletes rows.
  const events = schema.events.filter((one) => maySign(one) && !/^(forget|sweep)_/.test(one.name));
  const hasPages = viewFileOf(contract) || WITH_SCREENS.some((kind) => isKindOf(kind, contract));
  if (!hasPages || events.length === 0) return events;
  return Object.values(await headerParties(schema)).includes(visit().party) ? events : [];
}

/** A clause's title, unless the event is translated and the title is not. */
function descriptionOf(contract: string, { name, title }: SchemaEvent): string | undefined {
  const text = phraseOf(contract, title);
  const isForeign =
    text === title && language() !== "en" && contractLabel(contract, `event.${name}`);
  return isForeign ? undefined : text;
}

function Events({ schema, events }: { schema: SchemaReply; events: SchemaEvent[] }) {
  const contract = schema.contract?.name ?? "";
  return (
    <Card title={serviceName(contract)}>
      <ul class="events">
        {events.map((one) => (
          <li key={one.name}>
            <a href={href("forms", contract, one.name)}>{titleOf({ contract, event: one.name })}</a>
            <p class="hint">{descriptionOf(contract, one)}</p>
          </li>
        ))}
      </ul>
    </Card>
  );
}

function All({ schemas }: { schemas: SchemaReply[] }) {
  const load = useLoad(async () => {
    const all = schemas.map(async (schema) => ({ schema, events: await listedEvents(schema) }));
    return (await Promise.all(all)).filter(({ events }) => events.length > 0);
  }, [schemas]);
  return (
    <Loaded load={load}>
      {(open) => (
        <Page title={t("forms.title")} lead={t(open.length > 0 ? "forms.lead" : "forms.elsewhere")}>
          {open.map((one) => (
            <Events key={one.schema} {...one} />
          ))}
        </Page>
      )}
    </Loaded>
  );
}

export function Forms({ path: [contract, event = ""] }: { path: string[] }) {
  const load = useLoad(() => visit().schemas(), []);
  return (
    <Loaded load={load}>
      {(schemas) => {
        if (contract === undefined) return <All schemas={schemas} />;
        const { events = [] } = schemas.find((one) => one.contract?.name === contract) ?? {};
        const declared = events.filter(maySign).find(({ name }) => name === event);
        if (declared === undefined) return <Nowhere />;
        return (
          <Page
            key={`${contract}/${event}`}
            title={titleOf({ contract, event })}
            lead={descriptionOf(contract, declared)}
          >
            <Card>
              <Form contract={contract} event={event} />
            </Card>
            <BackLink href={href("forms")} />
          </Page>
        );
      }}
    </Loaded>
  );
}
