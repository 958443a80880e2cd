// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// consul_client.cjs PORT: a program that finds and offers services with npm's consul.
const Consul = require("consul");

const consul = new Consul({ host: "127.0.0.1", port: Number(process.argv[2]) });
const seen = [];

function fail(error) {
  console.error(error, seen);
  process.exit(1);
}

async function main() {
  setTimeout(() => fail("nothing more came"), 60_000).unref();
  const watch = consul.watch({
    method: consul.health.service,
    options: { service: "web", passing: true, wait: "2s" },
  });
  watch.on("error", fail);
  // One event for each change, and none while nothing happens.
  const steps = [
    () => consul.agent.service.register({ name: "web", port: 80, check: { ttl: "20s" } })
      .then(() => consul.agent.check.pass("service:web")),
    () => new Promise((done) => { setTimeout(done, 5_000); })
      .then(() => consul.agent.check.fail({ id: "service:web", note: "down" })),
    async () => {
      if (JSON.stringify(seen) !== "[0,1,0]") fail("other changes than there were");
      await consul.agent.service.deregister("web");
      watch.end();
      console.log("ok");
      process.exit(0);
    },
  ];
  watch.on("change", (instances) => {
    // That it is registered, and not well yet, is a change of the service, too.
    if (seen.at(-1) === instances.length) return;
    seen.push(instances.length);
    steps[seen.length - 1]().catch(fail);
  });
}

main().catch(fail);
