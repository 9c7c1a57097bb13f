/** The steps of a failure, as earlier releases stored them. */
import { countText } from '../count-text.ts';

interface BriefStep {
  readonly atUs: number;
  readonly actor: string;
  readonly text: string;
  readonly source?: string;
  readonly mark?: string;
  readonly stack?: readonly string[];
}

interface Step extends BriefStep {
  readonly event: number;
  readonly host: number;
  readonly details: readonly string[];
  readonly operation?: { readonly number: number; readonly node?: string | undefined };
}

export interface StoredExplanation {
  readonly steps: readonly Step[];
  readonly notes: readonly string[];
  readonly brief?: {
    readonly steps: readonly BriefStep[];
    readonly otherFaults: number;
    /** The notes that are only about the other list of steps. */
    readonly unfitNotes?: readonly string[];
  };
}

export function upgradedExplanation(stored: StoredExplanation): StoredExplanation {
  const explanation = withOneList(stored);
  return { ...explanation, steps: explanation.steps.map(withOperation) };
}

/** Only its sentence told which of the contradicting operations a step is about. */
function withOperation(step: Step): Step {
  const [, number, node] = /^#(\d+) (?:.*? on ([\w.-]+))?/.exec(step.text) ?? [];
  return step.operation || number === undefined ? step : { ...step, operation: { number: Number(number), node } };
}

function detailLines({ atUs, actor, text, source, mark, details }: Step): string[] {
  const seconds = (Math.floor(Math.max(0, atUs) / 1_000) / 1_000).toFixed(3);
  const head = `at ${seconds} s, ${actor}: ${text}${source === undefined ? '' : ` (${source})`}`;
  return [mark ? `${head}  <- ${mark}` : head, ...details.map((line) => `  ${line}`)];
}

/** Up to 0.4.0, `steps` was another list than that of `brief`. Its further steps become details of the brief ones. */
function withOneList(explanation: StoredExplanation): StoredExplanation {
  const { brief, steps, notes } = explanation;
  const textOf = (all: readonly BriefStep[]): string => all.map(({ atUs, text }) => `${atUs} ${text}`).join();
  if (brief === undefined || brief.steps.length === 0 || textOf(brief.steps) === textOf(steps)) return explanation;
  const twins = brief.steps.map((step) =>
    steps.find(({ atUs, actor, operation }) => atUs === step.atUs && (actor === step.actor || operation !== undefined)),
  );
  const placeOf = (step: Step): number => brief.steps.findLastIndex(({ atUs }) => atUs <= step.atUs);
  const merged = brief.steps.map(({ stack = [], ...step }, at): Step => {
    const { event = -1, host = -1, operation, text = [], details = stack } = twins[at] ?? {};
    const after = steps.filter((each) => !twins.includes(each) && Math.max(0, placeOf(each)) === at);
    const all = [text, details, after.flatMap(detailLines)].flat();
    return { ...step, event, host, details: all, ...(operation && { operation }) };
  });
  const { unfitNotes, otherFaults } = brief;
  const hidden = unfitNotes && otherFaults > 0 ? [`Not shown: ${countText(otherFaults, 'other fault')}.`] : [];
  return { ...explanation, steps: merged, notes: [...hidden, ...notes.filter((note) => !unfitNotes?.includes(note))] };
}
