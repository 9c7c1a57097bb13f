/** How the services of a run are started, for a reader who does not have the config. Such a text gets published. */

import type { Launch } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { shownValue, shownWords, withoutSecrets } from '../../plan/secrets/command-lines.ts';
import { SETTINGS_FILE } from '../../plan/secrets/files.ts';
import { isSecretName, snake } from '../../plan/secrets/names.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { withSettings } from '../definition/settings.ts';
import type { Compiled } from './compiled.ts';

const FILE_BYTES_MAX = 4_000;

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
