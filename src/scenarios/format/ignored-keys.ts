import { findSystem } from '../../cluster/registry/registry.ts';
import type { Diagnostic } from '../../plan/input/diagnostics.ts';
import { parseYaml } from '../../plan/input/yaml.ts';

/** A warning for each key of a valid scenario file that its system never reads. */
export function ignoredKeys(text: string, file: string, system: string): readonly Diagnostic[] {
  const { value, located } = parseYaml(text, file);
  const ignored = (findSystem(system)?.ignores ?? []).map((key) => key.split('.'));
  const set = [[], ['variants', 'safe'], ['variants', 'literal']]
    .flatMap((base) => ignored.map((path) => [...base, ...path]))
    .filter((path) => path.reduce((part, key) => Object(part)[key], value) !== undefined);
  const warnings = set.map((path) => ({
    path,
    problem: `${system} ignores this key`,
    remedy: 'leave it out',
    atKey: true,
  }));
  return set.length === 0 ? [] : located.error(warnings).diagnostics;
}
