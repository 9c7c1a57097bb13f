// For 20 s, writes a key of etcd and reads it back ten times a second. Its arguments are the nodes.
import { setTimeout as sleep } from 'node:timers/promises';

const nodes = process.argv.slice(2);
let turn = 0;

async function ask(verb: string, fields: object): Promise<void> {
  const request = {
    method: 'POST',
    body: JSON.stringify({ key: btoa('k'), ...fields }),
    signal: AbortSignal.timeout(1_000),
  };
  await fetch(`http://${nodes[turn++ % nodes.length]}:2379/v3/kv/${verb}`, request)
    .then((response) => response.text())
    .catch(() => '');
}

for (const endMs = performance.now() + 20_000; performance.now() < endMs; await sleep(100)) {
  await ask('put', { value: btoa(`${turn}`) });
  await ask('range', {});
}
