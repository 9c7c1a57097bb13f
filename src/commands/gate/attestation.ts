import { createHash } from 'node:crypto';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import type { FilesRead } from '../../engine/system.ts';
import { attempt } from '../../plan/attempt.ts';
import { noteWriter } from '../../plan/former-names/wanted.ts';
import { readText } from '../../plan/input/text.ts';
import { upgradedAttestation } from '../../plan/older-files/documents.ts';
import { publishedWithSum } from '../../plan/publishing/data.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Exercised } from '../../report/exercised.ts';
import type { ReportTotals } from '../../report/model.ts';
import type { ReportRow } from '../../report/report-row.ts';
import type { RaceSearch } from '../../system/results.ts';
import type { Reason } from '../verdict/rules.ts';
import type { Comparison } from './comparison.ts';
import type { Canary, GateBaseline } from './rules/evidence.ts';

/** Version of the attestation's form. */
const ATTESTATION_VERSION = 1;

/** One release of a user's system. `sha256` covers `parts` and `files`. */
export interface Build {
  readonly system: string;
  readonly role: 'candidate' | 'last';
  /** '' where the policy names none. */
  readonly release: string;
  readonly sha256: string;
  /** The digests of each host's settings, and of the code and files that the run without faults has read. */
  readonly parts: Readonly<Record<string, string>>;
  /** What any run has read, host by host. Absent in attestations of earlier releases. */
  readonly files?: FilesRead;
  /** It has all that programs have looked for, and the modules that they got. 0.5.0 and earlier recorded less. */
  readonly hasModules?: true;
  /** The digest of all files that git tracks. Absent outside a repository, and in attestations of earlier releases. */
  readonly tracked?: string | undefined;
}

/** What a gate tried and found, for a deploy to cite. Its `sha256` covers everything else: a hash, not a signature. */
export interface Attestation {
  readonly format: 'firedrill-attestation';
  readonly version: typeof ATTESTATION_VERSION;
  readonly subject: string;
  readonly note: string;
  readonly verdict: 'passed' | 'failed';
  readonly reasons: readonly Reason[];
  readonly exitCode: number;
  /** The user's systems that ran, each with the digest of its code. Absent where only built-in models ran. */
  readonly code?: readonly { readonly system: string; readonly digest: string }[];
  readonly builds?: readonly Build[];
  readonly upgrade?: Comparison;
  /** The commit of the code that ran: the user's, else that of firedrill's checkout. And whether tracked files differed. */
  readonly commit: string;
  readonly dirty: boolean;
  readonly versions: Versions & { readonly build: string };
  readonly profiles: readonly string[];
  /** `restricted`: faults stay within what the cluster must survive (R1). */
  readonly budget: 'restricted';
  readonly policy: {
    readonly file: string;
    readonly name: string;
    readonly sha256: string;
    readonly durability?: 'none';
  };
  /** The user's configuration, where one was tried instead of the default. */
  readonly config: { readonly file: string; readonly sha256: string; readonly refusals: readonly string[] } | null;
  /** Seeds derive from a commit: the first one, and how many ran of each scenario and of each strategy. */
  readonly seeds: {
    /** `--commit`, or HEAD of the working directory. Absent in attestations of 0.1.0. */
    readonly commit?: string;
    readonly from: number;
    readonly rehearsals: number;
    readonly drawn: number;
    readonly strategies: readonly string[];
    /** Plans that were left out, because an equal one had run already. */
    readonly repeated?: number;
    /** The plans of the searches depend on these too. Each is absent where it does not apply. */
    readonly window?: number;
    readonly shards?: number;
  };
  /** First 32 hexadecimal digits of the SHA-256 of each plan that ran, in their order, and the SHA-256 of that list. */
  readonly plans: { readonly sha256: string; readonly hashes: readonly string[] };
  readonly totals: ReportTotals;
  /** What the verdict rests on, and the same in lines. Attestations of earlier releases have at most other lines. */
  readonly rows?: readonly ReportRow[];
  readonly basis?: readonly string[];
  readonly runsBySystem?: Readonly<Record<string, number>>;
  /** What the scenarios that passed have assumed, or could not check. */
  readonly restsOn?: readonly string[];
  /** A line for each part of the manifests that the runs did without, and for each set of nodes without a claim. */
  readonly notSimulated?: readonly string[];
  /** A sentence for each stored failure whose retest has given an answer. */
  readonly corpus?: readonly string[];
  /** The work of all runs, and the errors of the runs without faults. Absent in attestations of 0.2.0 and earlier. */
  readonly exercised?: Exercised;
  /** Harm in runs that passed, which the config does not promise to avoid. */
  readonly noticed?: readonly string[];
  readonly firstRunErrors?: readonly string[];
  /** What the search for races has tried, for each system with journeys. */
  readonly races?: readonly (RaceSearch & { readonly system: string })[];
  /** Faults that the budget did not let strike: how many, and in how many runs. */
  readonly suppressed: { readonly faults: number; readonly runs: number };
  readonly canaries: readonly (Canary & { readonly seed: number })[];
  readonly waived: readonly {
    readonly scenario: string;
    readonly signature: string;
    readonly owner: string;
    /** Absent in attestations of 0.2.0 and earlier. */
    readonly reason?: string;
    readonly runs: number;
    /** The signs by which the failure is known, if it has a witness. */
    readonly witness?: string[];
  }[];
  /** Entries of `firedrill.accepted.yaml` that no run had. */
  readonly acceptedButAbsent?: readonly string[];
  /** The runs whose failures are all accepted, and those that were added to look behind such a failure. */
  readonly waivedRuns?: { readonly accepted: number; readonly behind: number };
  readonly baseline: GateBaseline;
  readonly startedAt: string;
  readonly wallSeconds: number;
}

export type Attested = Omit<Attestation, 'format' | 'version' | 'note'>;

const NOTE = 'sha256 is a hash over this document and no signature: it shows damage, not who wrote it';

export function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** The text of an attestation: one spelling, with the hash at its end. */
export function attestationText(content: Attested): string {
  const head = { format: 'firedrill-attestation', version: ATTESTATION_VERSION, note: NOTE };
  return publishedWithSum({ ...head, ...content }, (whole) => ({ sha256: sha256(JSON.stringify(whole)) }), 1);
}

/**
 * Reads the attestation of the baseline. Throws a `UserError` for one that cannot be read, for one of a gate that stayed
 * shut, and for one with which nothing can be compared.
 */
export function readBaseline(path: string): Attestation {
  const read = readAttestation(path);
  noteWriter(read.versions?.firedrill);
  if (read.verdict !== 'passed') {
    throw new UserError(`${path}: the gate that wrote it did not pass, so it accepts nothing`, BASELINE_REMEDY);
  }
  const { failures, features, recoveries } = (read.baseline ?? {}) as Partial<GateBaseline>;
  if (!Array.isArray(failures) || !Array.isArray(recoveries) || typeof features !== 'number') {
    throw new UserError(`${path}: it has no baseline to compare with`, BASELINE_REMEDY);
  }
  return read;
}

const BASELINE_REMEDY = 'name the attestation.json of a gate that passed, or leave out --baseline';

/** Reads an attestation. Throws a `UserError` for another document, or one whose hash does not match. */
export function readAttestation(path: string): Attestation {
  const text = readText(path, 'attestation');
  const value: unknown = attempt(() => JSON.parse(text), undefined);
  const remedy = 'name an attestation.json that firedrill gate wrote';
  if (value === undefined) throw new UserError(`${path} is not JSON`, remedy);
  const { sha256: hash, ...rest }: Partial<Attestation> & { readonly sha256?: string } = Object(value);
  if (rest.format !== 'firedrill-attestation' || rest.version !== ATTESTATION_VERSION) {
    throw new UserError(`${path} is not an attestation of version ${ATTESTATION_VERSION}`, remedy);
  }
  if (hash !== sha256(JSON.stringify(rest))) {
    throw new UserError(
      `${path}: the hash does not match, so the attestation was changed after it was written`,
      'fetch it again from where the baseline was kept',
    );
  }
  return upgradedAttestation(rest as Attestation);
}
