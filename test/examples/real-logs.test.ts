import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { needs } from '../programs/linux/kit.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { scratch } from '../support/scratch.ts';
import { REPETITION } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';

needs();

const SLOW = { ...REPETITION, timeout: 1_800_000 };
const { RAFTKV, NATS_SERVER, ZOOKEEPER_JARS, ETCD_CLIENT_BIN } = process.env;

function outputOf(folder: string, scenario: string, expectedCode: number): string {
  const { code, out, err } = firedrillIn(folder, 'run', '--verbose', scenario, '--seed', '1');
  expect(code, out + err).toBe(expectedCode);
  return out;
}

it('a restarted follower of RaftKV panics', { timeout: SLOW.timeout }, ({ skip }) => {
  skip(!RAFTKV, "RAFTKV does not name RaftKV's executable");
  expect(outputOf(userProject({}, 'raftkv'), 'torn-writes', 1)).toContain('panic: failed to read entry');
});

it('Kimberlite does not serve again after the loss of its quorum', { timeout: SLOW.timeout }, ({ skip }) => {
  skip(!process.env.KIMBERLITE, "KIMBERLITE does not name Kimberlite's executable");
  expect(outputOf(userProject({}, 'kimberlite'), 'quorum-loss', 1)).toContain('INV-RECOVERS');
});

it('NATS passes full disks, given the restart that it documents, and stops after a purge', SLOW, ({ skip }) => {
  skip(!NATS_SERVER, 'NATS_SERVER does not name a current nats-server');
  const [folder, installed] = [userProject({}, 'nats'), scratch()];
  // In the project itself, npm would remove the link to firedrill's sources.
  cpSync(join(import.meta.dirname, '../../examples/nats/package.json'), join(installed, 'package.json'));
  execFileSync('npm', ['install', '--prefer-offline'], { cwd: installed });
  cpSync(join(installed, 'node_modules'), join(folder, 'node_modules'), { recursive: true });
  expect(outputOf(folder, 'disk-full', 0)).toContain('all answers of the log workload are consistent');
  expect(outputOf(folder, 'power-loss-after-purge', 1)).toContain('INV-RECOVERS');
});

it('etcd with its own client loses a snapshot in a power loss', SLOW, ({ skip }) => {
  skip(!ETCD_CLIENT_BIN, 'ETCD_CLIENT_BIN does not name the folder with the programs of examples/etcd-client');
  const folder = userProject({}, 'etcd-client');
  cpSync(ETCD_CLIENT_BIN!, join(folder, 'bin'), { recursive: true });
  expect(outputOf(folder, 'power-loss-after-snapshot', 1)).toContain('INV-WORKLOAD');
  expect(firedrillIn(folder, 'replay', '--verbose').out).toMatch(/never\s+synced:\s+the\s+rename\s+of\s+\S+\.snap\.db/);
});

it("ZooKeeper loses writes after a follower's disk was full", SLOW, ({ skip }) => {
  skip(!ZOOKEEPER_JARS, 'ZOOKEEPER_JARS does not name the folder with the jars of ZooKeeper 3.9.6');
  const folder = userProject({}, 'zookeeper');
  execFileSync('sh', ['-e', 'build.sh'], { cwd: folder });
  expect(outputOf(folder, 'full-at-start', 1)).toMatch(/lacks \d+ of \d+ acknowledged values/);
});

it('TigerBeetle survives the loss of its quorum', SLOW, ({ skip }) => {
  skip(!process.env.TIGERBEETLE, "TIGERBEETLE does not name TigerBeetle's executable");
  expect(outputOf(userProject({}, 'tigerbeetle'), 'quorum-loss', 0)).toContain(
    'all answers of the log workload are consistent',
  );
});
