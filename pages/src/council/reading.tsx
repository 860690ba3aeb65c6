/** A proposed contract in the reader's words, as `contract show --text` derives it. */
import type { ComponentChildren } from "preact";
import { current } from "../shell/cache";
import { desk } from "../shell/desk";
import * as format from "../shell/format";
import { Badge, Facts, Notice } from "../shell/layout";
import { useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { language, t, UserError } from "../shell/words";
import type { Motion } from "./motion";
import "./reading.css";

/** Null: the contract's own part. */
type Annex = "bank" | "retention" | null;

interface Fact {
  label: string;
  value: string;
}

interface Change {
  section: string;
  name: string;
  label: string;
  before: string | null;
  after: string | null;
  note: string | null;
  annex: Annex;
}

interface Action {
  name: string;
  label: string;
  clause: string | null;
  signers: string;
  refusals: string[];
  annex: Annex;
}

/** docs/reference/presentation.md */
export interface Reading {
  title: string;
  roles: Fact[];
  settings: Fact[];
  clauses: { number: string; title: string; note: string | null; annex: Annex }[];
  actions: Action[];
  retention: { periods: Fact[]; notes: string[]; tables: string[] };
  warnings: string[];
  scope: string[];
  example: { label: string; facts: Fact[]; results: string[] }[];
  changes: { compared_with: number; items: Change[]; other_parts: number } | null;
}

/** A proposal's title and its page share one run of the job. */
export function askReading({ proposal: { number } }: Motion): Promise<Reading> {
  const options = { proposal: `${number}`, lang: language() };
  return current(["reading", options.proposal, options.lang], async () => {
    const nodes = visit().nodes.map(({ name }) => name);
    const work = await desk("contract-text", { options }, { nodes });
    if (work.exit !== 0) throw new UserError(t("reading.failed"), { cause: work.messages });
    return JSON.parse(work.output);
  });
}

export function useReading(motion: Motion) {
  return useLoad(() => askReading(motion), [motion.proposal.number, language()]);
}

function Section(props: { title: string; open?: boolean; children: ComponentChildren }) {
  return (
    <details class="reading" open={props.open}>
      <summary>{props.title}</summary>
      {props.children}
    </details>
  );
}

function Values({ facts }: { facts: Fact[] }) {
  return facts.length > 0 ? <Facts items={facts.map((one) => [one.label, one.value])} /> : null;
}

function Changed({ change: { label, before, after, note } }: { change: Change }) {
  const kind = before === null ? "new" : after === null ? "gone" : "changed";
  const tone = ({ new: "good", changed: "warn", gone: "bad" } as const)[kind];
  return (
    <li>
      <b>{label}</b> <Badge tone={tone}>{t(`council.change.${kind}`)}</Badge>
      {kind === "changed" && before !== after ? (
        <>
          <p class="line bad">
            <b>{t("council.before")}</b>
            <span>{before}</span>
          </p>
          <p class="line good">
            <b>{t("council.after")}</b>
            <span>{after}</span>
          </p>
        </>
      ) : (
        <p>{after ?? before}</p>
      )}
      {note && <p class="hint">{note}</p>}
    </li>
  );
}

function ChangeList({ items }: { items: Change[] }) {
  return (
    <ul class="reading-changes">
      {items.map((one) => (
        <Changed key={`${one.section}.${one.name}`} change={one} />
      ))}
    </ul>
  );
}

export function ReadingChanges({ changes }: { changes: NonNullable<Reading["changes"]> }) {
  const own = changes.items.filter(({ annex }) => annex === null);
  const annexed = changes.items.filter(({ annex }) => annex !== null);
  return (
    <>
      {changes.items.length === 0 && <p>{t("reading.same")}</p>}
      {own.length > 0 && <ChangeList items={own} />}
      {annexed.length > 0 && (
        <Section title={t("reading.annex_changes", { number: format.number(annexed.length) })}>
          <ChangeList items={annexed} />
        </Section>
      )}
      {changes.other_parts > 0 && (
        <Notice tone="warn">
          {t("reading.other_changes", { number: format.number(changes.other_parts) })}
        </Notice>
      )}
    </>
  );
}

export function ReadingScope({ scope }: Pick<Reading, "scope">) {
  if (scope.length === 0) return null;
  return (
    <>
      <h3>{t("reading.scope")}</h3>
      <ul class="reading-scope">
        {scope.map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </>
  );
}

function Clauses({ clauses }: Pick<Reading, "clauses">) {
  return (
    <dl class="reading-clauses">
      {clauses.map(({ number, title, note }) => (
        <div key={number}>
          <dt>{number}</dt>
          <dd>
            {title}
            {note && <p class="hint">{note}</p>}
          </dd>
        </div>
      ))}
    </dl>
  );
}

function Actions({ actions }: Pick<Reading, "actions">) {
  return (
    <dl class="reading-actions">
      {actions.map(({ name, label, clause, signers, refusals }) => (
        <div key={name}>
          <dt>
            {label} {clause && <span class="hint">{t("reading.cites", { clause })}</span>}
          </dt>
          <dd>
            {signers} {refusals.length > 0 && t("reading.refusals")}
            {refusals.length > 0 && (
              <ul>
                {refusals.map((text) => (
                  <li key={text}>{t("reading.quoted", { text })}</li>
                ))}
              </ul>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}

function Example({ example }: Pick<Reading, "example">) {
  return (
    <ol class="reading-example">
      {example.map(({ label, facts, results }, at) => (
        <li key={at}>
          <b>{label}</b>
          <Values facts={facts} />
          {results.map((text) => (
            <p key={text}>{text}</p>
          ))}
        </li>
      ))}
    </ol>
  );
}

/** An upgrade is read by its changes, so its sections begin closed. */
export function ReadingVersion({ reading }: { reading: Reading }) {
  const { title, roles, settings, retention, example } = reading;
  const open = reading.changes === null;
  const tablesOf = (name: Annex) => (name === "retention" ? retention.tables : []);
  const part = (name: Annex) => ({
    clauses: reading.clauses.filter(({ annex }) => annex === name),
    actions: reading.actions.filter(({ annex }) => annex === name),
  });
  return (
    <>
      <h3>{title || t("reading.title")}</h3>
      <p class="hint">{t("reading.caveat")}</p>
      {roles.length > 0 && (
        <Section title={t("reading.roles")} open={open}>
          <Values facts={roles} />
        </Section>
      )}
      {settings.length > 0 && (
        <Section title={t("reading.settings")} open={open}>
          <Values facts={settings} />
        </Section>
      )}
      <Section title={t("reading.clauses")} open={open}>
        <Clauses {...part(null)} />
      </Section>
      <Section title={t("reading.actions")}>
        <Actions {...part(null)} />
      </Section>
      <Section title={t("reading.retention")} open={open}>
        <Values facts={retention.periods} />
        {retention.notes.map((text) => (
          <p key={text}>{text}</p>
        ))}
      </Section>
      {example.length > 0 && (
        <Section title={t("reading.example")}>
          <Example example={example} />
        </Section>
      )}
      {(["bank", "retention"] as const).map(
        (name) =>
          (part(name).actions.length > 0 || tablesOf(name).length > 0) && (
            <Section key={name} title={t(`reading.annex.${name}`)}>
              <Clauses {...part(name)} />
              <h4>{t("reading.actions")}</h4>
              <Actions {...part(name)} />
              {tablesOf(name).length > 0 && <h4>{t("reading.unlimited")}</h4>}
              {tablesOf(name).map((text) => (
                <p key={text}>{text}</p>
              ))}
            </Section>
          ),
      )}
    </>
  );
}
