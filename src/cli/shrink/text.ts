import { firedrill } from '../../campaign/project.ts';
import { targetWords } from '../../campaign/target-words.ts';
import { plainText } from '../../report/plain-text.ts';
import { traceHostName } from '../../report/recording/host-names.ts';
import { type ScreenStyle, screenText } from '../../report/screen/screen.ts';
import { type Story, storyEnding } from '../../report/story.ts';
import { failureScreen, pageCommand } from '../failure-screen.ts';

interface SmallestRun {
  readonly bundle: string;
  readonly scenario: string | null;
  readonly traceHash: string;
  readonly isExpected: boolean;
}

export function shrunkText(story: Story, { bundle, scenario, ...run }: SmallestRun, style: ScreenStyle): string {
  const { plan, explanation } = story;
  const { rows, details, verdict } = storyEnding(story, (host) => traceHostName(plan, host));
  const screen = {
    ...failureScreen({ ...run, path: bundle, plan, explanation }, [], verdict),
    rows,
    details: [...details, plainText(`bundle: ${firedrill()} replay ${targetWords(bundle)}`)],
    next: scenario === null ? pageCommand(bundle) : `${firedrill()} run ${targetWords(scenario)}`,
  };
  return screenText(screen, style);
}
