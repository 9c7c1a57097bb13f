import type { Internal } from '../../outside.ts';
import { life } from '../runtime/life.ts';
import { here } from '../runtime/sites.ts';
import { noteFailedFetch, noteFetch } from './streams.ts';

type Fetch = (input: Internal, init?: Internal) => Promise<unknown>;

/** The request in the words that its bytes would give; '' when it is none that can be sent. */
function describe(input: Internal, init: Internal): string {
  const url = URL.parse(String(input?.url ?? input));
  const method = String(init?.method ?? input?.method ?? 'GET').toUpperCase();
  return url === null ? '' : `${method} ${url.host}${url.pathname}${url.search}`;
}

/** A request is sent later, when the caller's line is no longer on the stack, so the trace shows it at the call. */
export function tracedFetch(send: Fetch): Fetch {
  return function fetch(input, init = undefined) {
    const [request, site] = life.host.isRecording ? [describe(input, init), here()] : ['', ''];
    if (request !== '') noteFetch(request, typeof init?.body === 'string' ? init.body : '', site);
    life.origin = { site, statement: site };
    // The promise is the same whether the run is recorded or not, because it decides the order of other promises.
    return send(input, init).then(undefined, (error) => {
      if (request !== '') noteFailedFetch(request, error?.cause?.message || error?.message, site);
      throw error;
    });
  };
}
