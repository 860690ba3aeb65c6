/** The numbers that the treasurer's accountant gives the journal's accounts. The browser keeps them. */

import { useState } from "preact/hooks";
import { Field, Form } from "../shell/controls";
import { browserStorage } from "../shell/web-storage";
import { t, UserError } from "../shell/words";

type ByAccount = Record<string, string>;

const NUMBER = /^[\w.-]{1,20}$/;

export function useAccountNumbers(contract: string): [ByAccount, (numbers: ByAccount) => void] {
  const item = `${contract} account numbers`;
  const [numbers, setNumbers] = useState<ByAccount>(
    JSON.parse(browserStorage.getItem(item) ?? "{}"),
  );
  function save(changed: ByAccount): void {
    browserStorage.setItem(item, JSON.stringify(changed));
    setNumbers(changed);
  }
  return [numbers, save];
}

export function AccountNumbers(props: {
  names: ByAccount;
  numbers: ByAccount;
  onSave(numbers: ByAccount): void;
}) {
  const [typed, setTyped] = useState(props.numbers);
  async function save(): Promise<void> {
    const given = Object.entries(typed)
      .map(([account, number]) => [account, number.trim()] as const)
      .filter(([, number]) => number !== "");
    const [wrong] = given.find(([, number]) => !NUMBER.test(number)) ?? [];
    if (wrong) throw new UserError(`${props.names[wrong]}: ${t("community.books.numbers.bad")}`);
    props.onSave(Object.fromEntries(given));
  }
  return (
    <details>
      <summary>{t("community.books.numbers")}</summary>
      <Form label={t("community.books.numbers.save")} run={save}>
        <div class="community-pairs">
          {Object.entries(props.names).map(([account, name]) => (
            <Field
              key={account}
              label={name}
              autocomplete="off"
              value={typed[account] ?? ""}
              onValue={(number) => setTyped({ ...typed, [account]: number })}
            />
          ))}
        </div>
      </Form>
    </details>
  );
}
