/** Which requests of a journey may arrive twice or out of order. */
import type { Contents } from '../../programs/servers/data.ts';
import { headerOf } from '../../system/http/messages.ts';
import { isStored, leavesOf } from './compare.ts';
import { fieldsOf } from './journeys/fields.ts';
import { jsonOf } from './journeys/journey.ts';
import { plainName } from './reads.ts';
import type { Sending } from './runner.ts';

export interface Delivery {
  /** The evidence, or '' if the journey has declared it. */
  readonly reason: string;
  readonly mayBeLate: boolean;
}

const EVENT_HEADER =
  /(^|-)(event|delivery|message|webhook|notification|transmission|svix|ce)-(id|uuid)$|-delivery$|(stripe|paddle|hub|webhook|twilio|slack)-signature/i;
const EVENT_FIELD = /^(event|delivery|notification)(id|uuid)$/;
/** Providers name the type of an event after what has happened, as in `payment.captured`. */
const EVENT_TYPE = /^(type|event|topic|event_?(type|name))=\w+([./]\w+)*[./]\w*(ed|paid|sent)$/i;
const WEBHOOK_ROUTE = /[/_-](web-?hooks?|hooks?|ipn|callbacks?)([/_-]|$)/i;
/** Such routes manage the webhooks that the service sends, or end a login. */
const OTHER_ROUTE = /auth|login|sso|saml|\/(test|ping|retry|resend|redeliver|rotate\S*)$/i;

/** `before` is the data before the request. An `eventId` that is already in it refers to a row, such as a concert. */
export function deliveryOf(
  { step, request }: Pick<Sending, 'step' | 'request'>,
  before: Contents,
): Delivery | undefined {
  const asEvent = (reason: string): Delivery => ({ reason, mayBeLate: !step.isOrdered });
  if (step.isEvent !== undefined) return step.isEvent ? asEvent('') : undefined;
  const header = request.headers.find(([name]) => EVENT_HEADER.test(name));
  if (header !== undefined) return asEvent(`it has the header ${header[0]}`);
  const leaves = leavesOf(jsonOf(`${request.body}`) ?? Object.fromEntries(new URLSearchParams(`${request.body}`)));
  const isOfUser =
    headerOf(request.headers, 'cookie') !== undefined || /\{\{/.test(headerOf(step.headers, 'authorization') ?? '');
  const isEventId = ([path, value]: [string, unknown]): boolean =>
    (EVENT_FIELD.test(plainName(path)) || (path === 'id' && /^evt[_-]/.test(`${value}`))) && !isStored(before, value);
  const id = isOfUser ? undefined : leaves.find(isEventId);
  if (id !== undefined) return asEvent(`its field ${id[0]} looks like the id of an event`);
  const hasType = leaves.some(([path, value]) => EVENT_TYPE.test(`${path}=${value}`));
  const hasOwnId = leaves.some(([path, value]) => /^(id|uuid|message_?id)$/i.test(path) && !isStored(before, value));
  if (hasType && hasOwnId && !isOfUser) return asEvent('its body has the id and the type of an event');
  const registers = leaves.some(([path]) => /^(target|callback|endpoint|webhook)?_?ur[li]$/i.test(path));
  if (
    step.method === 'POST' &&
    WEBHOOK_ROUTE.test(step.route) &&
    !OTHER_ROUTE.test(step.route) &&
    !isOfUser &&
    !registers
  )
    return asEvent('its route looks like a webhook');
  const key = fieldsOf(request).find((field) => /idempoten|dedup/i.test(field.key));
  return key && { reason: `it has the key ${key.key}`, mayBeLate: false };
}

export function inferenceText(route: string, { reason, mayBeLate }: Delivery): string {
  return `${route} may arrive twice${mayBeLate ? ' or out of order' : ''}, because ${reason} (# @no-event denies this)`;
}
