// An OpenID provider, and Apache with the delivered configuration, both on loopback.
import { execFileSync, spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Provider from "oidc-provider";
import { ROOT } from "./lab.mjs";

const MODULES = "mpm_event authn_core authz_core ssl headers rewrite proxy proxy_http auth_openidc";
const SECRET = "a-secret-of-the-test";
const LOGIN = `<!doctype html><link rel="icon" href="data:,">
  <form><input name="account"><input name="acr" value="eidas2"><button>Log in</button></form>`;

async function listen(tls) {
  const server = createServer(tls).listen(0, "127.0.0.1");
  await once(server, "listening");
  return server;
}

/** Whoever types an account is that person, at the assurance level that she types. */
async function logIn(provider, request, response) {
  const { account, acr } = Object.fromEntries(new URL(request.url, provider.issuer).searchParams);
  if (!account) return response.setHeader("content-type", "text/html").end(LOGIN);
  const grant = new provider.Grant({ accountId: account, clientId: "concordat" });
  grant.addOIDCScope("openid profile");
  const result = { login: { accountId: account, acr }, consent: { grantId: await grant.save() } };
  return provider.interactionFinished(request, response, result);
}

/** `url` is the staff's host. */
export function serveProvider(server, issuer, url) {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const client = {
    client_id: "concordat",
    client_secret: SECRET,
    redirect_uris: [`${url}/oidc/back`],
    id_token_signed_response_alg: "ES256",
  };
  const provider = new Provider(issuer, {
    clients: [client],
    jwks: { keys: [privateKey.export({ format: "jwk" })] },
    acrValues: ["eidas1", "eidas2"],
    pkce: { required: () => true },
    features: { devInteractions: { enabled: false }, rpInitiatedLogout: { enabled: false } },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub }) }),
  });
  const serve = provider.callback();
  server.on("request", (request, response) =>
    request.url.startsWith("/interaction/")
      ? logIn(provider, request, response)
      : serve(request, response),
  );
}

function startApache(folder, defines) {
  const delivered = readFileSync(join(ROOT, "deploy/proxy/apache.conf"), "utf8");
  const lines = [
    ...MODULES.split(" ").map((m) => `LoadModule ${m}_module /usr/lib/apache2/modules/mod_${m}.so`),
    `Listen 127.0.0.1:${defines.PORT}`,
    `OIDCCABundlePath ${defines.CERTIFICATE}`,
    "ServerName localhost\nUser www-data\nGroup www-data\nPidFile apache.pid\nDefaultRuntimeDir .",
    'ErrorLog "|/bin/cat"',
    delivered.replace(/^(Define STAFF_(\w+)) .*/gm, (line, start, name) =>
      name in defines ? `${start} ${defines[name]}` : line,
    ),
  ];
  writeFileSync(join(folder, "apache.conf"), lines.join("\n"));
  const command = ["/usr/sbin/apache2", "-d", folder, "-f", "apache.conf", "-DFOREGROUND"];
  const { PATH, LD_PRELOAD, CLOCK_OFFSET } = process.env; // with the date of `tests/run --date`
  // In a group of its own, because Apache signals its whole group when it stops.
  const options = { stdio: "inherit", detached: true, env: { PATH, LD_PRELOAD, CLOCK_OFFSET } };
  spawn("setpriv", ["--pdeathsig", "TERM", ...command], options);
}

/** Both end with this process. */
export async function startServers(gateway) {
  const folder = tmpdir();
  const [cert, key, map] = ["tls.crt", "tls.key", "staff.map"].map((name) => join(folder, name));
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost
    -addext subjectAltName=DNS:localhost,IP:127.0.0.1`.split(/\s+/);
  execFileSync("openssl", [...request, "-out", cert, "-keyout", key], { stdio: "ignore" });
  writeFileSync(map, "");
  for (const path of [folder, cert, map]) chmodSync(path, 0o755); // for Apache's own user
  const tls = { cert: readFileSync(cert), key: readFileSync(key) };
  const reserved = await listen(tls);
  const { port } = reserved.address();
  const url = `https://localhost:${port}`;
  const provider = await listen(tls);
  const issuer = `https://127.0.0.1:${provider.address().port}`;
  serveProvider(provider, issuer, url);
  await once(reserved.close(), "close");
  const files = { CERTIFICATE: cert, PRIVATE_KEY: key, MAP: map };
  const addresses = { URL: url, PORT: port, GATEWAY: gateway, ISSUER: issuer };
  startApache(folder, { ...files, ...addresses, CLIENT_SECRET: SECRET });
  return { url, issuer, map };
}
