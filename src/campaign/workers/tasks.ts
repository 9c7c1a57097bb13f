/** What a command is doing, and by what its end can be foreseen. `src/cli/terminal/waiting.ts` shows that to a user who waits. */

export interface Extent {
  /** The number of its parts. With `mayEndSooner` it is only a limit. */
  readonly total?: number | undefined;
  readonly mayEndSooner?: boolean | undefined;
  /** Its deadline, as a time of `performance.now()`. */
  readonly untilMs?: number | undefined;
}

export interface Task extends Extent {
  /** It follows the word "still", as in "still testing the causes". */
  readonly doing: string;
  readonly beganMs: number;
  done: number;
}

const open: Task[] = [];
let listener: (() => void) | undefined;

/** The innermost comes last. */
export const openTasks = (): readonly Task[] => open;

/** `work` calls its argument whenever a part is done. */
export async function during<Result>(
  doing: string,
  extent: Extent,
  work: (advance: () => void) => Promise<Result>,
): Promise<Result> {
  const task = { ...extent, doing, beganMs: performance.now(), done: 0 };
  open.push(task);
  try {
    return await work(() => void task.done++);
  } finally {
    open.splice(open.indexOf(task), 1);
  }
}

export function onWork(hear: (() => void) | undefined): void {
  listener = hear;
}

/** Work that lets no timer through calls this now and then. */
export function noteWork(): void {
  listener?.();
}
