import { expect, it } from 'vitest';
import { Terminal } from '../../../src/scenarios/operator/terminal.ts';
import { HOUR_US, rig } from './kit.ts';

/** replica-0 is off from the fifth second on. */
function failing() {
  const made = rig();
  made.world.up.has = (host) => host !== 'replica-0' || made.world.nowUs < 5_000_000;
  return made.shells;
}

const SCRIPT = 'trap "echo trap" EXIT; echo before; sleep 9; echo after';

it('a step ends with the power of its host, and the next one cannot begin', () => {
  const shells = failing();
  expect(shells.run(SCRIPT, 'replica-0', HOUR_US)).toMatchObject({
    stdout: 'before\n',
    stderr: 'firedrill: replica-0 went down\n',
    code: 255,
  });
  expect(shells.run(SCRIPT, 'replica-0', HOUR_US)).toMatchObject({ stdout: '', code: 255 });
});

it('so does a session of ssh, while its caller goes on', () => {
  expect(failing().run(`ssh replica-0 '${SCRIPT}'; echo $?`, 'bastion', HOUR_US)?.stdout).toBe('before\n255\n');
});

it('a prompt falls back to the host from which it came', () => {
  const shells = failing();
  const terminal = new Terminal(shells, 'bastion', () => {});
  terminal.enter('ssh replica-0');
  terminal.enter('sleep 9');
  shells.pass(() => !terminal.isBusy, HOUR_US);
  expect([terminal.code, terminal.shell?.host.name]).toEqual([255, 'bastion']);
});
