// The benchmark of the TypeScript client. client_trials_test.go describes what it prints.
import { Client } from 'payhub-client';

const url = process.env.HUB_URL;
const hub = new Client({ url, key: 'key' });
const bare = async () => (await fetch(`${url}/v1/payments/p`, { headers: { Authorization: 'Bearer key' } })).json();
const spent = [0, 0];
for (let round = -10; round < 10; round++) {
  for (const [which, call] of [bare, () => hub.payment('p')].entries()) {
    const start = process.cpuUsage();
    for (let n = 0; n < 300; n++) await call();
    const { user, system } = process.cpuUsage(start);
    if (round >= 0) spent[which] += user + system;
  }
}

async function memory(count) {
  let seen = 0;
  for await (const _ of hub.payments({ reference: String(count) })) {
    if (++seen < count) continue;
    gc();
    return process.memoryUsage().heapUsed;
  }
}

console.log([...spent, await memory(10_000), await memory(100_000)].join(' '));
