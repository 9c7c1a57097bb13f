/** How the services of a run are started, for a reader who does not have the config. Such a text gets published. */

import type { Launch } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { SETTINGS_FILE } from '../../plan/secrets/files.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { isSecretName, isSecretSetting, secretSpans, snake } from '../../plan/secrets/names.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { optionsIn } from '../definition/secrets.ts';
import { withSettings } from '../definition/settings.ts';
import type { Compiled } from './compiled.ts';

const FILE_BYTES_MAX = 4_000;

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

function wordsWithoutSecrets(words: readonly string[]): string[] {
  return optionsIn(words, 'command').map(([name, value], at) => {
    const word = words[at]!;
    if (!isSecretName(name)) return withoutSecrets(name, word);
    return word.slice(0, word.length - value.length) + withoutSecrets(name, value);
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
    hosts[index]!.map(({ command, image, args = [], env = {}, given }) => ({
      host,
      words: wordsWithoutSecrets(filled([...(command ?? ['node', image.path]), ...args])),
      variables: Object.entries(filled(env)).map(([name, value]) => [name, withoutSecrets(name, value)] as const),
      files: given.flatMap(([path, content]) =>
        typeof content === 'string' ? [] : [{ path, text: shownText(path, filled(content)) }],
      ),
    })),
  );
}
