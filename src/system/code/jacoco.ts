/** Fetches coverage from JaCoCo's agent in a JVM. By itself the agent writes only at an orderly exit, which runs seldom have. */
import { keepJacocoData } from '../../campaign/code-coverage/reached.ts';
import type { Process } from '../../linux/tasks/tasks.ts';
import { MS } from '../../sim/time.ts';

const AGENT = /-javaagent:\S*jacoco\S*output=tcpserver\S*/;
const DEFAULT_PORT = 6_300;
const EVERY_US = 500 * MS;
/** The header of JaCoCo's format, and the command to send the data and reset it. The answer ends with CMDOK. */
const DUMP = Uint8Array.of(0x01, 0xc0, 0xc0, 0x10, 0x07, 0x40, 1, 1);
const CMDOK = 0x20;

function poll(process: Process, port: number): void {
  const { job } = process;
  const { sockets, agenda } = job.surroundings;
  agenda.after(EVERY_US, () => {
    if (process.hasEnded || !job.isAlive) return;
    const parts: Uint8Array[] = [];
    const next = (): void => {
      connection.close();
      poll(process, port);
    };
    const connection = sockets.connect(
      job,
      { address: '127.0.0.1', port },
      {
        onOpen() {
          connection.write(DUMP);
          connection.end();
        },
        onData: (bytes) => void parts.push(bytes),
        onEnd() {
          const answer = Buffer.concat(parts);
          if (!process.hasEnded && answer.at(-1) === CMDOK) keepJacocoData(answer.subarray(0, -1));
          next();
        },
        onError: next,
        onDrain() {},
      },
    );
  });
}

/** The agent is asked whether or not coverage is collected, so that a failure replays either way. */
export function watchJacoco(process: Process): void {
  const agent = process.executable.endsWith('/java') && AGENT.exec([...process.argv, ...process.env].join(' '));
  if (agent) poll(process, Number(/\bport=(\d+)/.exec(agent[0])?.[1] ?? DEFAULT_PORT));
}
