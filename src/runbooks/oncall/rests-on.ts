/** What a run of a user's system has assumed, or has put in the place of the real thing. Each is one sentence. */
import type { CommandRecord } from '../../plan/result.ts';
import { restarts } from '../../sim/host/journal.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { type Platform, type Service, type Site, serviceOn } from './site.ts';

/** Notes a restart that is about to happen by a policy which the user has never stated. `remedy` names the file that would. */
export function noteAssumedRestart(site: Site, machine: Machine, remedy: string): void {
  const { name, isRestartAssumed, restart } = serviceOn(site, machine)!;
  const { enabled, supervisor, stopCause } = machine;
  if (isRestartAssumed && enabled && supervisor.policy === restart && restarts(supervisor, stopCause))
    site.assumed.add(
      `${name} was restarted by the default policy, ${restart}. To use your own, ${remedy} under operations.files.`,
    );
}

/** Notes that `who` logs in with a role which has rights that the real one probably lacks. */
export function noteRole(site: Site, server: Service, role: string, who: string): void {
  if (site.madeSuperusers(server).includes(role))
    site.assumed.add(
      `${who} logged in as the role ${role}, which firedrill made a superuser. Create the role in the setup of ${server.host} to test its real rights.`,
    );
}

function noteRolesOfPrograms(site: Site): void {
  for (const server of site.services)
    for (const { name, env } of site.services)
      for (const [variable, value] of Object.entries(env)) {
        const role = /^postgres(?:ql)?:\/\/([^:@/]+)[:@]/.exec(value)?.[1] ?? (/USER/.test(variable) ? value : '');
        noteRole(site, server, role, name);
      }
}

/** The stubs that the steps name, themselves or through the team's scripts. */
function stubsIn({ files, stubs }: Site, commands: readonly CommandRecord[]): string[] {
  const wordsOf = (text: string): string[] => text.replace(/(?<=^|\s)#.*/gm, '').match(/[\w.+-]+/g) ?? [];
  const words = new Set(commands.flatMap(({ script }) => wordsOf(script)));
  for (const word of words)
    for (const [path, text] of files) if (path.endsWith(`/${word}`)) for (const each of wordsOf(text)) words.add(each);
  return stubs.filter((name) => words.has(name));
}

export function restsOn(site: Site, platform: Platform, commands: readonly CommandRecord[]): string[] {
  noteRolesOfPrograms(site);
  const ignored = (platform.ignored?.() ?? []).filter(([, keys]) => keys.length > 0);
  return [
    ...site.assumed,
    ...stubsIn(site, commands).map((name) => `The command ${name} is a stand-in from operations.stubs.`),
    ...site.standIns,
    ...ignored.map(([path, keys]) => `In ${path.replace(/^\/root\//, '')}, firedrill ignored ${keys.join(', ')}.`),
  ];
}
