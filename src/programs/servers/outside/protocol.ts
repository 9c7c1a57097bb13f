/** What serves an outside host (serve.ts for a stand-in, and a relay for a real server) and the run (run.ts) say to each other. */
import type { Us } from '../../../sim/time.ts';
import type { StreamEnd, StreamEvents } from '../../kernel/calls.ts';

/** A request to an outside API that has reached its handler or its server. */
export interface OutsideRequest {
  readonly method: string;
  /** The whole URL, and its path without the query. */
  readonly url: string;
  readonly path: string;
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** As UTF-8. Of a real server's requests and responses, only the first 64 KiB are kept. */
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

export type Sent = Pick<OutsideRequest, 'url' | 'headers' | 'body'>;

export type Question =
  | ({ readonly step: 'arrives'; readonly from: string } & Pick<OutsideRequest, 'method' | 'url' | 'headers' | 'body'>)
  | { readonly step: 'waits'; readonly id: number }
  | { readonly step: 'begins'; readonly id: number }
  | {
      readonly step: 'answers';
      readonly id: number;
      readonly status: number;
      readonly etag: string;
      readonly body?: string | undefined;
    }
  | { readonly step: 'ends'; readonly id: number; readonly body: string }
  | { readonly step: 'done'; readonly id: number }
  | { readonly step: 'unhandled'; readonly id: number }
  | { readonly step: 'no-handler' };

/** What the program is to do instead of the usual. */
export interface Instruction {
  /** The number of a request that arrives. */
  readonly id?: number;
  readonly delayMs?: number;
  /** Ask `waits` until this is absent. */
  readonly isHeld?: true;
  /** Pass this on in the place of the request. */
  readonly instead?: Sent | undefined;
  /** Wait for the whole answer, and give its `body` to the step `answers`. */
  readonly needsBody?: true;
  /** Go on as if the server had answered 200 with this body. */
  readonly rewritten?: string;
  /** Answer with this status, content type and body instead. */
  readonly status?: number;
  readonly type?: string;
  readonly body?: string;
  readonly retryAfterS?: number;
  /** With `cut`, the reset comes after half of the answer. */
  readonly connection?: 'reset' | 'silent' | 'cut';
}

export type Reader = Pick<StreamEvents, 'onEnd' | 'onError'> & { onData(bytes: Uint8Array): void };

/** What a relay has of its host, for one connection of a client. */
export interface Way {
  readonly client: StreamEnd;
  after(delayUs: Us, action: () => void): void;
  /** Connects to the real server, at the port that the client has asked for. */
  connect(events: Reader): StreamEnd;
}
