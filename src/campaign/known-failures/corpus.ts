import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { attempt } from '../../plan/attempt.ts';
import { noteVersion } from '../../plan/former-names/wanted.ts';
import { parseJson } from '../../plan/input/json.ts';
import { readText } from '../../plan/input/text.ts';
import { orCannotWrite, writeUnmasked } from '../../plan/input/write-file.ts';
import { withoutPurposes } from '../../plan/older-files/plans.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { readPlan } from '../../plan/plan-file.ts';
import { withSecretsMasked } from '../../plan/publishing/data.ts';
import { declareNames } from '../../plan/publishing/knowledge.ts';
import { publishedPlan } from '../../plan/publishing/scenario-texts.ts';
import { planText } from '../../plan/read.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { activeConfig } from '../active-config.ts';
import type { StoredFailure } from '../reduce/retest/experiments.ts';
import { MEASUREMENT, type Measurement } from '../reduce/retest/measure.ts';
import { storedSought } from '../reduce/retest/sought.ts';
import { failureSignature } from './signature.ts';

/** What a `fails` entry needs when nothing is planted: a runbook followed to the letter. */
const LITERAL = 'literal variant';
const ENTRY_FIELD = /"expect":\s*"(passes|fails)"/;

/** An entry with the file that it stands in. */
export interface KeptEntry {
  readonly name: string;
  readonly entry: CorpusEntry;
}

const line = z
  .string()
  .trim()
  .min(1)
  .regex(/^[^\n\r]*$/, 'must be one line');
const form = z.strictObject({
  /** Of the entry's own form. The plan in it has its own. */
  version: z.literal([1, 2]),
  expect: z.enum(['passes', 'fails']),
  /** What went wrong, and why. */
  note: line,
  /** How it failed, or fails. The site is '' where it was not written down. */
  property: line,
  site: z.string(),
  /** The mutant, the guards that are off, or the literal variant, without which a `fails` entry would pass. */
  needs: z.array(line),
  plan: z.unknown(),
  /** How often variations failed on the build that had the bug. */
  measured: MEASUREMENT.optional(),
  /** The variations of its quick form. A retest that has passed has chosen them. */
  quick: z.array(z.int().min(1)).min(1).max(2).optional(),
});

/**
 * A plan that is kept and replayed for ever. `passes`: it once failed by a bug of ours and must not again. `fails`: it
 * shows that a property finds what `needs` plants.
 */
export interface CorpusEntry extends Readonly<Omit<z.output<typeof form>, 'measured'>> {
  readonly plan: RunPlan;
  readonly measured?: Measurement;
}

/** Everything that makes an honest run of this plan impossible. */
export function needsOf(plan: RunPlan): string[] {
  const planted = [...(plan.mutant === null ? [] : [plan.mutant]), ...plan.guardsOff];
  return planted.length === 0 && plan.expectedFailure !== null ? [LITERAL] : planted;
}

export function entrySignature({ property, site }: Pick<CorpusEntry, 'property' | 'site'>): string {
  return failureSignature(property, site);
}

/** The text of an entry: one spelling, so that equal entries are equal files. */
export function entryText(entry: CorpusEntry): string {
  const { version, expect, note, property, site, needs, quick } = entry;
  const plan: unknown = JSON.parse(planText(publishedPlan(entry.plan)));
  const measured = entry.measured && {
    ...entry.measured,
    plan: publishedPlan(entry.measured.plan),
    sought: storedSought(entry.measured.sought),
  };
  const head = { version, expect, note, property, site, needs, plan, measured, quick };
  return `${JSON.stringify(head, null, 1)}\n`;
}

/** The property, its site and eight digits of the plan's hash, so that two plans of one failure stand side by side. */
export function entryName({ property, site, plan }: Pick<CorpusEntry, 'property' | 'site' | 'plan'>): string {
  const words = `${property}-${site}`.toLowerCase().replace(/[^a-z0-9]+/g, '-');
  return `${words.replace(/^-|-$/g, '')}${endOfName(plan)}`;
}

function endOfName(plan: RunPlan): string {
  return `-${createHash('sha256')
    .update(planText(withoutPurposes(publishedPlan(plan))))
    .digest('hex')
    .slice(0, 8)}.json`;
}

/** The entry that a folder has for this failure. On a build where its plan passes, an entry gets no site, and so another name. */
export function keptAs(folder: string, { property, site, plan }: CorpusEntry): KeptEntry | undefined {
  const end = endOfName(plan);
  const names = existsSync(folder) ? entryNames(folder).filter((name) => name.endsWith(end)) : [];
  const kept = names.map((name) => ({ name, entry: readEntry(join(folder, name)) }));
  const ofProperty = kept.filter(({ entry }) => entry.property === property);
  return (
    kept.find(({ name }) => basename(name) === entryName({ property, site, plan })) ??
    ofProperty.find(({ entry }) => site === '' || entry.site === '')
  );
}

/** Reads one entry. Throws a `UserError` that names the file and the field. */
export function readEntry(path: string): CorpusEntry {
  const value = parseJson(readText(path, 'corpus file'), path).value;
  const read = form.safeParse(value);
  if (!read.success) {
    const issue = read.error.issues[0]!;
    const place = issue.path.length === 0 ? 'top level' : issue.path.join('.');
    throw new UserError(`${path}: ${place}: ${issue.message}`, 'write it as the other files of the corpus are');
  }
  const { plan: unread, measured, ...head } = read.data;
  const plan = planAt(`${path}: plan`, unread);
  declareNames(basename(path), head.note, head.site);
  if (!isBuiltIn(plan.system)) noteVersion(head.version);
  const needs = needsOf(plan);
  const wanted = head.expect === 'fails' ? needs : [];
  if (head.expect === 'fails' && needs.length === 0) {
    throw new UserError(
      `${path}: expect: a plan without mutant, guard or literal variant cannot be expected to fail`,
      'set expect to passes (for a bug that will be fixed), or name the mutant in the plan',
    );
  }
  if (head.needs.join(' ') !== wanted.join(' ')) {
    throw new UserError(
      `${path}: needs: does not name the mutant or defect of the plan`,
      `write ${JSON.stringify(wanted)} there`,
    );
  }
  if (measured === undefined) return { ...head, plan };
  return { ...head, plan, measured: { ...measured, plan: planAt(`${path}: measured.plan`, measured.plan) } };
}

function planAt(place: string, unread: unknown): RunPlan {
  const reading = readPlan(unread);
  if (reading.kind === 'plan') return reading.plan;
  throw new UserError(`${place}.${reading.mistake.path}: ${reading.mistake.problem}`, reading.mistake.remedy);
}

export function storedFailure(entry: CorpusEntry): StoredFailure {
  const { plan, property, site, measured } = entry;
  return { plan, measured, sought: { property, site: site || undefined } };
}

/** In the working folder, or else beside the config. It need not exist. */
export function usualCorpus(): string {
  return existsSync('corpus') ? 'corpus' : join(dirname(activeConfig()?.file ?? '.'), 'corpus');
}

/** All entries in and below a folder, by their paths in it. A folder that is not there is an empty corpus only where `mayMiss` says so. */
export function readCorpus(folder: string, mayMiss = false): KeptEntry[] {
  if (mayMiss && !existsSync(folder)) return [];
  return entryNames(folder).map((name) => ({ name, entry: readEntry(join(folder, name)) }));
}

function entryNames(folder: string): string[] {
  let names: string[];
  try {
    names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  } catch (error) {
    throw new UserError(
      `cannot read the corpus ${folder}: ${systemReason(error)}`,
      'run this at the top of the repository, or name the folder with --corpus FOLDER',
    );
  }
  // A team may sort its entries into subfolders, and another fuzzer may keep its own inputs there.
  const isEntry = (name: string): boolean =>
    dirname(name) === '.' || ENTRY_FIELD.test(attempt(() => readFileSync(join(folder, name), 'utf8'), ''));
  return names.filter((name) => name.endsWith('.json') && isEntry(name)).sort((one, other) => (one < other ? -1 : 1));
}

/** Keeps an entry, and returns its file name. A file with the same plan is replaced only by an entry with a measurement. */
export function keepEntry(folder: string, entry: CorpusEntry): { readonly name: string; readonly isNew: boolean } {
  const former = keptAs(folder, entry);
  const name = join(dirname(former?.name ?? ''), entryName(entry));
  const path = join(folder, name);
  if (former !== undefined && entry.measured === undefined) return { name: former.name, isNew: false };
  const remedy = 'free or unlock the folder, or name another one with --corpus FOLDER';
  orCannotWrite(`the corpus file ${path}`, remedy, () => {
    mkdirSync(folder, { recursive: true });
    writeUnmasked(path, withSecretsMasked(entryText(entry)));
    if (former !== undefined && former.name !== name) rmSync(join(folder, former.name));
  });
  return { name, isNew: true };
}

/** Adds one field, and leaves the others as an earlier release may have written them. Throws a `UserError` if it cannot. */
export function keepQuickForm(path: string, quick: readonly number[]): true {
  const { value } = parseJson(readText(path, 'corpus file'), path);
  const text = `${JSON.stringify({ ...Object(value), quick }, null, 1)}\n`;
  orCannotWrite(`the corpus file ${path}`, 'free or unlock the folder', () =>
    writeUnmasked(path, withSecretsMasked(text)),
  );
  return true;
}
