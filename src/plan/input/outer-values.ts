/** Values that somebody has kept out of a config: those of the real environment, and of the `.env` files beside the config. */
import { globSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseEnv } from 'node:util';
import { attempt } from '../attempt.ts';
import { isPlainText } from '../secrets/harmless.ts';
import { declareVariable } from '../secrets/masking.ts';
import { declareLongValue } from '../secrets/quotes.ts';

const SHARED = /\.(example|defaults|schema)$/;
/** A shorter value may be in any text by chance. */
const LENGTH_MIN = 8;

function privateVariables(folder: string): [string, string | undefined][] {
  const paths = globSync(['.env', '.env.*', '*.env'], { cwd: folder }).map((name) => join(folder, name));
  // A password manager may put a pipe there, which would block.
  const read = (path: string): string => (statSync(path).isFile() ? readFileSync(path, 'utf8') : '');
  return paths
    .filter((path) => !SHARED.test(path))
    .sort()
    .flatMap((path) => attempt(() => Object.entries(parseEnv(read(path))), []));
}

/** Declares those that are in one of these texts, under whichever name. They need not look like a secret. */
export function declareOuterValues(texts: readonly string[], config = process.env['FIREDRILL_CONFIG'] ?? '.'): void {
  for (const [name, value = ''] of [...Object.entries(process.env), ...privateVariables(dirname(config))]) {
    if (value.length < LENGTH_MIN || !texts.some((text) => text.includes(value))) continue;
    declareVariable(name, value);
    if (!isPlainText(value)) declareLongValue(name, name, value);
  }
}
