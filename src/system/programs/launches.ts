/** How the services of a run are started, for a reader who does not have the config. Only a bug report shows this. */

import { hash } from 'node:crypto';
import { posix } from 'node:path';
import type { Launch } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { shownLine, shownValue, shownWords, withoutSecrets } from '../../plan/secrets/command-lines.ts';
import { SETTINGS_FILE } from '../../plan/secrets/files.ts';
import { isHarmless } from '../../plan/secrets/harmless.ts';
import { isSecretName, snake } from '../../plan/secrets/names.ts';
import { outlineOf } from '../../plan/secrets/statements.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { withSettings } from '../definition/settings.ts';
import type { Compiled } from './compiled.ts';

const FILE_BYTES_MAX = 4_000;
const SHELL_WORDS = 'case cd do done echo elif else esac fi for if in mkdir rm set test then while'.split(' ');

/** Formats nest and continue their values in too many ways, so a file that mentions a secret is left out whole. */
const mayBeShown = (path: string, text: string): boolean =>
  text.length <= FILE_BYTES_MAX &&
  ![...path.split(/[/.]/), ...text.split(/[^\w.-]+/)].some((word) => isSecretName(snake(word)));

function shownText(path: string, content: Uint8Array): string | null {
  if (!SETTINGS_FILE.test(path) || content.length > FILE_BYTES_MAX) return null;
  const text = Buffer.from(content).toString();
  return mayBeShown(path, text) ? outlineOf(withoutSecrets('', text)) : null;
}

const scriptPaths = ({ command = [] }: Compiled): string[] => command.filter((word) => word.endsWith('.sh'));
const textIn = ({ image }: Compiled, word: string): string | undefined => image.project.text(posix.resolve(HOME, word));

/** The real command lines are often in a shell script of the project. Its words follow the rule for arguments. */
function scriptsOf(program: Compiled): Launch['files'] {
  const { defined, env = {} } = program;
  const textOf = (word: string): string | undefined => textIn(program, word);
  return scriptPaths(program).flatMap((path) => {
    const text = textOf(path);
    if (text === undefined) return [];
    // A here-document or an array spreads one value over several lines.
    if (!mayBeShown(path, text) || /<<|=\(/.test(text)) return { path, text: null };
    const lines = text.split('\n').filter((line) => !/^\s*#/.test(line));
    const names = lines
      .flatMap((line) => line.match(/[\w./-]+\.\w+/g) ?? [])
      .filter((word) => textOf(word) !== undefined);
    // The names of the service's variables are shown anyway.
    const withoutVariables = (word: string): string =>
      word.replace(/\$(\w+)/g, (all, name) => (Object.hasOwn(env, name) ? '' : all));
    const plain = text.split(/\s+/).filter((word) => word.includes('$') && isHarmless(withoutVariables(word)));
    const files = [...names, ...plain, ...SHELL_WORDS, ...(defined.tools ?? [])].map((name) => `/${name}`);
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
      const contents = given.map(([, content]) =>
        hash('sha256', typeof content === 'string' ? content : filled(content)),
      );
      const scripts = scriptPaths(program).map((path) => textIn(program, path));
      const whole = [executable, filled([...(command ?? []), ...args]), filled(env), paths, contents, scripts];
      return {
        host,
        digest: hash('sha256', JSON.stringify(whole)),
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
