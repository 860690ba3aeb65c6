/** Every event that the visitor may sign, in any contract. */
import {
  type SchemaEvent,
  type SchemaReply,
  SchemaSigners_Kind as Signed,
} from "concordat/proto/contracts";
import { Nowhere } from "../shell/app";
import { type Area, href } from "../shell/area";
import { BackLink } from "../shell/back";
import { Card, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { phraseOf } from "../shell/presentation";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { Form } from "./Form";
import { titleOf } from "./labels";

function maySign({ signers }: SchemaEvent): boolean {
  if (signers?.kind === Signed.ANYONE) return true;
  return signers?.kind === Signed.PARTIES && signers.parties.includes(visit().party);
}

function Events({ schema }: { schema: SchemaReply }) {
  const { name: contract = "", title } = schema.contract ?? {};
  return (
    <Card title={contract}>
      <p class="hint">{phraseOf(contract, title)}</p>
      <ul class="events">
        {schema.events.filter(maySign).map(({ name: event, title }) => (
          <li key={event}>
            <a href={href("forms", contract, event)}>{titleOf({ contract, event })}</a>
            <p class="hint">{phraseOf(contract, title)}</p>
          </li>
        ))}
      </ul>
    </Card>
  );
}

function All({ schemas }: { schemas: SchemaReply[] }) {
  const open = schemas.filter(({ events }) => events.some(maySign));
  return (
    <Page title={t("forms.title")} lead={t(open.length > 0 ? "forms.lead" : "forms.empty")}>
      {open.map((schema) => (
        <Events key={schema.contract?.name} schema={schema} />
      ))}
    </Page>
  );
}

function View({ path: [contract, event = ""] }: { path: string[] }) {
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
            lead={phraseOf(contract, declared.title)}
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

export const forms: Area = { name: "forms", title: "forms.title", for: "party", aside: true, View };
