/** How the services of a run are started, for a reader who does not have the config. Only a bug report shows this. */

import { hash } from 'node:crypto';
import { posix } from 'node:path';
import type { Launch } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { withSettings } from '../definition/settings.ts';
import type { Compiled } from './compiled.ts';

const FILE_BYTES_MAX = 4_000;
/** Other files may be keys or data. */
const SETTINGS_FILE = /\.(conf|cnf|cfg|ini|properties|toml|ya?ml|json)$/;

const shownText = (path: string, content: Uint8Array): string | null =>
  SETTINGS_FILE.test(path) && content.length <= FILE_BYTES_MAX ? Buffer.from(content).toString() : null;

const scriptPaths = ({ command = [] }: Compiled): string[] => command.filter((word) => word.endsWith('.sh'));
const textIn = ({ image }: Compiled, word: string): string | undefined => image.project.text(posix.resolve(HOME, word));

/** The real command lines are often in a shell script of the project. */
function scriptsOf(program: Compiled): Launch['files'] {
  return scriptPaths(program).flatMap((path) => {
    const text = textIn(program, path);
    return text === undefined ? [] : { path, text: text.length <= FILE_BYTES_MAX ? text : null };
  });
}

export function launchesOf(
  definition: SystemDefinition,
  hosts: readonly (readonly Compiled[])[],
  plan: RunPlan,
): Launch[] {
  const filled = <Texts extends object>(texts: Texts): Texts => withSettings(texts, definition, plan);
  return Object.keys(definition.services).flatMap((host, index) =>
    hosts[index]!.map((program) => {
      const { command, image, args = [], env = {}, given } = program;
      const paths = given.map(([path]) => path);
      const executable = command?.slice(0, 1) ?? ['node', image.path];
      const contents = given.map(([, content]) =>
        hash('sha256', typeof content === 'string' ? content : filled(content)),
      );
      const scripts = scriptPaths(program).map((path) => textIn(program, path));
      const whole = [executable, filled([...(command ?? []), ...args]), filled(env), paths, contents, scripts];
      return {
        host,
        digest: hash('sha256', JSON.stringify(whole)),
        words: [...executable, ...filled([...(command?.slice(1) ?? []), ...args])],
        variables: Object.entries(filled(env)),
        files: [
          ...scriptsOf(program),
          ...given.flatMap(([path, content]) =>
            typeof content === 'string' ? [] : [{ path, text: shownText(path, filled(content)) }],
          ),
        ],
      };
    }),
  );
}
