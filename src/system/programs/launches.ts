/** How the services of a run are started, for a reader who does not have the config. Such a text gets published. */

import { posix } from 'node:path';
import type { Launch } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { shownLine, shownValue, shownWords, withoutSecrets } from '../../plan/secrets/command-lines.ts';
import { outlineOf, SETTINGS_FILE } from '../../plan/secrets/files.ts';
import { isHarmless } from '../../plan/secrets/harmless.ts';
import { isSecretName, snake } from '../../plan/secrets/names.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { withSettings } from '../definition/settings.ts';
import type { Compiled } from './compiled.ts';

const FILE_BYTES_MAX = 4_000;

/** Formats nest and continue their values in too many ways, so a file that mentions a secret is left out whole. */
const mayBeShown = (path: string, text: string): boolean =>
  text.length <= FILE_BYTES_MAX &&
  ![...path.split(/[/.]/), ...text.split(/[^\w.-]+/)].some((word) => isSecretName(snake(word)));

function shownText(path: string, content: Uint8Array): string | null {
  if (!SETTINGS_FILE.test(path) || content.length > FILE_BYTES_MAX) return null;
  const text = Buffer.from(content).toString();
  return mayBeShown(path, text) ? withoutSecrets('', text).split('\n').map(outlineOf).join('\n') : null;
}

/** The real command lines are often in a shell script of the project. Its words follow the rule for arguments. */
function scriptsOf({ command = [], image, defined, env = {} }: Compiled): Launch['files'] {
  const textOf = (word: string): string | undefined => image.project.text(posix.resolve(HOME, word));
  return command
    .filter((word) => word.endsWith('.sh'))
    .flatMap((path) => {
      const text = textOf(path);
      if (text === undefined || !mayBeShown(path, text)) return text === undefined ? [] : { path, text: null };
      const lines = text.split('\n').filter((line) => !/^\s*#/.test(line));
      const names = lines
        .flatMap((line) => line.match(/[\w./-]+\.\w+/g) ?? [])
        .filter((word) => textOf(word) !== undefined);
      // The names of the service's variables are shown anyway.
      const withoutVariables = (word: string): string =>
        word.replace(/\$(\w+)/g, (all, name) => (Object.hasOwn(env, name) ? '' : all));
      const plain = text.split(/\s+/).filter((word) => isHarmless(withoutVariables(word)));
      const files = [...names, ...plain, ...(defined.tools ?? [])].map((name) => `/${name}`);
      return { path, text: lines.map((line) => shownLine(line, files)).join('\n') };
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
      return {
        host,
        words: [...executable, ...shownWords(filled([...(command?.slice(1) ?? []), ...args]), paths)],
        variables: Object.entries(filled(env)).map(([name, value]) => [name, shownValue(name, value, paths)] as const),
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
