import type { CommandTable, Wait } from '../platform/host/command.ts';
import type { Disk } from '../sim/disk/disk.ts';

/**
 * Files of a simulated host that its system keeps. Everything else on the host is the shell's own and lives in memory.
 * All paths are absolute and normalised.
 */
export interface HostFiles {
  /** Folders that belong to the host's model, the data disk first. */
  roots(host: string): readonly string[];
  /** Text of a file; null when there is none (or when it is a folder). */
  read(host: string, path: string): string | null;
  /** Bytes of a file whose text only describes it; null where its text is all of it. */
  size?(host: string, path: string): number | null;
  /** Null where the model keeps no time of a file. */
  modifiedMs?(host: string, path: string): number | null;
  /** False where that is not modelled. */
  remove?(host: string, path: string): boolean;
  /** Names in a folder, sorted; null when it is none. */
  list(host: string, path: string): readonly string[] | null;
  /** Replaces a file's text; answers '' or the reason of a refusal (`No space left on device`). */
  write(host: string, path: string, text: string): string;
  /** Where the texts of the files in the first root only describe them. */
  readonly dataDisk?: DataDisk;
}

/** What it costs and means when `rm`, `cp` and `tar` act on files and folders of a data disk. */
export interface DataDisk {
  readonly owner: string;
  /** Removes all of them, or answers why a guard of the product lets none go. */
  remove(host: string, paths: readonly string[]): Generator<Wait, string, boolean>;
  /** They are about to be copied to `to`, which lies elsewhere. */
  copy(host: string, paths: readonly string[], to: string): Generator<Wait, void, boolean>;
}

/** The file system of a user's programs on one host. Bytes are one character each. A change answers '' or why it failed. */
export interface ProgramFiles {
  /** Whether what the shells create in their own folders, such as /tmp and /var/lib, goes here too. */
  readonly takesNewFiles: boolean;
  status(path: string): { readonly isFolder: boolean; readonly size: number; readonly modifiedMs: number } | null;
  list(path: string): readonly string[];
  read(path: string): string;
  write(path: string, bytes: string): string;
  touch(path: string, atMs: number): void;
  makeFolder(path: string): string;
  /** Makes a folder and those above it, where they are missing. */
  makeFolders(path: string): void;
  /** Of a file, or of an empty folder. */
  remove(path: string): string;
}

/** The files that the shells of a host keep, as its system meets them. Bytes are one character each. */
export interface HostTree {
  /** null when there is no such file. */
  read(path: string): string | null;
  /** As `read`, but of a file that gzip has packed, what is in it; null when that is damaged. */
  unpacked(path: string): string | null;
  /** Opens a file for appending, as a process does: what is written follows the file when it is renamed. */
  open(path: string): (bytes: string) => void;
  /** Makes the folders above it, too. */
  write(path: string, bytes: string, mode?: number): void;
  /** Makes a file that has a size and no bytes. The result gives its size now, wherever it was moved; 0 once it is gone. */
  writeLarge(path: string, sizeBytes: number, ageMs: number): () => number;
  makeFolder(path: string): void;
  /** Makes `path` a symbolic link, in the place of whatever is there. */
  link(path: string, target: string): void;
  /** What stands at a path and all below it, each folder before its entries. */
  walk(path: string): readonly { path: string; isFile: boolean; mode: number; owner: string }[];
  /** Shows a disk as that folder, byte for byte. What the host's process writes there belongs to `owner`. */
  mountDisk(path: string, disk: Disk, owner: string): void;
}

/** One start of a real program by a shell. */
export interface RealCall {
  readonly host: string;
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly folder: string;
}

/** A real program that runs on a simulated host. Bytes are one character each. */
export interface RealProcess {
  /** What it has printed. The shell takes the entries out. */
  readonly output: (readonly [descriptor: 1 | 2, bytes: string])[];
  /** What it has asked for that is not simulated. */
  readonly unsupported: ReadonlySet<string>;
  /** Null while it runs. */
  exitCode(): number | null;
  /** Adds to its standard input. '' ends that. */
  input(bytes: string): void;
  unreadInputBytes(): number;
  kill(): void;
}

/** What an operator can reach of a system: its hosts, their commands and their files. */
export interface Reach<Fleet> {
  readonly table: CommandTable<Fleet>;
  /** Handed to the commands of the table. */
  readonly fleet: Fleet;
  readonly files?: HostFiles;
  /** Real programs by name. Each takes the place of a simulated one of that name. */
  readonly realPrograms?: ReadonlyMap<string, (call: RealCall) => RealProcess>;
  /** Called before anything has started, where a run has shells. */
  attach?(treeOf: (host: string) => HostTree): void;
  /** Where several have a file of the same name, the first one counts. */
  programFiles?(host: string): readonly ProgramFiles[];
  /** Variables that each login on a host gets. */
  environment?(host: string): Readonly<Record<string, string>>;
  /** The host's own name for a name or alias; null when it does not resolve. */
  resolveHost(name: string): string | null;
  /** Whether `ssh` from one host reaches another now (both by their own names). */
  canReach(from: string, to: string): boolean;
}
