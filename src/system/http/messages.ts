export type Header = readonly [name: string, value: string];

/** A request with all its values. It can be sent any number of times. */
export interface HttpRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: readonly Header[];
  readonly body: Buffer;
  readonly followsRedirects: boolean;
}

export interface HttpResponse {
  /** It is 0 when no whole answer came, and `error` then says why. */
  readonly status: number;
  /** Names are in lower case. The cookies that redirects have set on the way are among them. */
  readonly headers: readonly Header[];
  readonly body: string;
  readonly error?: string;
  /** A request that is `unsent` never left, and so can be sent again. */
  readonly failure?: 'unsent' | 'timeout';
}

export const noAnswer = (error: string, failure?: HttpResponse['failure']): HttpResponse => ({
  status: 0,
  headers: [],
  body: '',
  error,
  ...(failure && { failure }),
});

/** `name` is in lower case. */
export function headerOf(headers: readonly Header[], name: string): string | undefined {
  return headers.find(([each]) => each.toLowerCase() === name)?.[1];
}
