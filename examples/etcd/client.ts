// Counts upwards in one key, and reads it back from another node. A read below the last acknowledged put is a lost write.
import { setTimeout as sleep } from 'node:timers/promises';
import { always } from 'firedrill/probes';

const nodes = process.argv.slice(2);
let turn = 0;

/** Asks the next node through etcd's JSON gateway. Undefined if the outcome is unknown. */
async function ask(verb: 'put' | 'range', fields: object = {}) {
  try {
    const response = await fetch(`http://${nodes[turn++ % nodes.length]}:2379/v3/kv/${verb}`, {
      method: 'POST',
      body: JSON.stringify({ key: btoa('counter'), ...fields }),
      signal: AbortSignal.timeout(1_000),
    });
    return response.ok ? await response.json() : undefined;
  } catch {
    return undefined;
  }
}

/** Each put makes a new revision, so revisions also put the writes in order whose outcome is unknown. */
async function readRevision(): Promise<number> {
  for (; ; await sleep(200)) {
    const answer = await ask('range');
    if (answer !== undefined) return Number(answer.kvs?.[0].mod_revision ?? 0);
  }
}

let acknowledged = await readRevision();
for (let count = 1; count <= 20; count++) {
  const answer = await ask('put', { value: btoa(`${count}`) });
  if (answer !== undefined) acknowledged = Number(answer.header.revision);
  await sleep(100);
  const found = await readRevision();
  always('an acknowledged put is never lost', found >= acknowledged, { acknowledged, found });
}
