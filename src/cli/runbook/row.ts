import { UserError } from '../../plan/user-error.ts';
import { readSeeds, readTimeUs } from '../argument-values.ts';
import { flag, isSet, JSON_FLAG, list, type Row, SCENARIOS_OPTION, text, value } from '../row.ts';
import type { RunbookOptions } from './runbook.ts';

const PLATFORMS = ['systemd', 'docker', 'kubernetes'] as const;
const STAND_INS = ['auto', 'always', 'never'] as const;

function readValue(given: string): [string, string] {
  const [, name, found] = /^([^=]+)=(.*)$/s.exec(given) ?? [];
  if (name === undefined || found === undefined)
    throw new UserError(`--set ${given} is not NAME=VALUE`, 'write it as in --set pod=api-0');
  return [name.replace(/^[<$]|>$/g, ''), found];
}

export const RUNBOOK: Row<{ readonly name: 'runbook'; readonly options: RunbookOptions }> = {
  name: 'runbook',
  usage: 'runbook <file>',
  summary: 'run the commands of a Markdown runbook on a simulated system',
  positionals: [['file', 'the Markdown file']],
  scenarios: { namedBy: 'scenario', only: true },
  options: [
    value('system', "the system to run it on, healthy (default: the config's)"),
    value('scenario', 'id or file of a scenario, in whose incident to run it'),
    value('section', 'only the blocks under this heading'),
    value('on', "the host to log in to (default: the operator's)"),
    value('set', 'NAME=VALUE for the placeholders <NAME> and $NAME; may be repeated'),
    value('stub', 'a command of your own, which then does nothing and succeeds; may be repeated'),
    value('sql', "a psql command that runs the blocks of SQL, such as 'psql $DATABASE_URL'"),
    value('platform', 'how a built-in system is deployed (default: as the commands suggest)', PLATFORMS),
    value(
      'stand-ins',
      "replace names that the system lacks with its own (default: auto, for another system's runbook)",
      STAND_INS,
    ),
    value('seed', 'of the run (default: 1)'),
    value('timeout', 'simulated time after which a command counts as never ending (default: 5m)'),
    value('write', 'also write a scenario skeleton with these commands to this new file'),
    flag('github', 'also print annotations for GitHub Actions'),
    SCENARIOS_OPTION,
    JSON_FLAG,
  ],
  examples: [
    ['$0 runbook RUNBOOK.md --system aitbc --set namespace=default', 'every shell block, on a healthy cluster'],
    ['$0 runbook RUNBOOK.md --scenario redis-down --section Redis', 'one section, within an incident'],
  ],
  notes:
    'Nothing runs on this machine. It exits 1 when the runbook is wrong, and 2 when commands are only not modelled or not checked; see docs/guides/runbooks.md.',
  read: (values) => ({
    name: 'runbook',
    options: {
      file: text(values, 'file') ?? '',
      system: text(values, 'system') ?? null,
      scenario: text(values, 'scenario') ?? null,
      variant: 'safe',
      section: text(values, 'section') ?? null,
      on: text(values, 'on') ?? null,
      values: new Map(list(values, 'set').map(readValue)),
      stubs: list(values, 'stub'),
      sql: text(values, 'sql') ?? null,
      platform: PLATFORMS.find((each) => each === text(values, 'platform')) ?? null,
      standIns: STAND_INS.find((each) => each === text(values, 'stand-ins')) ?? 'auto',
      seed: readSeeds(text(values, 'seed'), undefined),
      timeoutUs: readTimeUs('--timeout', text(values, 'timeout')) ?? 300_000_000,
      write: text(values, 'write') ?? null,
      github: isSet(values, 'github'),
      json: isSet(values, 'json'),
    },
  }),
};
