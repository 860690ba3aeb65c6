/** The case view: pages for any contract, from the view in its presentation file. */
import "./cases.css";
import { Nowhere } from "../shell/app";
import { type Area, href } from "../shell/area";
import { Card, Notice, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { useNames } from "../shell/names";
import { contractLabel, contractTitle, viewFileOf } from "../shell/presentation";
import { Problem } from "../shell/problem";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import { Attention, attentionOf } from "./Attention";
import { errorsOf } from "./check";
import { showsAny } from "./content";
import type { Section } from "./format";
import { useLive } from "./live";
import { ActionPage, type Case, ContractPage, RowPage, rootScope } from "./screens";

type Checked = Case & { file: string; isBroken: boolean };

async function allCases(): Promise<Checked[]> {
  const found = (await visit().schemas()).map(async (schema) => {
    const contract = schema.contract?.name ?? "";
    const file = viewFileOf(contract);
    if (file === undefined) return [];
    const isBroken = file.local && (await errorsOf(file.view, schema)).length > 0;
    const title = contractLabel(contract, "title") ?? contractTitle(schema);
    return [{ contract, title, schema, view: file.view as Section[], file: file.name, isBroken }];
  });
  const all = (await Promise.all(found)).flat();
  // Contracts of one template share its label, so their own titles tell them apart.
  const isShared = (one: Case) => all.some((other) => other !== one && other.title === one.title);
  return all.map((one) => (isShared(one) ? { ...one, title: contractTitle(one.schema) } : one));
}

/** Those with something for the reader. One that fails is listed, and its page says why. */
async function ownCases(all: Checked[]): Promise<Checked[]> {
  const shown = await Promise.all(
    all.map((one) => one.isBroken || showsAny(rootScope(one), one.view).catch(() => true)),
  );
  return all.filter((_, at) => shown[at]);
}

function Errors({ of }: { of: Checked }) {
  const file = `${of.file}.ui.json`;
  return (
    <Page title={of.title}>
      <Loaded load={useLoad(() => errorsOf(of.view, of.schema), [of])}>
        {(errors) => (
          <Notice tone={errors.length > 0 ? "bad" : "good"}>
            <p>{t(errors.length > 0 ? "cases.invalid" : "cases.valid", { file })}</p>
            {errors.map((error) => (
              <p key={error} lang="en">
                <code>{error}</code>
              </p>
            ))}
          </Notice>
        )}
      </Loaded>
    </Page>
  );
}

function Overview({ own }: { own: Checked[] }) {
  const usable = own.filter(({ isBroken }) => !isBroken);
  useNames(usable[0]?.contract);
  const load = useLive(
    usable.map(({ contract }) => contract),
    () => Promise.allSettled(usable.map((one) => attentionOf(rootScope(one), one.view))),
    [own],
  );
  return (
    <Page title={t("cases.title")} lead={own.length === 0 ? t("cases.none") : undefined}>
      <Loaded load={load}>
        {(results) => (
          <>
            {results.map((one, at) => "reason" in one && <Problem key={at} error={one.reason} />)}
            <Attention groups={results.flatMap((one) => ("value" in one ? one.value : []))} />
          </>
        )}
      </Loaded>
      <div class="grid">
        {own.map(({ contract, title, schema }) => (
          <Card key={contract}>
            <h2>
              <a href={href("cases", contract)}>{title}</a>
            </h2>
            {title !== contractTitle(schema) && <p class="hint">{contractTitle(schema)}</p>}
          </Card>
        ))}
      </div>
    </Page>
  );
}

function Start({ all }: { all: Checked[] }) {
  return (
    <Loaded load={useLoad(() => ownCases(all), [all])}>
      {(own) => {
        const [only, other] = own;
        if (!only || other || only.isBroken) return <Overview own={own} />;
        return <ContractPage of={only} path={[]} isStart />;
      }}
    </Loaded>
  );
}

function screenOf(all: Checked[], [contract, ...path]: string[]) {
  if (contract === undefined) return <Start all={all} />;
  const of = all.find((one) => one.contract === contract);
  if (of === undefined) return <Nowhere />;
  if (of.isBroken || path.join() === "check") return <Errors key={contract} of={of} />;
  const Screen = path.length < 2 ? ContractPage : path.length % 2 === 0 ? RowPage : ActionPage;
  return <Screen key={href(contract, ...path)} of={of} path={path} />;
}

function View({ path }: { path: string[] }) {
  return (
    <div class="cases">
      <Loaded load={useLoad(allCases, [language()])}>{(all) => screenOf(all, path)}</Loaded>
    </div>
  );
}

export const cases: Area = {
  name: "cases",
  title: "cases.title",
  for: "party",
  concerns: async () => (await ownCases(await allCases())).length > 0,
  View,
};
