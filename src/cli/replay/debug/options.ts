export interface DebugOptions {
  readonly bundle: string;
  readonly node: number | string | null;
  /** Null stands for the node's first step in the explanation. */
  readonly fromUs: number | null;
  /** The name of the executable, for a node that runs several. */
  readonly program: string | undefined;
  /** With a port, no debugger is started. 0 stands for any free one. */
  readonly port: number | undefined;
  /** True runs only the programs of the pack, and false only those of this machine. */
  readonly pack?: boolean;
  readonly debuggerArguments: readonly string[];
  readonly json: boolean;
}
