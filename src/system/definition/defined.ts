import { dirname, isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getCallSites } from 'node:util';
import type { DefinedSystem } from './definition.ts';
import type { SystemDefinition } from './programs.ts';

/** A config may have loaded another copy of firedrill than the command did. */
const DEFINITION = Symbol.for('firedrill.definition');

export function withDefinition(system: DefinedSystem, definition: SystemDefinition): DefinedSystem {
  return Object.assign(system, { [DEFINITION]: definition });
}

/** What `defineSystem` was given, so that a command can play other journeys on it. Undefined for any other system. */
export function definitionOf(system: DefinedSystem): SystemDefinition | undefined {
  return Reflect.get(system, DEFINITION);
}

const FOLDER = Symbol.for('firedrill.folder');

/** Notes the folder of the file that has called `defineSystem`, which is two frames up. Copies of the definition keep it. */
export function withCallersFolder(definition: SystemDefinition): SystemDefinition {
  const script = getCallSites(3)[2]?.scriptName ?? '';
  const path = script.startsWith('file:') ? fileURLToPath(script) : script;
  return definition?.services && isAbsolute(path) ? Object.assign({ [FOLDER]: dirname(path) }, definition) : definition;
}

/** The default root of Linux programs, which have no entry file to go by. */
export const folderOfDefinition = (definition: SystemDefinition): string => Reflect.get(definition, FOLDER) ?? '.';
