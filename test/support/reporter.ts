/**
 * Says in one line what was skipped for lack of a program. With FIREDRILL_TEST_RESULTS it also writes each file's results
 * there, and names the files that have outgrown `npm test`.
 */
import { writeFileSync } from 'node:fs';
import type { Reporter, TestModule } from 'vitest/node';
import { type TestFile, testFiles } from './tiers.ts';

/** Debian's package, where it does not have the program's name. */
const PACKAGES = {
  cc: 'gcc libc6-dev',
  'c++': 'g++',
  'musl-gcc': 'musl-tools',
  busybox: 'busybox-static',
  chromium: 'chromium-headless-shell',
  etcd: 'etcd-server',
  etcdctl: 'etcd-client',
  go: 'golang',
  jar: 'default-jdk-headless',
  java: 'default-jdk-headless',
  javac: 'default-jdk-headless',
  jlink: 'default-jdk-headless',
  postgres: 'postgresql',
  ps: 'procps',
  'qemu-system-x86_64': 'qemu-system-x86',
  '/usr/bin/python3': 'python3',
  '/usr/include/liburing.h': 'liburing-dev',
  '/usr/include/lmdb.h': 'liblmdb-dev',
  '/usr/include/rocksdb/c.h': 'librocksdb-dev',
  '/usr/include/sqlite3.h': 'libsqlite3-dev',
  '/usr/share/java/zookeeper.jar': 'zookeeper',
};
const NOT_IN_DEBIAN = /^(mongod|mysqld)$|[ /]/;

function resultOf(module: TestModule) {
  const names = (state) => [...module.children.allTests(state)].map(({ fullName }) => fullName);
  const { missing = [], cpuSeconds } = module.meta();
  const skipped = [...module.children.allTests('skipped')].filter(({ tags }) => !tags.includes('repetition'));
  const file = module.relativeModuleId;
  return { file, cpuSeconds, missing, passed: names('passed'), failed: names('failed'), skipped: skipped.length };
}

export function skippedLine(results: readonly { missing: string[]; skipped: number }[]): string {
  const lacking = results.filter(({ missing, skipped }) => missing.length > 0 && skipped > 0);
  if (lacking.length === 0) return '';
  const names = [...new Set(lacking.flatMap(({ missing }) => missing))].sort();
  const inDebian = names.filter((name) => name in PACKAGES || !NOT_IN_DEBIAN.test(name));
  const packages = [...new Set(inDebian.map((name) => PACKAGES[name] ?? name))];
  const remedies = [
    ...(packages.length > 0 ? [`run \`sudo apt-get install ${packages.join(' ')}\``] : []),
    ...(inDebian.length < names.length ? ['see CONTRIBUTING.md'] : []),
  ];
  const files = lacking.length === 1 ? '1 file' : `${lacking.length} files`;
  return `Tests in ${files} were skipped without ${names.join(', ')}. To get them on Debian, ${remedies.join(' and ')}.`;
}

/** This is far above the limit of a quick file, because the first file of a process also loads the simulator. */
const OUTGROWN_SECONDS = 10;

export function outgrownLine(
  results: readonly { file: string; cpuSeconds?: [number, number] }[],
  files: readonly TestFile[],
): string {
  const quick = files.filter(({ tier, tags }) => tier === 'quick' && !tags.includes('always')).map(({ path }) => path);
  const costly = results.filter(({ cpuSeconds: [own, children] = [0, 0] }) => own + children > OUTGROWN_SECONDS);
  const outgrown = costly.map(({ file }) => file).filter((file) => quick.includes(file));
  if (outgrown.length === 0) return '';
  return `These files are too slow for \`npm test\`: ${outgrown.join(', ')}. After \`.ci/run\`, run \`npx node scripts/generate/test-costs.mjs\`.`;
}

export function reporter(): Reporter {
  const path = process.env['FIREDRILL_TEST_RESULTS'];
  return {
    onTestRunEnd(modules) {
      const results = modules.map(resultOf);
      const lines = [skippedLine(results), path ? outgrownLine(results, testFiles()) : ''];
      for (const line of lines.filter(Boolean)) console.log(line);
      if (path) writeFileSync(path, results.map((result) => `${JSON.stringify(result)}\n`).join(''));
    },
  };
}
