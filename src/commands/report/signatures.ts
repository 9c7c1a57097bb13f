import { readSignature } from '../../campaign/known-failures/signature.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { systemIds } from '../../cluster/registry/registry.ts';
import { propertyMeaning } from '../../report/findings.ts';
import { DETAILS_MAX, type ReportDetail, type ReportRun, type ReportSignature } from '../../report/model.ts';

const SEEDS_MAX = 20;

interface Sum {
  readonly first: ReportRun;
  count: number;
  readonly seeds: Set<number>;
  readonly scenarios: Set<string>;
  unexpected: ReportRun | null;
}

/** Failures by signature and symptom, from single runs. */
export class SignatureSums {
  private readonly sums = new Map<string, Sum>();

  add(run: ReportRun, symptom = 0): void {
    if (run.signature === '') return;
    const name = `${symptom} ${run.signature}`;
    const sum = this.sums.get(name) ?? {
      first: run,
      count: 0,
      seeds: new Set(),
      scenarios: new Set(),
      unexpected: null,
    };
    this.sums.set(name, sum);
    sum.count++;
    if (run.derived === undefined && sum.seeds.size < SEEDS_MAX) sum.seeds.add(run.seed);
    sum.scenarios.add(run.scenario);
    if (!run.expected) sum.unexpected ??= run;
  }

  /** Worst first, with the run that a detail should show: the first undeclared one, else the first. */
  worstFirst(): { readonly signature: ReportSignature; readonly shown: ReportRun }[] {
    const rows = [...this.sums.values()].map((sum) => {
      const shown = sum.unexpected ?? sum.first;
      return { signature: signatureRow(shown.signature, sum, shown), shown };
    });
    return rows.sort((one, other) => worseFirst(one.signature, other.signature));
  }
}

function signatureRow(
  signature: string,
  { count, seeds, scenarios, unexpected }: Sum,
  shown: ReportRun,
): ReportSignature {
  const { property, site } = readSignature(signature);
  return {
    signature,
    property,
    site,
    meaning: property === '' || isAbsent(shown) ? shown.explanation : propertyMeaning(property),
    count,
    unexpected: unexpected !== null,
    known: false,
    note: '',
    scenarios: [...scenarios].sort(),
    seeds: [...seeds].sort((one, other) => one - other),
    ...(shown.derived && { derived: shown.derived }),
    bundle: shown.bundle,
    replay: shown.replay === '' ? null : shown.replay,
    shrink: null,
    detail: null,
  };
}

/** The system of a recording need not be loaded, and then only the run knows what its property means. */
const isAbsent = ({ system }: ReportRun): boolean => system !== undefined && !systemIds().includes(system);

function worseFirst(one: ReportSignature, other: ReportSignature): number {
  if (one.unexpected !== other.unexpected) return one.unexpected ? -1 : 1;
  if (one.count !== other.count) return other.count - one.count;
  return one.signature < other.signature ? -1 : 1;
}

/** Adds details to the worst signatures; `detailOf` gives null where a run cannot be made again. */
export async function withDetails(
  rows: readonly { readonly signature: ReportSignature; readonly shown: ReportRun }[],
  detailOf: (run: ReportRun) => Promise<ReportDetail | null>,
  firedrill: string,
): Promise<ReportSignature[]> {
  const signatures: ReportSignature[] = [];
  for (const [place, { signature, shown }] of rows.entries()) {
    const detail = place < DETAILS_MAX ? await detailOf(shown) : null;
    const bundle = detail?.run.bundle ?? signature.bundle;
    const lines = bundle === null ? {} : linesOf(bundle, firedrill);
    signatures.push({ ...signature, bundle, ...lines, detail });
  }
  return signatures;
}

function linesOf(bundle: string, firedrill: string): Pick<ReportSignature, 'replay' | 'shrink'> {
  return { replay: commandFor('replay', bundle, firedrill), shrink: commandFor('shrink', bundle, firedrill) };
}
