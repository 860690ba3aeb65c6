/** Combines the `person` sections of a contract's files (docs/reference/presentation.md). */
import { type Expression, isOnlyText, type PersonSection, type Section } from "./format";

/** The keys of `own` replace those of `base`, but their `let` add up. */
function merged(base: PersonSection, own: PersonSection): PersonSection {
  return { ...base, ...own, let: { ...base.let, ...own.let } };
}

/** What concerns a whole list in the view has no place among one person's rows. */
function extended(section: PersonSection, view: Section[]): PersonSection {
  if (section.extends === undefined) return section;
  const base = view.find(({ name }) => name === section.extends);
  // An operator's own view may lack the section that a delivered file extends.
  if (base === undefined) return { name: section.name, if: "false", facts: [] };
  const { tab: _tab, actions: _actions, attention: _attention, search: _search, ...kept } = base;
  return merged(kept, section);
}

/** `declared` is in the order of the files' precedence. */
export function personView(declared: PersonSection[], view: Section[]) {
  const byName = new Map<string, PersonSection>();
  for (const section of declared) {
    const earlier = byName.get(section.name);
    byName.set(section.name, earlier ? merged(section, earlier) : section);
  }
  const all = [...byName.values()];
  const shared: Record<string, Expression> = Object.fromEntries(
    all.filter(isOnlyText).flatMap((one) => Object.entries(one.let ?? {})),
  );
  const sections = all.filter((one) => !isOnlyText(one)).map((one) => extended(one, view));
  return { shared, sections };
}
