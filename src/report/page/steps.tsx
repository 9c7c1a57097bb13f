import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Explanation, Step } from '../explanation.ts';
import type { ListedFailure } from '../overview.ts';
import { isForPage } from './keys.ts';
import { secondsOf } from './words.ts';

interface StepsProps {
  readonly explanation: Explanation;
  /** What stands below each step. */
  readonly lines: ListedFailure['stepLines'] | undefined;
  /** From 1; 0 for a cursor before the first step. */
  readonly current: number;
  readonly onChoose: (step: number) => void;
}

/** The numbered steps. A click, or `n` and `p`, moves the cursor of all panels to one. */
export function Steps({ explanation: { steps, brief }, lines, current, onChoose }: StepsProps) {
  const list = useRef<HTMLOListElement>(null);
  useLayoutEffect(() => {
    const pressed = (event: KeyboardEvent) => {
      const next = current + (event.key === 'n' ? 1 : event.key === 'p' ? -1 : 0);
      if (next !== current && isForPage(event) && next >= 1 && next <= steps.length) onChoose(next);
    };
    addEventListener('keydown', pressed);
    return () => removeEventListener('keydown', pressed);
  });
  useLayoutEffect(() => keepInSight(list.current), [current]);
  return (
    <ol class={brief ? 'steps of-chain' : 'steps'} ref={list} aria-label="Steps that led to the failure">
      {steps.map((step, index) => (
        <li key={index} class={step.kind} aria-current={index + 1 === current ? 'step' : undefined}>
          <button type="button" onClick={() => onChoose(index + 1)}>
            <StepWords step={step} details={lines?.[index] ?? step.details} number={index + 1} />
          </button>
        </li>
      ))}
    </ol>
  );
}

function StepWords({ step, details, number }: { step: Step; details: readonly string[]; number: number }) {
  const { atUs, actor, text, source, mark, jump } = step;
  return (
    <>
      <span class="ordinal">{number}</span>
      <span class="who">
        <b>{actor}</b> {source === undefined ? null : <span class="source">{source}</span>}
        <span class="when">{secondsOf(atUs)}</span>
      </span>
      <span class="what">
        {text} {mark === undefined ? null : <b class="bad">← {mark}</b>}
      </span>
      {details.length === 0 ? null : <span class="more-lines">{details.join('\n')}</span>}
      {jump === undefined ? null : <span class="jump">▲ {jump}</span>}
    </>
  );
}

/** Scrolls the list alone: the page stays where it is. */
function keepInSight(list: HTMLElement | null): void {
  const item = list?.querySelector<HTMLElement>('[aria-current]');
  if (list == null || item == null) return;
  const lowest = item.offsetTop + item.offsetHeight - list.clientHeight;
  list.scrollTop = Math.min(item.offsetTop, Math.max(list.scrollTop, lowest));
}
