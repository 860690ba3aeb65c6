// The people and the identity provider of tests/platforms/go_live.py. Each line of standard input is
// a step with its argument, and is answered with one line. The resident keeps her device throughout.
import { execFileSync } from "node:child_process";
import { createHash, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { createInterface } from "node:readline";
import { chromium } from "playwright";
import { addAuthenticator, comeBack, evict } from "./journey.mjs";
import { withKeyboard } from "./keyboard.mjs";
import { PATIENCE_MS } from "./lab.mjs";
import { serveProvider } from "./sso_servers.mjs";

const STAFF = "https://staff.ledger.ville.example";
const [executablePath, certificate, key, names] = process.argv.slice(2);
const tls = { cert: readFileSync(certificate), key: readFileSync(key) };
const spki = new X509Certificate(tls.cert).publicKey.export({ type: "spki", format: "der" });
const browser = await chromium.launch({
  executablePath,
  args: [
    ...["--disable-gpu", "--disable-quic", "--no-proxy-server", `--host-resolver-rules=${names}`],
    `--ignore-certificate-errors-spki-list=${createHash("sha256").update(spki).digest("base64")}`,
  ],
});
const provider = createServer(tls).listen(443);
await once(provider, "listening");
serveProvider(provider, "https://login.ville.example", STAFF);

async function open(url) {
  const context = await browser.newContext({ locale: "en-GB" });
  context.setDefaultTimeout(PATIENCE_MS);
  const page = withKeyboard(await context.newPage(), "en");
  await page.goto(url);
  return page;
}

let resident;
let invoicePage;

async function download() {
  const { path } = await resident.saved("my.bill.pdf");
  const text = execFileSync("pdftotext", ["-layout", path, "-"], { encoding: "utf8" });
  return { text, sha256: createHash("sha256").update(readFileSync(path)).digest("hex") };
}

async function passkeyPrompts() {
  const { cdp, authenticatorId } = resident.authenticator;
  const { credentials } = await cdp.send("WebAuthn.getCredentials", { authenticatorId });
  return credentials.reduce((sum, { signCount }) => sum + signCount, 0);
}

const steps = {
  async signUp({ address, month }) {
    resident = await open(address);
    await addAuthenticator(resident);
    await resident.press("entry.code.go");
    await resident.sees("passkey.created");
    await resident.press("keys.later");
    await resident.openService();
    await resident.press("my.bills");
    await resident.getByRole("heading", { level: 1, name: resident.t("my.bills") }).waitFor();
    await resident.press(resident.getByRole("link", { name: month }));
    await resident.control("my.bill.pdf").waitFor();
    invoicePage = new URL(resident.url()).hash;
    return download();
  },

  async comeBack() {
    await resident.bringToFront();
    await comeBack(resident, invoicePage);
    return download();
  },

  async addAccount(address) {
    await resident.goto(address);
    await resident.press("site.passkey.add");
    await resident.sees("passkey.created");
    return "added";
  },

  async approveAndDownload() {
    const { origin } = new URL(resident.url());
    await evict(resident);
    const before = await passkeyPrompts();
    await resident.press("passkey.sign_in");
    await resident.press(resident.locator('.tasks a[href*="/care/"]').first());
    await resident.press("care.sign.submit");
    await resident.sees("care.done.submit");
    await resident.goto(`${origin}/${invoicePage}`);
    const invoice = await download();
    return { ...invoice, prompts: (await passkeyPrompts()) - before };
  },

  async seeCare() {
    await resident.goto(`${new URL(resident.url()).origin}/care`);
    await resident.isSignedIn();
    return new URL(resident.url()).pathname;
  },

  async signIn(account) {
    const page = await open(STAFF);
    await page.fill("[name=account]", account);
    await page.click("button");
    const name = await page.locator(".who").innerText();
    await page.press("operator.title");
    for (const node of ["energie", "social"]) await page.sees(node);
    await page.context().close();
    return name;
  },
};

console.log('"ready"');
for await (const line of createInterface({ input: process.stdin })) {
  const [step, argument] = JSON.parse(line);
  const result = await steps[step](argument).catch(async (error) => {
    const pages = browser.contexts().flatMap((context) => context.pages());
    const texts = await Promise.all(pages.map((page) => page.locator("body").innerText()));
    return { error: `${error.stack}\n${texts.join("\n----\n")}` };
  });
  console.log(JSON.stringify(result));
}
await browser.close();
process.exit(0);
