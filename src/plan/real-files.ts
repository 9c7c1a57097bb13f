/** What the Linux programs of a run have seen of the real machine's files, as a bundle lists it. */

export interface SeenFile {
  readonly size: number;
  readonly mode: number;
  /** Only where a program is shown the real time of the file. */
  readonly timeMs?: number;
  /** Absent if no program has opened it. */
  readonly digest?: string;
}

/** What the programs with the same commands have seen. All paths are those of the simulation. */
export interface SeenTree {
  /** The real folder that is seen as /app, from the folder of the definition. */
  readonly root: string;
  /** The last part of each command's name, with the path at which it was found. */
  readonly commands: readonly (readonly [name: string, path: string])[];
  /** The digest of a container image, which stands for its files wherever it is unpacked. */
  readonly image?: string;
  readonly files: Readonly<Record<string, SeenFile>>;
  readonly links: Readonly<Record<string, string>>;
  readonly folders: readonly string[];
  /** Of the folders whose mode is not 0755. */
  readonly folderModes?: Readonly<Record<string, number>> | undefined;
  readonly absent: readonly string[];
  readonly listings: Readonly<Record<string, readonly string[]>>;
}

/** What a program has done with a path, and the name of its tree. */
export type FileUse = readonly [tree: string, use: 'looked' | 'listed' | 'read', path: string];

export interface RealFiles {
  /** The uses in this process since the last call, for the process that writes the bundles. */
  takeNew(): FileUse[];
  add(uses: readonly FileUse[]): void;
  seen(): SeenTree[];
  /** The real paths of the files that have been read outside images, by their digests. */
  contents(): Map<string, { readonly path: string; readonly real: string }>;
}

/** Earlier releases left the dynamic loader to Linux, so their bundles and attestations do not list it. */
export const isLoader = (path: string): boolean => /\/ld-[^/]*\.so[.\d]*$/.test(path);
