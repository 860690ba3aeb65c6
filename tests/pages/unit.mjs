// Runs unit/*.test.mjs with node:test. Each is bundled with the modules of pages/src that it imports.
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { CATALOGS, ROOT } from "./lab.mjs";

// A copy, because another test may be rebuilding the site's own.
process.chdir(tmpdir());
cpSync(join(ROOT, "pages/src"), "src", { recursive: true });
mkdirSync("src/gen");
execFileSync("python3", [join(ROOT, "pages/messages.py"), "messages.json"]);
for (const output of ["src/gen/words.ts", "words.en.json", "words.fr.json"]) {
  execFileSync("python3", [join(ROOT, "lib/base/catalog.py"), ...CATALOGS, output]);
}

const tests = readdirSync("tests/unit").filter((name) => name.endsWith(".test.mjs"));
buildSync({
  absWorkingDir: tmpdir(),
  entryPoints: tests.map((name) => `tests/unit/${name}`),
  inject: ["tests/unit/window.mjs"],
  alias: { pages: "./src" },
  external: ["node:*"],
  tsconfig: join(ROOT, "pages/tsconfig.json"),
  bundle: true,
  format: "esm",
  outdir: "bundles",
  outExtension: { ".js": ".mjs" },
});
const options = { stdio: "inherit", env: { ...process.env, TZ: "Europe/Paris" } };
const { status } = spawnSync("node", ["--test", ...tests.map((name) => `bundles/${name}`)], options);
process.exit(status ?? 1);
