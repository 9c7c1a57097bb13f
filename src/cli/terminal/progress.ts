import type { CommandOutput } from './output.ts';
import { type ProgressState, runLines } from './progress-text.ts';

/** Where progress is shown. */
export interface Progress {
  show(state: ProgressState): void;
  /** Takes away what was drawn. */
  end(): void;
}

/** Plain lines that a long command writes at most. */
const LINES_MAX = 20;

/**
 * Progress on stderr: drawn with ink on a terminal, otherwise plain lines, some twenty at most. With `json` nothing is
 * drawn either: stdout is then read by a program, and its user watches a log.
 */
export async function progressOn(out: CommandOutput, json: boolean, linesMax = LINES_MAX): Promise<Progress> {
  if (out.terminal && !json) {
    const { inkProgress } = await import('./progress-ink.ts');
    return inkProgress(process.stderr, runLines);
  }
  return lineProgress(out, SILENT_MS_MAX, linesMax);
}

/** Nobody waits longer without a word of what is done. */
const SILENT_MS_MAX = 1_500;

/** A line for every twentieth part; the last run always gets one, and whoever waits for the first hears what it is. */
export function lineProgress(
  out: Pick<CommandOutput, 'stderr'>,
  silentMsMax = SILENT_MS_MAX,
  linesMax = LINES_MAX,
): Progress {
  let silence: NodeJS.Timeout | undefined;
  const tell = ({ label, total, done, latest }: ProgressState): void => {
    clearTimeout(silence);
    out.stderr(`${label} ${done}/${total}${latest === '' ? '' : `: ${latest}`}\n`);
  };
  return {
    show(state) {
      const { total, done } = state;
      const step = Math.max(1, Math.ceil(total / linesMax));
      if (done > 0 && (done % step === 0 || done === total)) tell(state);
      else if (done === 0) {
        clearTimeout(silence);
        silence = setTimeout(tell, silentMsMax, state);
      }
    },
    end: () => clearTimeout(silence),
  };
}
