/** The contracts that have a view. */
import type { SchemaReply } from "concordat/proto/contracts";
import { href } from "../shell/address";
import { orElse } from "../shell/outage";
import { contractLabel, contractTitle, personSectionsOf, viewFileOf } from "../shell/presentation";
import type { Service } from "../shell/task";
import { visit } from "../shell/visit";
import { mainFigure } from "./card";
import { errorsOf } from "./check";
import { showsAny } from "./content";
import type { Expression, Section } from "./format";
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
  /** The address of its pages, before the pairs of section and row. */
  base: string[];
  /** On a person's page: her party, and the names that all sections share. */
  about?: { person: string; shared: Record<string, Expression> };
}

export function rootScope({ schema, about }: Case): Scope {
  const scope = new Scope(new Source(schema, about?.person));
  return about ? scope.with({ person: about.person }).define(about.shared) : scope;
}

export async function allCases(): Promise<Case[]> {
  const withView = (await visit().schemas()).flatMap((schema) => {
    const contract = schema.contract?.name ?? "";
    const file = viewFileOf(contract);
    return file ? [{ contract, schema, file, view: (file.view ?? []) as Section[] }] : [];
  });
  const labelOf = ({ contract }: { contract: string }) => contractLabel(contract, "title");
  return Promise.all(
    withView.map(async (one) => {
      // Contracts of one template share its label, so their own titles tell them apart.
      const isShared = withView.some((other) => other !== one && labelOf(other) === labelOf(one));
      const title = () => (isShared ? undefined : labelOf(one)) ?? contractTitle(one.schema);
      const isOwn = one.file.local || personSectionsOf(one.contract, true).length > 0;
      const isBroken = isOwn && (await errorsOf(one.schema)).length > 0;
      return { ...one, title, file: one.file.name, isBroken, base: ["cases", one.contract] };
    }),
  );
}

/** Those with something for the visitor. One that fails is listed, and its page says why. */
export async function caseServices(): Promise<Service[]> {
  const all = await allCases();
  const shown = await Promise.all(
    all.map((one) => one.isBroken || showsAny(rootScope(one), one.view).catch(orElse(true))),
  );
  return all
    .filter((_, at) => shown[at])
    .map((one) => ({
      href: href("cases", one.contract),
      title: one.title,
      contracts: [one.contract],
      figure:
        !one.isBroken && one.view.some(({ card, dues }) => card ?? dues)
          ? () => mainFigure(rootScope(one), one.view)
          : undefined,
    }));
}
