// A village with its own names: the directory, invitations, passkeys, paper codes and co-signing.
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { cosigning } from "./signin_cosign.mjs";
import { directory } from "./signin_directory.mjs";
import { invitations } from "./signin_invitations.mjs";
import { keys } from "./signin_keys.mjs";
import { sessions } from "./signin_sessions.mjs";
import { play } from "./stage.mjs";

const PARTS = { directory, keys, sessions, cosigning, invitations };
const MANAGERS = ["dorp.kantoor", "dorp.kas", "dorp.toezicht", "stad.kantoor"];
const LOGO = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 3 2">
<path d="M0 2 1.5 0 3 2z" fill="#c8402f"/></svg>`;
const BRANDING = `institution_name: Gemeente Zuiderwoude
institution_logo: Wapen.SVG
institution_address: Dorpsstraat 1, 1153 PC Zuiderwoude
institution_phone: +31 (0)20 555 01 00
institution_email: loket@zuiderwoude.example
institution_privacy: https://zuiderwoude.example/privacy
institution_accessibility: https://zuiderwoude.example/toegankelijk
`;

async function setUp(stage) {
  for (const party of MANAGERS) await stage.party(party);
  const rules = readFileSync(new URL("signin.rules", import.meta.url));
  await stage.run("contract", "deploy", stage.scratch("hulp.rules", rules));
  writeFileSync(stage.path("ville/gateway/Wapen.SVG"), LOGO);
  appendFileSync(stage.path("ville/gateway/gateway.yaml"), BRANDING);
  await stage.kill("ville/gateway");
  await stage.start("ville/gateway");
}

await play(
  async (stage) => {
    await stage.once("village", () => setUp(stage));
    const village = {
      contract: "dorp.hulp",
      fresh: (name) => `${name}.${Date.now().toString(36)}`, // a kept lab has the last run's
      async giftOf(party) {
        const ledger = await stage.ledger("dorp.kantoor");
        for await (const row of ledger.rows("dorp.hulp", "gift", [party])) return `${row.amount}`;
      },
    };
    for (const name of stage.options.only ?? Object.keys(PARTS)) await PARTS[name](stage, village);
  },
  {
    options: { only: { type: "string", multiple: true }, visits: { type: "string", default: "3" } },
    lab: [
      ...["--zone=UTC", "--gateway-host=localhost", ...MANAGERS.map((one) => `--manager=${one}`)],
    ],
  },
);
