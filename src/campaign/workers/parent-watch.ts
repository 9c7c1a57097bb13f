import { Worker } from 'node:worker_threads';

/** How long a worker may outlive its parent. */
const PERIOD_MS = 250;

/**
 * Ends this process when its parent is gone, also in the middle of a run: that computes without a pause, so the news
 * that the channel is closed would wait for its end, and for ever in a run that hangs. Only another thread can look.
 */
export function endWithParent(): void {
  // Whoever loses its parent is given to another one, so the number changes. As a text, it needs no loader of modules.
  const look = `if (process.ppid !== ${process.ppid}) process.kill(process.pid, 'SIGKILL');`;
  new Worker(`setInterval(() => { ${look} }, ${PERIOD_MS});`, { eval: true, execArgv: [] }).unref();
}
