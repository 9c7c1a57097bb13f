/** The definition for a build of fixtures/linux/c/kv.c, with its adapter in the same folder. */
export function kvStore(root: string, binary: string) {
  return {
    name: 'kv',
    root,
    services: { n1: { command: [`./${binary}`] } },
    workload: { kind: 'key-value', cas: false, burstMax: 10, adapter: { command: ['./adapter'] } },
    faults: ['process.crash', 'host.power-loss'],
    ready: 'first-write',
    durationMs: 500,
    timeoutMs: 10_000,
  } as const;
}

/** The same with few operations and short faults, for tests that make many runs. */
export function lightKvStore(root: string, binary: string) {
  const store = kvStore(root, binary);
  return { ...store, workload: { ...store.workload, clients: 1, burstMax: 3, everyMs: 500 }, faultMsMax: 100 };
}
