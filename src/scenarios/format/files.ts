import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parse } from 'yaml';
import { addedSystems } from '../../engine/systems/known.ts';
import { readText } from '../../plan/input/text.ts';
import type { RuleFileText } from '../../platform/alerts/rule-file.ts';

/** Folder of the scenario files, beside `src/` and `dist/`. */
export const SCENARIO_ROOT = fileURLToPath(new URL('../../../scenarios/', import.meta.url));

/** Its subfolder with the standard incidents, which run on a user's system. */
export const STANDARD = 'standard';

export function isRuleFileName(name: string): boolean {
  return /^alerts.*\.ya?ml$/.test(name);
}

/** The Prometheus rule files of a system, with their texts. */
export function readAlertRules(system: string): RuleFileText[] {
  const own = addedSystems().find(({ id }) => id === system)?.own;
  if (own !== undefined) return [...own.rules];
  const folder = `${SCENARIO_ROOT}${system}/`;
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter(isRuleFileName)
    .sort((left, right) => (left < right ? -1 : 1))
    .map((name) => ({ file: `scenarios/${system}/${name}`, text: readText(folder + name, 'rule') }));
}

/** The user's own rule files, and those of the system, in a profile's `folder` if given, for every alert that they do not have. */
export function ruleFiles(system: string, own: readonly RuleFileText[] = [], folder?: string): RuleFileText[] {
  const shipped = readAlertRules(folder === undefined ? system : `${system}/${folder}`);
  return [...own.map((each) => ({ ...each, overrides: true })), ...shipped];
}

/** Where the procedure of a catalogue id stands in the operations documents, and what it is worth to the letter. */
export interface CatalogueSection {
  /** The document's title. */
  readonly document: string;
  readonly section: string;
  /** Empty where the catalogue does not say, as is `literal`. */
  readonly lines?: string;
  /** The catalogue's word: pass, conditional, unsafe, rejected, noop or underspecified. */
  readonly literal: string;
  readonly ambiguities: readonly string[];
}

/** The sections of a system's catalogue, by id (`scenarios/<system>/sections.yml`). */
export function readSections(system: string): ReadonlyMap<string, CatalogueSection> {
  const path = `${SCENARIO_ROOT}${system}/sections.yml`;
  if (!existsSync(path)) return new Map();
  const { documents, sections } = parse(readFileSync(path, 'utf8')) as {
    documents: Readonly<Record<string, string>>;
    sections: Readonly<Record<string, Partial<CatalogueSection> & Pick<CatalogueSection, 'document' | 'section'>>>;
  };
  return new Map(
    Object.entries(sections).map(([id, row]) => [
      id,
      {
        lines: '',
        literal: '',
        ...row,
        document: documents[row.document] ?? row.document,
        ambiguities: row.ambiguities ?? [],
      },
    ]),
  );
}
