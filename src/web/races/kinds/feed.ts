import type { HttpRequest, HttpResponse } from '../../../system/http/messages.ts';
import { leavesOf } from '../compare.ts';
import { type Field, fieldsOf, withFields } from '../journeys/fields.ts';
import { jsonOf } from '../journeys/journey.ts';
import { plainName } from '../reads.ts';
import type { Sending } from '../runner.ts';
import type { TrialSetup } from './kind.ts';

const CURSOR_PARAMETER = /after|since|cursor|^last|^from|^min|position|checkpoint/i;
const CURSOR_FIELD = /^(next|last|latest|cursor|since|after|position|checkpoint)|(cursor|synctoken)$/;
const PAGES_MAX = 4;

function itemsIn(value: unknown): unknown[] {
  if (Array.isArray(value)) return value;
  return value !== null && typeof value === 'object' ? Object.values(value).flatMap(itemsIn) : [];
}

/** Without a usual name, the cursor is the last number or time in the URL that is not the size of a page. */
export function cursorParameterOf(request: HttpRequest): Field | undefined {
  const fields = fieldsOf(request);
  const mayBeCursor = ({ place, key, value }: Field): boolean =>
    /^(path|query)/.test(place) &&
    /^\d[\d:.TZ-]*$/.test(value) &&
    !/limit|size|count|page|take|max|wait|timeout/i.test(key);
  return fields.find(({ key }) => CURSOR_PARAMETER.test(key)) ?? fields.findLast(mayBeCursor);
}

/** A client that keeps asking for what is new, with the reads of the journey that the trial names. */
export class Feed {
  /** Each item that it has got, as JSON. */
  readonly items = new Set<string>();
  private readonly setup: TrialSetup;
  private next: Sending | undefined;

  constructor(setup: TrialSetup) {
    this.setup = setup;
    this.next = setup.runner.prepare(setup.state, setup.attempt.feed?.reads.slice(0, 1) ?? [])?.[0];
  }

  /** Reads until nothing new comes. It gives up after `ms`, because a correct reader may wait for the open transaction. */
  catchUp(ms: number): void {
    const { runner } = this.setup;
    for (let page = 0, known = -1; this.next !== undefined && page < PAGES_MAX && known < this.items.size; page++) {
      known = this.items.size;
      const call = runner.send(this.next);
      if (!runner.driver.wait(ms, () => call.response !== undefined)) return void call.abort();
      for (const item of itemsIn(jsonOf(call.response!.body))) this.items.add(JSON.stringify(item));
      this.next = this.asInJourney(this.next, call.response!) ?? this.withCursorOf(this.next, call.response!);
    }
  }

  /** The journey's second read, if that takes its cursor from the answer to the first. */
  private asInJourney({ request }: Sending, response: HttpResponse): Sending | undefined {
    const { runner, state, attempt } = this.setup;
    const [first, second] = attempt.feed!.reads;
    if (second === undefined) return undefined;
    const player = state.players[0]!.copy();
    player.accept(runner.stepOf(first!)!, request, response);
    return runner.prepare({ ...state, players: [player] }, [second])?.[0];
  }

  /** The cursor is a field of the answer, or else the compared column of the last item. */
  private withCursorOf(read: Sending, { body }: HttpResponse): Sending {
    const parameter = cursorParameterOf(read.request);
    const leaves = leavesOf(jsonOf(body));
    const column = plainName(this.setup.attempt.feed!.column);
    const [, cursor] =
      leaves.find(([path]) => !/(^|\.)\d+(\.|$)/.test(path) && CURSOR_FIELD.test(plainName(path))) ??
      leaves.findLast(([path]) => /(^|\.)\d+\.[^.]+$/.test(path) && plainName(path) === column) ??
      [];
    if (cursor === undefined || cursor === null) return read;
    return {
      ...read,
      request: withFields(read.request, ({ place, value }) => (place === parameter?.place ? `${cursor}` : value)),
    };
  }
}
