import type { Diagnosis } from '../../plan/diagnosis.ts';
import type { WithFacts } from '../../plan/facts/facts.ts';
import { addNotice } from '../../plan/facts/notices.ts';
import { tieNotice, tiesOf } from '../../plan/tied.ts';
import { UserError } from '../../plan/user-error.ts';
import { LOOSE_FORMS, type LooseForm } from '../../programs/node/sources.ts';
import type { World } from '../../sim/world.ts';
import { droppedText } from '../pods/obstacles.ts';
import type { UnsupportedUse } from '../results.ts';

export const DO_WITHOUT =
  'do without it under test, or name a stand-in under `substitutes` for the package or the built-in module; docs/reference/node-runtime.md lists what is simulated';

const LOOSE_NOTICE =
  'Notice: plain Node would reject these module forms. They ran as under tsx or a bundler; `strictModules: true` makes them errors:';

const isLooseForm = (form: string): form is LooseForm => form in LOOSE_FORMS;

const lineOf = ({ what, site }: UnsupportedUse): string => `${site}: ${what} is not simulated`;

/** The uses of child processes, workers, addons and their like, in one run or in many. */
export class UnsupportedUses {
  private readonly sentences = new Set<string>();
  private readonly uses = new Map<string, UnsupportedUse>();
  /** The first site of each module form that Node would reject. */
  private readonly looseForms = new Map<LooseForm, string>();

  /** What the runs have not tested, and the notice about loose module forms. */
  get caveats(): string[] {
    const forms = [...this.looseForms].map(([form, site]) => `  ${site}: ${LOOSE_FORMS[form]}`);
    return [...this.sentences, ...(forms.length === 0 ? [] : [[LOOSE_NOTICE, ...forms].join('\n')])];
  }

  get list(): UnsupportedUse[] {
    return [...this.uses.values()];
  }

  /** Adds a use of the run in this world, and enters it among the facts of that run. */
  addNow(world: World, what: string, site: string): void {
    this.add(what, site);
    addNotice(world, 'unsupported', { site, what });
  }

  addRun({ facts = {} }: WithFacts): this {
    this.addNotices(facts.droppedPackets?.map(droppedText));
    this.addNotices(facts.caveats?.map(({ sentence }) => sentence));
    this.addNotices(tiesOf({ facts }).map(tieNotice));
    this.addNotices(facts.jvms?.map(({ sentence }) => sentence));
    for (const { what, site } of facts.unsupported ?? []) this.add(what, site);
    for (const { form, site } of facts.looseForms ?? [])
      if (isLooseForm(form) && !this.looseForms.has(form)) this.looseForms.set(form, site);
    return this;
  }

  addNotices(sentences: Iterable<string> = []): this {
    for (const sentence of sentences) this.sentences.add(sentence);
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

  private add(what: string, site: string): void {
    this.uses.set(`${site}\n${what}`, { what, site });
  }
}
