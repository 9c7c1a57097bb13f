import { defineSystem } from 'firedrill/node';

// NODES=1 runs a single node.
const names = Array.from({ length: Number(process.env.NODES ?? 3) }, (_, index) => `n${index + 1}`);

/** The command line is the one of a real deployment. Each node has a host, a disk and a clock of its own. */
const node = (name: string) => ({
  command: [
    'etcd',
    `--name=${name}`,
    '--data-dir=/var/lib/etcd',
    '--listen-client-urls=http://0.0.0.0:2379',
    '--listen-peer-urls=http://0.0.0.0:2380',
    `--advertise-client-urls=http://${name}:2379`,
    `--initial-advertise-peer-urls=http://${name}:2380`,
    `--initial-cluster=${names.map((each) => `${each}=http://${each}:2380`).join()}`,
  ],
});

export default defineSystem({
  name: 'etcd',
  services: Object.fromEntries(names.map((name) => [name, node(name)])),
  clients: { alice: { entry: new URL('./client.ts', import.meta.url), args: names } },
});
