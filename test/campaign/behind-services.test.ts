/** The run behind an accepted failure, in a system that has its own clients and no workload. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { failuresOf, withSignatureRead } from '../../src/campaign/known-failures/failure-key.ts';
import { settle } from '../../src/campaign/settle/settle.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { register } from '../../src/engine/systems/known.ts';
import { defineSystem } from '../../src/library/node.ts';
import { countsAsTried } from '../../src/plan/tried.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { userProject } from '../support/user-project.ts';

const CRASH = "throw new Error('the known bug')";
const BROKEN = "always('the known bug', false)";

/** The known bug comes once, at the third request. The other one forgets the count at the fifth. */
const serverWith = (known: string, forgets: boolean) => `
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { always } from 'firedrill/probes';
const save = (name, text) => writeFileSync(name, String(text), { flush: true });
createServer((request, response) => {
  if (request.url === '/3') ${known};
  const count = existsSync('count') && !(${forgets} && request.url === '/5') ? Number(readFileSync('count')) : 0;
  save('count', count + 1);
  response.end(String(count + 1));
}).listen(3000);`;

const clientWith = (known: string) => `
let latest = 0;
for (let i = 1; i <= 5; i++) {
  const count = await fetch('http://api:3000/' + i).then((answer) => answer.text()).catch(() => latest);
  if (count < latest) console.log('went back');
  latest = Number(count);
  if (i === 3) ${known};
  await new Promise((done) => setTimeout(done, 2_000));
}
console.log('done');`;

/** The failures of all runs that are made for one plan, once its first failure is accepted. */
async function openFailures(server: string, client: string) {
  const root = userProject({ 'server.mjs': server, 'client.mjs': client });
  const system = await systemOf(
    defineSystem({
      root,
      services: { api: { entry: join(root, 'server.mjs') } },
      clients: { client: { entry: join(root, 'client.mjs') } },
      faults: [],
      requireWork: false,
      atEnd({ fail, logs, clientRequests, touched }) {
        if (logs('client').includes('went back')) fail('the count went back');
        if (!logs('client').includes('done')) fail('the client is not done');
        if (clientRequests.some((each) => each.status !== 200 && !touched(each))) fail('a request failed');
      },
    }),
  );
  register(system);
  const run = async (plan) => ({ result: (await runOn(system, plan, { recording: false })).result, wallMs: 0 });
  const plan = system.draw(1);
  const acceptedFailures = [{ ...failuresOf(system, (await run(plan)).result)[0].key, reason: 'known' }].map(
    withSignatureRead,
  );
  const settled = await settle(plan, { acceptedFailures, sparedName: 'spared', run, confirm: async () => null });
  return settled.map(({ isAccepted, result }) => {
    if (!isAccepted) return result.findings[0]?.site;
    return countsAsTried({ ...result, isAccepted }) ? 'accepted' : 'cut short';
  });
}

it.each([CRASH, BROKEN])('a service with `%s` hides no later failure, and causes none', async (known) => {
  expect(await openFailures(serverWith(known, true), clientWith(''))).toEqual(['cut short', 'the count went back']);
  expect(await openFailures(serverWith(known, false), clientWith(''))).toEqual(['cut short', 'accepted']);
});

it('the work that a crashed client has left undone is no further failure', async () => {
  expect(await openFailures(serverWith('', false), clientWith(CRASH))).toEqual(['cut short']);
});
