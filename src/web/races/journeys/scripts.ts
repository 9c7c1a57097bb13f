/** What users do, written as generators: a run is synchronous, so they cannot be async functions. */
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { type HttpRequest, type HttpResponse, noAnswer } from '../../../system/http/messages.ts';
import { isExpected, type Played, type Step } from './journey.ts';
import { MissingValue, type Player } from './player.ts';

export interface Sending {
  readonly request: HttpRequest;
  readonly user: number;
  readonly step: Step;
}

/** It yields a pause, or a request and then gets the answer. */
export type Script<Result> = Generator<Us | Sending, Result, HttpResponse>;

/** A user waits about a minute for a service that refuses connections. */
const CONNECTS_MAX = 12;
const PAUSE_US_MAX = 8 * SECOND;
const RETRIES_MAX = 2;

const isUnsent = ({ failure }: HttpResponse): boolean => failure === 'unsent';

/** Sends a request, and again for as long as it cannot even connect. */
export function* deliver(sending: Sending, connectsMax = CONNECTS_MAX): Script<HttpResponse> {
  for (let attempt = 0; ; attempt++) {
    const response = yield sending;
    if (!isUnsent(response) || attempt >= connectsMax) return response;
    yield Math.min(PAUSE_US_MAX, (100 * MS) << attempt);
  }
}

/** The request, or the value that it lacks. */
export function attempted(make: () => HttpRequest): HttpRequest | MissingValue {
  try {
    return make();
  } catch (error) {
    if (error instanceof MissingValue) return error;
    throw error;
  }
}

export function* playStep(player: Player, step: Step, retries = 0, connectsMax?: number): Script<Played> {
  const request = attempted(() => player.request(step));
  if (request instanceof MissingValue) return { step, response: noAnswer(request.message), isExpected: false };
  const sending = { request, user: player.user, step };
  let response = yield* deliver(sending, connectsMax);
  for (let retry = 1; retry <= retries && isWorthRetrying(step, response); retry++) {
    yield retry * SECOND;
    response = yield* deliver(sending);
  }
  player.accept(step, request, response);
  return { step, request, response, isExpected: isExpected(step, response) };
}

const isHopeless = (response: HttpResponse): boolean => response.failure === 'timeout' || isUnsent(response);

const isWorthRetrying = (step: Step, response: HttpResponse): boolean =>
  (response.status === 0 || response.status >= 500) && !isExpected(step, response) && !isHopeless(response);

/** One of several users under faults. Other users and faults change the answers, so any status is accepted. */
export function* playAmongOthers(player: Player, steps: readonly Step[], pauseUsMax: Us): Script<void> {
  for (const step of steps) {
    yield player.random() % (pauseUsMax + 1);
    const { response } = yield* playStep(player, step, step.isRetried ? RETRIES_MAX : 0);
    if (isHopeless(response)) return;
  }
}
