import { signatureOf } from '../../campaign/known-failures/signature.ts';
import { firedrill } from '../../campaign/project.ts';
import { saveBundle } from '../../campaign/storage/bundles/bundle.ts';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import { targetWords } from '../../campaign/target-words.ts';
import { attempt } from '../../plan/attempt.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import type { RunResult } from '../../plan/result.ts';
import { runName, scenarioName } from '../../plan/run-name.ts';
import { onUserError } from '../../plan/user-error.ts';
import { countText } from '../../report/explain/words.ts';
import type { TextOutput } from '../../report/text-output.ts';
import { foundText, showStepsEarly } from './found-failure.ts';

/**
 * The unexpected failures of a command that reports only at its end. The first of each kind is printed and saved at once.
 * If Ctrl-C or SIGTERM comes first, they are named and
 * saved, and the exit code is 1. Without a failure, the signals end the process as they always do.
 */
export class InterruptedFailures {
  private readonly firsts = new Map<string, { readonly result: RunResult; runs: number }>();
  private readonly out: TextOutput;
  private readonly reports: string;
  private readonly versions: Versions;

  constructor(out: TextOutput, reports: string, versions: Versions) {
    this.out = out;
    this.reports = reports;
    this.versions = versions;
  }

  add(result: RunResult, isQuiet = false): void {
    // The pool's own listeners exit at once, so these must come before them.
    if (this.firsts.size === 0) process.prependListener('SIGINT', this.end).prependListener('SIGTERM', this.end);
    const name = `${scenarioName(result.plan.scenario)}: ${signatureOf(result)}`;
    const first = this.firsts.get(name) ?? { result, runs: 0 };
    first.runs++;
    this.firsts.set(name, first);
    if (first.runs > 1 || isQuiet) return;
    const bundle = attempt(() => this.save(result), null);
    this.out.stderr(foundText(this.out, result, bundle));
    showStepsEarly(this.out, result);
  }

  /** The command has made its own report. */
  release(): void {
    process.off('SIGINT', this.end).off('SIGTERM', this.end);
  }

  private readonly end = (): void => {
    const lines = [...this.firsts].map(
      ([name, { result, runs }]) =>
        `  ${name} (${countText(runs, 'run')}, first ${runName(result.plan)})\n    ${this.saved(result)}\n`,
    );
    this.out.stderr(
      `\nfiredrill: interrupted. These runs had failed, and may not have been repeated:\n${lines.join('')}`,
    );
    process.exit(EXIT.unexpected);
  };

  private save(result: RunResult): string {
    return saveBundle(this.reports, result, this.versions);
  }

  private saved(result: RunResult): string {
    const replay = (): string => `${firedrill()} replay ${targetWords(this.save(result))}`;
    return onUserError(replay, ({ message }) => message);
  }
}
