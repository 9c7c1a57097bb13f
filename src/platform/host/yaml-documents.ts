import { parse, stringify } from 'yaml';

/** As kubectl prints it: sorted keys, and lists that are not indented. */
export function yamlText(value: unknown): string {
  return stringify(value, {
    aliasDuplicateObjects: false,
    indentSeq: false,
    lineWidth: 0,
    sortMapEntries: true,
    version: '1.1',
  });
}

/** Undefined when the text is not one YAML document. */
export function parseYaml(text: string): unknown {
  try {
    return parse(text, { logLevel: 'error', merge: true });
  } catch {
    return undefined;
  }
}
