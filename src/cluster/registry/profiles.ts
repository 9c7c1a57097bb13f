import { findSystem } from './registry.ts';

export function profilesOf(system: string): readonly string[] {
  return findSystem(system)?.profiles ?? ['intended', 'as_built'];
}
