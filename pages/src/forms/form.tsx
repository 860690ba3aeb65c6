/** A form for any event, by its contract's schema: fill in, review, sign once, learn the outcome. */
import { UpToDate } from "../shell/up-to-date";
import "./forms.css";
import { BadArgument, type Done, type Signer } from "concordat";
import type { SchemaEvent, SchemaReply } from "concordat/proto/contracts";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Form as Submit } from "../shell/controls";
import { Restored, type SavedDraft, useDraft } from "../shell/drafts";
import { Loaded, useLoad } from "../shell/load";
import { serviceName } from "../shell/presentation";
import { visit } from "../shell/visit";
import { UserError as Complaint, t } from "../shell/words";
import { dayCodec } from "../values/codecs";
import { dateOf } from "../values/days";
import { titleOf } from "../values/labels";
import type { Tailoring, Values } from "./draft";
import {
  type Draft,
  draftOf,
  type Faults,
  keyOf,
  read,
  type Shape,
  shapeOf,
  withoutSecrets,
} from "./draft";
import { Members } from "./fields";
import { Review, type Telling } from "./review";
import type { Act, OtherEvent } from "./trial";

/** Fields that differ from the event's arguments, and the events that they make. */
interface Plan {
  typed: Shape[];
  /** In the review. */
  shown: Shape[];
  /** May throw UserError. */
  expand(typed: Values): Promise<Values[]>;
  /** The result of `expand`, if nothing is typed. */
  batch?: Values[];
}

export interface FormProps extends Tailoring, Telling {
  plan?: Plan;
  /** Filled in beforehand, and may be changed. A function's values follow the fields that are edited. */
  given?: Values | ((edited: Values) => Values);
  /** These get no field. */
  fixed?: Values;
  /** Left out of the review. */
  hidden?: readonly string[];
  /** These get no field: optional ones, and those that `complete` adds. */
  without?: readonly string[];
  /** Fields of a row that the next one takes over. */
  carry?: readonly string[];
  /** Makes the arguments of what was typed; may throw UserError. */
  complete?(args: Values): Values | Promise<Values>;
  /** Events that are sent with it, which the page must mention. */
  preceding?(args: Values): OtherEvent[];
  /** Shown below the fields. */
  children?: ComponentChildren;
  legalDate?: string;
  /** Default: who is signed in. */
  signer?: Signer;
  /** Tells forms of one event apart. */
  name?: string;
  /** Once it is recorded, accepted or not. */
  onDone?(done: Done, args: Values): void;
}

type Whole = Shape & { is: "record" };
type Known = FormProps & { schema: SchemaReply; declared: SchemaEvent; signer: Signer };

const LEGAL = "legal date"; // no argument can have this name

function shapesOf(props: Known, askLegal: boolean): { all: Shape[]; typed: Whole } {
  const all =
    props.plan?.shown ??
    props.declared.arguments.map((field) => shapeOf(props.schema, props, field));
  const fields = (props.plan?.typed ?? all).filter(
    ({ name }) => props.fixed?.[name] === undefined && !props.without?.includes(name),
  );
  const label = t("forms.legal");
  if (askLegal) fields.push({ is: "leaf", name: LEGAL, label, optional: false, codec: dayCodec() });
  return { all, typed: { is: "record", name: "", label: "", optional: false, fields } };
}

type Edits = Record<string, Draft>;

function useFields({ contract, event, name, given }: Known, { fields }: Whole) {
  const redact = (edits: Partial<Edits>) =>
    Object.fromEntries(
      fields.map((field) => {
        const edited = edits[keyOf(field)];
        return [keyOf(field), edited && withoutSecrets(field, edited)];
      }),
    );
  const saved = useDraft<Edits>(["form", contract, event, name], redact);
  function edited(): Values {
    const valueIn = (one: Shape) =>
      read(one, saved.edits[keyOf(one)] ?? draftOf(one), "", new Map());
    return Object.fromEntries(fields.map((one) => [one.name, valueIn(one)]));
  }
  const values = typeof given === "function" ? given(edited()) : given;
  const draft = fields.map((one) => saved.edits[keyOf(one)] ?? draftOf(one, values?.[one.name]));
  function setDraft(next: Draft): void {
    for (const [at, field] of fields.entries()) {
      if (next[at] !== draft[at]) saved.edit({ [keyOf(field)]: next[at] });
    }
  }
  return { saved, draft, setDraft };
}

function Filling(props: {
  saved: SavedDraft<Edits>;
  shape: Whole;
  draft: Draft;
  faults: Faults;
  /** It comes back from the review. */
  focus: boolean;
  form: FormProps;
  onDraft(draft: Draft, at: string): void;
  check(): Promise<void>;
}) {
  const { shape, draft, faults, form, onDraft } = props;
  const box = useRef<HTMLDivElement>(null);
  const [checks, setChecks] = useState(0);
  useLayoutEffect(() => {
    const find = (what: string) => box.current?.querySelector<HTMLElement>(what);
    const faulty = find("[aria-invalid=true], [data-faulty] input");
    (
      faulty ?? (props.focus && checks === 0 ? (find("input, select") ?? find("button")) : null)
    )?.focus();
  }, [checks]);
  const run = () => props.check().finally(() => setChecks((before) => before + 1));
  return (
    <div ref={box}>
      <Submit label={t("forms.check")} run={run}>
        <Restored draft={props.saved} />
        <Members {...{ shape, draft, faults, onDraft }} at="" carry={form.carry ?? []} />
        {form.children}
      </Submit>
    </div>
  );
}

function Steps(props: Known) {
  const { contract, event, signer, declared } = props;
  const [askLegal, setAskLegal] = useState(false);
  const { all, typed } = shapesOf(props, askLegal);
  const isFixed = typed.fields.length === 0 && !props.complete;
  const actOf = (args: Values, legalDate = props.legalDate, batch = props.plan?.batch): Act => {
    const preceding = props.preceding?.(args);
    return {
      contract,
      event,
      signer,
      legalDate,
      batch,
      preceding,
      args: { ...batch?.[0], ...args },
    };
  };
  const { saved, draft, setDraft } = useFields(props, typed);
  const [faults, setFaults] = useState<Faults>(new Map());
  const [act, setAct] = useState<Act | null | undefined>(() =>
    isFixed ? actOf({ ...props.fixed }) : undefined,
  );

  async function check(): Promise<void> {
    const found: Faults = new Map();
    const { [LEGAL]: legal, ...values } = read(typed, draft, "", found) as Values;
    setFaults(found);
    if (found.size > 0) return;
    const args = { ...props.fixed, ...values };
    const batch = await props.plan?.expand(args);
    setAct(actOf((await props.complete?.(args)) ?? args, legal as string | undefined, batch));
  }
  function onDraft(next: Draft, at: string): void {
    setDraft(next);
    setFaults(new Map([...faults].filter(([place]) => !`${place}/`.startsWith(`${at}/`))));
  }
  /** Puts at a field what only the library or a node could tell of the legal date. */
  function takeBack(error: unknown): boolean {
    if (!(error instanceof BadArgument) || error.path !== "legalDate") return false;
    const dating = askLegal ? LEGAL : declared.legalDate?.argument;
    const index = typed.fields.findIndex((field) => field.name === dating);
    if (index < 0 && dating) return false;
    setAskLegal(askLegal || index < 0);
    const text = t(index < 0 ? "forms.legal.ask" : "forms.legal.outside");
    setFaults(new Map([[`/${index < 0 ? typed.fields.length : index}`, text]]));
    setAct(null);
    return true;
  }

  if (!act) {
    const shared = { saved, draft, faults, onDraft, check };
    return <Filling {...shared} shape={typed} focus={act === null} form={props} />;
  }
  const telling = {
    act,
    declared,
    tell: props.tell,
    action: props.action,
    named: props.named,
    tone: props.tone,
  };
  return (
    <Review
      {...{ ...telling, takeBack }}
      name={props.name}
      draft={saved.id}
      onDone={(done) => props.onDone?.(done, act.args)}
      fields={all.filter((field) => !props.hidden?.includes(field.name))}
      today={dateOf(props.schema.today)}
      onBack={isFixed ? undefined : () => setAct(null)}
    />
  );
}

function EventForm(props: FormProps) {
  const { contract, event, legalDate } = props;
  const signer = props.signer ?? visit().signer;
  const load = useLoad(async () => {
    const schema = await visit().ledger.schema(contract, { legalDate });
    const declared = schema.events.find(({ name }) => name === event);
    if (declared === undefined) {
      const names = { contract: serviceName(contract), event: titleOf({ contract, event }) };
      throw new Complaint(t("forms.no_event", names));
    }
    return { schema, declared };
  }, [contract, event, props.name]);
  if (signer === undefined) return <p>{t("forms.no_key")}</p>;
  return (
    <div class="form">
      <Loaded load={load}>{(known) => <Steps {...props} {...known} signer={signer} />}</Loaded>
    </div>
  );
}

export function Form(props: FormProps) {
  return (
    <UpToDate works={[{ contract: props.contract, event: props.event }]}>
      <EventForm {...props} />
    </UpToDate>
  );
}
