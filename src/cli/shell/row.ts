import type { Variant } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { readSeeds, readTimeUs } from '../argument-values.ts';
import { isSet, JSON_FLAG, type Row, SCENARIOS_OPTION, text, value } from '../row.ts';
import type { ShellOptions } from './shell.ts';

export const SHELL: Row<{ readonly name: 'shell'; readonly options: ShellOptions }> = {
  name: 'shell',
  usage: 'shell [scenario] [file]',
  summary: "try commands on the operator's host of a simulated cluster",
  positionals: [
    ['scenario', 'id or file of a scenario, in whose incident to begin (default: a healthy cluster)'],
    ['file', 'a script to run (default: standard input, or a prompt on a terminal)'],
  ],
  scenarios: { namedBy: 'scenario', only: true },
  options: [
    { ...value('command', 'run this text'), short: 'c' },
    value('system', "the system whose healthy cluster to open (default: the config's, or else the first built-in one)"),
    value('on', "the host to log in to (default: the operator's)"),
    value('before', "run the scenario's steps up to this one first"),
    value('variant', 'of the scenario (default: safe)', ['safe', 'literal']),
    value('seed', 'of the run (default: 1)'),
    value('timeout', 'simulated time after which a script is cut off with code 124 (default: 1h)'),
    SCENARIOS_OPTION,
    JSON_FLAG,
  ],
  examples: [
    ['$0 shell scn1-a-systemd', 'open a prompt just after the alert'],
    ['$0 shell --on replica-1 -c df', 'one command in a healthy cluster'],
    ['$0 shell scn1-a-systemd step.sh --before restart --json', 'a script in the place of a step'],
  ],
  notes:
    'It exits with the code of the script. Time is virtual, and stands still at the prompt; see docs/reference/shell.md.',
  read: (values) => {
    const [command, file] = [text(values, 'command') ?? null, text(values, 'file') ?? null];
    if (command !== null && file !== null) throw new UserError('a file and -c exclude each other', 'leave out one');
    return {
      name: 'shell',
      options: {
        scenario: text(values, 'scenario') ?? null,
        system: text(values, 'system') ?? null,
        file,
        command,
        on: text(values, 'on') ?? null,
        before: text(values, 'before') ?? null,
        variant: (text(values, 'variant') as Variant | undefined) ?? 'safe',
        seed: readSeeds(text(values, 'seed'), undefined),
        timeoutUs: readTimeUs('--timeout', text(values, 'timeout')) ?? 3_600_000_000,
        json: isSet(values, 'json'),
      },
    };
  },
};
