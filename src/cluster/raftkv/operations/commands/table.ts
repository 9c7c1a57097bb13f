import { type CommandTable, failed, type OperatorCommand, ok } from '../../../../platform/host/command.ts';
import { PEOPLE } from '../../../../platform/host/people.ts';
import { fail, gap, tool } from '../../../../platform/host/tool.ts';
import { HOST_TOOLS } from '../../../../platform/host/tools/table.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { FIGURES } from '../judges/figures.ts';
import { declareRestore, testBackup } from './backups.ts';
import { kvLoad } from './load.ts';

const raftkv = tool<Fleet>(
  { name: 'raftkv', about: 'Checks a configuration file.', options: '--config= --validate' },
  ({ args, fleet, machine, env, readFile }) => {
    const service = fleet.services[machine.id];
    if (service === undefined || fleet.cluster.guards.waives('validate-command')) {
      return { ...failed(127, 'bash: raftkv: command not found\n'), complaint: 'unknown-command' };
    }
    if (!args.has('--validate')) gap(args, 'a server outside its unit');
    const path = args.text('--config') ?? 'config.yaml';
    const config = service.configOf(readFile(path) ?? fail(1, `open ${path}: no such file or directory`), env);
    return typeof config === 'string' ? fail(1, config) : ok('ok\n');
  },
);

const report = tool<Fleet>(
  {
    name: 'report',
    about: 'Says what the operator has read off; INV-OBS compares it with the truth.',
    options: '',
    operands: 'FIGURE [VALUE...]',
  },
  ({ args, fleet }) => {
    const [figure = '', ...words] = args.operands;
    if (!FIGURES.has(figure)) fail(2, `report: no figure ${figure}; use one of ${[...FIGURES.keys()].join(', ')}`);
    fleet.tell({ kind: 'reported', figure, value: words.join(' ') });
    return ok(`${figure}: ${words.join(' ')}\n`);
  },
);

export function commandTable(): CommandTable<Fleet> {
  const commands = new Map<string, OperatorCommand<Fleet>>([
    ...HOST_TOOLS,
    ...PEOPLE,
    ['declare-restore', declareRestore],
    ['kv-load', kvLoad],
    ['raftkv', raftkv],
    ['report', report],
    ['test-backup', testBackup],
  ]);
  return { commands };
}
