import { basename, resolve } from 'node:path';
import { defineSystem, STORAGE_FAULTS, USUAL_FAULTS } from 'firedrill/node';

const { TIGERBEETLE, TIGERBEETLE_CLIENT, DAMAGE } = process.env;
if (!TIGERBEETLE) throw new Error("set TIGERBEETLE to the path of TigerBeetle's executable");
if (!TIGERBEETLE_CLIENT) throw new Error('set TIGERBEETLE_CLIENT to the folder with the Python package tigerbeetle');
const server = resolve(TIGERBEETLE);
const client = resolve(TIGERBEETLE_CLIENT);
const names = ['n1', 'n2', 'n3'];
// TigerBeetle takes only numeric addresses.
const addresses = names.map((name) => `{ip:${name}}:3000`).join();

// --development halves the memory, to 1.5 GiB a replica. The data file is still opened with O_DIRECT.
const START = `
  [ -e $DATA ] || "$0" format --cluster=1 --replica=$REPLICA --replica-count=${names.length} $DATA
  exec "$0" start --addresses=${addresses} --development $DATA`;

const replica = (index) => ({
  command: ['sh', '-ec', START, basename(server)],
  tools: [server],
  env: { DATA: '/var/lib/data.tigerbeetle', REPLICA: `${index}` },
});

export default defineSystem({
  name: 'tigerbeetle',
  root: new URL('.', import.meta.url),
  services: Object.fromEntries(names.map((name, index) => [name, replica(index)])),
  workload: {
    kind: 'log',
    adapter: {
      command: ['/usr/bin/python3', '-B', 'adapter.py', addresses],
      env: { PYTHONPATH: client },
      mounts: [client],
    },
  },
  faults: [...(DAMAGE ? ['host.power-loss', 'net.partition'] : USUAL_FAULTS), ...STORAGE_FAULTS],
  // A damaged replica must not crash, because it can fetch what it lacks from the others.
  damage: { repairs: true },
  ready: { port: 3000 },
  // Most seeds then start from formatted disks.
  saveDisks: true,
  durationMs: 5_000,
});
