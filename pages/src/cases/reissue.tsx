/** Asks whose letter to issue again, after her details in the list have changed. */
import { useState } from "preact/hooks";
import { Choice, Field, Form } from "../shell/controls";
import { Notice } from "../shell/layout";
import { useLoad } from "../shell/load";
import { t, UserError } from "../shell/words";
import { personCodec } from "./people";

export function Reissue(props: {
  contract: string;
  onAnswer(options: Record<string, string>): void;
}) {
  const codec = useLoad(() => personCodec(props.contract), []).value;
  const [value, onValue] = useState("");
  const field = { label: t("archive.recipient"), value, onValue };
  async function run(): Promise<void> {
    if (value === "") throw new UserError(t("directory.choose"));
    props.onAnswer({ reissue: "true", to: `${codec?.read(value) ?? value}` });
  }
  return (
    <Form label={t("archive.reissue")} run={run}>
      <Notice tone="warn">{t("archive.outdated")}</Notice>
      {codec?.choices ? (
        <Choice {...field} options={[["", t("directory.choose")], ...codec.choices]} />
      ) : (
        <Field {...field} />
      )}
    </Form>
  );
}
