import { dirname, isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getCallSites } from 'node:util';
import type { DefinedSystem } from './definition.ts';
import type { SystemDefinition, VaryingDefinition } from './programs.ts';

export type GivenDefinition = SystemDefinition | VaryingDefinition;

/** A config may have loaded another copy of firedrill than the command did. */
const DEFINITION = Symbol.for('firedrill.definition');

export function withDefinition(system: DefinedSystem, definition: GivenDefinition): DefinedSystem {
  return Object.assign(system, { [DEFINITION]: definition });
}

/** What `defineSystem` was given. Undefined for any other system. */
export function givenDefinitionOf(system: DefinedSystem): GivenDefinition | undefined {
  return Reflect.get(system, DEFINITION);
}

const FOLDER = Symbol.for('firedrill.folder');

/** Notes the folder of the file that has called `defineSystem`, which is two frames up. Copies of the definition keep it. */
export function withCallersFolder(definition: GivenDefinition): GivenDefinition {
  const script = getCallSites(3)[2]?.scriptName ?? '';
  const path = script.startsWith('file:') ? fileURLToPath(script) : script;
  const hasHosts = definition?.services ?? Object(definition).cluster;
  return hasHosts && isAbsolute(path) ? Object.assign({ [FOLDER]: dirname(path) }, definition) : definition;
}

/** The default root of Linux programs, which have no entry file to go by. */
export const folderOfDefinition = (definition: SystemDefinition): string => Reflect.get(definition, FOLDER) ?? '.';
