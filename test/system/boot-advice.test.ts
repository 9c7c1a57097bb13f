import { runInThisContext } from 'node:vm';
import { expect, it } from 'vitest';
import { bootOnce } from '../../src/commands/assembly/boot.ts';
import { leaderGaugeIn } from '../../src/commands/assembly/boot-leader.ts';
import type { SystemDefinition } from '../../src/system/definition/programs.ts';
import { needs } from '../programs/linux/kit.ts';
import { scratch } from '../support/scratch.ts';

needs('perl');

const SERVER = String.raw`use IO::Socket::INET; $server = IO::Socket::INET->new(LocalPort => 80, Listen => 5);
  while ($client = $server->accept) { sysread $client, $_, 999; print $client "HTTP/1.1 200 OK\r\n\r\n$ARGV[0]\n"; close $client }`;

const node = (first: string, page = '') => ({
  command: ['sh', '-c', `${first}; exec perl -e "$SERVER" "$0"`, page],
  env: { SERVER },
  tools: ['perl'],
});
const booted = (definition: SystemDefinition) =>
  bootOnce('app', { root: scratch(), timeoutMs: 3_000, ...definition }, 0, () => {});

it('boot tries the last power loss, and proposes bootMs only where that helps', async () => {
  const endingAfter = async (check: string, more = {}) => {
    const n1 = node(
      `if [ -e id ]; then ${check} || exit 1; else : >id; sync; for n in 1 2 3 4 5 6; do echo k >$n; done; fi`,
    );
    return (await booted({ services: { n1 }, ...more })).ending;
  };
  const failed = { restart: 'power loss', problem: expect.stringContaining('n1'), lostFiles: expect.any(Array) };
  expect(await endingAfter('[ "$(cat [1-6] | grep -c k)" = 6 ]')).toEqual({
    ...failed,
    passesWithBootMs: 40_000,
    firstBootFiles: [expect.any(String)],
  });
  expect(await endingAfter('false')).toEqual(failed);
  expect(await endingAfter('false', { finalRestart: false })).toBeNull();
});

it('the power loss of boot leaves no unsynced write', async () => {
  const all = (command: string): string => `for n in g h i j k l m n o p q r; do ${command}; done`;
  const first = `${all('echo old >$n')}; sync; ${all('echo new 1<>$n')}`;
  const n1 = node(`if [ -e g ]; then ! grep -q new ? || exit 1; else ${first}; fi`);
  const { ending } = await booted({ services: { n1 } });
  expect([ending!.problem, ending!.lostFiles.length]).toEqual(['', 12]);
});

it('boot lists the names that did not resolve, and proposes a state that works', async () => {
  const lookUp = `perl -e 'gethostbyname $_ for qw(n2 licence.test)'`;
  const services = { n1: node(lookUp, 'up 1'), n2: node(':', 'raft_is_leader{group="0"} 1') };
  const { hosts, leaderGauge } = await booted({ services });
  expect(hosts.map(({ unknownNames }) => unknownNames)).toEqual([['licence.test'], []]);
  const { states } = await booted({ services, ...runInThisContext(`({ ${leaderGauge!.state} })`) });
  expect(states).toEqual({ n1: { role: 'follower' }, n2: { role: 'leader' } });
});

it.each([
  ['is_leader 1.0', 'is_leader 0.0', 'n2'],
  ['status{as="Leader"} 1\nstatus{as="Follower"} 0', 'status{as="Leader"} 0\nstatus{as="Follower"} 1', 'n2'],
  ['raft_state 2', 'raft_state 0', 'n2'],
  ['is_leader 0', 'is_leader 1', undefined],
  ['leader_changes_total 1\nopen_requests 1', 'leader_changes_total 0\nopen_requests 0', undefined],
])('the metrics %j beside %j show the leader %s', (odd, usual, leader) => {
  expect(leaderGaugeIn(new Map(Object.entries({ n1: usual, n2: odd, n3: usual })), 80)?.node).toBe(leader);
});
