import type { Reach } from '../../engine/reach.ts';
import { CONNECT_TIMEOUT_US } from '../../platform/host/host-fleet.ts';
import { Device, PipeEnd } from '../../platform/shell/kernel/open-file.ts';
import type { Steps } from '../../platform/shell/kernel/process.ts';
import { Failure, WrongUse } from '../../platform/shell/language/leave.ts';
import { mayDiffer } from '../../platform/shell/language/notices.ts';
import { ScriptInput } from '../../platform/shell/language/script-input.ts';
import type { Command, Shell, ShellHost } from '../../platform/shell/language/shell.ts';
import { readArguments, type ToolSpec, tool } from '../../platform/shell/programs/tool.ts';
import { startOnHost } from '../../platform/shell/run-script.ts';
import { toText } from '../../sim/byte-strings.ts';
import { SECOND } from '../../sim/time.ts';
import { Connection, isCut } from './connection.ts';
import { openSessions } from './sessions.ts';

const SSH: ToolSpec = {
  name: 'ssh',
  usage: '[OPTION]... [USER@]HOST [COMMAND]',
  letters: '46AaCnqTtvxo:p:i:l:F:J:',
  stops: true,
  wrong: 255,
  runs: ([, ...rest], input) => {
    const text = readArguments(SSH, rest).operands.join(' ');
    return { text: /^(?:sudo )?bash(?: -s)?$/.test(text) ? input : openSessions(text || input) };
  },
};

/**
 * `ssh HOST TEXT`, or `ssh HOST` with the script on its standard input. The words behind the host are joined by blanks and
 * parsed by the far shell.
 */
export function ssh<Fleet>(reach: Reach<Fleet>, hostOf: (name: string) => ShellHost): Command {
  return tool(SSH, function* (shell, before, [destination, ...rest]) {
    if (destination === undefined) throw new WrongUse('unknown-option', `usage: ssh ${SSH.usage}`, 255);
    // Options may stand on both sides of the host.
    const { options: behind, operands: words } = readArguments(SSH, rest);
    const name = destination.replace(/^[^@]*@/, '');
    const settings = [...before.all('o'), ...behind.all('o')];
    const target = yield* connect(reach, shell, name, settings);
    const given = (letter: string): string | undefined => behind.text(letter) ?? before.text(letter);
    const user = given('l') ?? /^(.*)@/.exec(destination)?.[1] ?? 'root';
    if (user !== 'root') mayDiffer(shell, `a login as ${user}, who is root here,`);
    if ((given('p') ?? '22') !== '22' || given('J') !== undefined)
      mayDiffer(shell, 'ssh by another port or a jump host');
    const script = words.length > 0 ? words.join(' ') : toText(yield* shell.readAll());
    if (script.trim() === '') {
      const remedy = `write ssh ${name} "COMMAND", or ssh on a line of its own followed by the lines to type there`;
      throw new WrongUse('not-modelled', `no command: ${remedy}`, 2);
    }
    const input = before.has('n') || behind.has('n') ? undefined : shell.files[0];
    const connection = new Connection(shell, input, () => isCut(reach, shell.host.name, target));
    const aliveSeconds =
      (setting(settings, 'ServerAliveInterval') ?? 0) * ((setting(settings, 'ServerAliveCountMax') ?? 3) + 1);
    // A script from a pipe may have come only after the network was cut.
    if (words.length === 0 && input instanceof PipeEnd) yield* connection.healed(target, aliveSeconds);
    const process = startOnHost(shell, hostOf(target), (there) => {
      connection.carry(there);
      if (input === undefined) there.replaceFile(0, new Device());
      there.variables.replace('SSH_CONNECTION', { text: `${shell.host.name} 50000 ${target} 22`, exported: true });
      if (before.has('t') || behind.has('t'))
        there.variables.replace('SSH_TTY', { text: '/dev/pts/0', exported: true });
      else there.fromArgument = words.length > 0;
      const text = openSessions(script);
      if (words.length === 0) there.replaceFile(0, new ScriptInput(text));
      return there.host.interpreter.script(there, text);
    });
    const code = yield* connection.ended(process, aliveSeconds);
    // ssh sends its input whether or not anybody reads it there, which ends `while read host; do ssh ...` early.
    input?.skip(input.peek()?.length ?? 0);
    return code;
  });
}

function setting(settings: readonly string[], name: string): number | undefined {
  const text = new RegExp(`^${name}[= ](\\d{1,6})$`, 'im').exec(settings.join('\n'))?.[1];
  return text === undefined ? undefined : Number(text);
}

/** Answers the own name of a host once it is reached. `settings` are those of `-o`. @throws Failure as ssh fails */
export function* connect<Fleet>(
  reach: Reach<Fleet>,
  shell: Shell,
  name: string,
  settings: readonly string[],
): Steps<string> {
  const target = reach.resolveHost(name);
  if (target === null) throw new Failure(`Could not resolve hostname ${name}: Name or service not known`, 255);
  if (reach.canReach(shell.host.name, target)) return target;
  yield* shell.sleep((setting(settings, 'ConnectTimeout') ?? 0) * SECOND || CONNECT_TIMEOUT_US);
  throw new Failure(`connect to host ${name} port 22: Connection timed out`, 255);
}
