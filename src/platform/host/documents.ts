import { ascending } from './columns.ts';

/** What the API of a cloud, of Kubernetes or of Docker answers, and what their clients are given: JSON. */
export type Document = { readonly [name: string]: unknown };

export function isDocument(value: unknown): value is Document {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The value at the end of a path of names; undefined where it leads nowhere. */
export function valueAt(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce((each, name) => (isDocument(each) && Object.hasOwn(each, name) ? each[name] : undefined), value);
}

/** Names of the fields that a document's JSON has; sorted, so that no order of an object's keys enters a run. */
export function namesOf(document: unknown): string[] {
  const names: string[] = [];
  JSON.stringify(document, (name, value) => {
    if (value === document) return value;
    if (value !== undefined) names.push(name);
    return undefined;
  });
  return names.sort(ascending);
}

/** A JSON merge patch (RFC 7386): objects are merged, null removes a field, and anything else replaces it. */
export function merged(target: unknown, patch: unknown): unknown {
  if (!isDocument(patch)) return patch ?? undefined;
  const result: Record<string, unknown> = isDocument(target) ? { ...target } : {};
  for (const name of namesOf(patch)) if (name !== '__proto__') result[name] = merged(result[name], patch[name]);
  return result;
}

/** Undefined when the text is no JSON. */
export function parseDocument(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** As aws, kubectl and docker all print it. */
export function documentText(value: unknown): string {
  return `${JSON.stringify(value, null, 4)}\n`;
}
