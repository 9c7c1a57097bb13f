/**
 * Gives what earlier releases stored today's form, so that only the readers know of any other. Those files have
 * sentences where newer ones have fields, so the patterns in this folder must never change.
 */
import { withoutFileText } from '../secrets/older-files.ts';
import { type StoredExplanation, upgradedExplanation } from './explanations.ts';
import { presentWording } from './names.ts';

type Fields = Readonly<Record<string, unknown>>;

const SHORTFALLS = [
  ['stopped', /^STOPPED BY AN ERROR/],
  ['untested', /^NOTHING TESTED/],
  ['partial', /^PARTIAL/],
] as const;

const labelOf = (text: string): string[] =>
  /^(.*? on \S+) (?:is (?:reported as )?|has an )?(.*)$/s.exec(text)?.slice(1) ?? [text];

function withPresentWording(key: Fields): Fields {
  const worded = ['signature', 'circumstance'].filter((name) => typeof key[name] === 'string');
  return { ...key, ...Object.fromEntries(worded.map((name) => [name, presentWording(`${key[name]}`)])) };
}

/** By the key under which a document has such an object, or a list of them. */
const UPGRADES: Readonly<Record<string, (stored: Fields) => object>> = {
  account: upgradedFields,
  bundle: upgradedFields,
  detail: upgradedFields,
  history: upgradedFields,
  shown: upgradedFields,
  signatures: upgradedFields,
  explanation: (stored) =>
    Array.isArray(stored['steps']) ? upgradedExplanation(stored as unknown as StoredExplanation) : stored,
  failure: withPresentWording,
  failures: withPresentWording,
  waived: withPresentWording,
  baseline: upgradedFields,
  operations: (stored) => ({ ...stored, label: stored['label'] ?? labelOf(`${stored['text']}`) }),
  statements: (stored) => ({ isTrouble: /^(ERROR|waits)|lost|rolled back/.test(`${stored['outcome']}`), ...stored }),
  layout: (stored) => {
    const { held, settled, ...heads } = Object(stored['heads']);
    return {
      ...stored,
      heads: { ...heads, opNumber: heads.opNumber ?? held, commitNumber: heads.commitNumber ?? settled },
    };
  },
};

function upgradedValue(key: string, value: unknown): unknown {
  if (!Object.hasOwn(UPGRADES, key) || typeof value !== 'object' || value === null) return value;
  return Array.isArray(value) ? value.map((each) => upgradedValue(key, each)) : UPGRADES[key]!(value as Fields);
}

function upgradedFields(stored: Fields): Fields {
  return Object.fromEntries(Object.entries(stored).map(([key, value]) => [key, upgradedValue(key, value)]));
}

/** For a bundle, a part of a recording, an explained failure of a database, and a report. Its form has been checked. */
export const upgraded = <Stored extends object>(stored: Stored): Stored =>
  upgradedFields(withoutFileText(stored) as Fields) as Stored;

export const upgradedAttestation = <Stored extends object>(stored: Stored): Stored =>
  upgradedFields(stored as Fields) as Stored;

/** The report of a campaign had its shortfalls only among its problems. */
export function upgradedReport<Stored extends { readonly problems: readonly string[] }>(stored: Stored): Stored {
  const shortfalls = stored.problems.flatMap((text) =>
    SHORTFALLS.flatMap(([kind, words]) => (words.test(text) ? { kind, text } : [])),
  );
  return upgraded(shortfalls.length === 0 ? stored : { shortfalls, ...stored });
}

/** What a row of the terminal view is about, for a recording whose rows have no flag for that. */
export function topicOfRow(text: string): 'output' | 'answer' | 'other' {
  if (text.startsWith('workload: ')) return 'answer';
  const what = text.slice(text.indexOf(': ') + 2).replace(/^\[\d+\] /, '');
  const isOutput = /^(prints |starts again$|exits with |gets SIG|crashes: |is denied |is lost )/.test(what);
  return isOutput || text.startsWith('kubelet: ') ? 'output' : 'other';
}
