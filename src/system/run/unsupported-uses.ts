import type { Diagnosis } from '../../plan/diagnosis.ts';
import type { RunResult } from '../../plan/result.ts';
import { TIED_MARK, tieNotice } from '../../plan/tied.ts';
import { UserError } from '../../plan/user-error.ts';
import { CAVEAT, LOOSE_FORMS, LOOSE_MARK, type LooseForm } from '../../programs/node/sources.ts';
import type { UnsupportedUse } from '../results.ts';

/** The start of the mark that a run sets for each use of something that is not simulated. The site and the use follow. */
const MARK = 'unsupported:';
export const DO_WITHOUT =
  'do without it under test, or name a stand-in under `substitutes` for the package or the built-in module; docs/reference/node-runtime.md lists what is simulated';

const LOOSE_NOTICE =
  'Notice: plain Node would reject these module forms. They ran as under tsx or a bundler; `strictModules: true` makes them errors:';

const lineOf = ({ what, site }: UnsupportedUse): string => `${site}: ${what} is not simulated`;

/** The uses of child processes, workers, addons and their like, in one run or in many. */
export class UnsupportedUses {
  private readonly marked = new Set<string>();
  private readonly uses = new Map<string, UnsupportedUse>();
  /** The first site of each module form that Node would reject. */
  private readonly looseForms = new Map<LooseForm, string>();

  /** What the runs have not tested, and the notice about loose module forms. */
  get caveats(): string[] {
    const forms = [...this.looseForms].map(([form, site]) => `  ${site}: ${LOOSE_FORMS[form]}`);
    return [...this.marked, ...(forms.length === 0 ? [] : [[LOOSE_NOTICE, ...forms].join('\n')])];
  }

  get list(): UnsupportedUse[] {
    return [...this.uses.values()];
  }

  /** Returns the mark by which the run's result carries the use. */
  add(what: string, site: string): string {
    const mark = `${MARK}${site} uses ${what}`;
    this.uses.set(mark, { what, site });
    return mark;
  }

  addRun({ reached, facts }: Pick<RunResult, 'reached' | 'facts'>): this {
    return this.addMarked(reached).addNotices(facts?.jvms?.map(({ sentence }) => sentence));
  }

  addNotices(sentences: Iterable<string> = []): this {
    for (const sentence of sentences) this.marked.add(sentence);
    return this;
  }

  /** Takes the uses from the marks of a result. */
  addMarked(reached: Iterable<readonly [string, ...unknown[]]>): this {
    for (const [mark] of reached) {
      if (mark.startsWith(CAVEAT)) this.marked.add(mark.slice(CAVEAT.length));
      if (mark.startsWith(TIED_MARK)) this.marked.add(tieNotice(mark.slice(TIED_MARK.length)));
      if (mark.startsWith(LOOSE_MARK)) this.addLoose(mark.slice(LOOSE_MARK.length));
      const [, site, what] = (mark.startsWith(MARK) && /^(.*?) uses (.*)$/s.exec(mark.slice(MARK.length))) || [];
      if (what !== undefined) this.add(what, site!);
    }
    return this;
  }

  /** For the reader of a verdict, who should know that the program ran without something. No lines if it did not. */
  warning(): string[] {
    const notices = this.caveats.flatMap((caveat) => caveat.split('\n'));
    if (this.uses.size === 0) return notices;
    return [
      ...notices,
      'The programs got an error for these calls and went on:',
      ...this.list.map((use) => `  ${lineOf(use)}`),
    ];
  }

  /** The error that ends a run without a verdict. It names all other uses too, so that one pass finds them all. */
  error(problem = '', remedy = DO_WITHOUT, diagnosis?: Diagnosis): UserError {
    const others = this.list.map(lineOf).filter((line) => !problem.startsWith(line));
    return new UserError([problem, ...others].filter((line) => line !== '').join('\n'), remedy, diagnosis);
  }

  private addLoose(formAndSite: string): void {
    const [form, ...site] = formAndSite.split(' ') as [LooseForm, ...string[]];
    if (form in LOOSE_FORMS && !this.looseForms.has(form)) this.looseForms.set(form, site.join(' '));
  }
}
