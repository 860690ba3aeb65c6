/** The documents that a contract's organiser has issued to her, where no page shows its bills. */
import type { SchemaReply } from "concordat/proto/contracts";
import { Action, save } from "../shell/controls";
import { desk } from "../shell/desk";
import * as format from "../shell/format";
import { Card } from "../shell/layout";
import { Incomplete, useLoad } from "../shell/load";
import { atThisGateway } from "../shell/names";
import { headerParties } from "../shell/roles";
import { site } from "../shell/site";
import { t, UserError } from "../shell/words";
import { nameOf } from "./shapes";

interface Archived {
  key: string;
  kind: string;
  number: string;
  archived: string;
}

async function run(job: string, options: Record<string, string>) {
  const work = await desk(job, { options }, atThisGateway());
  if (work.exit !== 0) throw new UserError(t("person.documents.failed"), { cause: work.messages });
  return work;
}

/** Newest first. */
async function archiveOf(schema: SchemaReply) {
  const { organiser } = await headerParties(schema);
  if (!organiser || !site().desk.includes("directory-own-documents")) return [];
  const options = { contract: nameOf(schema), owner: organiser };
  const { documents }: { documents: Archived[] } = JSON.parse(
    (await run("directory-own-documents", options)).output,
  );
  async function download(document: string): Promise<void> {
    const { files } = await run("directory-own-document", { ...options, document });
    for (const { name, content } of files) save(name, content);
  }
  return documents
    .toSorted((a, b) => b.archived.localeCompare(a.archived))
    .map((one) => ({ ...one, download: () => download(one.key) }));
}

export function Archive({ schema }: { schema: SchemaReply }) {
  const load = useLoad(() => archiveOf(schema), [nameOf(schema)]);
  if (!load.value?.length) return <Incomplete load={load} />;
  return (
    <Card title={t("person.documents")}>
      <ul class="my-lines">
        {load.value.map(({ key, kind, number, archived, download }) => (
          <li key={key}>
            <Action
              label={t(`letters.kind.${kind === "invoice" ? kind : "letter"}`, { number })}
              run={download}
            />
            <span class="hint">{format.time(new Date(archived), { dateStyle: "medium" })}</span>
          </li>
        ))}
      </ul>
    </Card>
  );
}
