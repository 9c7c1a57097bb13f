import { SYSTEMS } from './registry.ts';

export function profilesOf(system: string): readonly string[] {
  return SYSTEMS.find(({ id }) => id === system)?.profiles ?? ['intended', 'as_built'];
}
