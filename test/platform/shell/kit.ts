import { createHost, type HostOptions } from '../../../src/platform/shell/create-host.ts';
import type { TreeNode } from '../../../src/platform/shell/kernel/file-nodes.ts';
import { Kernel } from '../../../src/platform/shell/kernel/kernel.ts';
import type { Complaint } from '../../../src/platform/shell/language/shell.ts';
import { loginShell, startScript } from '../../../src/platform/shell/run-script.ts';

/** 2026-02-06T10:00:00Z, as the plan's default. */
const START_MS = 1_770_372_000_000;

export interface Ran {
  /** Bytes, one character for each. */
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number;
  readonly us: number;
  readonly complaints: readonly Complaint[];
  /** What has become of the folder in which it began. */
  readonly folder: () => TreeNode;
}

export interface RunOptions {
  readonly directory?: string;
  /** It begins in a copy of this. */
  readonly folder?: TreeNode;
  /** As `bash -c` or as a file. */
  readonly fromArgument?: boolean;
  readonly programs?: HostOptions['programs'];
  readonly limitUs?: number;
  /** Commands that it may run, where that is less than usual. */
  readonly work?: number;
}

/** Runs a script on a fresh host to its end, and all that it left in the background. */
export function run(script: string, options: RunOptions = {}): Ran {
  const { directory = '/root', fromArgument = true, programs = new Map(), limitUs = 3_600_000_000 } = options;
  const kernel = new Kernel();
  const complaints: Complaint[] = [];
  let seed = 42;
  const host = createHost({
    name: 'host',
    kernel,
    programs,
    wallMs: () => START_MS + kernel.nowUs / 1_000,
    draw32: () => {
      seed = (Math.imul(seed, 1_103_515_245) + 12_345) >>> 0;
      return seed >>> 8;
    },
  });
  host.files.makeFolders(directory);
  if (options.folder !== undefined) host.files.put(directory, host.files.copy(options.folder));
  const printed = { 1: '', 2: '' };
  const shell = loginShell(host, (bytes, descriptor) => {
    printed[descriptor] += bytes;
  });
  Object.assign(shell, { directory, fromArgument });
  shell.variables.replace('PWD', { text: directory, exported: true });
  shell.complain = (complaint) => complaints.push(complaint);
  const process = startScript(shell, script);
  kernel.workLeft = options.work ?? kernel.workLeft;
  for (let us: number | null = 0; us !== null && us <= limitUs;) us = kernel.settle(us);
  return {
    stdout: printed[1],
    stderr: printed[2],
    code: process.done ? process.status : -1,
    us: kernel.nowUs,
    folder: () => host.files.get(directory),
    complaints,
  };
}
