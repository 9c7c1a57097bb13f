/** The vocabulary of histories: what an operation is, and what a sequential specification must answer about it. */

/** `returnSeq` of an operation whose outcome nobody knows: it may take effect at any later time, or never. */
export const NEVER_RETURNED = Number.POSITIVE_INFINITY;

/** What a step of the sequential specification says: whether the output is right, and the state that follows. */
export type Step<State> = { readonly ok: boolean; readonly state: State };

/** Identifies a state, an input or a partition; equal keys if and only if equal things. */
export type ModelKey = string | number;

/**
 * A sequential specification. It must be deterministic: the state and the input alone decide the next state, and the
 * output is only checked. The optional members only make the search faster.
 */
export interface SequentialModel<State, Input, Output> {
  readonly init: () => State;
  /** `output` is undefined when nobody saw the result; then only the effect counts and `ok` should be true. */
  readonly step: (state: State, input: Input, output: Output | undefined) => Step<State>;
  readonly stateKey: (state: State) => ModelKey;
  /** Operations of different partitions never influence each other; each partition has its own state. */
  readonly partition?: (input: Input) => ModelKey | undefined;
  /** Equal for operations that fit the same states and do the same there. */
  readonly twinKey?: (input: Input, output: Output | undefined) => ModelKey | undefined;
  /** Whether an operation changes no state in which it fits: a read, a comparison that failed. */
  readonly observes?: (input: Input, output: Output | undefined) => boolean;
  /** Whether an operation fits every state. */
  readonly blind?: (input: Input) => boolean;
  /**
   * Called when a completed operation does not fit `state`. Return true if it fits no state that is reachable from there,
   * and the search drops that branch. In a model with `overwrites`, it is also called for later operations, and only
   * operations that do not overwrite count for what is reachable.
   */
  readonly hopeless?: (state: State, input: Input, output: Output) => boolean;
  /** The state that an operation leaves if it takes effect, whatever was before; undefined where there is no such state. */
  readonly overwrites?: (input: Input, output: Output | undefined) => State | undefined;
  /** Modelled size of a remembered state, for the memory budget; 64 bytes where it is not given. */
  readonly stateBytes?: (state: State) => number;
  /**
   * A specification for one partition that knows all its operations, and may reject a state early if no legal
   * order of exactly these operations passes through it.
   */
  readonly narrow?: (operations: readonly Operation<Input, Output>[]) => SequentialModel<State, Input, Output>;
}

/**
 * One operation. A comes before B in real time when `A.returnSeq < B.callSeq`; anything else is concurrent. The numbers
 * are positions in the event sequence (or line numbers), `returnSeq` is `NEVER_RETURNED` for an unknown outcome.
 */
export interface Operation<Input, Output> {
  readonly input: Input;
  readonly output: Output | undefined;
  readonly callSeq: number;
  readonly returnSeq: number;
}
