/** Node programs and models run in this process, so Node's inspector debugs them. */
import type { RunResult } from '../../../plan/result.ts';
import { UserError } from '../../../plan/user-error.ts';
import type { CommandOutput } from '../../terminal/output.ts';
import { betweenEvents } from './between-events.ts';
import { type Client, LOOPBACK } from './client.ts';
import { type Destination, type Failure, runWatched } from './failure.ts';

function stopBeforeStep(): void {
  // biome-ignore lint/suspicious/noDebugger: The run is just before the step. Set breakpoints in your code, and continue.
  debugger;
}

export async function runInspected(
  failure: Failure,
  start: Destination,
  port: number | undefined,
  client: Client,
  out: CommandOutput,
): Promise<RunResult> {
  const inspector = await import('node:inspector');
  if (inspector.url() !== undefined)
    throw new UserError("Node's inspector is open already", 'start firedrill debug without --inspect');
  inspector.open(port ?? 0, LOOPBACK);
  const url = inspector.url();
  if (url === undefined)
    throw new UserError(`cannot listen on ${LOOPBACK}:${port}`, 'choose another --port, or 0 for any free one');
  try {
    const { host } = new URL(url);
    out.stderr(
      `The run stops just before ${start.words}.\nAll nodes are in one process, so a breakpoint stops each.\n`,
    );
    if (port === undefined) client.start([process.execPath, 'inspect', host]);
    else out.stderr(`Waiting on ${host}, as for: node inspect ${host}\n`);
    inspector.waitForDebugger();
    let hasStopped = false;
    const { result } = await runWatched(failure, false, (engine) =>
      betweenEvents(engine, (nextUs) => {
        if (hasStopped || nextUs < start.atUs) return;
        hasStopped = true;
        stopBeforeStep();
      }),
    );
    if (port === undefined) out.stderr('The run has ended. `.exit` leaves the debugger.\n');
    return result;
  } finally {
    inspector.close();
  }
}
