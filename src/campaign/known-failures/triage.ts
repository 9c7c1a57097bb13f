/**
 * Decides whether a failure is new. signature.ts names a failure, and failure-key.ts tells failures with one name apart.
 * A failure can be known from an earlier campaign, from the accepted failures (accepted.ts) or from the corpus (corpus.ts).
 */

import { isBuiltIn } from '../../engine/systems/known.ts';
import { allNamesOf } from '../../plan/former-names/findings.ts';
import type { CampaignStore } from '../storage/database/campaign-store.ts';
import type { RunRow, SignatureRow } from '../storage/database/rows.ts';
import type { Accepted } from './accepted.ts';
import { failuresOfRow } from './accepted-runs.ts';
import { entrySignature, type KeptEntry } from './corpus.ts';
import { accepts, type KeyedFailure, narrowSignatureAt } from './failure-key.ts';
import { Symptoms, symptomOfRow } from './symptoms.ts';

/** Whether failures that look like these had been met before, and where. */
export type Seen =
  | { readonly seen: 'new' }
  /** A mended bug of the corpus looked like it: that one is back, or another breaks the same promise. */
  | { readonly seen: 'corpus'; readonly entry: string; readonly note: string }
  /** Noted in the database by `corpus add --db`; the entry is in another corpus. */
  | { readonly seen: 'noted'; readonly note: string }
  /** An earlier campaign of the same database has it; the first that does. */
  | { readonly seen: 'earlier'; readonly campaign: number };

/** A signature with what triage says of it; `known` is true unless it is new. */
export type TriagedSignature = SignatureRow & { readonly triage: Seen };

type Store = Pick<CampaignStore, 'signatures' | 'earlierCampaigns' | 'failedWith' | 'runs' | 'campaign'>;

/**
 * Tells new signatures of a campaign from known ones. What a mutant or a literal variant of the corpus shows explains
 * nothing about a run that has none, so only entries that must pass count. Failures that an earlier campaign's scenarios
 * had declared make nothing known.
 */
export class Triage {
  private readonly store: Store;
  private readonly id: number;
  private readonly entries: ReadonlyMap<string, KeptEntry>;
  private readonly earlier: ReadonlyMap<string, number>;
  private readonly accepted: Accepted | undefined;
  /** In a built-in model, the signature is all that tells failures apart. */
  private readonly hasKeys: boolean;
  /** By campaign and index. The progress line asks for the same runs again and again. */
  private readonly open = new Map<string, readonly KeyedFailure[]>();

  constructor(store: Store, id: number, kept: readonly KeptEntry[], accepted?: Accepted) {
    this.accepted = accepted;
    const { system } = store.campaign(id)!.spec;
    this.hasKeys = !isBuiltIn(system);
    this.store = store;
    this.id = id;
    // Systems share the engine's signatures, and none explains another's failure.
    this.entries = explained(kept.filter(({ entry }) => entry.plan.system === system));
    this.earlier = store.earlierCampaigns(id);
  }

  /** The campaign's signatures, the most frequent first. */
  signatures(): TriagedSignature[] {
    return this.store.signatures(this.id).map((row) => {
      const triage = this.seen(row);
      return { ...row, known: triage.seen !== 'new', triage };
    });
  }

  private seen({ signature, known, note }: SignatureRow): Seen {
    const names = this.namesOf(signature);
    const [kept] = names.flatMap(
      (name) => this.entries.get(name) ?? [...this.entries].find(([each]) => name.startsWith(`${each}: `))?.[1] ?? [],
    );
    if (kept !== undefined) return { seen: 'corpus', entry: kept.name, note: kept.entry.note };
    if (known) return { seen: 'noted', note };
    const [first] = names.flatMap((name) => this.earlier.get(name) ?? []);
    if (first === undefined) return { seen: 'new' };
    const campaigns = this.compare(signature).map(({ knownFrom }) => knownFrom);
    if (campaigns.includes(undefined)) return { seen: 'new' };
    return { seen: 'earlier', campaign: campaigns.reduce<number>((latest, each) => Math.max(latest, each!), first) };
  }

  /** Whether all of this campaign's failures with a signature are accepted. */
  isAccepted(signature: string): boolean {
    if (!this.accepted?.entries.length) return false;
    const runs = this.ownRuns(signature);
    // A run that crashed or hung has a signature too, but no failure that an entry could accept.
    const hasFailed =
      runs.length > 0 && this.store.runs(this.id, runs[0]!.index, runs[0]!.index)[0]!.verdict === 'failed';
    return hasFailed && runs.every((run) => this.openFailuresOf(run).length === 0);
  }

  /** The index of the first run whose failure is new, although earlier campaigns have its signature. */
  firstNew(signature: string): number | undefined {
    return this.compare(signature).find(({ knownFrom }) => knownFrom === undefined)?.index;
  }

  /** The symptoms of a signature's failures that are not accepted, apart from that of the run which stands for it. */
  otherSymptoms(row: TriagedSignature, shownIndex: number): TriagedSignature[] {
    const { signature } = row;
    if (!this.hasKeys) return [];
    const symptoms = new Symptoms();
    const runAt = (index: number): RunRow => this.store.runs(this.id, index, index)[0]!;
    const open = this.ownRuns(signature).filter((run) => this.openFailuresOf(run).length > 0);
    const groups = Map.groupBy(open, ({ index }) => symptoms.numberOf(signature, symptomOfRow(runAt(index))));
    const compared = row.triage.seen === 'new' ? this.compare(signature) : [];
    const others = [...groups.values()].filter((runs) => !runs.some(({ index }) => index === shownIndex));
    return others.map((runs) => {
      const { index, seed } = runAt(runs[0]!.index);
      const campaign = compared.find((each) => each.index === index)?.knownFrom;
      const triage: Seen = campaign === undefined ? row.triage : { seen: 'earlier', campaign };
      return { ...row, count: runs.length, firstIndex: index, firstSeed: seed, known: triage.seen !== 'new', triage };
    });
  }

  /**
   * Several bugs can share a signature. This gives, for each failure that is not accepted, the first campaign that had one
   * with the same keys. An accepted failure makes no other known.
   */
  private compare(signature: string): { index: number; knownFrom: number | undefined }[] {
    const names = this.namesOf(signature).filter((name) => this.earlier.has(name));
    if (!this.hasKeys || names.length === 0) return [];
    const before = names
      .flatMap((name) => this.store.failedWith(name, this.id))
      .filter(({ campaign }) => campaign < this.id);
    // Until runs are shrunk, their `needs` differ for one bug.
    const knownFrom = (failure: KeyedFailure): number | undefined =>
      before.find((run) => this.openFailuresOf(run).some(({ key }) => accepts({ ...key, needs: [] }, failure)))
        ?.campaign;
    return this.ownRuns(signature).flatMap((run) =>
      this.openFailuresOf(run).map((each) => ({ index: run.index, knownFrom: knownFrom(each) })),
    );
  }

  private ownRuns(signature: string): { campaign: number; index: number }[] {
    return this.store.failedWith(signature, this.id).filter(({ campaign }) => campaign === this.id);
  }

  /** The signature, after those under which earlier versions have stored the same failure. */
  private namesOf(signature: string): string[] {
    const [run] = this.hasKeys && this.earlier.size + this.entries.size > 0 ? this.ownRuns(signature) : [];
    const failure = run && this.openFailuresOf(run).find(({ finding }) => narrowSignatureAt(finding) === signature);
    const names = failure === undefined ? [] : allNamesOf(failure.finding).toReversed();
    const stored = names.flatMap((each) => [narrowSignatureAt(each, false), narrowSignatureAt(each, true)]);
    return [...new Set(stored).difference(new Set([signature])), signature];
  }

  private openFailuresOf({ campaign, index }: { campaign: number; index: number }): readonly KeyedFailure[] {
    const name = `${campaign} ${index}`;
    if (!this.open.has(name)) {
      const failures = this.store.runs(campaign, index, index).flatMap(failuresOfRow);
      this.open.set(
        name,
        failures.filter((each) => this.accepted?.entryOf(each) === undefined),
      );
    }
    return this.open.get(name)!;
  }
}

/** The first entry of each signature that the corpus explains. */
export function explained(kept: readonly KeptEntry[]): Map<string, KeptEntry> {
  const entries = new Map<string, KeptEntry>();
  for (const each of kept) {
    const signature = entrySignature(each.entry);
    if (each.entry.expect === 'passes' && !entries.has(signature)) entries.set(signature, each);
  }
  return entries;
}

/** Triage in a few words, for a table. */
export function seenText(triage: Seen): string {
  switch (triage.seen) {
    case 'new':
      return 'new';
    case 'corpus':
      return `new, or a fixed bug is back: ${triage.entry}`;
    case 'noted':
      return `known: ${triage.note}`;
    case 'earlier':
      return `known from campaign ${triage.campaign}`;
  }
}
