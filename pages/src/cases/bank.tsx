/** The bank jobs, on the screens that energy communities use. */
import { bankOf } from "../bank/contract";
import { Ordering } from "../bank/orders";
import { Statements } from "../bank/statements";
import { PeopleField, useList } from "../jobs/parts";
import { Card } from "../shell/layout";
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
          of={bankOf({
            contract: source.contract,
            schema: source.schema,
            title: () => source.contract,
          })}
          people={people}
        />
      )}
    </>
  );
}
