import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { firedrillIn } from '../../../support/firedrill.ts';
import { inProcess } from '../../../support/in-process.ts';
import { REPETITION, sweep } from '../../../support/sweep.ts';
import { userProject } from '../../../support/user-project.ts';
import { needs } from '../kit.ts';

const OLD = process.env['FIREDRILL_OLD_ETCD'];
const SEARCHED = "faults: ['thread.delay', 'host.power-loss']";
/** The search takes about a minute, so the usual run of the tests schedules the faults. */
const SCHEDULED = `faults: [], strikes: [
  { fault: 'disk.stall', host: 'n1', atMs: 1_950, forMs: 1_000 },
  { fault: 'host.power-loss', host: 'n1', atMs: 1_950, after: 'acknowledgement' },
]`;
needs('etcd', 'etcdctl');

async function hashOfPass(command: typeof firedrillIn | typeof inProcess): Promise<string | undefined> {
  const { code, out, err } = await command(userProject({}, 'etcd'), 'explore', '--seeds', '1', '--json');
  expect(code, out + err).toBe(0);
  // A follower writes the leader's entries while it answers a read.
  expect(out).toMatch(/"Data: \d+ writes to disks/);
  return /"hash": "(\w+)"/.exec(out)![1];
}

it('three nodes of etcd pass under the usual faults', async () => {
  expect(await hashOfPass(inProcess)).toBeDefined();
});

// In CI, the replay below shows that another process gets the same hash from etcd.
it('they have equal hashes from two folders', REPETITION, async () => {
  expect(await hashOfPass(firedrillIn)).toBe(await hashOfPass(firedrillIn));
});

it('its runbook works on a healthy cluster, where a restore lets the terms begin again', REPETITION, () => {
  const { code, out } = firedrillIn(userProject({}, 'etcd'), 'runbook', 'RUNBOOK.md');
  expect([code, out]).toEqual([0, '19 of 19 commands worked on etcd: 0 wrong, 0 not modelled, 0 not checked.\n']);
});

it('its gate names a last release that is missing', REPETITION, () => {
  vi.stubEnv('LAST_ETCD', '/no/such/etcd');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { code, err } = firedrillIn(userProject({}, 'etcd'), 'gate', '--policy', 'firedrill.gate.yaml');
  expect([code, err]).toEqual([64, expect.stringContaining('firedrill: the command /no/such/etcd is not at')]);
});

const BEFORE_SYNC = /\.wal.* answers workload-\d before that write is synced: 200 OK/s;
/** A searched delay may also hold the write itself back. */
const BEFORE_WRITE = /^(?!.*writes v\d+ to).*acknowledges v\d+.*<- on 0 of 1 disk/s;
const FAULTS = sweep([SCHEDULED], [SCHEDULED, SEARCHED]);

it.for(FAULTS)(
  'one node of etcd 3.4.16 answers too soon, and loses a put (%#)',
  { timeout: 600_000 },
  async (faults, { skip }) => {
    skip(OLD === undefined, 'FIREDRILL_OLD_ETCD does not name an installation of etcd 3.4.16');
    vi.stubEnv('PATH', `${join(OLD!, 'bin')}:${process.env['PATH']}`);
    vi.stubEnv('NODES', '1');
    onTestFinished(() => void vi.unstubAllEnvs());
    const folder = userProject({}, 'etcd');
    // This release has other bugs in its maintenance, and a lost delete would be another finding.
    const config = join(folder, 'firedrill.config.ts');
    const plain = readFileSync(config, 'utf8')
      .replace(/^ +(delete|watch|fill|leaseMs):.*/gm, '')
      .replace(/faults: \[.*\]/, faults);
    writeFileSync(config, plain);
    const { code, out } = await inProcess(
      folder,
      'explore',
      '--seeds',
      '1..300',
      '--jobs',
      '1',
      '--shrink-for',
      '1s',
      '--reports',
      'reports',
    );
    expect(out).toMatch(/fails: (not linearizable|revision repeats)/);
    if (faults === SCHEDULED || !BEFORE_WRITE.test(out)) {
      expect(out).toMatch(BEFORE_SYNC);
      expect(out).toContain('(*WAL).Save');
    }
    expect(code).toBe(1);
    expect(firedrillIn(folder, 'replay').out).toContain('reproduced: hash');
  },
);
