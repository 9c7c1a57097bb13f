import { Failure, notModelled } from '../language/leave.ts';
import type { Shell } from '../language/shell.ts';
import { tool } from './tool.ts';

/** Whether a real host has a user that ours has not, nobody can say. */
export function demandUser({ host }: Shell, name: string): void {
  if (!host.users.has(name) && !/^\d+$/.test(name)) throw notModelled(`the user or group ${name}, without useradd,`);
}

/** Makes a name known, as a user and as a group. */
export const useradd = tool(
  {
    name: 'useradd',
    usage: '[OPTION]... NAME',
    letters: 'rMUs:',
    names: { system: 'r', 'no-create-home': 'M', shell: 's' },
  },
  ({ host }, _, [name]) => {
    if (name === undefined) throw new Failure('a name is missing', 2);
    if (host.users.has(name)) throw new Failure(`user '${name}' already exists`, 9);
    host.users.add(name);
    return 0;
  },
);
