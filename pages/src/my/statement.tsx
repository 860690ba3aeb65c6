/** A member's statement of account, as `concordat letter write statement` makes it. */
import type { SchemaReply } from "concordat/proto/contracts";
import { useState } from "preact/hooks";
import { Choice, Form, save } from "../shell/controls";
import { desk } from "../shell/desk";
import { Card } from "../shell/layout";
import { Incomplete, useLoad } from "../shell/load";
import { language, t, UserError } from "../shell/words";
import { dateOf } from "../values/days";
import { monthsIn } from "./months";
import { yearsBetween } from "./periods";
import { nameOf } from "./shapes";

async function saveStatement(schema: SchemaReply, year: string): Promise<void> {
  const options = {
    contract: nameOf(schema),
    lang: language(),
    ...(year && { selection: year }),
  };
  const { exit, files, messages } = await desk("statement", { options });
  if (exit !== 0) throw new UserError(t("problem.other"), { cause: messages });
  const file = files.find(({ name }) => name.endsWith(".pdf"));
  if (file === undefined) throw new UserError(t("my.statement.none"));
  save(file.name, file.content);
}

export function Statement({ schema }: { schema: SchemaReply }) {
  const [year, setYear] = useState("");
  const today = dateOf(schema.today);
  const bills = useLoad(() => monthsIn(schema, Infinity), [nameOf(schema)]);
  const earlier = yearsBetween(bills.value?.at(-1)?.month ?? today, today).slice(1);
  return (
    <Card title={t("my.statement")}>
      <Incomplete load={bills} />
      <Form label={t("my.statement.save")} run={() => saveStatement(schema, year)}>
        <p>{t("my.statement.help")}</p>
        {earlier.length > 0 && (
          <Choice
            label={t("community.books.year")}
            options={[
              ["", t("my.statement.current")],
              ...earlier.map((one) => [one, one] as const),
            ]}
            value={year}
            onValue={setYear}
          />
        )}
      </Form>
    </Card>
  );
}
