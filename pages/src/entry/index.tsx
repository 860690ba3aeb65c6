/** For who is not signed in. */
import { useState } from "preact/hooks";
import { Field, Form } from "../shell/controls";
import { Card, Page } from "../shell/layout";
import { signIn } from "../shell/visit";
import { t } from "../shell/words";

export function Entry() {
  const [token, setToken] = useState("");
  return (
    <Page title={t("shell.sign_in")}>
      <Card>
        <Form label={t("shell.sign_in")} run={() => signIn({ token: token.trim() })}>
          <Field label={t("entry.token")} type="password" value={token} onValue={setToken} />
        </Form>
      </Card>
    </Page>
  );
}
