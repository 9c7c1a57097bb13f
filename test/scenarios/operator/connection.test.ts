import { expect, it } from 'vitest';
import { Terminal } from '../../../src/scenarios/operator/terminal.ts';
import { HOUR_US, rig } from './kit.ts';

/** Nothing comes back from replica-0 between the fifth second and the sixtieth. */
function partitioned() {
  const { world, shells } = rig();
  const isCut = (from: string) => from === 'replica-0' && world.nowUs >= 5_000_000 && world.nowUs < 60_000_000;
  Object.assign(world, { machineOf: (id: string) => ({ id }), world: { network: { isCut } } });
  return shells;
}

it.each([
  [
    'holds output back while the far command goes on',
    `ssh replica-0 'for s in 9 70 0; do echo $SECONDS; sleep $s; done' | while read at; do echo $at $SECONDS; done`,
    '0 0\n9 60\n79 79\n',
  ],
  [
    'holds input back',
    `{ echo a; sleep 9; echo b; } | ssh replica-0 'while read x; do echo $x $SECONDS; done'`,
    'a 0\nb 60\n',
  ],
  ['leaves input that was sent before it', `echo a | ssh replica-0 'sleep 9; cat; echo $SECONDS'`, 'a\n9\n'],
  ['loses no input', '{ sleep 9; seq 30000; } | ssh replica-0 wc -l', '30000\n'],
  ['holds the exit code back', 'ssh replica-0 "sleep 9; exit 3"; echo $? $SECONDS', '3 60\n'],
  ['lets a timeout strike', 'timeout 20 ssh replica-0 "sleep 9; echo lost"; echo $?', '124\n'],
  [
    'ends a session that asks whether the server is alive',
    'out=$(ssh -o ServerAliveInterval=5 replica-0 "sleep 90; echo lost"); echo $? $SECONDS $out',
    '255 25\n',
  ],
  ['leaves other sessions alone', 'ssh replica-1 sleep 9; echo $SECONDS', '9\n'],
])('a partition %s', (_, script, stdout) => {
  expect(partitioned().run(script, 'bastion', HOUR_US)?.stdout).toBe(stdout);
});

it('a prompt behind a partition falls back, and runs nothing', () => {
  const shells = partitioned();
  const printed: string[] = [];
  const terminal = new Terminal(shells, 'bastion', (text) => printed.push(text));
  for (const line of ['ssh replica-0', 'sleep 9', 'echo lost']) {
    terminal.enter(line);
    shells.pass(() => !terminal.isBusy, HOUR_US);
  }
  expect(printed).toEqual(['firedrill: the network to replica-0 is cut; back on bastion\n']);
});
