/** The real Node has what the simulated one lacks, and a service can run on it as a Linux program. */
import { posix, relative } from 'node:path';
import { HOME } from '../../programs/kernel/calls.ts';
import type { Unit } from '../../programs/supervisor/unit.ts';
import { folderOfDefinition } from '../definition/defined.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { DO_WITHOUT } from './unsupported-uses.ts';

/** `units` are those of one host. Undefined unless its only service is a Node program. */
export function realNodeRemedy(units: readonly Unit[], definition: object): string | undefined {
  const [image, ...others] = units.flatMap((unit) => (unit.isService ? unit.image : []));
  if (image === undefined || others.length > 0 || image.commands?.argv !== undefined) return undefined;
  // The default root of a Node program is the folder of its package.json, and that of a command is the config's.
  const root = relative(folderOfDefinition(definition as SystemDefinition), image.project.at(HOME)!.path);
  const keys = [`command: ['node', '${posix.relative(HOME, image.path)}']`];
  if (root !== '' && !('root' in definition)) keys.push(`root: new URL('${root}/', import.meta.url)`);
  return `on Linux, run the service on the real Node, with \`${keys.join(', ')}\` in the place of \`entry\`; or ${DO_WITHOUT}`;
}
