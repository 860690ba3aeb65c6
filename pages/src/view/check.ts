/** Lists the errors of a view, each with its place. */
import type { SchemaReply } from "concordat/proto/contracts";
import {
  admissionDeclaredBy,
  personSectionsOf,
  staffConditionOf,
  tasksOf,
  viewFileOf,
} from "../shell/presentation";
import { headerParties } from "../shell/roles";
import {
  checkExpression,
  declaredIn,
  expectOneOf,
  globalNames,
  type Known,
  type Names,
  namesOf,
} from "./check-expression";
import {
  type Action,
  actionName,
  type DeclaredAdmission,
  type DeclaredTask,
  type Filter,
  INPUT_TYPES,
  LIST_IMPORT,
  type PersonSection,
  type Section,
} from "./format";
import { personView } from "./person";
import { parse } from "./syntax";

/** By key: a JSON type or another structure. "!": required, "[]": a list, "{}": by name. */
const STRUCTURES: Record<string, Record<string, string>> = {
  section: {
    ...{ name: "string!", tab: "string", if: "string", let: "string{}", actions: "action[]" },
    ...{ figures: "string[]", facts: "string[]", payment: "payment", statement: "string" },
    ...{ rows: "string", where: "string", columns: "string[]", attention: "string", due: "string" },
    ...{ match: "object", search: "string[]", amount: "string", dues: "dues", card: "string" },
    ...{ details: "section[]", row_actions: "action[]", plot: "plot", devices: "string[]" },
  },
  action: {
    ...{ event: "string", job: "string", link: "string", name: "string", if: "string" },
    ...{ ask: "input{}", set: "string{}", each: "string", preview: "string", signs: "string[]" },
  },
  input: {
    type: "string",
    default: "string",
    choices: "string",
    label: "string",
    optional: "boolean",
  },
  task: {
    ...{ name: "string!", table: "string!", to: "string!", match: "object" },
    ...{ due: "string", since: "string", section: "string", mail: "boolean", funder_of: "string" },
    dues: "boolean",
  },
  admit: {
    ...{ event: "string", if: "string", ask: "input{}", set: "string{}" },
    ...{ columns: "string{}", admitted: "string" },
  },
  payment: { name: "string!", iban: "string!", amount: "string!", reference: "string!" },
  dues: { case: "string", party: "string", balance: "string" },
  plot: { x: "string!", y: "string[]!", lines: "string[]" },
};
STRUCTURES.person = {
  ...STRUCTURES.section,
  extends: "string",
  happened: "string",
  clauses: "string[]",
  debt: "string[]",
};
const ROW_KEYS = [
  "happened",
  "match",
  "search",
  "amount",
  "where",
  "columns",
  "attention",
  "due",
  "details",
  "row_actions",
  "plot",
];

function structureErrors(value: unknown, type: string, at: string): string[] {
  if (value === undefined) return type.endsWith("!") ? [`${at}: is required`] : [];
  const [, base = "", container] = /^(\w+)(\[\]|\{\})?/.exec(type) ?? [];
  const keys = STRUCTURES[base];
  const expected = container === "[]" ? "list" : container || keys ? "object" : base;
  const found = Array.isArray(value) ? "list" : value === null ? "null" : typeof value;
  if (found !== expected) return [`${at}: expected ${expected}, found ${found}`];
  const members = new Map(Object.entries(value as object));
  if (container) {
    return [...members].flatMap(([key, item]) => structureErrors(item, base, `${at}[${key}]`));
  }
  if (keys === undefined) return [];
  const known = Object.keys(keys);
  const unknown = [...members.keys()].filter((key) => !known.includes(key));
  return [
    ...unknown.map((key) => `${at}: unknown key '${key}'; known: ${known.join(", ")}`),
    ...known.flatMap((key) => structureErrors(members.get(key), keys[key] ?? "", `${at}.${key}`)),
  ];
}

class Checker {
  readonly errors: string[] = [];

  constructor(private readonly schema: SchemaReply) {}

  #attempt<T>(at: string, check: () => T): T | undefined {
    try {
      return check();
    } catch (error) {
      const { description, message } = error as Error & { description?: string };
      this.errors.push(`${at}: ${description ?? message}`);
      return undefined;
    }
  }

  #require(holds: unknown, at: string, message: string): void {
    if (!holds) this.errors.push(`${at}: ${message}`);
  }

  #among(at: string, kind: string, names: (string | undefined)[], known: string[]): void {
    for (const name of names) {
      if (name !== undefined) this.#attempt(at, () => expectOneOf(kind, name, known));
    }
  }

  #unique(at: string, names: string[]): void {
    const twice = names.find((name, index) => names.indexOf(name) < index);
    this.#require(twice === undefined, at, `two are named '${twice}'; give each its own name`);
  }

  #expression(at: string, text: string | undefined, names: Names): Known {
    if (text === undefined) return {};
    const events = declaredIn(this.schema.events);
    return this.#attempt(at, () => checkExpression(parse(text), names, events)) ?? {};
  }

  #expressions(at: string, named: Record<string, string | undefined> | undefined, names: Names) {
    for (const [key, text] of Object.entries(named ?? {}))
      this.#expression(`${at}.${key}`, text, names);
  }

  #action(at: string, action: Action, names: Names): void {
    const { event, job, link, ask = {}, set = {}, signs = [] } = action;
    const { events, tables } = this.schema;
    const kinds = [event, job, link].filter(Boolean);
    this.#require(kinds.length === 1, at, "needs exactly one of event, job and link");
    this.#require(!link || action.name, at, "a link needs a name");
    this.#require(job !== LIST_IMPORT || signs.length === 1, at, "needs one event in signs");
    this.#among(at, "event", [event, ...signs], declaredIn(events));
    this.#among(`${at}.preview`, "table", [action.preview], declaredIn(tables));
    this.#expressions(at, { if: action.if, link }, names);
    const declared = events.find(({ name }) => name === event);
    const args = declaredIn(declared?.arguments);
    const computed = [action.each, ...Object.values(set)].join(" ");
    if (declared) this.#among(`${at}.set`, "argument", Object.keys(set), args);
    for (const [name, input] of Object.entries(ask)) {
      const place = `${at}.ask.${name}`;
      if (declared && !computed.includes(`form.${name}`))
        this.#among(place, "argument", [name], args);
      this.#among(place, "type", [input.type], [...INPUT_TYPES]);
      this.#expression(`${place}.default`, input.default, names);
      const item = this.#expression(`${place}.choices`, input.choices, names);
      this.#require(
        !item.fields,
        `${place}.choices`,
        "lists rows; map them to one of their fields",
      );
      this.#expression(`${place}.label`, input.label, new Map(names).set("it", item));
    }
    const filled = new Map(names).set("form", { fields: namesOf([...Object.keys(ask), ...args]) });
    if (action.each) filled.set("it", this.#expression(`${at}.each`, action.each, filled));
    this.#expressions(`${at}.set`, set, filled);
  }

  #actions(at: string, actions: Action[] | undefined, names: Names): void {
    this.#unique(at, actions?.map(actionName) ?? []);
    for (const action of actions ?? []) this.#action(`${at}[${actionName(action)}]`, action, names);
  }

  #section(at: string, section: PersonSection, outer: Names): void {
    const { rows, where, attention, due, plot, happened } = section;
    const { columns = [], facts = [], figures = [] } = section;
    const before = this.errors.length;
    const { fields } = this.#expression(`${at}.rows`, rows, outer);
    if (this.errors.length > before) return;
    const stray = ROW_KEYS.find((key) => key in section);
    this.#require(rows || !stray, at, `${stray} needs rows`);
    this.#require(!rows || fields, `${at}.rows`, "expected a table or a list of records");
    this.#require(
      !rows || plot || happened || columns.length > 0,
      at,
      "rows need columns or a plot",
    );
    const inner = new Map([...outer, ...(fields ?? [])]);
    for (const [name, text] of Object.entries(section.let ?? {})) {
      inner.set(name, this.#expression(`${at}.let.${name}`, text, inner));
    }
    const own = rows ? outer : inner;
    this.#expressions(at, { if: section.if, statement: section.statement }, own);
    this.#expressions(`${at}.payment`, section.payment, own);
    this.#expressions(`${at}.dues`, section.dues, inner);
    this.#require(!rows || !section.card, at, "card needs a section without rows");
    this.#expressions(at, { where, attention, due, happened, amount: section.amount }, inner);
    const isTable = /^[\w.]+(\[.*\])?(\.(reverse|from|before|matching)\(.*\))*$/.test(rows ?? "");
    this.#require(
      isTable || !(section.match || section.search),
      at,
      "match and search need a table as rows",
    );
    this.#filter(`${at}.match`, section.match, [...(fields?.keys() ?? [])]);
    this.#among(`${at}.search`, "field", section.search ?? [], [...(fields?.keys() ?? [])]);
    this.#among(at, "value", [...figures, ...facts, section.card], [...own.keys()]);
    this.#among(at, "value", [...columns, ...Object.values(plot ?? {}).flat()], [...inner.keys()]);
    this.#actions(`${at}.actions`, section.actions, own);
    this.#actions(`${at}.row_actions`, section.row_actions, inner);
    this.sections(`${at}.details`, section.details ?? [], inner);
  }

  #filter(at: string, filter: Filter = {}, fields: string[]): void {
    this.#among(at, "field", Object.keys(filter), fields);
  }

  task(task: DeclaredTask, roles: string[], view: Section[]): void {
    const at = `tasks[${task.name}]`;
    const { tables } = this.schema;
    const fieldsOf = (name: string) =>
      tables.flatMap((one) => (one.name === name ? declaredIn([...one.keys, ...one.fields]) : []));
    const fields = fieldsOf(task.table);
    this.#among(`${at}.table`, "table", [task.table], declaredIn(tables));
    if (fields.length === 0) return;
    const [table = "", field] = task.to.split(".");
    this.#among(
      `${at}.to`,
      "field or role",
      [field ?? table],
      field ? fieldsOf(table) : [...fields, ...roles],
    );
    this.#among(at, "field", [task.due, task.since, task.funder_of], fields);
    this.#among(`${at}.section`, "section", [task.section], declaredIn(view));
    this.#filter(`${at}.match`, task.match, fields);
  }

  admission(declared: DeclaredAdmission | undefined, globals: Names): void {
    if (declared === undefined) return;
    const { if: condition, columns, admitted, ...action } = declared;
    const names = new Map(globals).set("person", {});
    const { arguments: args } = this.schema.events.find(({ name }) => name === action.event) ?? {};
    const fields = namesOf([...Object.keys(action.ask ?? {}), ...declaredIn(args)]);
    if (action.event) this.#action("admit", action, names);
    this.#require(action.event || !action.set, "admit", "set needs an event");
    this.#expression("admit.if", condition, globals);
    this.#expression("admit.admitted", admitted, names);
    this.#expressions("admit.columns", columns, new Map(names).set("form", { fields }));
  }

  staff(condition: string | undefined, names: Names): void {
    this.#expression("staff", condition, names);
  }

  /** Only the `own` sections: those of a module's file may name what the contract lacks. */
  person(all: PersonSection[], own: PersonSection[], view: Section[], globals: Names): void {
    for (const { name, extends: base } of own)
      this.#among(`person[${name}].extends`, "section", [base], declaredIn(view));
    const { shared, sections } = personView(all, view);
    const names = new Map(globals).set("person", {});
    for (const [name, text] of Object.entries(shared))
      names.set(name, this.#expression(`person.let.${name}`, text, names));
    const checked = sections.filter(({ name }) => declaredIn(own).includes(name));
    this.sections("person", checked, names);
  }

  sections(at: string, sections: Section[], names: Names): void {
    this.#unique(at, declaredIn(sections));
    for (const section of sections) this.#section(`${at}[${section.name}]`, section, names);
  }
}

export async function errorsOf(schema: SchemaReply): Promise<string[]> {
  const contract = schema.contract?.name ?? "";
  const { view = [], person = [], local } = viewFileOf(contract) ?? {};
  const tasks = tasksOf(contract);
  const own = [...personSectionsOf(contract, true), ...(local ? [] : person)] as PersonSection[];
  const malformed = [
    ...structureErrors(view, "section[]", "view"),
    ...structureErrors(tasks, "task[]", "tasks"),
    ...structureErrors(own, "person[]", "person"),
    ...structureErrors(admissionDeclaredBy(contract), "admit", "admit"),
  ];
  if (malformed.length > 0) return malformed;
  const checker = new Checker(schema);
  const roles = Object.keys(await headerParties(schema));
  const names = globalNames(schema, roles);
  checker.sections("view", view as Section[], names);
  checker.admission(admissionDeclaredBy(contract) as DeclaredAdmission | undefined, names);
  checker.staff(staffConditionOf(contract), names);
  checker.person(personSectionsOf(contract) as PersonSection[], own, view as Section[], names);
  for (const task of tasks as DeclaredTask[]) checker.task(task, roles, view as Section[]);
  return checker.errors;
}
