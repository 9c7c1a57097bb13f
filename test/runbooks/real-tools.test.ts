// @module-tag always
import { expect, it } from 'vitest';
import { defineSystem } from '../../src/library/node.ts';
import { IDLE, needs } from '../programs/linux/kit.ts';
import { planOn, resultOf } from '../support/on-call.ts';

needs('dash');

const systemWith = (tool: string) =>
  defineSystem({ services: { n1: IDLE }, operations: { tools: [tool], files: { 'ca.pem': 'trusted\n' } } });
const system = systemWith('dash');

async function printedBy(script: string, defined = system): Promise<string> {
  const crash = 'inject: [{label: crash, fault: process.crash, target: n1, at: 1s}]\noperator: {start: 2s}';
  const { commands } = await resultOf(
    await planOn(defined, `${crash}\nresolve: [{id: a, run: ${JSON.stringify(script)}}]`),
  );
  return commands[0]!.stdout + commands[0]!.stderr;
}

it.each([
  ['pipes and exit codes', `echo a | X=b dash -c 'read y; echo $X$y' | tr a c; dash -c 'exit 7'; echo $?`, 'bc\n7\n'],
  ['only the input that it reads', `seq 2 | while read n; do dash -c "echo $n"; done`, '1\n2\n'],
  [
    'the files of the shell',
    `echo a > /tmp/a; dash -c 'cat /tmp/a ca.pem > b; rm /tmp/a'; cat b; ls /tmp`,
    'a\ntrusted\n',
  ],
  ['a time limit', `timeout 2 dash -c 'echo a; sleep 100'; echo $?`, 'a\n124\n'],
  [
    'the disk of a stopped service',
    `ssh n1 "systemctl stop n1; dash -c 'mkdir /tmp/new; uname -n > /tmp/new/a'; mv /tmp/new /var/lib/data"
     ssh n1 "systemctl start n1; dash -c 'cat /var/lib/data/a'"`,
    'n1\n',
  ],
])('a real tool has %s', { timeout: 120_000 }, async (_, script, expected) => {
  expect(await printedBy(script)).toBe(expected);
});

it('a missing tool is an error of the user', { timeout: 120_000 }, async () => {
  await expect(printedBy('true', systemWith('no-such-tool'))).rejects.toThrow('no-such-tool is not in PATH');
});
