/** What the program on an outside host (serve.ts) and the run around it (run.ts) say to each other, as JSON. */

/** A request to an outside API that has reached the API's handler. */
export interface OutsideRequest {
  readonly method: string;
  /** The whole URL, and its path without the query. */
  readonly url: string;
  readonly path: string;
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** As UTF-8. */
  readonly body: string;
  /** The host that sent it. */
  readonly client: string;
  /** The true time at which the handler was called. */
  readonly atUs: number;
  /** What the handler answered, whether or not the client got it. It is null while the handler runs. */
  readonly response: { readonly status: number; readonly body: string } | null;
  /** The fault that hit this request or its answer, or null. */
  readonly fault: string | null;
}

export type Question =
  | ({ readonly step: 'arrives'; readonly from: string } & Pick<OutsideRequest, 'method' | 'url' | 'headers' | 'body'>)
  | { readonly step: 'begins'; readonly id: number }
  | { readonly step: 'answers'; readonly id: number; readonly status: number }
  | { readonly step: 'ends'; readonly id: number; readonly body: string }
  | { readonly step: 'unhandled'; readonly id: number }
  | { readonly step: 'no-handler' };

/** What the program is to do instead of the usual. */
export interface Instruction {
  /** The number of a request that arrives. */
  readonly id?: number;
  readonly delayMs?: number;
  /** Answer with this status instead. */
  readonly status?: number;
  readonly retryAfterS?: number;
  readonly connection?: 'reset' | 'silent';
}
