/** Tells a user who has waited for some seconds what the command does, and how long that is expected to take. */
import { showRunProgress } from '../../campaign/workers/run-progress.ts';
import { onWork, openTasks, type Task } from '../../campaign/workers/tasks.ts';
import { roughText } from '../../report/duration.ts';

/** With the time between two reports, no command is silent for ten seconds. */
const [SILENT_MS, EVERY_MS, LOOK_MS] = [8_000, 5_000, 1_000];

/** By the pace of the parts so far, or by the deadline if that comes first. It is '' if neither is known. */
export function timeLeftText(task: Omit<Task, 'doing'>, nowMs = performance.now()): string {
  const { total = Infinity, mayEndSooner, untilMs = Infinity, beganMs, done } = task;
  const byPartsMs = done > 0 && done < total ? ((nowMs - beganMs) / done) * (total - done) : Infinity;
  const limitMs = untilMs > nowMs ? untilMs - nowMs : Infinity;
  if (byPartsMs < limitMs) return `${mayEndSooner ? 'at most ' : ''}about ${roughText(byPartsMs)} left`;
  return limitMs < Infinity ? `at most ${roughText(limitMs)} left` : '';
}

/** The innermost task that knows its end says most. */
function taskText(): string | undefined {
  const task = openTasks().findLast((each) => timeLeftText(each) !== '');
  return task && `${task.doing}, ${timeLeftText(task)}`;
}

interface Shown {
  /** The command draws a progress of its own, with the time that is left. */
  readonly hasOwnProgress: boolean;
  showRun(line: string): void;
}

/** `name` is undefined for a command that may wait for its user. Returns the function that ends the reports. */
export function tellWhileWaiting(name: string | undefined, display: Shown, tell: (line: string) => void): () => void {
  const beganMs = performance.now();
  let dueMs = beganMs + SILENT_MS;
  const show = (line: string): void => {
    // A run reports by itself, and says more than the command could.
    dueMs = performance.now() + EVERY_MS + 2 * LOOK_MS;
    display.showRun(line);
  };
  showRunProgress(tell, (line) => {
    const task = display.hasOwnProgress ? undefined : taskText();
    show(task === undefined ? line : line.replace(/$/m, () => `; ${task}`));
  });
  if (name === undefined) return () => {};
  const look = (): void => {
    if (performance.now() < dueMs || display.hasOwnProgress) return;
    const doing = openTasks().at(-1)?.doing ?? `working on \`${name}\``;
    show(
      `still ${taskText() ?? `${doing}, for ${roughText(performance.now() - beganMs)} so far; its end is not known yet`}`,
    );
  };
  const timer = setInterval(look, LOOK_MS).unref();
  onWork(look);
  return () => {
    clearInterval(timer);
    onWork(undefined);
  };
}
