import { failed } from '../../../platform/host/command.ts';
import type { OtherProcess } from '../../../platform/host/host-fleet.ts';
import { FOREVER_US, lines, type Steps, until } from '../../../platform/host/tool.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND } from '../../../sim/time.ts';
import { type Application, JVM_BYTES } from './application.ts';
import { type Program, Spark } from './container.ts';

/** Runs an application for an operator. A command that is cut off leaves it behind. */
export function* runApplication(machine: Machine, argv: readonly string[], program: Program): Steps {
  const spark = machine.process;
  if (!(spark instanceof Spark)) return failed(1, `${argv[0]}: ${machine.name} has no Spark\n`);
  let application!: Application;
  machine.act(() => {
    application = spark.launch(argv, program);
  });
  try {
    yield until(() => application.code !== null || machine.process !== spark, FOREVER_US, 2 * SECOND);
    return failed(application.code ?? 137, lines(application.output));
  } finally {
    application.hasClient = () => false;
  }
}

/** For `ps` and `kill`: each application's own command, and its JVMs. */
export function sparkProcesses(machine: Machine): OtherProcess[] {
  const spark = machine.process;
  if (!(spark instanceof Spark)) return [];
  return spark.applications.flatMap((application) => {
    const { pid, argv, heapBytes } = application;
    const end = (signal: number): void => machine.act(() => application.exit(128 + signal));
    return [
      { pid, user: 'root', command: argv.join(' '), end },
      { pid: pid + 5_000, user: 'root', command: 'java org.apache.spark.deploy.SparkSubmit', bytes: heapBytes, end },
      ...application.executors.alive.map((executor) => ({
        pid: executor.pid,
        user: 'root',
        command: 'java org.apache.spark.executor.CoarseGrainedExecutorBackend',
        bytes: JVM_BYTES,
        end: () => machine.act(() => executor.kill()),
      })),
    ];
  });
}
