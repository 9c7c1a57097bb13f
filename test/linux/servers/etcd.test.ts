import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { firedrillIn } from '../../support/firedrill.ts';
import { userProject } from '../../support/user-project.ts';
import { needs } from '../kit.ts';

const OLD = process.env['FIREDRILL_OLD_ETCD'];
needs('etcd', 'etcdctl');

it('three nodes of etcd pass under the usual faults, with equal hashes from two folders', () => {
  const explored = () => {
    const { code, out, err } = firedrillIn(userProject({}, 'etcd'), 'explore', '--seeds', '2', '--json');
    expect(code, out + err).toBe(0);
    // A follower writes the leader's entries while it answers a read.
    expect(out).toContain('by no route that could be told apart');
    return /"hash": "(\w+)"/.exec(out)![1];
  };
  expect(explored()).toBe(explored());
});

it('its runbook works on a healthy cluster, where a restore lets the terms begin again', () => {
  const { code, out } = firedrillIn(userProject({}, 'etcd'), 'runbook', 'RUNBOOK.md');
  expect([code, out]).toEqual([0, '19 of 19 commands worked on etcd: 0 wrong, 0 not modelled, 0 not checked.\n']);
});

it('its gate names a last release that is missing', () => {
  vi.stubEnv('LAST_ETCD', '/no/such/etcd');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { code, err } = firedrillIn(userProject({}, 'etcd'), 'gate', '--policy', 'firedrill.gate.yaml');
  expect([code, err]).toEqual([64, expect.stringContaining('firedrill: the command /no/such/etcd is not at')]);
});

it('one node of etcd 3.4.16 answers before it syncs, and loses a put', { timeout: 600_000 }, ({ skip }) => {
  skip(OLD === undefined, 'FIREDRILL_OLD_ETCD does not name an installation of etcd 3.4.16');
  vi.stubEnv('PATH', `${join(OLD!, 'bin')}:${process.env['PATH']}`);
  vi.stubEnv('NODES', '1');
  onTestFinished(() => void vi.unstubAllEnvs());
  const folder = userProject({}, 'etcd');
  // The first of these seeds is the README's. With other libraries or another processor it may be another run.
  const { code, out } = firedrillIn(
    folder,
    'explore',
    '--seeds',
    '11..300',
    '--jobs',
    '1',
    '--shrink-for',
    '5s',
    '--reports',
    'reports',
  );
  expect(out).toContain('not linearizable');
  expect(out).toMatch(/\.wal\n(.*\n)*.* answers workload-\d before that write is synced: 200 OK/);
  expect(code).toBe(1);
  expect(firedrillIn(folder, 'replay').out).toContain('reproduced: hash');
});
