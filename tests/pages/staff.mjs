// The pages of the institutions' staff, on one ledger. One alone: `--only council|operator`.
import { council } from "./council.mjs";
import { operator } from "./operator.mjs";
import { play } from "./stage.mjs";

await play(
  async (stage) => {
    const { only } = stage.options;
    const parts = { council, operator };
    for (const name of only === undefined ? Object.keys(parts) : [only]) await parts[name](stage);
  },
  {
    options: { only: { type: "string" } },
    // Under its default origin a lab needs no backups, and has other remedies.
    lab: ["--origin=concordat.example/town"],
  },
);
