import { isOfRuntime } from '../../plan/site-words.ts';
import type { CodeStack } from '../../sim/events.ts';

// biome-ignore lint/performance/noBarrelFile: explanations take all their words from this file.
export { countText, listText } from '../../plan/count-text.ts';

export function cut(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 3)}...`;
}

const FRAMES_PER_LINE = 3;

export const withoutRuntime = (stack: CodeStack): CodeStack => stack.filter(({ name }) => !isOfRuntime(name));

export const frameText = ({ name, source }: CodeStack[number]): string => (source ? `${name} (${source})` : name);

export const stackText = (stack: CodeStack): string => stack.slice(0, FRAMES_PER_LINE).map(frameText).join(', from ');

/** A whole stack, as the lines below a step. */
export const stackLines = (stack: CodeStack): string[] =>
  stack.flatMap((_, at) =>
    at % FRAMES_PER_LINE > 0 ? [] : `${at === 0 ? 'in' : '  from'} ${stackText(stack.slice(at))}`,
  );
