/** What a process of firedrill keeps of earlier starts. No run depends on it, so any part may be dropped at any time. */
import type { Template } from './template.ts';

const [TEMPLATES_MAX, TEMPLATE_BYTES_MAX, STEP_BYTES_MAX] = [64, 1 << 30, 192 << 20];
/** About what a step takes beside its two buffers. */
const BYTES_OF_STEP = 900;
/** Where starts part in more ways than this, something differs in each of them. */
const BRANCHES_MAX = 16;

/** One thing that firedrill does to a thread. Threads are numbered in the order in which they begin. */
export interface Action {
  readonly kind:
    | 'spawn'
    | 'duplicate'
    | 'end'
    | 'resume'
    | 'perform'
    | 'open'
    | 'write'
    | 'patch'
    | 'setVectors'
    | Look;
  readonly thread: number;
  readonly numbers: readonly number[];
  readonly bytes: Uint8Array;
}

/** These change nothing. */
type Look = 'read' | 'vectors' | 'procFile';

export interface Outcome {
  readonly result: number;
  readonly output: Buffer;
}

/** A point in the start of a program, with all that has ever been done next. */
export interface Point {
  readonly next: Step[];
}

export interface Step extends Action, Outcome, Point {}

const firstPoints = new Map<string, Point>();
/** The one that was used longest ago comes first. */
const templates = new Map<Point, Template>();
let stepBytes = 0;

/** For tests and measurements. */
export const CACHE_USE = { forks: 0, stepsSaved: 0 };

export function cacheSize(): { templates: number; templateBytes: number; stepBytes: number } {
  const templateBytes = [...templates.values()].reduce((sum, { bytes }) => sum + bytes, 0);
  return { templates: templates.size, templateBytes, stepBytes };
}

export function clearCache(): void {
  for (const point of templates.keys()) dropTemplate(point);
  firstPoints.clear();
  stepBytes = 0;
}

export function firstPointOf(key: string): Point {
  if (stepBytes > STEP_BYTES_MAX) clearCache();
  if (!firstPoints.has(key)) firstPoints.set(key, { next: [] });
  return firstPoints.get(key)!;
}

export function stepAfter({ next }: Point, { kind, thread, numbers, bytes }: Action): Step | undefined {
  return next.find(
    (step) =>
      step.kind === kind &&
      step.thread === thread &&
      step.numbers.every((number, index) => number === numbers[index]) &&
      Buffer.compare(step.bytes, bytes) === 0,
  );
}

/** Returns undefined if there is no room for it. */
export function addStep({ next }: Point, action: Action, { result, output }: Outcome): Step | undefined {
  if (next.length >= BRANCHES_MAX || stepBytes > STEP_BYTES_MAX) return undefined;
  const { kind, thread, numbers, bytes } = action;
  const step = { kind, thread, numbers, bytes: new Uint8Array(bytes), result, output, next: [] };
  next.push(step);
  stepBytes += BYTES_OF_STEP + bytes.length + output.length;
  return step;
}

export const hasTemplate = (point: Point): boolean => templates.has(point);

/** It then counts as the one that was used last. */
export function templateAt(point: Point): Template {
  const template = templates.get(point)!;
  templates.delete(point);
  templates.set(point, template);
  return template;
}

export function keepTemplate(point: Point, template: Template): void {
  templates.set(point, template);
  for (const oldest of templates.keys())
    if (templates.size > TEMPLATES_MAX || cacheSize().templateBytes > TEMPLATE_BYTES_MAX) dropTemplate(oldest);
}

export function dropTemplate(point: Point): void {
  templates.get(point)?.end();
  templates.delete(point);
}
