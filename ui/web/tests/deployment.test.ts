// The page behind a reverse proxy, and in a browser that lacks a feature.

import { existsSync, readFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { command } from "./gestures.ts";
import { Network, scenario } from "./harness.ts";
import { ROOT, TARGET } from "./harness/user.ts";

const OWN_NGINX = join(TARGET, "toolchains/conda/nginx/sbin/nginx");
const NGINX = existsSync(OWN_NGINX) ? OWN_NGINX : "/usr/sbin/nginx";

async function freePort(): Promise<string> {
  const network = new Network();
  const { port } = new URL(await network.route("http://127.0.0.1"));
  network.close();
  return port;
}

for (const version of ["1.1", "1.0"]) {
  scenario(`the manual's nginx configuration works with HTTP/${version}`, async (user) => {
    const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=apex";
    await user.run("openssl", ...`${request} -out ../cert.pem -keyout ../key.pem`.split(" "));
    await user.apex("open", user.write("notes", "proxied\n"));
    const outer = await freePort();
    const inner = await freePort();
    const start = `web start --json --no-open --port ${inner} --url https://localhost:${outer}`;
    const { link } = JSON.parse(await user.apex(...start.split(" "))) as { link: string };

    const manual = readFileSync(join(ROOT, "docs/browser.md"), "utf8");
    const server = (/```nginx\n(.*?)```/s.exec(manual)?.[1] ?? "")
      .replace(":7070", `:${inner}`)
      .replace("listen 443", `listen 127.0.0.1:${outer}`)
      .replace("version 1.1", `version ${version}`)
      .replaceAll("/etc/ssl/apex", user.home);
    const modules = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
    const paths = modules.map((name) => `${name}_temp_path temporary;`).join(" ");
    const main = `user ${userInfo().username}; pid nginx.pid; events {}`;
    const config = `${main} http { access_log off; ${paths} ${server} }`;
    const options = ["-p", user.home, "-e", "nginx.log", "-c", user.write("../nginx.conf", config)];
    await user.run(NGINX, ...options);
    try {
      const tab = await user.visit(link, await user.newProfile({ ignoreHTTPSErrors: true }));
      await tab.waitFor("proxied");
      await tab.press("x", "Control+s");
      await user.waitForFile("notes", "xproxied\n");
    } finally {
      await user.run(NGINX, ...options, "-s", "stop");
    }
  });
}

scenario("the page works without shared memory", async (user) => {
  await user.apex("open", user.write("notes", "old\n"));
  const profile = await user.newProfile();
  await profile.addInitScript("delete window.SharedArrayBuffer");
  const tab = await user.visit(await user.link(), profile);
  await tab.waitFor("old");
  await command(tab, "Edit ,s/old/new/");
  await tab.press("Control+s");
  await user.waitForFile("notes", "new\n");
});
