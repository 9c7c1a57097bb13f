/** Runs the Linux programs of `operations.tools` for the operator's shells. */
import { posix } from 'node:path';
import type { RealCall, RealProcess } from '../engine/reach.ts';
import type { FileRequests } from '../programs/kernel/file-requests.ts';
import type { Started, Surroundings } from '../programs/linux/surroundings.ts';
import type { Image } from '../programs/node/realm/image.ts';
import type { Installation, Kernel } from '../programs/supervisor/kernel.ts';
import type { Machine } from '../sim/host/machine.ts';
import type { World } from '../sim/world.ts';
import type { Setup } from './oncall/site.ts';
import { programFilesOf } from './program-files.ts';

const KILLED = 137;

/**
 * A host whose service is stopped gets no events. So a tool there has the files of that host, which answer at once, and
 * borrows the sockets and timers of the operator's.
 */
function borrowed(running: Kernel, { files, machine }: Kernel): Surroundings {
  const begin: FileRequests['begin'] = (owner, call, done) => done(files.now(owner, call));
  const host = Object.create(running.machine, { name: { value: machine.name }, disk: { value: machine.disk } });
  return Object.create(running, {
    files: { value: Object.create(files, { begin: { value: begin } }) },
    machine: { value: host },
  });
}

class ToolProcess implements RealProcess {
  readonly output: RealProcess['output'] = [];
  readonly unsupported = new Set<string>();
  readonly kernel: Kernel;
  private started!: Started;
  private code: number | null = null;

  constructor(tools: Image, kernel: Kernel, host: Surroundings, { argv, env, folder }: RealCall) {
    this.kernel = kernel;
    this.act(() => {
      this.started = tools.commands!.start(host, {
        argv,
        env,
        folder,
        localhost: undefined,
        hasInput: true,
        onOutput: (fd, bytes) => void this.output.push([fd, Buffer.from(bytes).toString('latin1')]),
        note() {},
        onUnsupported: (what, isProbe) => void (isProbe || this.unsupported.add(what)),
        onEnd: ({ code }) => {
          this.code = code;
          this.started.closeAll();
        },
      });
    });
  }

  exitCode(): number | null {
    return this.code;
  }

  input(bytes: string): void {
    this.act(() => this.started.input(bytes === '' ? null : Buffer.from(bytes, 'latin1')));
  }

  unreadInputBytes(): number {
    return this.started.unreadInputBytes();
  }

  kill(): void {
    this.act(() => {
      this.vanish();
      this.started.closeAll();
    });
  }

  vanish(): void {
    if (this.code === null) this.started.vanish();
    this.code ??= KILLED;
  }

  private act(action: () => void): void {
    if (this.code === null) this.kernel.act(action);
  }
}

export class RealTools {
  readonly image: Image;
  private readonly world: World;
  private readonly setup: Setup;
  private readonly installations: readonly Installation[];
  private readonly processes: ToolProcess[] = [];
  private readonly stopped = new Map<Kernel, Surroundings>();

  constructor(image: Image, world: World, setup: Setup, installations: readonly Installation[]) {
    this.image = image;
    this.world = world;
    this.setup = setup;
    this.installations = installations;
  }

  start(call: RealCall): RealProcess {
    const machine = this.world.machine(call.host)!;
    const installation = this.installations[machine.id]!;
    const operator = this.installations[this.setup.operator]!.kernel!;
    const own = installation.kernel ?? operator;
    this.provideFiles(installation, call.folder);
    if (!machine.isUp && !this.stopped.has(own)) this.stopped.set(own, borrowed(operator, own));
    const process = new ToolProcess(this.image, machine.isUp ? own : operator, this.stopped.get(own) ?? own, call);
    this.processes.push(process);
    return process;
  }

  /** Ends the tools on a machine that has stopped, or else all. */
  end(machine?: Machine): void {
    for (const each of this.processes) if (machine === undefined || each.kernel.machine === machine) each.vanish();
  }

  /** Until now only the shells have had the working folder and the team's files, such as certificates. */
  private provideFiles(installation: Installation, folder: string): void {
    const files = programFilesOf(installation, this.image);
    files.makeFolders(folder);
    for (const [path, bytes] of this.setup.files) {
      if (files.status(path) !== null) continue;
      files.makeFolders(posix.dirname(path));
      files.write(path, bytes);
    }
  }
}
