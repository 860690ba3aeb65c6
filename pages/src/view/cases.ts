/** The contracts that have a view. */
import type { SchemaReply } from "concordat/proto/contracts";
import { href } from "../shell/address";
import { contractLabel, contractTitle, tasksOf, viewFileOf } from "../shell/presentation";
import type { Service } from "../shell/task";
import { visit } from "../shell/visit";
import { errorsOf } from "./check";
import { showsAny } from "./content";
import type { Section } from "./format";
import { Scope } from "./scope";
import { Source } from "./source";

export interface Case {
  contract: string;
  title(): string;
  schema: SchemaReply;
  view: Section[];
  /** Of the presentation. */
  file: string;
  isBroken: boolean;
}

export const rootScope = ({ schema }: Case): Scope => new Scope(new Source(schema));

export function errorsIn({ contract, view, schema }: Pick<Case, "contract" | "view" | "schema">) {
  return errorsOf(view, tasksOf(contract), schema);
}

export async function allCases(): Promise<Case[]> {
  const withView = (await visit().schemas()).flatMap((schema) => {
    const contract = schema.contract?.name ?? "";
    const file = viewFileOf(contract);
    return file ? [{ contract, schema, file, view: file.view as Section[] }] : [];
  });
  const labelOf = ({ contract }: { contract: string }) => contractLabel(contract, "title");
  return Promise.all(
    withView.map(async (one) => {
      // Contracts of one template share its label, so their own titles tell them apart.
      const isShared = withView.some((other) => other !== one && labelOf(other) === labelOf(one));
      const title = () => (isShared ? undefined : labelOf(one)) ?? contractTitle(one.schema);
      const isBroken = one.file.local && (await errorsIn(one)).length > 0;
      return { ...one, title, file: one.file.name, isBroken };
    }),
  );
}

/** Those with something for the visitor. One that fails is listed, and its page says why. */
export async function caseServices(): Promise<Service[]> {
  const all = await allCases();
  const shown = await Promise.all(
    all.map((one) => one.isBroken || showsAny(rootScope(one), one.view).catch(() => true)),
  );
  return all
    .filter((_, at) => shown[at])
    .map(({ contract, title }) => ({
      href: href("cases", contract),
      title,
      contracts: [contract],
    }));
}
