import { dirname, extname } from 'node:path';
import { z } from 'zod';
import { checkForm } from '../../system/definition/form.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { WHEN_UNVARIED } from '../workloads/scripts.ts';
import type { MaelstromDefinition } from './definition.ts';

/** The other keys are checked as those of the system. */
const FORM = z.looseObject({
  command: z.array(z.string()).min(1),
  workload: z.enum(['lin-kv', 'kafka', 'txn-list-append']),
  nodes: z.int().min(1).max(25).optional(),
});

const beside = (name: string): URL => new URL(`./${name}${extname(import.meta.url)}`, import.meta.url);

/** `file` is the config or the test that has the definition. */
export function programsOfMaelstrom(definition: MaelstromDefinition, file = '.'): SystemDefinition {
  checkForm('defineMaelstrom', FORM, definition);
  const {
    command,
    env = {},
    workload,
    nodes = 3,
    clients = 3,
    isolation = 'strict-serializable',
    partitions = 3,
    commit = true,
    trim = false,
    ...rest
  } = definition;
  const kinds = {
    'lin-kv': { kind: 'key-value' },
    kafka: { kind: 'log', partitions, commit, trim, [WHEN_UNVARIED]: { kind: 'log' } },
    'txn-list-append': { kind: 'transactions', isolation },
  } as const;
  const names = Array.from({ length: nodes }, (_, at) => `n${at}`);
  // Node is simulated in this process, which is much faster than to trace its executable.
  const tools = command[0] === 'node' ? {} : { tools: command.slice(0, 1) };
  const bridge = { ...tools, entry: beside('bridge'), args: [names.join(), ...command], env };
  return {
    root: dirname(file),
    faults: ['net.partition'],
    finalRestart: false,
    ...rest,
    services: Object.fromEntries(names.map((node) => [node, bridge])),
    workload: { ...kinds[workload], clients, adapter: beside('adapter') },
  };
}
