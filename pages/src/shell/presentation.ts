/** Translations and views of contracts, from presentation files (docs/reference/presentation.md). */
import type { SchemaReply } from "concordat/proto/contracts";
import { cache, LIVE, noteChange } from "./cache";
import { withFixedSpaces } from "./fill";
import { fillPlaceholders } from "./placeholders";
import { fetchJsonOnce } from "./site";
import { type Language, language } from "./words";

type Texts = Record<string, Partial<Record<Language, string>>>;

interface Presentation {
  name: string;
  /** Added by the gateway's operator. */
  local: boolean;
  match: { events?: string[]; contracts?: string[] };
  labels?: Texts;
  phrases?: Texts;
  view?: unknown[];
  tasks?: unknown[];
  staff?: string;
  person?: unknown[];
  admit?: unknown;
}

/** In order of precedence. */
let files: Presentation[] = [];
const byContract = new Map<string, Presentation[]>();
const titles = new Map<string, string>();
const schemas = new Map<string, SchemaReply>();

/** In the cache: it gets a value when the delivered files' phrases have arrived. */
export const PHRASES = "phrases";

const precision = ({ match }: Presentation) => match.events?.length ?? Number.MAX_SAFE_INTEGER;

async function addPresentations(address: string): Promise<void> {
  const loaded = await fetchJsonOnce<Presentation[]>(address);
  if (files.length === 0) {
    files = loaded.sort((a, b) => +b.local - +a.local || precision(b) - precision(a));
    return;
  }
  for (const file of files) {
    const same = loaded.find(({ name, local }) => name === file.name && local === file.local);
    for (const section of ["labels", "phrases"] as const) {
      const added = Object.entries(same?.[section] ?? {});
      file[section] = Object.fromEntries(
        added.map(([key, texts]) => [key, { ...file[section]?.[key], ...texts }]),
      );
    }
  }
}

/** Without the phrases of delivered files, which the home page rarely needs. */
export function loadFirstPresentations(tag: Language): Promise<void> {
  return addPresentations(`presentations.${tag}.json?brief`);
}

const complete = new Set<Language>();

/** Adds all texts of one language to the files. */
export async function loadPresentations(tag: Language): Promise<void> {
  if (complete.has(tag)) return;
  await addPresentations(`presentations.${tag}.json`);
  complete.add(tag);
}

let isAwaitingPhrases = false;

/** For a phrase that is wanted early: what was made with its English text is made again. */
function fetchPhrases(): void {
  if (complete.has(language()) || files.length === 0 || isAwaitingPhrases) return;
  isAwaitingPhrases = true;
  loadPresentations(language())
    .then(() => {
      cache.setQueryData([PHRASES], true);
      noteChange();
      return cache.refetchQueries({ queryKey: LIVE });
    })
    .catch(() => undefined) // the next phrase tries again
    .finally(() => {
      isAwaitingPhrases = false;
    });
}

/** Finds a contract's files. Until then it has no translations. */
export function matchPresentations(schema: SchemaReply): void {
  const { contract, events } = schema;
  const name = contract?.name ?? "";
  titles.set(name, contract?.title ?? "");
  const declared = new Set(
    events.flatMap((event) => [
      event.name,
      ...event.arguments.map((arg) => `${event.name}.${arg.name}`),
    ]),
  );
  const matches = ({ match }: Presentation) =>
    match.events?.every((event) => declared.has(event)) ?? match.contracts?.includes(name);
  byContract.set(name, files.filter(matches));
  schemas.set(name, schema);
}

/** Whether it has the events of this delivered template, under whatever name. */
export function isKindOf(template: string, contract: string): boolean {
  return !!byContract.get(contract)?.some(({ name, local }) => name === template && !local);
}

/** The first file with a view, or else with sections for a person's page. */
export function viewFileOf(contract: string): Presentation | undefined {
  const all = byContract.get(contract);
  return all?.find(({ view }) => view) ?? all?.find(({ person }) => person);
}

/** Of the first file that has any. */
export function tasksOf(contract: string): unknown[] {
  return byContract.get(contract)?.find(({ tasks }) => tasks !== undefined)?.tasks ?? [];
}

/** Who works for the contract, besides the parties that its events name as signers. */
export function staffConditionOf(contract: string): string | undefined {
  return byContract.get(contract)?.find(({ staff }) => staff !== undefined)?.staff;
}

/** Of all matching files, so that a module's file adds its sections to the contract's. */
export function personSectionsOf(contract: string, onlyLocal = false): unknown[] {
  const among = byContract.get(contract)?.filter(({ local }) => local || !onlyLocal) ?? [];
  return among.flatMap(({ person = [] }) => person);
}

/** How a person is added, by the first file that says so. */
export function admissionDeclaredBy(contract: string): unknown {
  return byContract.get(contract)?.find(({ admit }) => admit !== undefined)?.admit;
}

function lookUp(among: Presentation[], section: "labels" | "phrases", key: string) {
  const inLanguage = (tag: Language) =>
    among.map((one) => one[section]?.[key]?.[tag]).find(Boolean);
  const own = inLanguage(language());
  return own ? withFixedSpaces(own, language()) : inLanguage("en");
}

export function contractLabel(contract: string, key: string): string | undefined {
  return lookUp(byContract.get(contract) ?? [], "labels", key);
}

const MODULES = ["bank", "retention"];

/** For a contract that is not deployed yet. */
export function templateLabel(template: string, key: string): string | undefined {
  return lookUp(
    [template, ...MODULES].flatMap((wanted) => files.filter(({ name }) => name === wanted)),
    "labels",
    key,
  );
}

/** Whose values fill a phrase that came without its contract: none if several have it. */
function onlyContractWith(phrase: string): string {
  const all = [...byContract].filter(([, own]) => own.some(({ phrases }) => phrases?.[phrase]));
  return (all.length === 1 && all[0]?.[0]) || "";
}

/** A title or reason from a contract's source, translated if it can be, and filled in. */
export function phraseOf(contract: string | undefined, text = ""): string {
  const among = contract === undefined ? files : (byContract.get(contract) ?? []);
  fetchPhrases();
  const phrase = lookUp(among, "phrases", text) ?? text;
  if (!phrase.includes("{")) return phrase;
  return fillPlaceholders(phrase, schemas.get(contract ?? onlyContractWith(text)));
}

export function contractTitle({ contract }: SchemaReply): string {
  return phraseOf(contract?.name, contract?.title);
}

/** What people call a contract: its label, or else the first name that no other one has too. */
export function serviceName(contract: string): string {
  const titleOf = (name: string) => phraseOf(name, titles.get(name));
  const others = [...titles.keys()].filter((name) => name !== contract);
  for (const nameOf of [(name: string) => contractLabel(name, "title"), titleOf]) {
    const own = nameOf(contract);
    if (own && others.every((other) => nameOf(other) !== own)) return own;
  }
  const shared = contractLabel(contract, "title") ?? titleOf(contract);
  return shared ? `${shared} (${contract})` : contract;
}

/** What follows `prefix` in the keys of a contract's labels. */
export function labelKeys(contract: string, prefix: string): string[] {
  return (byContract.get(contract) ?? [])
    .flatMap(({ labels = {} }) => Object.keys(labels))
    .flatMap((key) => (key.startsWith(prefix) ? key.slice(prefix.length) : []));
}
