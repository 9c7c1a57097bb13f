/**
 * S3 may end a page of a list anywhere, even before its first key. A signed request cannot be changed, so the server's
 * answer is cut, and gets a token of firedrill's. When that token comes back, the server gets the earlier request again,
 * and the keys that the client has had are left out. So each page shows the bucket as it is when the page is asked for.
 */
import { chance, DOMAIN, mix2, scale } from '../../../sim/mix.ts';
import type { Sent } from './protocol.ts';
import { elementsNamed, rawTextIn, withoutEntities, withoutEscapes } from './s3-xml.ts';

/** Of 65,536. A list then takes two pages on average, however long it is, and so stays within its client's timeout. */
const SHORT_CHANCE = 32_768;
const EMPTY_CHANCE = 16_384;
const ENTRIES = 'Contents|CommonPrefixes';
const END = '</ListBucketResult>';

/** Where a list goes on. `request` is set if the server does not know the token. */
interface Cursor {
  readonly after: Buffer;
  readonly request?: Sent;
}

/** S3 sorts keys by their bytes. */
interface Listed {
  readonly xml: string;
  readonly rawKey: string;
  readonly key: Buffer;
}

export interface Rewritten {
  readonly body: string;
  /** What the trace says about the change. */
  readonly words: string;
  readonly isShortPage?: true;
}

function entriesIn(body: string): Listed[] {
  const isEscaped = rawTextIn(body, 'EncodingType') === 'url';
  const entries = [...body.matchAll(elementsNamed(ENTRIES))].map(([xml]): Listed => {
    const rawKey = rawTextIn(xml, 'Key|Prefix') ?? '';
    const text = withoutEntities(rawKey);
    return { xml, rawKey, key: Buffer.from(isEscaped ? withoutEscapes(text.replaceAll('+', ' ')) : text) };
  });
  return entries.sort((one, other) => one.key.compare(other.key));
}

function withOnly(body: string, kept: readonly Listed[]): string {
  const texts = new Set(kept.map(({ xml }) => xml));
  return body
    .replace(elementsNamed(ENTRIES), (xml) => (texts.has(xml) ? xml : ''))
    .replace(elementsNamed('KeyCount'), `<KeyCount>${kept.length}</KeyCount>`);
}

const truncated = (body: string, next: string): string =>
  body
    .replace(elementsNamed('IsTruncated|NextContinuationToken|NextMarker'), '')
    .replace(END, () => `<IsTruncated>true</IsTruncated>${next}${END}`);

export class Pages {
  private readonly seed: number;
  /** By their tokens. */
  private readonly cursors = new Map<string, Cursor>();
  /** By their senders, how many pages have been answered. */
  private readonly counts = new Map<number, number>();

  constructor(seed: number) {
    this.seed = seed;
  }

  /** The request that the server must get in the place of this one, if any. */
  insteadOf({ url }: Sent): Sent | undefined {
    const earlier = this.cursorOf(new URL(url).searchParams)?.request;
    return earlier && { url: earlier.url, headers: earlier.headers, body: '' };
  }

  /** Takes the server's answer to a list. Returns nothing if it stays as it is. */
  rewrite(request: Sent, sender: number, body: string): Rewritten | undefined {
    if (!body.includes(END)) return undefined;
    const query = new URL(request.url).searchParams;
    const hasTokens = query.get('list-type') === '2';
    const cursor = this.cursorOf(query);
    // Some servers repeat a common prefix that comes back as the marker.
    const after = cursor?.after ?? Buffer.from((!hasTokens && query.get('marker')) || '');
    const all = entriesIn(body);
    const fresh = all.filter(({ key }) => key.compare(after) > 0);
    // A client may ask for fewer keys than in the request that is repeated.
    const allowed = Math.min(fresh.length, Number(query.get('max-keys') ?? Infinity));
    const count = this.drawCount(sender, allowed, hasTokens) ?? (allowed < fresh.length ? allowed : undefined);
    if (count === undefined) {
      const token = rawTextIn(body, 'NextContinuationToken');
      // New keys may have pushed the end of the server's page before the cursor.
      if (cursor !== undefined && token !== undefined) this.cursors.set(withoutEntities(token), { after });
      return fresh.length === all.length ? undefined : { body: withOnly(body, fresh), words: '' };
    }
    const kept = fresh.slice(0, count);
    const last = kept.at(-1);
    // The first version of the call names the next marker only if the list has a delimiter.
    const marker = query.get('delimiter') ? `<NextMarker>${last?.rawKey}</NextMarker>` : '';
    const next = hasTokens ? this.tokenFor({ after: last?.key ?? after, request: cursor?.request ?? request }) : marker;
    const words = `, but the page is truncated after ${count} of ${fresh.length} keys`;
    return { body: truncated(withOnly(body, kept), next), words, isShortPage: true };
  }

  /** The first version of the call goes on after the last key of a page, so that page needs one. */
  private drawCount(sender: number, most: number, mayBeEmpty: boolean): number | undefined {
    const nth = this.counts.get(sender) ?? 0;
    this.counts.set(sender, nth + 1);
    const [isShort, isEmpty, length] = [0, 1, 2].map((at) => mix2(this.seed, DOMAIN.shortPages, sender, 3 * nth + at));
    if (!(most > 0 && chance(isShort!, SHORT_CHANCE))) return undefined;
    return mayBeEmpty && chance(isEmpty!, EMPTY_CHANCE) ? 0 : scale(length!, 1, most);
  }

  private cursorOf(query: URLSearchParams): Cursor | undefined {
    return this.cursors.get(query.get('continuation-token') ?? '');
  }

  private tokenFor(cursor: Cursor): string {
    const token = `firedrill${this.cursors.size}`;
    this.cursors.set(token, cursor);
    return `<NextContinuationToken>${token}</NextContinuationToken>`;
  }
}
