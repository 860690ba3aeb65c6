/** The bank jobs, on the screens that energy communities use. */
import { SchemaType_Kind as Kind } from "concordat/proto/contracts";
import { Ordering } from "../bank/orders";
import { Statements } from "../bank/statements";
import { PeopleField, useList } from "../jobs/parts";
import { Card } from "../shell/layout";
import { knownPeople } from "../shell/names";
import { arrayOf, textOf } from "../view/values";
import type { ActionProps } from "./event-action";
import { argumentsOf, officeOf } from "./job-result";

export const BANK_JOBS = ["bank-export", "bank-import"];

export function Bank({ scope, action }: ActionProps) {
  const { source } = scope;
  const list = `${source.contract} people`;
  const [people] = useList(list);
  const of = officeOf(source);
  const typeOf = (event: string, name: string) =>
    argumentsOf(source, event).find((one) => one.name === name)?.type;
  async function payers(): Promise<string[]> {
    const { choices } = action.ask?.assign ?? {};
    if (choices || typeOf("bank_received", "who")?.kind !== Kind.PARTY) {
      return (await arrayOf(await scope.value(choices))).map(textOf);
    }
    return (await knownPeople(source.contract)).map(({ party }) => party);
  }
  return (
    <>
      <Card>
        <PeopleField name={list} />
      </Card>
      {people && action.job === "bank-export" && (
        <Ordering
          of={of}
          people={people}
          paysOnly={!typeOf("bank_order", "way")?.words.includes("collect")}
        />
      )}
      {people && action.job === "bank-import" && (
        <Statements
          of={of}
          people={people}
          payers={payers}
          booksOwn={typeOf("bank_own", "purpose") !== undefined}
          onDone={() => undefined}
        />
      )}
    </>
  );
}
