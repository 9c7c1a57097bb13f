/** Tells published output which texts of a definition are names, and which are settings. */

import { declareSetting } from '../../plan/publishing/file-names.ts';
import { declareNames, quoted } from '../../plan/publishing/knowledge.ts';
import { declareSystem } from '../../plan/publishing/mode.ts';
import { declarePublic } from '../../plan/secrets/masking.ts';
import type { SystemDefinition } from './programs.ts';

/** No program lies deeper in a definition. The definition is not validated yet, and may have a cycle. */
const DEPTH_MAX = 8;
const COMMAND_KEY = /^(command|entrypoint|healthCheck|upgradeTo)$/;
const SETTINGS_KEY = /^(args|body|env|files|headers|password|settings)$/;
/** These have the names of files, tools and operations. */
const NAMING_KEY = /^(entry|image|tools|name|kind)$/;

export function declareTextsOf(name: string, definition: SystemDefinition): void {
  declarePublic([name, ...Object.keys({ ...definition?.services, ...definition?.clients, ...definition?.outside })]);
  declareSystem(name, definition?.publishText === true);
  declareNames(name);
  declareParts(definition, '', false, 0);
}

/** The keys name hosts, files, variables and checks. */
function declareParts(part: unknown, key: string, isSetting: boolean, depth: number): void {
  if (part instanceof URL && part.protocol === 'file:') declareNames(part.pathname);
  else if (typeof part === 'string' && isSetting) for (const line of part.split('\n')) declareSetting(quoted(line));
  else if (typeof part === 'string' && NAMING_KEY.test(key)) declareNames(part);
  if (typeof part !== 'object' || part === null || ArrayBuffer.isView(part) || depth > DEPTH_MAX) return;
  for (const [name, value] of Object.entries(part)) {
    const isInCommand = Array.isArray(part) && COMMAND_KEY.test(key);
    // Every report names the executable.
    if (isInCommand && name === '0' && /^[\w./-]+$/.test(value)) declareNames(value);
    else if (Array.isArray(part)) declareParts(value, key, isSetting || isInCommand, depth + 1);
    else {
      declareNames(name);
      declareParts(value, name, isSetting || SETTINGS_KEY.test(name), depth + 1);
    }
  }
}
