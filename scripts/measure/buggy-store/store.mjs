// The builds of test/fixtures/linux/buggy-store, and what a seed can choose of it.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';

export const SOURCES = join(import.meta.dirname, '../../../test/fixtures/linux/buggy-store');

/** A few runs with random faults find these. The first three end the process, and the others give wrong answers. */
export const COMMON_BUGS = [
  'fourth-start',
  'half-record',
  'stale-index',
  'unsynced-put',
  'unsynced-snapshot',
  'skipped-record',
  'stale-read',
];
/** These need a certain crash point. The first ends the process. */
export const RARE_BUGS = ['leftover-file', 'unsynced-rename', 'early-clear'];

/** How the store logs and dies. With `abort`, Go and Rust panic. With `null`, Rust unwraps `None`. */
export const habitsOf = (draw) => ({
  DYING: draw.pick(['exit', 'abort', 'null']),
  STYLE: draw.pick(['plain', 'timestamped', 'logfmt', 'json']),
  HELPER: draw.pick(['none', 'die', 'log_fatal', 'give_up']),
  DEBUG_FILES: draw.pick(['0', '1', '2']),
});

/** Static programs start with fewer system calls. */
const COMPILERS = {
  c: (source, binary) => ['cc', '-g', '-w', '-static', '-o', binary, source],
  go: (source, binary) => ['go', 'build', '-o', binary, source],
  rs: (source, binary) => ['rustc', '-g', '-C', 'target-feature=+crt-static', '-o', binary, source],
};

export function compile(source, binary) {
  if (existsSync(binary)) return;
  const [program, ...words] = COMPILERS[source.split('.').at(-1)](source, binary);
  execFileSync(program, words, { env: { ...process.env, CGO_ENABLED: '0' }, stdio: 'pipe' });
}

/** The definition of the store `binary` in the folder `root`. Its workload is as light as the bugs allow. */
export function definitionOf(root, binary, bugs, habits) {
  mkdirSync(root, { recursive: true });
  compile(join(SOURCES, 'adapter.c'), join(root, 'adapter'));
  return {
    name: 'kv',
    root,
    services: { n1: { command: [`./${binary}`], env: { BUGS: bugs.join(), ...habits } } },
    workload: {
      kind: 'key-value',
      cas: false,
      clients: 1,
      burstMax: 4,
      everyMs: 300,
      adapter: { command: ['./adapter'] },
    },
    faults: ['process.crash', 'host.power-loss'],
    ready: 'first-write',
    durationMs: 1_500,
    faultMsMax: 100,
    timeoutMs: 5_000,
  };
}
