/** How the services of a run are started, for a reader who does not have the config. Such a text gets published. */

import { posix } from 'node:path';
import type { Launch } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { SETTINGS_FILE } from '../../plan/secrets/files.ts';
import { isHarmless, LEFT_OUT, optionAndValue } from '../../plan/secrets/harmless.ts';
import { MASK, masked } from '../../plan/secrets/masking.ts';
import { isSecretName, isSecretSetting, namesCredential, secretSpans, snake } from '../../plan/secrets/names.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { withSettings } from '../definition/settings.ts';
import type { Compiled } from './compiled.ts';

const FILE_BYTES_MAX = 4_000;
const WORD = /(?:"[^"]*"|'[^']*'|\S)+/g;

/** Masking by value spares short and usual passwords. Here the name beside a value gives those away too. */
function withoutSecrets(name: string, value: string): string {
  if (isSecretSetting(name, value)) return `<secret:${name}>`;
  const text = masked(value);
  return secretSpans(text).reduceRight(
    (rest, [from, to]) =>
      text.startsWith('<secret:', from) ? rest : `${rest.slice(0, from)}<secret:>${rest.slice(to)}`,
    text,
  );
}

/** `files` are the names of the given files, which the report lists anyway. */
function shownValue(name: string, value: string, files: readonly string[]): string {
  const text = withoutSecrets(name, value);
  if (isHarmless(text.replace(MASK, ''), name) || files.some((path) => path.endsWith(posix.join('/', value))))
    return text;
  // A script or a list of options is still of use without its values.
  const words = /(^|\s)--?[a-z]/i.test(value) ? (value.match(WORD) ?? []) : [];
  return words.length > 1 ? shownWords(words, files).join(' ') : LEFT_OUT;
}

const isPlainOption = (word: string): boolean => /^--[a-z-]+(=|$)/.test(word) && isHarmless(word.split('=')[0]!);

function shownWords(words: readonly string[], files: readonly string[]): string[] {
  return words.map((word, at) => {
    const [, before = ''] = /^--?([\w.-]+)$/.exec(words[at - 1] ?? '') ?? [];
    // A password may look like an option.
    if (namesCredential(before) && isSecretSetting(before, word) && !isPlainOption(word)) return `<secret:${before}>`;
    const [option, value] = optionAndValue(word);
    const name = option.replace(/^-+|=$/g, '') || (word.startsWith('-') ? '' : before);
    return option + (value && shownValue(name, value, files));
  });
}

/** Formats nest and continue their values in too many ways, so a file that mentions a secret is left out whole. */
function shownText(path: string, content: Uint8Array): string | null {
  if (!SETTINGS_FILE.test(path) || content.length > FILE_BYTES_MAX) return null;
  const text = Buffer.from(content).toString();
  const words = [...path.split(/[/.]/), ...text.split(/[^\w.-]+/)];
  return words.some((word) => isSecretName(snake(word))) ? null : withoutSecrets('', text);
}

export function launchesOf(
  definition: SystemDefinition,
  hosts: readonly (readonly Compiled[])[],
  plan: RunPlan,
): Launch[] {
  const filled = <Texts extends object>(texts: Texts): Texts => withSettings(texts, definition, plan);
  return Object.keys(definition.services).flatMap((host, index) =>
    hosts[index]!.map(({ command, image, args = [], env = {}, given }) => {
      const paths = given.map(([path]) => path);
      const executable = command?.slice(0, 1) ?? ['node', image.path];
      return {
        host,
        words: [...executable, ...shownWords(filled([...(command?.slice(1) ?? []), ...args]), paths)],
        variables: Object.entries(filled(env)).map(([name, value]) => [name, shownValue(name, value, paths)] as const),
        files: given.flatMap(([path, content]) =>
          typeof content === 'string' ? [] : [{ path, text: shownText(path, filled(content)) }],
        ),
      };
    }),
  );
}
